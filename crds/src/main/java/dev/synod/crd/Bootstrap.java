package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * How a new cluster starts.
 *
 * @param firstRevision {@link #TIME} or a number; null for the time, if the image supports that
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = """
                !has(self.firstRevision) || type(self.firstRevision) == string \
                || self.firstRevision >= 1 && self.firstRevision <= 8999999999999999""",
        fieldPath = ".firstRevision", reason = "FieldValueInvalid",
        message = "spec.bootstrap.firstRevision must be Time or a number from 1 to 8999999999999999",
        messageExpression = "'given: a number outside this range'")
public record Bootstrap(
        @JsonPropertyDescription("""
                Revision at which a new or recovered cluster starts; its fencing tokens are greater. Time, \
                or a number from 1 to 8999999999999999. Time is the clock in microseconds, so tokens are \
                greater than those of earlier clusters. If not set, Time is used, but a cluster with an \
                image before release 0.3.0 starts at 1. If set, no cluster is created with such an \
                image.""") @Nullable String firstRevision) {
    /** The value for the clock in microseconds. */
    public static final String TIME = "Time";
    /** The defaults for a spec without this part. */
    public static final Bootstrap DEFAULT = new Bootstrap(null);
}
