package dev.synod.job;

import java.util.Locale;

/** The five fields of a cron schedule, in their order. */
enum CronField {
    MINUTE(0, 59, ""),
    HOUR(0, 23, ""),
    DAY_OF_MONTH(1, 31, ""),
    MONTH(1, 12, "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC"),
    DAY_OF_WEEK(0, 6, "SUN MON TUE WED THU FRI SAT");

    /** This bit marks a field with {@code *} or {@code ?}, unless that has a step above 1. */
    static final long ANY = 1L << 63;

    private static final int NAME_LENGTH = 3;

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
            if (from > to) {
                throw invalid(field, "has a range that ends before it begins; use two ranges with a comma");
            }
            for (int value = from; value <= to; value += step) {
                bits |= 1L << value;
            }
            bits |= isAny && step == 1 ? ANY : 0;
        }
        return bits;
    }

    private int value(String field, String text) throws InvalidJobException {
        int at = text.matches("[A-Za-z]{3}") ? names.indexOf(text.toUpperCase(Locale.ROOT)) : -1;
        int value = at < 0 ? number(text) : first + at / (NAME_LENGTH + 1);
        if (value < first || value > last) {
            String named = names.isEmpty()
                    ? ""
                    : " or %s to %s".formatted(names.substring(0, NAME_LENGTH),
                            names.substring(names.length() - NAME_LENGTH));
            throw invalid(field, "is invalid; allowed: %s to %s%s".formatted(first, last, named));
        }
        return value;
    }

    /** Returns -1 if the text is no number. */
    private static int number(String text) {
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    }

    private InvalidJobException invalid(String field, String problem) {
        return new InvalidJobException("the %s \"%s\" of the schedule %s"
                .formatted(name().toLowerCase(Locale.ROOT).replace('_', ' '), field, problem));
    }
}
