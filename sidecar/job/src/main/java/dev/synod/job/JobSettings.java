package dev.synod.job;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The valid settings of a job, as one client has them. */
public final class JobSettings {
    /** Stands for a catch-up time that the client has not set. */
    public static final long DEFAULT_CATCH_UP = Long.MIN_VALUE;
    /** Stands for a time limit that the client has not set. */
    public static final long NO_TIME_LIMIT = Long.MIN_VALUE;

    static final String UTC = "UTC";
    /** Also the limit for all starts of one planned time. */
    static final int ATTEMPTS_MAX = 100;
    static final int RETRIES_MAX = 20;

    private static final long FIRST_RETRY_MILLIS = 5_000;
    private static final long RETRY_MILLIS_MAX = 600_000;
    private static final int TEXT_LENGTH_MAX = 256;
    private static final long HOUR_SECONDS = 3_600;
    /** The longest interval, catch-up time and time limit. */
    static final long YEAR_SECONDS = 366 * 24 * HOUR_SECONDS;
    private static final String EVERY = "@every ";
    private static final Pattern ZONE_PREFIX = Pattern.compile("(?:CRON_)?TZ=(\\S+) (.*)");

    final Stored stored;
    final Schedule schedule;
    private final boolean hasSignal;

    /**
     * The settings in the record of a job, with the defaults filled in.
     *
     * @param schedule empty if the job does not exist
     * @param timeLimitMillis 0 for none
     */
    public record Stored(String schedule, String zone, long catchUpSeconds, int attempts,
            long timeLimitMillis, int retries) {
        String timeLimitError() {
            return "the run has exceeded its time limit of %s s".formatted(timeLimitMillis / 1_000);
        }

        boolean hasScheduleOf(Stored other) {
            return schedule.equals(other.schedule) && zone.equals(other.zone);
        }

        JobTimes times() {
            return JobTimes.of(schedule, zone);
        }

        /** Null if this sidecar cannot read the schedule, for example because its zone is too new. */
        @Nullable
        Schedule parsed() {
            try {
                return of(schedule, zone, DEFAULT_CATCH_UP, 0).schedule;
            } catch (InvalidJobException e) {
                return null;
            }
        }
    }

    private JobSettings(Stored stored, Schedule schedule, boolean hasSignal) {
        this.hasSignal = hasSignal;
        this.stored = stored;
        this.schedule = schedule;
    }

    /**
     * Checks the settings of a client.
     *
     * @param zone empty for UTC, or for the zone at the beginning of the schedule
     * @param attempts 0 for one
     */
    public static JobSettings of(String schedule, String zone, long catchUpSeconds, int attempts)
            throws InvalidJobException {
        String text = printable("schedule", schedule.strip().replaceAll("\\s+", " "));
        if (text.isEmpty()) {
            throw new InvalidJobException("the job has no schedule; set one such as \"0 3 * * *\"");
        }
        String zoneName = zone.isEmpty() ? UTC : printable("time zone", zone);
        Matcher prefix = ZONE_PREFIX.matcher(text);
        if (prefix.matches()) {
            if (!zone.isEmpty() && !zone.equals(prefix.group(1))) {
                throw new InvalidJobException(
                        "the schedule has the time zone %s, but the job has %s; remove one of them"
                                .formatted(prefix.group(1), zone));
            }
            zoneName = prefix.group(1);
            text = prefix.group(2);
        }
        text = DurationText.withoutDays(text);
        var rules = Cron.zone(zoneName);
        Schedule parsed = text.toLowerCase(Locale.ROOT).startsWith(EVERY)
                ? Interval.parse(text.substring(EVERY.length()))
                : Cron.parse(text, rules);
        long usual = parsed instanceof Interval interval ? interval.seconds() : HOUR_SECONDS;
        long catchUp = catchUpSeconds == DEFAULT_CATCH_UP ? usual : catchUpSeconds;
        if (!isPeriod(catchUp)) {
            throw new InvalidJobException(
                    "the catch-up time is %s s; allowed: 2 s to 366 days".formatted(catchUp));
        }
        if (attempts < 0 || attempts > ATTEMPTS_MAX) {
            throw new InvalidJobException(
                    "the number of attempts is %s; allowed: 1 to %s".formatted(attempts, ATTEMPTS_MAX));
        }
        return new JobSettings(new Stored(text, zoneName, catchUp, Math.max(1, attempts), 0, 0), parsed,
                true);
    }

    /** Returns these settings with a time limit for each run, and a number of retries after failures. */
    public JobSettings with(long timeLimitMillis, int retries) throws InvalidJobException {
        if (timeLimitMillis != NO_TIME_LIMIT
                && (timeLimitMillis < 1_000 || timeLimitMillis > YEAR_SECONDS * 1_000)) {
            throw new InvalidJobException(
                    "the time limit is %s ms; allowed: 1 s to 366 days".formatted(timeLimitMillis));
        }
        if (retries < 0 || retries > RETRIES_MAX) {
            throw new InvalidJobException(
                    "the number of retries is %s; allowed: 0 to %s".formatted(retries, RETRIES_MAX));
        }
        return new JobSettings(
                new Stored(stored.schedule, stored.zone, stored.catchUpSeconds, stored.attempts,
                        Math.max(0, timeLimitMillis), retries),
                schedule, hasSignal);
    }

    /** Returns these settings for a client that can end the work of a run, or for one that cannot. */
    public JobSettings withSignal(boolean canEndWork) {
        return new JobSettings(stored, schedule, canEndWork);
    }

    /** Whether a run is signalled at its time limit, and after a stop that is not forced. */
    public boolean hasSignal() {
        return hasSignal;
    }

    /** The settings with their defaults. */
    public Stored stored() {
        return stored;
    }

    /** Describes a setting that is valid, but probably not what its author meant; empty if there is none. */
    public String warning() {
        if (schedule instanceof Cron) {
            return Cron.warning(stored.schedule);
        }
        return stored.zone.equals(UTC)
                ? ""
                : "the time zone %s has no effect on an interval; remove it, or use five fields"
                        .formatted(stored.zone);
    }

    /**
     * The delay after this number of failures. It doubles each time. A later planned time ends the retries,
     * so for a frequent job it begins lower, and all delays together take less than half of its period.
     */
    long retryDelayMillis(int failures, long mark) {
        long next = schedule.next(mark);
        long periodMillis = (schedule.next(next) - next) * 1_000;
        long first = Math.clamp(periodMillis >> (stored.retries + 1), 100, FIRST_RETRY_MILLIS);
        return Math.min(first << (failures - 1), RETRY_MILLIS_MAX);
    }

    /** Clients ping at least every second, so they could miss a shorter period. */
    static boolean isPeriod(long seconds) {
        return seconds >= 2 && seconds <= YEAR_SECONDS;
    }

    /** Messages and records repeat the text. */
    private static String printable(String what, String text) throws InvalidJobException {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new InvalidJobException("the %s has %s characters; allowed: at most %s".formatted(what,
                    text.length(), TEXT_LENGTH_MAX));
        }
        for (int at = 0; at < text.length(); at++) {
            int point = text.codePointAt(at);
            int type = Character.getType(point);
            if (point == '"' || point == '\'' || point == '`' || type == Character.INITIAL_QUOTE_PUNCTUATION
                    || type == Character.FINAL_QUOTE_PUNCTUATION) {
                throw new InvalidJobException("""
                        the %s has a quote at position %s; remove the quotes, which only a shell or a YAML \
                        file needs""".formatted(what, at + 1));
            }
            if (point > '~' && type == Character.SPACE_SEPARATOR) {
                throw new InvalidJobException("""
                        the %s has a non-breaking or other special space (U+%04X) at position %s, perhaps \
                        from a web page; type an ordinary space""".formatted(what, point, at + 1));
            }
            if (point > '~' || point < ' ') {
                throw new InvalidJobException(
                        "the %s has an unusual character (U+%04X) at position %s; allowed: printable ASCII"
                                .formatted(what, point, at + 1));
            }
        }
        return text;
    }
}
