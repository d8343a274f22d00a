package dev.synod.job;

import static dev.synod.job.Replicas.START;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.Standing;
import dev.synod.job.Replicas.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that answer a wake. Their pings come half a second after each planned time. */
final class NextReadTest {
    private final Replicas job = new Replicas();

    private Replica add(String schedule) {
        return add(Replicas.settings(schedule, JobSettings.DEFAULT_CATCH_UP, 1));
    }

    private Replica add(JobSettings settings) {
        Replica replica = job.add(settings);
        replica.answersWake = true;
        return replica;
    }

    @Test
    void eachRunStartsAfterItsTimeAndBeforeTheNextPing() {
        add("@every 2s").loop();

        job.passMillis(30_100);

        assertThat(job.starts).hasSize(15)
                .allSatisfy(
                        run -> assertThat(run.startedMillis() - run.planned() * 1_000).isBetween(0L, 25L));
    }

    @Test
    void aRetryNeedsNoPing() throws InvalidJobException {
        JobSettings settings = Replicas.settings("@every 10s", 10, 1).with(JobSettings.NO_TIME_LIMIT, 1);
        Replica failing = add(settings).hold();
        job.passMillis(10_100);
        add(settings).hold();
        job.settle();

        failing.drop(Run.Outcome.FAILED);
        job.settle();
        long retryMillis = job.record().repeatMillis(job.now);
        job.passMillis(9_000);

        assertThat(job.starts).hasSize(2).last().matches(run -> run.startedMillis() == retryMillis);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3, 10})
    void theReplicaWithTheEarliestClockLeavesRunsToTheOthers(long aheadMillis) {
        List<Replica> replicas = List.of(add("@every 2s"), add("@every 2s"), add("@every 2s"));
        replicas.getFirst().skewMillis = aheadMillis;
        replicas.forEach(Replica::loop);

        job.passMillis(120_100);

        assertThat(job.starts).hasSize(60);
        for (Replica replica : replicas) {
            assertThat(job.starts).filteredOn(run -> run.identity().equals(replica.identity))
                    .hasSizeGreaterThan(6);
        }
    }

    @Test
    void replicasWithEqualClocksTakeTurns() {
        List.of(add("@every 2s"), add("@every 2s"), add("@every 2s")).forEach(Replica::loop);

        job.passMillis(60_100);

        assertThat(job.starts).hasSize(30);
        for (int i = 3; i <= job.starts.size(); i++) {
            assertThat(job.starts.subList(i - 3, i)).extracting(Run::identity).doesNotHaveDuplicates();
        }
    }

    @Test
    void aClientThatFreezesJustBeforeTheTimeClaimsNothing() {
        Replica frozen = add("@every 10s").loop();
        job.passMillis(9_999);
        frozen.isFrozen = true;

        job.passMillis(3_000);

        assertThat(job.isLocked()).isFalse();
        assertThat(job.outcomes()).isEmpty();
    }

    @Test
    void aFrozenClientClaimsNoTrigger() throws InvalidJobException {
        Replica frozen = add("@daily").loop();
        job.settle();
        frozen.isFrozen = true;

        job.control(Control.TRIGGER);
        job.passMillis(3_000);

        assertThat(job.isLocked()).isFalse();
        assertThat(job.outcomes()).isEmpty();
    }

    @Test
    void aTriggerAndAStopArriveWithoutAPing() throws InvalidJobException {
        Replica replica = add(Replicas.settings("@daily", 60, 1).withSignal(true)).hold();
        job.settle();

        job.control(Control.TRIGGER);
        job.settle();
        job.control(Control.STOP);
        job.settle();

        assertThat(job.starts).hasSize(1);
        assertThat(replica.signals).containsExactly(JobOwner.Signal.STOPPED);
    }

    @Test
    void aResumedJobStartsItsNextTimeWithoutAPing() throws InvalidJobException {
        add("@every 10s").loop();
        job.settle();
        job.control(Control.PAUSE);
        job.passMillis(19_900);

        job.control(Control.RESUME);
        job.passMillis(200);

        assertThat(job.started()).containsExactly(20L);
    }

    @ParameterizedTest
    @MethodSource("dev.synod.job.JobClaimTest#steps")
    void noTriggerIsMissedAfterAnyStep(int steps) throws InvalidJobException {
        add("@daily").loop();
        job.settle();
        job.control(Control.TRIGGER);
        for (int i = 0; i < steps; i++) {
            job.step();
        }

        boolean isNew = job.control(Control.TRIGGER);
        job.passMillis(400); // a write that has crossed the trigger is repeated after a pause

        assertThat(job.starts).hasSize(isNew ? 2 : 1);
    }

    @Test
    void anIdleJobIsReadOnceAMinute() {
        Replica replica = add("@daily").loop();
        job.pass(1);
        job.reads = 0;
        replica.wakes = 0;

        job.pass(600);

        assertThat(job.reads).isEqualTo(10);
        assertThat(replica.wakes).isZero();
    }

    @Test
    void aClaimPollsWhileItHasNoWatchAndThenWatchesAgain() throws InvalidJobException {
        add("@daily").loop();
        job.settle();
        job.refusesWatches = true;
        job.endWatches();

        job.control(Control.TRIGGER);
        job.pass(1);
        assertThat(job.starts).hasSize(1);

        job.refusesWatches = false;
        job.pass(11);
        job.control(Control.TRIGGER);
        job.settle();
        assertThat(job.starts).hasSize(2);
    }

    @Test
    void aChangeBetweenTwoWatchesIsNoticed() throws InvalidJobException {
        add("@daily").loop();
        job.settle();
        job.endWatches();

        job.control(Control.TRIGGER);
        job.passMillis(500);

        assertThat(job.starts).hasSize(1);
    }

    @Test
    void aCopyThatLeavesADueTimeIsNotWokenAgain() {
        Replica copy = add("@every 10s").loop();
        job.passMillis(9_000);
        copy.standing = Standing.COPY;
        copy.wakes = 0;

        job.passMillis(5_000);

        assertThat(copy.wakes).isOne();
        assertThat(job.record().next()).isEqualTo(START + 10);
    }

    @Test
    void theWatchEndsWithItsClaim() {
        Replica replica = add("@daily").hold();
        job.settle();
        assertThat(job.watchCount()).isOne();

        replica.drop(Run.Outcome.NOT_STARTED);
        job.settle();

        assertThat(job.watchCount()).isZero();
    }
}
