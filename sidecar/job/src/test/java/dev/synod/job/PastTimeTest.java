package dev.synod.job;

import static dev.synod.job.Replicas.START;
import static dev.synod.job.Run.Outcome.FAILED;
import static dev.synod.job.Run.Outcome.NOT_STARTED;
import static dev.synod.job.Run.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Replicas.Replica;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Triggers for a past time of the schedule. */
final class PastTimeTest {
    private static final String HOURLY = "@hourly";
    private static final long YESTERDAY = -86_400;

    private final Replicas job = new Replicas();

    static IntStream steps() {
        return IntStream.rangeClosed(0, 14);
    }

    @BeforeEach
    void create() {
        Replica first = job.add(HOURLY).hold();
        job.pass(10);
        first.kill();
        job.settle();
    }

    private void triggerFor(long seconds) throws InvalidJobException {
        job.store(Control.triggerFor(START + seconds, job.record(), job.value.revision(), job.now, "ann")
                .text());
    }

    @Test
    void itRunsOnceWithItsTimeAndMovesNoSchedule() throws InvalidJobException {
        triggerFor(YESTERDAY);
        triggerFor(YESTERDAY);
        assertThat(job.record().state(job.now)).isEqualTo(JobRecord.State.OK);

        job.add(HOURLY).loop();
        job.add(HOURLY).loop();
        job.pass(3_600);

        assertThat(job.started()).containsExactly(YESTERDAY, 3_600L);
        assertThat(job.starts.getFirst().details().trigger()).isNotNull();
    }

    @Test
    void itWaitsForTheRetryOfAnotherTime() throws InvalidJobException {
        Replica replica = job.add(Replicas.settings(HOURLY, 60, 1).with(JobSettings.NO_TIME_LIMIT, 1)).hold();
        job.pass(3_600);
        triggerFor(YESTERDAY);
        replica.drop(FAILED);
        job.settle();

        replica.loop();
        job.pass(60);

        assertThat(job.started()).containsExactly(3_600L, 3_600L, YESTERDAY);
    }

    private void runOnce(Run.Outcome outcome) {
        Replica pod = job.add(HOURLY).hold(0);
        job.settle();
        pod.drop(outcome);
        job.settle();
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "LOST"})
    void earlierTimesNeverEndTheAlertOfTheLatestOne(Run.Outcome outcome) throws InvalidJobException {
        job.pass(3_600);
        runOnce(outcome);

        for (int days = 1; days <= 2 * JobRecord.RUNS_MAX; days++) {
            triggerFor(days * YESTERDAY);
            runOnce(days % 3 == 0 ? FAILED : SUCCEEDED);
            assertThat(job.record().state(job.now)).isNotEqualTo(JobRecord.State.OK);
        }
        triggerFor(0);
        runOnce(SUCCEEDED);
        assertThat(job.record().state(job.now).name()).isEqualTo(outcome.name());

        triggerFor(3_600);
        runOnce(SUCCEEDED);
        assertThat(job.record().state(job.now)).isEqualTo(JobRecord.State.OK);
    }

    @Test
    void missedTimesStayUntilTheLastOneHasRunAndNameNoneThatIsDoneAndForgotten() throws InvalidJobException {
        job.pass(15 * 3_600 + 120);
        job.add(Replicas.settings(HOURLY, 60, 1)).hold(0);
        job.settle();

        for (long hour = 1; hour < 15; hour++) {
            triggerFor(hour * 3_600);
            runOnce(SUCCEEDED);
            assertThat(job.record().state(job.now)).isEqualTo(JobRecord.State.MISSED);
        }
        assertThat(job.record().runs().getLast())
                .isEqualTo(Run.times(Run.Outcome.MISSED, START + 6 * 3_600, START + 15 * 3_600));

        triggerFor(15 * 3_600);
        job.control(Control.STOP);
        assertThat(job.record().state(job.now)).isEqualTo(JobRecord.State.MISSED);
        triggerFor(15 * 3_600);
        runOnce(SUCCEEDED);
        assertThat(job.record().state(job.now)).isEqualTo(JobRecord.State.OK);
    }

    @Test
    void aRefusalOffersTheTimesInTheZoneOfTheJob() {
        job.add("TZ=Europe/Berlin 0 0 * * *").hold();
        job.pass(1);

        assertThatThrownBy(() -> triggerFor(YESTERDAY))
                .hasMessageEndingWith("2029-12-31T00:00:00+01:00 or 2030-01-01T00:00:00+01:00");
    }

    @Test
    void itsRetriesAndAttemptsHaveItsTime() throws InvalidJobException {
        JobSettings settings = Replicas.settings(HOURLY, 60, 2).with(JobSettings.NO_TIME_LIMIT, 1);
        triggerFor(YESTERDAY);
        Replica replica = job.add(settings).hold();
        job.settle();
        replica.drop(FAILED);
        job.settle();
        replica.hold();
        job.pass(10);
        replica.kill();
        job.add(settings).loop();
        job.pass(10);

        assertThat(job.started()).containsExactly(YESTERDAY, YESTERDAY, YESTERDAY);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void itWaitsUnchangedIfACancellationCrossesAnyStep(int steps) throws InvalidJobException {
        triggerFor(YESTERDAY);
        Requests asked = job.record().requests();
        Replica cancelled = job.add(HOURLY).hold();
        for (int i = 0; i < steps; i++) {
            job.step();
        }

        cancelled.drop(NOT_STARTED);
        job.settle();

        assertThat(job.record().requests()).isEqualTo(asked);
        assertThat(job.record().mark()).isEqualTo(START);
    }

    @Test
    void aCronJobRunsItsDueTimeFirst() throws InvalidJobException {
        triggerFor(YESTERDAY);
        job.pass(3_600);

        for (int i = 0; i < 3; i++) {
            Replica pod = job.add(HOURLY).hold(0);
            job.settle();
            pod.drop(SUCCEEDED);
            job.settle();
        }

        assertThat(job.started()).containsExactly(3_600L, YESTERDAY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2030-01-01T02:00:00Z | is in the future; .* 2030-01-01T01:00:00Z
            2029-12-31T03:10:00Z | is not in its schedule; .* 2029-12-31T03:00:00Z or 2029-12-31T04:00:00Z
            2030-01-01T01:00:05Z | is not in its schedule; .* as 2030-01-01T01:00:00Z
            1970-01-01T00:00:00Z | is not in its schedule; .* as 1970-01-01T01:00:00Z
            0001-01-01T00:00:00Z | is not in its schedule; .* as 1970-01-01T01:00:00Z
            2030-01-01T01:00:00Z | is still due.*
            """)
    void anotherTimeIsRefused(Instant time, String why) {
        job.pass(3_600);

        assertThatThrownBy(() -> triggerFor(time.getEpochSecond() - START))
                .hasMessageMatching(time + " " + why);
    }

    @Test
    void triggersForDifferentTimesNeverCountAsOne() throws InvalidJobException {
        triggerFor(YESTERDAY);
        assertThatThrownBy(() -> triggerFor(0)).hasMessageContaining("2029-12-31T00:00:00Z still waits");
        assertThatThrownBy(() -> job.control(Control.TRIGGER)).hasMessageContaining("still waits");

        job.control(Control.STOP);
        assertThat(job.record().runs().getFirst().planned()).isEqualTo(START + YESTERDAY);
        job.control(Control.TRIGGER);
        assertThatThrownBy(() -> triggerFor(0)).hasMessageContaining("still waits");
    }

    @Test
    void theTriggerIsStoredAtTheEndOfTheLineOfTheJob() throws InvalidJobException {
        JobRecord before = job.record();
        String past = "\tpast=%s,1893369600".formatted(job.value.revision());

        triggerFor(YESTERDAY);

        assertThat(job.value.text()).startsWith("synod-job 2\n").endsWith("\t0\t1893456010\tann" + past);
        assertThat(JobRecord.parse(job.value.text().replace(past, ""))).isEqualTo(before);
        assertThat(job.record().problem(job.now + 10)).contains("the trigger for a past time");
    }
}
