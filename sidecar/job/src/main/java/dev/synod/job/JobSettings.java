package dev.synod.job;

import java.util.Locale;

/** The valid settings of a job, as one client has them. */
public final class JobSettings {
    /** Stands for a catch-up time that the client has not set. */
    public static final long DEFAULT_CATCH_UP = Long.MIN_VALUE;

    static final String UTC = "UTC";
    static final int ATTEMPTS_MAX = 100;

    private static final int TEXT_LENGTH_MAX = 256;
    private static final long HOUR_SECONDS = 3_600;
    private static final String EVERY = "@every ";

    final Stored stored;
    final Schedule schedule;

    /**
     * The settings in the record of a job, with the defaults filled in.
     *
     * @param schedule empty if the job does not exist
     */
    public record Stored(String schedule, String zone, long catchUpSeconds, int attempts) {}

    private JobSettings(Stored stored, Schedule schedule) {
        this.stored = stored;
        this.schedule = schedule;
    }

    /**
     * Checks the settings of a client.
     *
     * @param zone empty for UTC
     * @param attempts 0 for one
     */
    public static JobSettings of(String schedule, String zone, long catchUpSeconds, int attempts)
            throws InvalidJobException {
        String text = printable("schedule", schedule.strip().replaceAll("\\s+", " "));
        if (text.isEmpty()) {
            throw new InvalidJobException("the job has no schedule; set one such as \"0 3 * * *\"");
        }
        String zoneName = zone.isEmpty() ? UTC : printable("time zone", zone);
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
        return new JobSettings(new Stored(text, zoneName, catchUp, Math.max(1, attempts)), parsed);
    }

    /** Clients ping at least every second, so they could miss a shorter period. */
    static boolean isPeriod(long seconds) {
        return seconds >= 2 && seconds <= 366 * 24 * HOUR_SECONDS;
    }

    /** Messages and records repeat the text. */
    private static String printable(String what, String text) throws InvalidJobException {
        if (text.length() > TEXT_LENGTH_MAX || !text.matches("[ -~]*")) {
            throw new InvalidJobException("""
                    the %s is too long or has an unusual character; allowed: %s printable ASCII characters"""
                    .formatted(what, TEXT_LENGTH_MAX));
        }
        return text;
    }
}
