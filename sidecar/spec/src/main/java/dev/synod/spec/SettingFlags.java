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
                        Durations.forEveryRelease(field.getValue())))
                .toList();
    }

    /** Returns the member's variable for a field, such as {@code SYNOD_POLLING} for {@code polling}. */
    public static String variable(String field) {
        return "SYNOD_" + field.replaceAll("[A-Z]", "_$0").toUpperCase(Locale.ROOT);
    }
}
