package dev.synod.job;

import dev.synod.job.JobRecord.Refusal;
import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Details;
import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link JobRecord}: lines with tabs between their fields. The first line names the
 * format, the second has the job, and each further one has a run. A later release may append fields to a
 * line. Clients can write any value under the key, so every number is checked.
 *
 * <p>This build writes version 2. Version 1 has the same fields, or only the first ones if release 0.4.0 has
 * stored it.
 *
 * <p>Two oddities remain because the last release reads the same columns. A run has its outcome twice, and
 * the first one counts only in a short line. A trigger for a past time waits with the id 0, and has {@code
 * past=ID,TIME} at the end of the line.
 */
final class RecordText {
    private static final String FIRST_FORMAT = "synod-job 1";
    private static final String FORMAT = "synod-job 2";
    /** The numbers of fields in a line: those of releases 0.4.0 and 0.5.0. Others are optional. */
    private static final int OLD_JOB_FIELDS = 7;
    private static final int JOB_FIELDS = 15;
    private static final int OLD_RUN_FIELDS = 8;
    private static final int RUN_FIELDS = 16;
    private static final String REFUSAL = "refusal=";
    private static final String REFUSED = "refused=";
    private static final String PAST = "past=";
    private static final String FORCED = "forced";
    private static final Trigger NO_TRIGGER = new Trigger(0, 0, "");
    private static final int LENGTH_MAX = 8_192;
    /** About the year 8300. A timestamp of the API ends with the year 9999. */
    private static final long SECONDS_MAX = 200_000_000_000L;
    private static final long MILLIS_MAX = SECONDS_MAX * 1_000;

    private RecordText() {}

    static String of(JobRecord record) {
        Requests asked = record.requests();
        var text = new StringBuilder(FORMAT);
        JobSettings.Stored settings = record.settings();
        Trigger waiting = Objects.requireNonNullElse(asked.trigger(), NO_TRIGGER);
        line(text, settings.schedule(), settings.zone(), settings.catchUpSeconds(), settings.attempts(),
                record.writer(), record.mark(), record.next(),
                settings.timeLimitMillis(), settings.retries(), asked.paused(), asked.pausedBy(),
                asked.resumed(), waiting.isForPastTime() ? 0 : waiting.id(), waiting.seconds(), waiting.by());
        if (record.refusal().exists()) {
            text.append('\t').append(REFUSAL).append(record.refusal().text());
        }
        if (waiting.isForPastTime()) {
            text.append('\t').append(PAST).append(waiting.id()).append(',').append(waiting.pastTime());
        }
        if (record.refusal().seconds() != 0) {
            text.append('\t').append(REFUSED).append(record.refusal().seconds());
        }
        for (Run run : record.runs()) {
            Details more = run.details();
            Trigger trigger = Objects.requireNonNullElse(more.trigger(), NO_TRIGGER);
            line(text, run.outcome(), run.planned(), run.lastMissed(), run.attempt(), run.token(),
                    run.startedMillis(), run.durationMillis(),
                    run.identity(), run.outcome(), trigger.id(), trigger.by(), more.losses(), more.failures(),
                    more.retryMillis(), more.isStopped() ? 1 : 0, more.error());
            if (more.stop() == Run.Stop.FORCED) {
                text.append('\t').append(FORCED);
            }
        }
        return text.toString();
    }

    private static void line(StringBuilder text, Object... fields) {
        for (int i = 0; i < fields.length; i++) {
            text.append(i == 0 ? '\n' : '\t')
                    .append(fields[i].toString().replace('\t', ' ').replace('\n', ' '));
        }
    }

    /** The beginning of the first line of a client's text, without control characters. */
    static String firstLine(String text, int bytesMax) {
        var line = new StringBuilder();
        int bytes = 0;
        for (int point : text.strip().codePoints().limit(bytesMax).toArray()) {
            bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4; // in UTF-8
            if (point == '\n' || point == '\r' || bytes > bytesMax) {
                break;
            }
            line.appendCodePoint(Character.isISOControl(point) ? ' ' : point);
        }
        return line.toString();
    }

    static @Nullable JobRecord parse(String text) {
        boolean isFirstFormat = text.startsWith(FIRST_FORMAT + '\n');
        if (text.length() > LENGTH_MAX || !isFirstFormat && !text.startsWith(FORMAT + '\n')) {
            return null;
        }
        String[] lines = text.split("\n", -1);
        try {
            List<Run> runs = new ArrayList<>();
            for (int i = 2; i < Math.min(lines.length, 2 + JobRecord.RUNS_MAX); i++) {
                runs.add(run(fields(lines[i], OLD_RUN_FIELDS)));
            }
            String[] job = fields(lines[1], isFirstFormat ? OLD_JOB_FIELDS : JOB_FIELDS);
            boolean isOld = job.length < JOB_FIELDS;
            var settings = new JobSettings.Stored(job[0], job[1], number(job[2], SECONDS_MAX), count(job[3]),
                    isOld ? 0 : number(job[7], MILLIS_MAX), isOld ? 0 : count(job[8]));
            Requests asked = isOld
                    ? Requests.NONE
                    : new Requests(number(job[9], SECONDS_MAX), job[10], number(job[11], SECONDS_MAX),
                            waiting(job));
            var refusal =
                    new Refusal(optional(job, REFUSAL, ""), number(optional(job, REFUSED, "0"), SECONDS_MAX));
            return new JobRecord(settings, job[4], number(job[5], SECONDS_MAX), number(job[6], SECONDS_MAX),
                    runs, asked, refusal);
        } catch (IllegalArgumentException e) {
            return null; // a client has written another value
        }
    }

    private static Run run(String[] run) {
        boolean isOld = run.length < RUN_FIELDS;
        Outcome outcome = Outcome.valueOf(run[isOld ? 0 : 8]);
        int attempt = count(run[3]);
        Details details = isOld // release 0.4.0 repeats only lost runs
                ? Details.of(null, outcome == Outcome.LOST ? attempt : Math.max(0, attempt - 1), 0)
                : new Details(trigger(run[9], run[1], run[10]), count(run[11]), count(run[12]),
                        number(run[13], MILLIS_MAX), stop(run), run[15]);
        return new Run(outcome, number(run[1], SECONDS_MAX), number(run[2], SECONDS_MAX), attempt,
                number(run[4], Long.MAX_VALUE), number(run[5], MILLIS_MAX), number(run[6], MILLIS_MAX),
                run[7],
                details);
    }

    private static Run.Stop stop(String[] run) {
        if (number(run[14], 1) == 0) {
            return Run.Stop.NONE;
        }
        return run.length > RUN_FIELDS && run[RUN_FIELDS].equals(FORCED) ? Run.Stop.FORCED : Run.Stop.ASKED;
    }

    private static String optional(String[] job, String key, String otherwise) {
        for (int i = JOB_FIELDS; i < job.length; i++) {
            if (job[i].startsWith(key)) {
                return job[i].substring(key.length());
            }
        }
        return otherwise;
    }

    private static @Nullable Trigger waiting(String[] job) {
        String[] past = fields(optional(job, PAST, job[12] + ",0").replace(',', '\t'), 2);
        Trigger asked = trigger(past[0], job[13], job[14]);
        return asked == null
                ? null
                : new Trigger(asked.id(), asked.seconds(), asked.by(), number(past[1], SECONDS_MAX));
    }

    private static @Nullable Trigger trigger(String id, String seconds, String by) {
        long number = number(id, Long.MAX_VALUE);
        return number == 0 ? null : new Trigger(number, number(seconds, SECONDS_MAX), by);
    }

    private static int count(String text) {
        return (int) number(text, JobSettings.ATTEMPTS_MAX);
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
