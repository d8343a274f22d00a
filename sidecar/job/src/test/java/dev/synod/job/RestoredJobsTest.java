package dev.synod.job;

import static dev.synod.job.Replicas.START;
import static dev.synod.job.Replicas.settings;
import static dev.synod.job.Run.Outcome.FAILED;
import static dev.synod.job.Run.Outcome.LOST;
import static dev.synod.job.Run.Outcome.MISSED;
import static dev.synod.job.Run.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobRecord.State;
import dev.synod.job.Replicas.Replica;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored cluster does not run what the old one may have run after its backup, and reports it. */
final class RestoredJobsTest {
    private static final long HOUR = 3_600;
    private static final JobSettings HOURLY = settings("@hourly", HOUR, 1);
    private static final String REASON = "before the cluster was restored";

    private final Replicas old = new Replicas();
    private final Replicas restored = new Replicas();

    /** Restores the present record of the old cluster, at this time after the beginning of the test. */
    private void restoreAt(long seconds) {
        restored.now = START + seconds;
        JobRecord stored = Objects.requireNonNull(JobRecord.parse(old.value.text()));
        restored.store(RestoredJobs.record(stored, restored.now).text());
    }

    private void create(JobSettings settings) {
        old.add(settings).loop();
        old.pass(5);
    }

    private Replica running(JobSettings settings) {
        Replica replica = old.add(settings).hold();
        old.pass(HOUR + 1);
        assertThat(old.started()).containsExactly(HOUR);
        return replica;
    }

    private void askOnce() {
        restored.add(HOURLY).hold(0);
        restored.settle();
    }

    private void assertReported(long first, long last) {
        JobRecord record = restored.record();
        assertThat(record.state(restored.now)).isEqualTo(State.MISSED);
        assertThat(record.problem(restored.now)).contains(REASON);
        assertThat(record.runs().getFirst()).extracting(Run::planned, Run::lastMissed)
                .containsExactly(START + first, START + last);
    }

    @Test
    void theTimesUpToTheRestoreAreReportedAndOnlyLaterOnesRun() {
        create(HOURLY);
        restoreAt(3 * HOUR + 60);
        assertReported(HOUR, 3 * HOUR);

        askOnce();
        restored.add(HOURLY).loop();
        restored.pass(HOUR);

        assertThat(restored.started()).containsExactly(4 * HOUR);
        assertThat(restored.record().state(restored.now)).isEqualTo(State.OK);
        assertThat(restored.record().problem(restored.now)).isEmpty();
    }

    @Test
    void aJobWithoutATimeSinceTheBackupNeedsNoAttention() {
        create(HOURLY);
        restoreAt(HOUR - 1);
        assertThat(restored.record().state(restored.now)).isEqualTo(State.OK);

        restored.add(HOURLY).loop();
        restored.pass(5);

        assertThat(restored.outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    void aTriggerForAReportedTimeRunsIt() throws InvalidJobException {
        create(HOURLY);
        restoreAt(HOUR + 60);

        restored.store(Control.triggerFor(START + HOUR, restored.record(), 1, restored.now, "ann").text());
        restored.add(HOURLY).loop();
        restored.pass(5);

        assertThat(restored.started()).containsExactly(HOUR);
        assertThat(restored.record().state(restored.now)).isEqualTo(State.OK);
    }

    @Test
    void laterMissedTimesDoNotReplaceTheReason() {
        create(HOURLY);
        restoreAt(HOUR + 60);

        restored.now += 2 * HOUR;
        restored.add(HOURLY).loop();
        restored.pass(5);

        assertThat(restored.outcomes()).containsExactly(MISSED, MISSED, SUCCEEDED);
        assertThat(restored.record().runs().getLast().details().error()).contains(REASON);
    }

    @Test
    void aScheduleThatWasChangedAfterTheBackupRunsNoEarlierTime() {
        create(settings("@yearly", HOUR, 1));
        restoreAt(HOUR + 60);

        restored.add(HOURLY).loop();
        restored.pass(HOUR);

        assertThat(restored.started()).containsExactly(2 * HOUR);
    }

    @Test
    void aJobThatWasPausedStaysPausedAndRunsNoEarlierTime() throws InvalidJobException {
        create(HOURLY);
        old.control(Control.PAUSE);
        restoreAt(HOUR + 60);
        assertThat(restored.record().state(restored.now)).isEqualTo(State.PAUSED);

        restored.control(Control.RESUME);
        restored.add(HOURLY).loop();
        restored.pass(5);

        assertReported(HOUR, HOUR);
    }

    @Test
    void aWaitingTriggerIsReportedAndDoesNotRun() throws InvalidJobException {
        create(HOURLY);
        old.control(Control.TRIGGER);
        restoreAt(60);

        restored.add(HOURLY).loop();
        restored.pass(5);

        assertThat(restored.starts).isEmpty();
        assertThat(restored.record().state(restored.now)).isEqualTo(State.MISSED);
        assertThat(restored.record().problem(restored.now)).contains(REASON);
    }

    @Test
    void aRunThatWasActiveIsLostAndGetsNoFurtherAttempt() {
        running(HOURLY);
        restoreAt(HOUR + 60);

        restored.add(settings("@hourly", HOUR, 3)).loop();
        restored.pass(5);

        assertThat(restored.starts).isEmpty();
        assertThat(restored.outcomes()).containsExactly(LOST);
        assertThat(restored.record().state(restored.now)).isEqualTo(State.LOST);
        assertThat(restored.record().runs().getFirst().details().error()).contains(REASON);
    }

    @Test
    void aWaitingRetryDoesNotRun() throws InvalidJobException {
        JobSettings retried = HOURLY.with(JobSettings.NO_TIME_LIMIT, 3);
        running(retried).claim().drop(new Report(FAILED, "exit status 3", false));
        old.settle();
        assertThat(old.record().repeatMillis(old.now)).isPositive();
        restoreAt(HOUR + 60);

        restored.add(retried).loop();
        restored.pass(60);

        assertThat(restored.starts).isEmpty();
        assertThat(restored.record().state(restored.now)).isEqualTo(State.FAILED);
        assertThat(restored.record().runs().getFirst().details().error()).contains(REASON, "exit status 3");
    }

    @Test
    void aJobThatWasDeletedInTheBackupRunsNoEarlierTimeWhenItReturns() {
        create(HOURLY);
        old.delete();
        restoreAt(2 * HOUR + 60);
        assertThat(restored.record().deleted(restored.now)).as("the record stays").isNotNull();

        restored.add(HOURLY).loop();
        restored.pass(5);

        assertReported(2 * HOUR, 2 * HOUR);
    }

    @Test
    void aJobWithItsOwnSchedulerThatTheBackupLacksRunsNoEarlierTime() {
        restored.now = START + HOUR + 60;
        restored.value = new JobOwner.Value(RestoredJobs.note(restored.now).text(), 0);

        askOnce();
        assertReported(HOUR, HOUR);

        restored.now += HOUR;
        askOnce();
        assertThat(restored.started()).containsExactly(2 * HOUR);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewJobWithItsOwnSchedulerRunsATimeAfterTheRestore(boolean isNoteValid) {
        restored.value = new JobOwner.Value(isNoteValid ? RestoredJobs.note(START).text() : "other", 0);
        restored.now = START + 5 * HOUR + 60;

        askOnce();

        assertThat(restored.started()).containsExactly(5 * HOUR);
        assertThat(restored.record().runs()).hasSize(1);
    }

    @Test
    void theNoteStaysForTheLongestCatchUpTime() {
        JobRecord note = RestoredJobs.note(START);

        assertThat(note.deleted(START + JobSettings.YEAR_SECONDS)).isEqualTo(note);
        assertThat(note.deleted(START + JobSettings.YEAR_SECONDS + HOUR)).isNull();
    }
}
