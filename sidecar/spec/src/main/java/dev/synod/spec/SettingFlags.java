package dev.synod.spec;

import dev.synod.spec.schema.Durations;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The settings that {@code spec.tuning} of a cluster has in common with a member. */
public final class SettingFlags {
    private SettingFlags() {}

    /**
     * Returns a flag of the member for each field, such as {@code --election-timeout=1s} for
     * {@code electionTimeout}.
     *
     * @param tuning the fields with their values
     */
    public static List<String> of(Map<String, String> tuning) {
        return tuning.entrySet().stream().map(field -> "--%s=%s"
                .formatted(field.getKey().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT),
                        inOneUnit(field.getValue())))
                .toList();
    }

    /**
     * Converts a duration to milliseconds, unless it is a whole number of ms, s or m. Members read every
     * form, but another text in their flags would restart them.
     */
    private static String inOneUnit(String text) {
        return text.matches("[0-9]{1,9}(ms|s|m)")
                ? text
                : Durations.parse(text).map(duration -> duration.toMillis() + "ms").orElse(text);
    }

    /** Returns the member's variable for a field, such as {@code SYNOD_POLLING} for {@code polling}. */
    public static String variable(String field) {
        return "SYNOD_" + field.replaceAll("[A-Z]", "_$0").toUpperCase(Locale.ROOT);
    }
}
