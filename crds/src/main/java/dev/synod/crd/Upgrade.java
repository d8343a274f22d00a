package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * When the members start to use the data formats of a new release.
 *
 * @param after how long the cluster must be Ready on the new release before that
 * @param level the highest level to use; null if the operator raises it automatically
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "self.after.matches('" + Tuning.SPAN + "') && duration(self.after) <= duration('168h')",
        fieldPath = ".after", reason = "FieldValueInvalid",
        message = "spec.upgrade.after must be 0s to 168h, written as 30s, 10m or 1h30m",
        messageExpression = "'given: ' + self.after")
public record Upgrade(
        @JsonPropertyDescription("""
                How long the cluster must be Ready on the new release before its members begin to use the \
                new data formats, 0s to 168h. Until then the cluster can go back to the previous \
                release.""") @Size(max = 20) @Default(AFTER) String after,
        @JsonPropertyDescription("""
                Highest level of the data formats that the members may use. The operator raises the level to \
                this value as soon as all members support it, and never above it. Set it to \
                status.upgrade.level to be able to go back, or to status.upgrade.supported to finish the \
                upgrade now. A level is never lowered, and a new cluster starts at the highest level of its \
                image.""") @Min(1) @Max(LEVEL_MAX) @Nullable Integer level) {
    /** The highest allowed level. */
    public static final int LEVEL_MAX = 1000;

    private static final String AFTER = "10m";

    /** The defaults for a spec without this part. */
    public static final Upgrade DEFAULT = new Upgrade(null, null);

    public Upgrade(@Nullable String after, @Nullable Integer level) {
        this.after = after == null ? AFTER : after;
        this.level = level;
    }
}
