package dev.synod.bench;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the medians of two systems: 2 means that the first is twice as fast, or has half the cost. The
 * range is that of single rounds.
 */
record Ratio(double median, double least, double most) {
    /** The ratio without any common round, or with a round that would divide by zero. */
    static final Ratio NONE = new Ratio(Double.NaN, Double.NaN, Double.NaN);

    /**
     * Compares the values of all rounds. The range leaves out a round in which one of them is missing.
     *
     * @param moreIsBetter whether greater values are better
     */
    static Ratio of(Map<Integer, Double> ours, Map<Integer, Double> theirs, boolean moreIsBetter) {
        List<Double> ratios = new ArrayList<>();
        ours.forEach((round, our) -> {
            Double their = theirs.get(round);
            if (their != null) {
                ratios.add(moreIsBetter ? our / their : their / our);
            }
        });
        if (ratios.isEmpty() || !ratios.stream().allMatch(Double::isFinite)) {
            return NONE;
        }
        double quotient = median(ours.values()) / median(theirs.values());
        return new Ratio(moreIsBetter ? quotient : 1 / quotient, Collections.min(ratios),
                Collections.max(ratios));
    }

    /** The middle value, or the mean of the two; NaN of nothing. */
    static double median(Collection<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        if (sorted.isEmpty()) {
            return Double.NaN;
        }
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    /**
     * {@code 1.93× (1.70–2.14)}, without a range if all rounds agree; a dash if nothing could be compared.
     */
    @Override
    public String toString() {
        return text(median) + (least < most ? String.format(Locale.ROOT, " (%.2f–%.2f)", least, most) : "");
    }

    /** {@code 1.93×}, or a dash unless it is finite. */
    static String text(double ratio) {
        return !Double.isFinite(ratio) ? "–" : String.format(Locale.ROOT, "%.2f×", ratio);
    }
}
