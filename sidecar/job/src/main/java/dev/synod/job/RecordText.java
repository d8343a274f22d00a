package dev.synod.job;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link JobRecord}: lines with tabs between their fields. The first line names the
 * format, the second has the job, and each further one has a run. A later release may append fields to a
 * line. Clients can write any value under the key, so every number is checked.
 */
final class RecordText {
    private static final String FORMAT = "synod-job 1";
    private static final int LENGTH_MAX = 8_192;
    /** About the year 8300. A timestamp of the API ends with the year 9999. */
    private static final long SECONDS_MAX = 200_000_000_000L;
    private static final long MILLIS_MAX = SECONDS_MAX * 1_000;

    private RecordText() {}

    static String of(JobRecord record) {
        var text = new StringBuilder(FORMAT);
        JobSettings.Stored settings = record.settings();
        line(text, settings.schedule(), settings.zone(), settings.catchUpSeconds(), settings.attempts(),
                record.writer(), record.mark(), record.next());
        for (Run run : record.runs()) {
            line(text, run.outcome(), run.planned(), run.lastMissed(), run.attempt(), run.token(),
                    run.startedMillis(), run.durationMillis(), run.identity());
        }
        return text.toString();
    }

    private static void line(StringBuilder text, Object... fields) {
        char separator = '\n';
        for (Object field : fields) {
            text.append(separator).append(field.toString().replace('\t', ' ').replace('\n', ' '));
            separator = '\t';
        }
    }

    static @Nullable JobRecord parse(String text) {
        if (text.length() > LENGTH_MAX || !text.startsWith(FORMAT + '\n')) {
            return null;
        }
        String[] lines = text.split("\n", -1);
        try {
            List<Run> runs = new ArrayList<>();
            for (int i = 2; i < Math.min(lines.length, 2 + JobRecord.RUNS_MAX); i++) {
                String[] run = fields(lines[i], 8);
                runs.add(new Run(Run.Outcome.valueOf(run[0]), number(run[1], SECONDS_MAX),
                        number(run[2], SECONDS_MAX), (int) number(run[3], JobSettings.ATTEMPTS_MAX),
                        number(run[4], Long.MAX_VALUE), number(run[5], MILLIS_MAX),
                        number(run[6], MILLIS_MAX), run[7]));
            }
            String[] job = fields(lines[1], 7);
            return new JobRecord(
                    new JobSettings.Stored(job[0], job[1], number(job[2], SECONDS_MAX),
                            (int) number(job[3], JobSettings.ATTEMPTS_MAX)),
                    job[4], number(job[5], SECONDS_MAX), number(job[6], SECONDS_MAX), List.copyOf(runs));
        } catch (IllegalArgumentException e) {
            return null; // a client has written another value
        }
    }

    private static String[] fields(String line, int count) {
        String[] fields = line.split("\t", -1);
        if (fields.length < count) {
            throw new IllegalArgumentException("a line has too few fields");
        }
        return fields;
    }

    private static long number(String text, long max) {
        long number = Long.parseLong(text);
        if (number < 0 || number > max) {
            throw new IllegalArgumentException("a number is out of range");
        }
        return number;
    }
}
