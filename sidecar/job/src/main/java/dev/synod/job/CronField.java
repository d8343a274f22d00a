package dev.synod.job;

import java.util.Locale;

/** The five fields of a cron schedule, in their order. */
enum CronField {
    MINUTE(0, 59, ""),
    HOUR(0, 23, ""),
    DAY_OF_MONTH(1, 31, ""),
    MONTH(1, 12, "JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER"),
    DAY_OF_WEEK(0, 6, "SUNDAY MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY");

    /** This bit marks a field with {@code *} or {@code ?}, unless that has a step above 1. */
    static final long ANY = 1L << 63;

    private static final int NAME_LENGTH = 3;
    /** A crontab also has Sunday at the end of the week. */
    private static final int LAST_SUNDAY = 7;

    private final int first;
    private final int last;
    private final String names;

    CronField(int first, int last, String names) {
        this.first = first;
        this.last = last;
        this.names = names;
    }

    /** Returns one bit for each value of the field. */
    long parse(String field) throws InvalidJobException {
        long bits = 0;
        for (String item : field.split(",", -1)) {
            String[] parts = item.split("/", 2);
            int step = parts.length == 1 ? 1 : number(parts[1]);
            if (step < 1) {
                throw invalid(field, "has an invalid step; put a number above 0 after the slash");
            }
            boolean isAny = parts[0].equals("*") || parts[0].equals("?");
            String[] ends = parts[0].split("-", 2);
            int from = isAny ? first : value(field, ends[0]);
            int to = ends.length == 2 ? value(field, ends[1]) : isAny || parts.length == 2 ? last : from;
            if (this == DAY_OF_WEEK && from > to) {
                to = to == 0 ? LAST_SUNDAY : to;
                from = from == LAST_SUNDAY && to < LAST_SUNDAY ? 0 : from;
            }
            if (from > to) {
                throw invalid(field, "has a range that ends before it begins; use two ranges with a comma");
            }
            for (int value = from; value <= to; value += step) {
                bits |= 1L << (this == DAY_OF_WEEK ? value % LAST_SUNDAY : value);
            }
            bits |= isAny && step == 1 ? ANY : 0;
        }
        return bits;
    }

    /** Returns a warning if a step of a valid field is longer than its range; otherwise empty. */
    String warning(String field) {
        for (String item : field.split(",", -1)) {
            if (item.contains("/") && number(item.substring(item.indexOf('/') + 1)) > last - first + 1) {
                return """
                        the %s "%s" of the schedule matches only its first value, because a step begins \
                        again after %s; for a fixed period, use an interval such as "@every 90m\""""
                        .formatted(word(), item, last);
            }
        }
        return "";
    }

    private int value(String field, String text) throws InvalidJobException {
        String[] all = names.split(" ", -1);
        for (int at = 0; at < all.length && !names.isEmpty(); at++) {
            if (text.equalsIgnoreCase(all[at]) || text.equalsIgnoreCase(all[at].substring(0, NAME_LENGTH))) {
                return first + at;
            }
        }
        int value = number(text);
        int max = this == DAY_OF_WEEK ? LAST_SUNDAY : last;
        if (value < first || value > max) {
            String named = names.isEmpty() ? "" : " or %.3s to %.3s".formatted(all[0], all[all.length - 1]);
            throw invalid(field, "is invalid; allowed: %s to %s%s".formatted(first, max, named));
        }
        return value;
    }

    /** Returns -1 if the text is no number. */
    private static int number(String text) {
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    }

    private InvalidJobException invalid(String field, String problem) {
        return new InvalidJobException("the %s \"%s\" of the schedule %s".formatted(word(), field, problem));
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
