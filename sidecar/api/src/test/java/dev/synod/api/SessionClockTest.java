package dev.synod.api;

import static dev.synod.coordination.v1.SessionState.SESSION_STATE_ACTIVE;
import static dev.synod.coordination.v1.SessionState.SESSION_STATE_JEOPARDY;
import static dev.synod.coordination.v1.SessionState.SESSION_STATE_SUSPENDED;
import static dev.synod.coordination.v1.SessionState.SESSION_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import org.junit.jupiter.api.Test;

class SessionClockTest {
    private static final long MS = 1_000_000;
    private static final long MARGIN = 100 * MS;
    private static final long HEARTBEAT = 1_000 * MS;

    private final SessionClock clock = new SessionClock(MARGIN, 0, 0);

    SessionClockTest() {
        clock.ttl(10_000 * MS);
    }

    @Test
    void heartbeatsAreATenthOfTheTtlApartAndAtMostOneSecond() {
        assertThat(clock.heartbeatNanos()).isEqualTo(HEARTBEAT);
        clock.ttl(2_000 * MS);
        assertThat(clock.heartbeatNanos()).isEqualTo(200 * MS);
        clock.ttl(3_600_000 * MS);
        assertThat(clock.heartbeatNanos()).isEqualTo(1_000 * MS);
    }

    @Test
    void nothingIsGuaranteedBeforeTheFirstAnswer() {
        clock.send(0);

        assertThat(clock.state(0)).isEqualTo(SESSION_STATE_JEOPARDY);
    }

    @Test
    void aGuaranteeCountsFromWhenTheAnsweredHeartbeatWasSent() {
        long sequence = clock.send(100 * MS);
        clock.send(1_100 * MS);

        clock.answered(sequence, SESSION_STATE_ACTIVE, seconds(8));

        assertThat(clock.guaranteedUntilNanos()).isEqualTo(8_100 * MS - MARGIN);
    }

    @Test
    void anAnswerThatArrivesAfterItsGuaranteeEndedDoesNotExtendIt() {
        long sequence = clock.send(0);

        clock.answered(sequence, SESSION_STATE_ACTIVE, seconds(8));

        assertThat(clock.state(20_000 * MS)).isEqualTo(SESSION_STATE_JEOPARDY);
    }

    @Test
    void anAnswerToAnUnknownHeartbeatIsIgnored() {
        clock.answered(7, SESSION_STATE_ACTIVE, seconds(8));

        assertThat(clock.state(1)).isEqualTo(SESSION_STATE_JEOPARDY);
    }

    @Test
    void aSessionIsSuspendedAfterThreeIntervalsWithoutAnAnswerAndInJeopardyWhenTheGuaranteeEnds() {
        answered(0);

        assertThat(clock.state(3 * HEARTBEAT - 1)).isEqualTo(SESSION_STATE_ACTIVE);
        assertThat(clock.state(3 * HEARTBEAT)).isEqualTo(SESSION_STATE_SUSPENDED);
        assertThat(clock.state(8_000 * MS - MARGIN - 1)).isEqualTo(SESSION_STATE_SUSPENDED);
        assertThat(clock.state(8_000 * MS - MARGIN)).isEqualTo(SESSION_STATE_JEOPARDY);
    }

    @Test
    void aClientThatRestsIsSuspendedWhenItsThirdHeartbeatWithoutAnAnswerIsDue() {
        clock.ttlWithRests(10 * HEARTBEAT);
        answered(0);

        assertThat(clock.restNanos()).isEqualTo(3 * HEARTBEAT);
        long third = clock.restNanos() + 2 * clock.heartbeatNanos();
        assertThat(clock.state(third - 1)).isEqualTo(SESSION_STATE_ACTIVE);
        assertThat(clock.state(third)).isEqualTo(SESSION_STATE_SUSPENDED);
        assertThat(clock.guaranteedUntilNanos()).isEqualTo(8_000 * MS - MARGIN);
    }

    @Test
    void aClientWithAShortTimeToLiveDoesNotRest() {
        clock.ttlWithRests(9_000 * MS);

        assertThat(clock.restNanos()).isEqualTo(clock.heartbeatNanos()).isEqualTo(900 * MS);
    }

    @Test
    void theNextCheckIsDueWhenTheStateChanges() {
        answered(0);

        assertThat(clock.unchangedForNanos(0)).isEqualTo(HEARTBEAT);
        assertThat(clock.unchangedForNanos(3 * HEARTBEAT - 5)).isEqualTo(5);
        assertThat(clock.unchangedForNanos(8_000 * MS - MARGIN - 7)).isEqualTo(7);
        assertThat(clock.unchangedForNanos(9_000 * MS)).isEqualTo(HEARTBEAT);
    }

    @Test
    void aNoticeShortensTheGuaranteeAndNeverExtendsIt() {
        answered(0);

        clock.notified(SESSION_STATE_ACTIVE, seconds(60), 10 * MS);
        assertThat(clock.guaranteedUntilNanos()).isEqualTo(8_000 * MS - MARGIN);

        clock.notified(SESSION_STATE_SUSPENDED, seconds(2), 1_000 * MS);
        assertThat(clock.guaranteedUntilNanos()).isEqualTo(3_000 * MS - MARGIN);
        assertThat(clock.state(1_000 * MS)).isEqualTo(SESSION_STATE_SUSPENDED);
    }

    @Test
    void jeopardyEndsTheGuaranteeUntilTheNextAnswer() {
        answered(0);

        clock.notified(SESSION_STATE_JEOPARDY, seconds(0), 10 * MS);
        assertThat(clock.state(10 * MS)).isEqualTo(SESSION_STATE_JEOPARDY);

        answered(20 * MS);
        assertThat(clock.state(20 * MS)).isEqualTo(SESSION_STATE_ACTIVE);
    }

    @Test
    void anUnknownStateGuaranteesNothing() {
        answered(0);

        clock.answered(clock.send(10 * MS), SESSION_STATE_UNSPECIFIED, seconds(8));

        assertThat(clock.state(10 * MS)).isEqualTo(SESSION_STATE_JEOPARDY);
    }

    @Test
    void aSessionIsSuspendedFromTheEndOfItsStreamUntilTheNextAnswer() {
        answered(0);

        clock.disconnected();
        assertThat(clock.state(20 * MS)).isEqualTo(SESSION_STATE_SUSPENDED);

        answered(30 * MS);
        assertThat(clock.state(30 * MS)).isEqualTo(SESSION_STATE_ACTIVE);
    }

    @Test
    void afterTheMachineSleptOnlyAnswersToLaterHeartbeatsCount() {
        answered(0);
        long earlier = clock.send(999 * MS);

        clock.compare(1_000 * MS, 60_000);
        assertThat(clock.state(1_000 * MS)).isEqualTo(SESSION_STATE_JEOPARDY);

        clock.answered(earlier, SESSION_STATE_ACTIVE, seconds(8));
        assertThat(clock.state(1_001 * MS)).isEqualTo(SESSION_STATE_JEOPARDY);
        answered(1_001 * MS);
        assertThat(clock.state(1_002 * MS)).isEqualTo(SESSION_STATE_ACTIVE);
    }

    @Test
    void aShortSleepShortensTheGuarantee() {
        answered(0);
        long earlier = clock.send(500 * MS);

        clock.compare(1_000 * MS, 2_500);
        assertThat(clock.guaranteedUntilNanos()).isEqualTo(6_500 * MS - MARGIN);

        clock.answered(earlier, SESSION_STATE_ACTIVE, seconds(8));
        assertThat(clock.guaranteedUntilNanos()).isEqualTo(7_000 * MS - MARGIN);
    }

    @Test
    void shortSleepsAddUp() {
        answered(0);

        for (int i = 1; i <= 10; i++) {
            clock.compare(i * MS, 51L * i);
        }

        assertThat(clock.guaranteedUntilNanos()).isEqualTo(7_500 * MS - MARGIN);
    }

    @Test
    void aPausedProcessIsNotTreatedAsASleepingMachine() {
        answered(0);

        clock.compare(7_000 * MS, 7_000);

        assertThat(clock.state(7_000 * MS)).isEqualTo(SESSION_STATE_SUSPENDED);
    }

    @Test
    void onlyTheNewestHeartbeatsWithoutAnAnswerAreKept() {
        long first = clock.send(0);
        long last = first;
        for (int i = 1; i <= 1_000; i++) {
            last = clock.send(i);
        }

        clock.answered(first, SESSION_STATE_ACTIVE, seconds(8));
        assertThat(clock.state(1_000)).isEqualTo(SESSION_STATE_JEOPARDY);
        clock.answered(last, SESSION_STATE_ACTIVE, seconds(8));
        assertThat(clock.state(1_000)).isEqualTo(SESSION_STATE_ACTIVE);
    }

    private void answered(long sentNanos) {
        clock.answered(clock.send(sentNanos), SESSION_STATE_ACTIVE, seconds(8));
    }

    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }
}
