package dev.synod.job;

import static dev.synod.job.Replicas.SECOND_NANOS;
import static dev.synod.job.Replicas.START;
import static dev.synod.job.Replicas.UNKNOWN_OUTCOME;
import static dev.synod.job.Replicas.settings;
import static dev.synod.job.Run.Outcome.FAILED;
import static dev.synod.job.Run.Outcome.LOST;
import static dev.synod.job.Run.Outcome.MISSED;
import static dev.synod.job.Run.Outcome.NOT_STARTED;
import static dev.synod.job.Run.Outcome.RUNNING;
import static dev.synod.job.Run.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.CallError;
import dev.synod.job.JobOwner.Ending;
import dev.synod.job.JobRecord.State;
import dev.synod.job.Replicas.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JobClaimTest {
    private static final String EACH_MINUTE = "* * * * *";

    private final Replicas job = new Replicas();

    private List<Run.Outcome> outcomes() {
        return job.outcomes();
    }

    private State state() {
        return job.record().state(job.now);
    }

    /** More than a run takes, from its first read to the release of the lock. */
    static IntStream steps() {
        return IntStream.rangeClosed(0, 18);
    }

    /** Makes the first time due, and lets its clients take some steps. */
    private void beginRun(int steps) {
        job.pass(59);
        job.tick();
        for (int i = 0; i < steps; i++) {
            job.step();
        }
    }

    @Test
    void noTimeStartsTwiceWhileClocksDifferByMinutesAndJumpBack() {
        List<Replica> replicas = List.of(job.add(EACH_MINUTE).loop(), job.add(EACH_MINUTE).loop(),
                job.add(EACH_MINUTE).loop());
        for (int round = 0; round < 30; round++) {
            for (int i = 0; i < replicas.size(); i++) {
                replicas.get(i).skewSeconds = 80L * ((round + i) % 3 - 1) * (round % 4);
            }
            job.pass(100);
        }

        assertThat(job.started()).hasSizeGreaterThan(20).doesNotHaveDuplicates().isSorted();
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aTimeStartsOnceOrIsLostIfItsClientIsKilledAfterAnyStep(int steps) {
        Replica killed = job.add(EACH_MINUTE).loop();
        beginRun(steps);

        killed.kill();
        job.add(EACH_MINUTE).loop();
        job.pass(5);

        assertThat(job.starts).hasSizeLessThan(2);
        assertThat(outcomes()).singleElement().isIn(job.starts.isEmpty() ? LOST : SUCCEEDED, LOST);
        assertThat(job.isLocked()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("steps")
    void anotherClientRunsATimeWhoseCancellationCrossesAnyStep(int steps) {
        Replica cancelled = job.add(EACH_MINUTE).hold();
        beginRun(steps);

        cancelled.drop(NOT_STARTED);
        job.add(EACH_MINUTE).loop();
        job.pass(5);

        assertThat(cancelled.endings).containsExactly(new Ending.Dropped());
        assertThat(outcomes()).containsExactly(SUCCEEDED);
        assertThat(job.record().runs().getFirst().identity()).isEqualTo("web-1");
    }

    @Test
    void anOutcomeWithoutAStartedRunGivesTheTimeBack() {
        Replica early = job.add(EACH_MINUTE).hold();
        beginRun(5); // the write has been applied
        assertThat(outcomes()).containsExactly(RUNNING);

        early.drop(SUCCEEDED);
        job.settle();

        assertThat(job.starts).isEmpty();
        assertThat(job.record().next()).isEqualTo(START + 60);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWriteWithAnUnknownOutcomeStartsItsRunOnce(boolean wasApplied) {
        job.add(EACH_MINUTE).loop();
        job.pass(59);
        job.nextWrite = apply -> {
            if (wasApplied) {
                apply.run();
            }
            return UNKNOWN_OUTCOME;
        };

        job.pass(5);

        assertThat(job.started()).containsExactly(60L);
        assertThat(outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    void aLateWriteOfACancelledClaimLosesNoRun() {
        Replica cancelled = job.add(EACH_MINUTE).hold();
        job.pass(59);
        List<Runnable> late = new ArrayList<>();
        job.nextWrite = apply -> {
            late.add(apply);
            return UNKNOWN_OUTCOME;
        };
        job.pass(1);

        cancelled.drop(NOT_STARTED);
        job.tick();
        job.step(); // the read finds no run
        late.getFirst().run();
        job.pass(3);

        assertThat(cancelled.endings).containsExactly(new Ending.Dropped());
        assertThat(outcomes()).isEmpty();
        assertThat(job.record().next()).isEqualTo(START + 60);
    }

    @Test
    void theEndOfADropIsReportedOnlyWhenTheOutcomeIsStored() {
        Replica replica = job.add(EACH_MINUTE).hold();
        job.pass(67);

        replica.drop(FAILED);
        while (replica.endings.isEmpty()) {
            assertThat(job.step()).isTrue();
        }
        replica.kill();

        assertThat(outcomes()).containsExactly(FAILED);
        assertThat(job.record().runs().getFirst().durationMillis()).isEqualTo(7_000);
        assertThat(state()).isEqualTo(State.FAILED);
    }

    @Test
    void aNewJobIgnoresPastTimes() {
        job.now += 30;
        job.add(EACH_MINUTE).loop();

        job.pass(30);

        assertThat(job.started()).containsExactly(60L);
        assertThat(outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    void theFirstHoldWithALimitRunsTheLatestTimeAndTheSecondDoesNot() {
        job.now += 30;
        job.add(EACH_MINUTE).hold(0);
        Replica second = job.add(EACH_MINUTE).hold(0);

        job.settle();

        assertThat(job.started()).containsExactly(0L);
        assertThat(second.endings).containsExactly(new Ending.NotDue());
    }

    @Test
    void aHoldWithALimitGetsATimeThatBecomesDueAtItsEnd() {
        job.add(EACH_MINUTE).loop();
        job.pass(1);
        job.now += 57;
        Replica early = job.add(EACH_MINUTE).hold(2 * SECOND_NANOS);

        job.pass(2);

        assertThat(job.starts).map(Run::identity).containsExactly("web-1");
        assertThat(early.endings).isEmpty();
    }

    @Test
    void afterAnOutageTheLatestTimeRunsAndTheOthersAreMissed() {
        Replica first = job.add(EACH_MINUTE).loop();
        job.pass(61);
        first.kill();
        job.pass(600);
        assertThat(state()).isEqualTo(State.OVERDUE);

        job.add(EACH_MINUTE).loop();
        job.settle();

        assertThat(job.started()).containsExactly(60L, 660L);
        assertThat(job.record().runs().get(1)).isEqualTo(Run.times(MISSED, START + 120, START + 600));
        assertThat(state()).isEqualTo(State.OK);
    }

    @Test
    void timesThatAreOlderThanTheCatchUpAreMissedInOneEntry() {
        for (int i = 0; i < 3; i++) {
            job.now = START + 60L * i + 11;
            job.add(settings(EACH_MINUTE, 10, 1)).hold(0);
            job.settle();
        }

        assertThat(job.starts).isEmpty();
        assertThat(job.record().runs()).containsExactly(Run.times(MISSED, START + 60, START + 120));
        assertThat(state()).isEqualTo(State.MISSED);
    }

    @Test
    void aLostRunIsRepeatedAsOftenAsAllowed() {
        for (int i = 0; i < 3; i++) {
            Replica replica = job.add(settings("@hourly", 3_600, 2)).hold(0);
            job.pass(10);
            replica.kill();
            job.settle();
        }

        assertThat(job.started()).containsExactly(0L, 0L);
        assertThat(job.starts).map(Run::attempt).containsExactly(1, 2);
        assertThat(job.starts.getLast().token()).isGreaterThan(job.starts.getFirst().token());
        assertThat(state()).isEqualTo(State.LOST);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neitherAFailedRunNorAnOldLostOneIsRepeated(boolean hasFailed) {
        Replica first = job.add(settings("@hourly", 60, 3)).hold(0);
        job.pass(hasFailed ? 1 : 61);
        first.drop(hasFailed ? FAILED : LOST);

        job.add(settings("@hourly", 60, 3)).loop();
        job.pass(5);

        assertThat(job.starts).hasSize(1);
    }

    @Test
    void twoSchedulesBothApplyAndRaiseNoAlert() {
        Replica old = job.add("*/10 * * * *").loop();
        job.pass(1_300);
        job.add("5,35 * * * *").loop();

        for (int second = 1_300; second < 7_200; second++) {
            if (second == 2_990) {
                old.kill();
            }
            job.pass(1);
            assertThat(state()).isEqualTo(State.OK);
        }

        assertThat(job.started()).containsExactly(600L, 1_200L, 1_800L, 2_100L, 2_400L, 3_900L, 5_700L);
        assertThat(outcomes()).containsOnly(SUCCEEDED);
    }

    @Test
    void theEarlierTimesOfANewScheduleAreNotMissed() {
        Replica old = job.add("@daily").loop();
        job.pass(1);
        old.kill();
        job.now += 5 * 3_600;

        job.add("0 2 * * *").loop();
        job.pass(120);

        assertThat(outcomes()).isEmpty();
        assertThat(job.record().next()).isEqualTo(START + 26 * 3_600);
    }

    @Test
    void aHungRunBecomesOverdueAndBreakingItsLockFreesTheJob() {
        Replica hung = job.add(EACH_MINUTE).hold();
        job.pass(60);
        job.add(EACH_MINUTE).loop();
        job.pass(200);
        assertThat(state()).isEqualTo(State.OVERDUE);

        job.breakLock();
        job.settle();

        assertThat(hung.endings).containsExactly(new Ending.Lost());
        assertThat(outcomes()).containsExactly(LOST, MISSED, SUCCEEDED);
        assertThat(state()).isEqualTo(State.OK);
    }

    @Test
    void aFrozenClientClaimsNothingEvenIfItIsGrantedTheLock() {
        Replica slow = job.add(EACH_MINUTE).hold();
        job.pass(60);
        Replica frozen = job.add(EACH_MINUTE).loop();
        job.pass(70);
        frozen.isFrozen = true;

        slow.drop(SUCCEEDED);
        job.pass(5);
        assertThat(job.started()).containsExactly(60L);

        frozen.isFrozen = false;
        job.pass(1);
        assertThat(job.started()).containsExactly(60L, 120L);
    }

    @Test
    void inAFullStateAWaitingReplicaKeepsTheLockAndStartsWhenThereIsSpace() {
        Replica replica = job.add(EACH_MINUTE).loop();
        job.pass(1);
        job.refusal = new CallError("RESOURCE_EXHAUSTED", "STATE_QUOTA", "", false, null);

        job.pass(600);
        assertThat(job.starts).isEmpty();
        assertThat(replica.delays).hasSize(1);
        assertThat(job.record().isIdle(60, job.now, job.isLocked())).isFalse();
        assertThat(job.record().isIdle(60, job.now, false)).isTrue();

        job.refusal = null;
        job.pass(1);
        assertThat(job.started()).containsExactly(600L);
    }

    @Test
    void aRefusedWriteEndsTheClaimWithoutARun() {
        var full = new CallError("RESOURCE_EXHAUSTED", "STATE_QUOTA", "", false, null);
        job.nextWrite = apply -> full;

        Replica replica = job.add(EACH_MINUTE).hold(0);
        job.settle();

        assertThat(replica.endings).containsExactly(new Ending.Failed(full));
        assertThat(job.starts).isEmpty();
        assertThat(job.isLocked()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "mine", "synod-job 2\n@daily\tUTC\t3600\t1\tweb\t0\t0", "synod-job 1\n",
                "synod-job 1\n@daily\tUTC\t3600\t1\tweb\t0\t999999999999",
                "synod-job 1\n@daily\tUTC\t3600\t1\tweb\t0\t0\nOVER\t0\t0\t0\t0\t0\t0\tweb"})
    void aForeignValueEndsTheClaimAndStays(String text) {
        job.store(text);

        Replica replica = job.add(EACH_MINUTE).hold(0);
        job.settle();

        assertThat(replica.endings).containsExactly(new Ending.Invalid());
        assertThat(job.value.text()).isEqualTo(text);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void deletingAJobAfterAnyStepStartsNoTimeTwice(int steps) {
        job.add(EACH_MINUTE).loop();
        beginRun(steps);

        job.delete();
        Replica slow = job.add(EACH_MINUTE);
        slow.skewSeconds = -100;
        slow.loop();
        job.add(EACH_MINUTE).hold(0);
        job.pass(50);

        assertThat(job.started()).doesNotHaveDuplicates();
        assertThat(job.record().exists()).isTrue();
    }

    @Test
    void aWaitingClientSkipsNoTimeOfADeletedJob() {
        job.add(EACH_MINUTE).loop();
        job.pass(90);

        job.delete();
        job.pass(30);

        assertThat(job.started()).containsExactly(60L, 120L);
    }

    @Test
    void aWaitingClientRunsTheTimeJustAfterTheDeletionOfAnOldRecord() {
        job.add("@daily").loop();
        job.pass(1);
        job.now = START + 86_399;

        job.delete();
        job.pass(2);

        assertThat(job.started()).containsExactly(86_400L);
    }

    @Test
    void theTimesOfAScheduleThatPassedBeforeItWasReplacedAreMissed() {
        Replica old = job.add("@hourly").loop();
        job.pass(1);
        old.kill();
        job.now = START + 2 * 3_600 + 100;

        job.add("0 9 * * *").loop();
        job.pass(1);

        assertThat(job.record().runs()).containsExactly(Run.times(MISSED, START + 3_600, START + 7_200));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewScheduleLeavesADueTimeToTheOldClientForAMoment(boolean hasOldClient) {
        Replica old = job.add("@hourly").loop();
        job.pass(1);
        old.isFrozen = true;
        job.now = START + 3_600;
        job.add("0 9 * * *").loop();
        job.pass(2);

        old.isFrozen = !hasOldClient;
        job.pass(40);

        assertThat(outcomes()).containsExactly(hasOldClient ? SUCCEEDED : MISSED);
    }

    @Test
    void clientsWithDifferentSettingsDoNotWriteAtEachPoll() {
        job.add("@daily").loop();
        job.add("@weekly").loop();
        job.pass(2);
        long revision = job.value.revision();

        job.pass(50);

        assertThat(job.value.revision()).isEqualTo(revision);
    }

    @Test
    void aClockThatIsHoursAheadForSecondsUsesUpNoTime() {
        Replica wrong = job.add(EACH_MINUTE).loop();
        job.pass(57);

        wrong.skewSeconds = 4 * 3_600;
        job.pass(5);
        wrong.skewSeconds = 0;
        job.pass(60);

        assertThat(job.started()).containsExactly(60L, 120L);
    }

    @Test
    void anAgentWhoseClockIsFarAheadUsesTheTimeOfItsMember() {
        Replica wrong = job.add("@hourly");
        wrong.skewSeconds = 86_400;
        wrong.loop();

        job.pass(2 * 3_600 + 1);

        assertThat(job.started()).containsExactly(3_600L, 7_200L);
        assertThat(state()).isEqualTo(State.OK);
    }

    @Test
    void aMemberWhoseClockStaysFarAheadBlocksTheJobUntilItIsDeleted() {
        Replica wrong = job.add("@hourly").loop();
        wrong.isMember = true;
        job.pass(1);
        wrong.skewSeconds = 86_400;
        job.pass(70);
        wrong.skewSeconds = 0;
        job.pass(120);
        assertThat(job.started()).containsExactly(86_400L);
        assertThat(state()).isEqualTo(State.AHEAD);

        job.delete();
        job.pass(3_600);

        assertThat(job.started()).containsExactly(86_400L, 3_600L);
    }

    @Test
    void whatRemainsOfADeletedJobExpiresWhenItsTimesAreTooOldToRun() {
        job.add(EACH_MINUTE).loop();
        job.pass(1_000);
        assertThat(job.record().runs()).hasSize(10);

        job.delete();

        assertThat(job.record().deleted(job.now + 3_600)).isEqualTo(job.record());
        assertThat(job.record().deleted(job.now + 4_000)).isNull();
    }

    @Test
    void aRunThatCouldMissAStopForOneTtlIsToldToEnd() {
        var behind = new Replicas();
        var replica = behind.add("@every 10s").hold();
        behind.pass(11);
        behind.readError = Replicas.UNKNOWN_OUTCOME;
        behind.pass(9);
        assertThat(replica.doubts).isEmpty();

        behind.pass(3);

        assertThat(replica.doubts).isNotEmpty();
        assertThat(behind.isLocked()).as("until its work has ended").isTrue();
    }

    @Test
    void anOutcomeIsStoredWhenTheQuorumReturns() {
        var replica = job.add("@every 10s").hold();
        job.pass(11);
        job.readError = Replicas.UNKNOWN_OUTCOME;
        job.hasQuorum = false;
        replica.drop(Run.Outcome.SUCCEEDED);
        job.pass(30);

        job.readError = null;
        job.hasQuorum = true;
        job.pass(5);

        assertThat(replica.endings).containsExactly(new JobOwner.Ending.Dropped());
    }

    @Test
    void aFinishedRunFreesItsLockIfItCannotReadTheRecord() {
        var behind = new Replicas();
        var replica = behind.add("@every 10s").hold();
        behind.pass(11);
        behind.readError = Replicas.UNKNOWN_OUTCOME;

        replica.drop(Run.Outcome.SUCCEEDED);
        behind.pass(15);

        assertThat(behind.isLocked()).isFalse();
        assertThat(replica.endings).containsExactly(new JobOwner.Ending.Lost());
    }
}
