package dev.synod.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This build reads the records that earlier releases wrote, and writes the same columns. */
final class ReleasedRecordsTest {
    private static final long FIRST = 1_767_236_400;
    private static final long DAY = 86_400;
    private static final long LAST = FIRST + 5 * DAY;

    /** The records of a release. The first one has runs, and the last one is that of a deleted job. */
    private static List<String> texts(String commit) throws IOException {
        try (InputStream in = Objects.requireNonNull(
                ReleasedRecordsTest.class.getResourceAsStream("/released/" + commit + "/records.txt"))) {
            String all = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return List.of(all.substring(0, all.length() - 1).split("\n\n", -1));
        }
    }

    private static JobRecord parse(String text) {
        return Objects.requireNonNull(JobRecord.parse(text), text);
    }

    @Test
    void aJobKeepsItsSettingsItsMarkAndItsRuns() throws IOException {
        JobRecord record = parse(texts("9220f511").getFirst());

        assertThat(record.settings())
                .isEqualTo(new JobSettings.Stored("0 4 * * *", "Europe/Berlin", 3_600, 3, 0, 0));
        assertThat(record.writer()).isEqualTo("worker-2");
        assertThat(record.mark()).isEqualTo(LAST);
        assertThat(record.next()).isEqualTo(LAST + DAY);
        assertThat(record.runs()).containsExactly(
                new Run(Outcome.RUNNING, LAST, 0, 2, 47, LAST * 1_000 + 12_250, 0, "worker-2", lost(1)),
                new Run(Outcome.LOST, LAST, 0, 1, 41, LAST * 1_000 + 20, 0, "worker-1", lost(1)),
                Run.times(Outcome.MISSED, FIRST + 2 * DAY, FIRST + 4 * DAY),
                new Run(Outcome.FAILED, FIRST + DAY, 0, 1, 23, (FIRST + DAY) * 1_000 + 15, 900, "worker-1",
                        lost(0)),
                new Run(Outcome.SUCCEEDED, FIRST, 0, 1, 7, FIRST * 1_000 + 31, 61_000, "worker-0", lost(0)));
    }

    private static Run.Details lost(int runs) {
        return Run.Details.of(null, runs, 0);
    }

    @Test
    void aDeletedJobKeepsItsMark() throws IOException {
        JobRecord record = parse(texts("9220f511").getLast());

        assertThat(record.exists()).isFalse();
        assertThat(record.mark()).isEqualTo(LAST);
    }

    @Test
    void aJobKeepsItsLimitsItsRequestsAndTheReasonOfAFailure() throws IOException {
        JobRecord record = parse(texts("53940700").getFirst());

        assertThat(record.settings())
                .isEqualTo(new JobSettings.Stored("0 4 * * *", "Europe/Berlin", 3_600, 3, 90_000, 2));
        assertThat(record.requests())
                .isEqualTo(
                        new Requests(LAST + 70, "bob", LAST - DAY + 30, new Trigger(53, LAST + 60, "ann")));
        assertThat(record.runs()).map(Run::outcome).containsExactly(Outcome.RUNNING, Outcome.FAILED,
                Outcome.SKIPPED, Outcome.STOPPED);
        assertThat(record.runs().get(1).details())
                .isEqualTo(new Run.Details(null, 0, 1, LAST * 1_000 + 5_920, Run.Stop.NONE, "exit status 3"));
    }

    @Test
    void aJobKeepsItsRefusalAndAForcedStop() throws IOException {
        JobRecord record = parse(texts("7e443b3d").getFirst());

        assertThat(record.refusal().text()).isEqualTo("worker-1 is not ready");
        assertThat(record.runs().getLast().details().stop()).isEqualTo(Run.Stop.FORCED);
    }

    @Test
    void aJobKeepsItsTriggerForAPastTime() throws IOException {
        List<String> texts = texts("e93c0fa3");

        assertThat(parse(texts.getFirst()).requests().trigger())
                .isEqualTo(new Trigger(53, LAST + 60, "ann", FIRST + DAY));
        assertThat(parse(texts.get(1)).runs().getFirst().details().trigger())
                .isEqualTo(new Trigger(53, FIRST + DAY, "ann"));
    }

    @Test
    void aJobKeepsTheTimeOfItsRefusal() throws IOException {
        assertThat(parse(texts("4c9633d1").getFirst()).refusal())
                .isEqualTo(new JobRecord.Refusal("worker-1 is not ready", LAST + 10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9220f511", "53940700", "7e443b3d", "e93c0fa3", "4c9633d1"})
    void aRecordIsWrittenWithTheSameContentAndColumns(String commit) throws IOException {
        assertThat(texts(commit)).hasSize(3).allSatisfy(text -> {
            String written = parse(text).text();
            assertThat(parse(written)).isEqualTo(parse(text));
            assertThat(written).startsWith("synod-job 2\n");
            assertThat(columns(written)).zipSatisfy(columns(text),
                    (line, released) -> assertThat(line + "\t").startsWith(released + "\t"));
        });
    }

    /** The lines after the version, without the first copy of an outcome. */
    private static List<String> columns(String text) {
        return text.lines().skip(1).map(line -> line.replaceFirst("^[A-Z]+\t", "")).toList();
    }
}
