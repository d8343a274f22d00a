package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.AgentRoom.Load;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AgentRoomTest {
    private static final long SECOND = 1_000_000_000;
    private static final int LIMIT = 300;
    private static final int SILENT = -1;

    private final AgentRoom room = new AgentRoom(LIMIT);
    private long now = -7 * SECOND; // the clock of a process may be negative

    private static UUID voter(int number) {
        return new UUID(0, number);
    }

    private void voters(int count) {
        room.configured(IntStream.range(1, count).mapToObj(AgentRoomTest::voter).toList(), now);
    }

    /** Lets time pass in which this member and the other voters have these agents. */
    private void pass(int seconds, int own, int... others) {
        for (int passed = 0; passed < seconds; passed += 2) {
            now += 2 * SECOND;
            for (int i = 0; i < others.length; i++) {
                if (others[i] != SILENT) {
                    room.reported(voter(i + 1), new Load(others[i], LIMIT, false), now);
                }
            }
            room.review(own, now);
        }
    }

    private long accepted() {
        return IntStream.rangeClosed(1, 2 * LIMIT).filter(agents -> !room.isFull(agents, now)).count();
    }

    @Test
    void theAgentsAreEvenOnlyIfAllVotersReportAboutAsManyOrMore() {
        assertThat(room.isEven(100, now)).as("an observer").isFalse();
        voters(3);

        pass(2, 100, 95, 200);
        assertThat(room.isEven(100, now)).isTrue();
        assertThat(room.isEven(110, now)).isFalse();

        pass(6, 100, 100, SILENT);
        assertThat(room.isEven(100, now)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 300", "3, 200", "5, 240"})
    void eachVoterKeepsRoomForItsShareOfAFailedOne(int voters, int agents) {
        voters(voters);

        assertThat(accepted()).isEqualTo(agents);
    }

    @Test
    void theRoomOfASilentVoterIsKeptUntilItsAgentsHaveMoved() {
        voters(3);
        pass(10, 100, 100, 100);

        pass(20, 150, 150, SILENT);
        assertThat(accepted()).isEqualTo(200);
        pass(12, 150, 150, SILENT);
        assertThat(accepted()).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @CsvSource({"300, 300, 0", "280, 280, 40", "300, 0, 150"})
    void aVoterThatReturnsAcceptsOnlyWhatTheOthersLeave(int first, int second, int agents) {
        voters(3);
        pass(2, 0, first, second);

        assertThat(accepted()).isEqualTo(agents);
    }

    @Test
    void theAgentsOfAFullClusterKeepTheirPlacesWhileTheyMove() {
        voters(3);
        pass(10, 200, 200, 200);

        pass(20, 150, 200, 0);
        assertThat(accepted()).isZero();
        assertThat(room.load(150, now).wasFull()).isTrue();
        pass(12, 150, 200, 0);
        assertThat(accepted()).isEqualTo(200);
    }

    @Test
    void aMemberThatHasJustStartedLearnsThatTheClusterWasFull() {
        voters(3);
        room.reported(voter(1), new Load(200, LIMIT, true), now);

        assertThat(accepted()).isZero();
        assertThat(room.load(0, now).wasFull()).as("the report does not circle").isFalse();
    }

    @Test
    void agentsThatCountTwiceDuringAMoveDoNotFillTheCluster() {
        voters(3);
        pass(10, 180, 180, 180);

        pass(10, 270, 270, SILENT);

        assertThat(room.load(270, now).wasFull()).isFalse();
    }

    @Test
    void theLowestLimitOfAllVotersCounts() {
        voters(3);
        room.reported(voter(1), new Load(0, 150, false), now);

        assertThat(accepted()).isEqualTo(100);
    }

    @Test
    void onlyCurrentVotersCount() {
        voters(3);
        room.configured(List.of(), now);
        room.reported(voter(1), new Load(LIMIT, 1, true), now);

        assertThat(accepted()).isEqualTo(LIMIT);
    }
}
