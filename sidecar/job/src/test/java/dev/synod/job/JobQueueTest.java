package dev.synod.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobQueue.Purpose;
import dev.synod.job.Replicas.Replica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The queue of each replica has one turn at a time. The tests take turns for its other jobs. */
final class JobQueueTest {
    private final Replicas job = new Replicas();
    private final Replica replica = add();
    private final List<String> served = new ArrayList<>();

    private Replica add() {
        Replica added = job.add("@every 10s");
        added.answersWake = true;
        return added;
    }

    /** Another job waits for a turn, and keeps it. */
    private JobQueue.Place occupy() {
        JobQueue.Place place = replica.turns.place();
        place.await(Purpose.START, () -> {});
        return place;
    }

    /** Another job waits for a turn, and ends it at once. */
    private void pass(Purpose purpose, String name) {
        pass(replica, purpose, name);
    }

    private void pass(Replica of, Purpose purpose, String name) {
        JobQueue.Place place = of.turns.place();
        place.await(purpose, () -> {
            served.add(name);
            place.leave();
        });
    }

    @Test
    void startsComeBeforeEndsAndEndsBeforeOtherReads() {
        JobQueue.Place first = occupy();
        pass(Purpose.READ, "read");
        pass(Purpose.END, "end");
        pass(Purpose.START, "start 1");
        pass(Purpose.START, "start 2");
        assertThat(served).isEmpty();

        first.leave();

        assertThat(served).containsExactly("start 1", "start 2", "end", "read");
    }

    @Test
    void aReadThatHasWaitedLongComesBeforeANewStart() {
        JobQueue.Place first = occupy();
        pass(Purpose.READ, "read");
        job.pass(3);
        pass(Purpose.START, "start");

        first.leave();

        assertThat(served).containsExactly("read", "start");
    }

    @Test
    void manyTurnsThatEndAtOnceDoNotFillTheStack() {
        JobQueue.Place first = occupy();
        for (int i = 0; i < 100_000; i++) {
            pass(Purpose.START, "start");
        }

        first.leave();

        assertThat(served).hasSize(100_000);
    }

    @Test
    void aRunStartsInItsTurnAfterOneReadAndThenFreesTheTurn() {
        replica.hold();
        job.passMillis(9_000);
        JobQueue.Place other = occupy();
        job.reads = 0;
        job.passMillis(1_100);
        assertThat(job.reads).isZero();

        other.leave();
        pass(Purpose.START, "next");
        assertThat(served).isEmpty();
        job.settle();

        assertThat(job.started()).containsExactly(10L);
        assertThat(job.reads).isOne();
        assertThat(served).containsExactly("next");
    }

    @Test
    void aJobThatAnotherReplicaHasStartedGivesWayToOtherStarts() {
        replica.hold();
        add().hold();
        job.passMillis(9_000);
        JobQueue.Place other = occupy();
        job.passMillis(1_100);
        assertThat(job.starts).hasSize(1);
        pass(Purpose.START, "next");

        other.leave();

        assertThat(served).containsExactly("next");
    }

    @Test
    void aClaimThatLosesTheRaceForTheLockFreesItsTurn() {
        replica.hold();
        Replica second = add().hold();
        job.passMillis(10_000);

        pass(second, Purpose.START, "next");

        assertThat(job.starts).singleElement().matches(run -> run.identity().equals(replica.identity));
        assertThat(served).containsExactly("next");
    }

    @Test
    void aClaimFreesItsTurnIfTheHolderOfTheLockWritesNothing() {
        replica.hold();
        Replica second = add().hold();
        job.passMillis(9_000);
        job.refusal = Replicas.UNKNOWN_OUTCOME;
        job.passMillis(1_000);
        pass(second, Purpose.START, "next");
        assertThat(served).isEmpty();

        job.passMillis(300);

        assertThat(served).containsExactly("next");
    }

    @Test
    void aClaimWhoseReadsFailFreesItsTurn() {
        replica.hold();
        job.passMillis(9_000);
        job.readError = Replicas.UNKNOWN_OUTCOME;
        job.passMillis(1_000);

        pass(Purpose.START, "next");

        assertThat(served).containsExactly("next");
    }

    @ParameterizedTest
    @MethodSource("dev.synod.job.JobClaimTest#steps")
    void noRunIsStoredAfterAPauseThatTheWatchReportsLate(int steps) throws InvalidJobException {
        replica.loop();
        job.settle();
        job.hasLateWatches = true;
        job.now += 10;
        replica.claim().pinged(1);
        for (int i = 0; i < steps; i++) {
            job.step();
        }
        int stored = job.record().runs().size();

        job.control(Control.PAUSE);
        job.pass(3);

        assertThat(job.starts).hasSize(stored);
        assertThat(job.record().requests().isPaused()).isTrue();
        assertThat(job.isLocked()).isFalse();
    }
}
