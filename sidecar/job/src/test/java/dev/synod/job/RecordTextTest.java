package dev.synod.job;

import static dev.synod.job.Run.Outcome.FAILED;
import static dev.synod.job.Run.Outcome.SKIPPED;
import static dev.synod.job.Run.Outcome.STOPPED;
import static dev.synod.job.Run.Outcome.SUCCEEDED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobRecord.Refusal;
import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Details;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored form of records. The files in {@code records} must stay readable, so never change them. */
final class RecordTextTest {
    private static final List<Run> RUNS = List.of(
            new Run(STOPPED, 86_500, 0, 1, 19, 86_501_000, 40, "web-1",
                    new Details(new Trigger(7, 86_500, "ann"), 0, 0, 0, Run.Stop.ASKED, "stopped by bob")),
            new Run(FAILED, 86_400, 0, 1, 17, 86_400_250, 31, "web 0",
                    new Details(null, 0, 1, 86_405_281, Run.Stop.NONE, "exit status 3")),
            Run.times(SKIPPED, 0, 3_600));
    /** As release 0.4.0 writes it. */
    private static final String OLD = """
            synod-job 1
            @hourly\tUTC\t3600\t2\tweb-1\t1893456000\t1893459600
            LOST\t1893456000\t0\t1\t17\t1893456000250\t0\tweb-1""";

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachVersionIsReadAlsoWithFurtherFields(int version) throws IOException {
        var record = new JobRecord(new JobSettings.Stored("@daily", "UTC", 3_600, 2, 60_000, 3), "web-1",
                86_400, 172_800, RUNS,
                version == 1 ? Requests.NONE : new Requests(86_700, "bob", 0, new Trigger(23, 86_600, "ann")),
                Refusal.NONE);
        try (InputStream file = getClass().getResourceAsStream("/records/version-" + version + ".txt")) {
            String golden = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);

            assertThat(JobRecord.parse(golden)).isEqualTo(record);
            assertThat(JobRecord.parse(golden.replaceAll("(?m)(\t.*)$", "$1\tmore"))).isEqualTo(record);
        }
    }

    @Test
    void aShortRecordIsControlledAndContinuedInTheCurrentForm() throws InvalidJobException {
        var job = new Replicas();
        job.store(OLD);
        assertThat(job.control(Control.PAUSE)).isTrue();
        assertThat(job.value.text()).startsWith("synod-job 2\n");
        assertThat(job.record().requests().isPaused()).isTrue();
        job.store(OLD);

        job.add(Replicas.settings("@hourly", 3_600, 2)).loop();
        job.pass(1);

        assertThat(job.starts).map(Run::attempt).containsExactly(2);
        assertThat(job.value.text()).startsWith("synod-job 2\n");
    }

    @Test
    void theLargestRecordCanBeRead() {
        var trigger = new Trigger(Long.MAX_VALUE, Replicas.START, "b".repeat(100));
        String error = new Report(FAILED, "e".repeat(5_000), false).error();
        long millis = Replicas.START * 1_000;
        var run = new Run(SUCCEEDED, Replicas.START, 0, 100, Long.MAX_VALUE, millis, millis, "i".repeat(256),
                new Details(trigger, 100, 21, millis, Run.Stop.FORCED, error));
        var record = new JobRecord(new JobSettings.Stored("s".repeat(256), "z".repeat(40), 31_622_400, 100,
                31_622_400_000L, 20), "w".repeat(256), Replicas.START, Replicas.START,
                Collections.nCopies(10, run),
                new Requests(Replicas.START, "p".repeat(100), Replicas.START,
                        new Trigger(trigger.id(), trigger.seconds(), trigger.by(), Replicas.START)),
                new Refusal("r".repeat(300), Replicas.START));

        assertThat(JobRecord.parse(record.text())).isEqualTo(record);
        assertThat(new Report(FAILED, "€".repeat(300), false).error()).hasSize(66);
    }
}
