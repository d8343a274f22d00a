package dev.synod.job;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.Arrays;
import java.util.Locale;

/**
 * The schedule of a CronJob, with one bit for each value of a field. It differs from a CronJob only when the
 * clocks of its zone change: unless it runs in every hour, a skipped time runs at the moment of the change,
 * and a repeated time runs only the first time. It also accepts the forms of a crontab. It reads no clock.
 */
record Cron(long minutes, long hours, long days, long months, long weekdays, ZoneRules zone)
        implements
        Schedule {
    private static final int ALL_HOURS = (1 << 24) - 1;

    /** Reads five fields with one space between them, or a word such as {@code @daily}. */
    static Cron parse(String text, ZoneRules zone) throws InvalidJobException {
        String[] fields = (text.startsWith("@") ? expanded(text) : text).split(" ", -1);
        if (fields.length != CronField.values().length) {
            throw new InvalidJobException("""
                    the schedule "%s" has %s fields, but needs five: minute, hour, day of month, month and \
                    day of week%s""".formatted(text, fields.length, adviceFor(fields)));
        }
        var cron = new Cron(CronField.MINUTE.parse(fields[0]), CronField.HOUR.parse(fields[1]),
                CronField.DAY_OF_MONTH.parse(fields[2]), CronField.MONTH.parse(fields[3]),
                CronField.DAY_OF_WEEK.parse(fields[4]), zone);
        if (cron.needsBothDays() && Arrays.stream(Month.values()).noneMatch(cron::hasDayIn)) {
            throw new InvalidJobException("""
                    the schedule "%s" never runs, because none of its months has such a day; change the day \
                    or the month""".formatted(text));
        }
        return cron;
    }

    /** Spring and Quartz begin with the second, and Quartz may end with the year. */
    private static String adviceFor(String[] fields) {
        if (fields.length != 6 && fields.length != 7) {
            return "";
        }
        if (fields[5].matches(".*[a-z]/.*|[./].*")) {
            return "; remove the command of the crontab";
        }
        return fields[0].matches("[0-9]+")
                ? "; if it is from Spring or Quartz, leave out the seconds: \"%s\""
                        .formatted(String.join(" ", Arrays.copyOfRange(fields, 1, 6)))
                : "; for seconds, use an interval such as \"@every 30s\"";
    }

    /** See {@link JobSettings#warning}. The text is a valid schedule. */
    static String warning(String text) {
        String[] fields = text.split(" ", -1);
        return text.startsWith("@")
                ? ""
                : Arrays.stream(CronField.values()).map(field -> field.warning(fields[field.ordinal()]))
                        .filter(warning -> !warning.isEmpty()).findFirst().orElse("");
    }

    private static String expanded(String word) throws InvalidJobException {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "@yearly", "@annually" -> "0 0 1 1 *";
            case "@monthly" -> "0 0 1 * *";
            case "@weekly" -> "0 0 * * 0";
            case "@daily", "@midnight" -> "0 0 * * *";
            case "@hourly" -> "0 * * * *";
            default -> throw new InvalidJobException("""
                    the schedule "%s" is unknown; use five fields, @yearly, @monthly, @weekly, @daily, \
                    @hourly, or an interval such as "@every 5m\"""".formatted(word));
        };
    }

    /** Returns the rules of a time zone. The first zone other than UTC loads the zone data of the JDK. */
    static ZoneRules zone(String name) throws InvalidJobException {
        if (name.equals(JobSettings.UTC)) {
            return ZoneOffset.UTC.getRules();
        }
        // The JDK leaves these names of the tz database out of its list.
        if (!name.matches("[EMH]ST") && !ZoneRulesProvider.getAvailableZoneIds().contains(name)) {
            throw new InvalidJobException(
                    "the time zone \"%s\" is unknown; use a name from the tz database, such as %s".formatted(
                            name, ZoneRulesProvider.getAvailableZoneIds().stream()
                                    .filter(name::equalsIgnoreCase).findAny().orElse("Europe/Berlin")));
        }
        return ZoneId.of(name, ZoneId.SHORT_IDS).getRules();
    }

    /** Searches each period with one offset in turn. */
    @Override
    public long next(long after) {
        boolean hasFixedHours = (hours & ALL_HOURS) != ALL_HOURS;
        long from = after + 1;
        for (Instant period = Instant.ofEpochSecond(after);;) {
            ZoneOffset offset = zone.getOffset(period);
            LocalDateTime earliest = LocalDateTime.ofEpochSecond(from, 0, offset);
            ZoneOffsetTransition began = zone.previousTransition(period.plusSeconds(1));
            if (hasFixedHours && began != null && earliest.isBefore(began.getDateTimeBefore())) {
                earliest = began.getDateTimeBefore(); // the previous period had these times already
            }
            LocalDateTime found = firstFrom(earliest);
            ZoneOffsetTransition ends = zone.nextTransition(period);
            if (ends == null || found.isBefore(ends.getDateTimeBefore())) {
                return found.toEpochSecond(offset);
            }
            if (hasFixedHours && found.isBefore(ends.getDateTimeAfter())) {
                return ends.toEpochSecond(); // the time is skipped
            }
            period = ends.getInstant();
            from = ends.toEpochSecond();
        }
    }

    private LocalDateTime firstFrom(LocalDateTime earliest) {
        LocalDateTime time = earliest.plusSeconds(59).truncatedTo(ChronoUnit.MINUTES);
        while (true) {
            if (!has(months, time.getMonthValue())) {
                time = time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1).plusMonths(1);
            } else if (!runsOn(time.toLocalDate())) {
                time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
            } else if (!has(hours, time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!has(minutes, time.getMinute())) {
                time = time.plusMinutes(1);
            } else {
                return time;
            }
        }
    }

    private boolean runsOn(LocalDate date) {
        boolean isDay = has(days, date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue() % 7);
        return needsBothDays() ? isDay && isWeekday : isDay || isWeekday;
    }

    /** If both fields for days are restricted, it is enough that one of them matches. */
    private boolean needsBothDays() {
        return ((days | weekdays) & CronField.ANY) != 0;
    }

    private boolean hasDayIn(Month month) {
        return has(months, month.getValue()) && Long.numberOfTrailingZeros(days) <= month.maxLength();
    }

    private static boolean has(long bits, int value) {
        return (bits & 1L << value) != 0;
    }
}
