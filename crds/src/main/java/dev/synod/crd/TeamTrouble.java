package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/**
 * A problem of a job or group of a team, or its stuck work. It contains no text of an application.
 *
 * @param kind what has the name
 * @param name as the applications of the team write it
 * @param reason what is wrong
 * @param pod null if none is known
 * @param since when the operator first learned of it
 * @param nextStep what to do, for people
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record TeamTrouble(
        @JsonPropertyDescription("Job or Group; for stuck work also Lock or Election.") @Required String kind,
        @JsonPropertyDescription("""
                The name. It begins with @NAMESPACE/ if it is in another Synod \
                namespace.""") @Required String name,
        @JsonPropertyDescription("""
                MissingRight, NoSpace, Stuck, Failing, Overdue, Unserved or \
                Missed.""") @Required String reason,
        @JsonPropertyDescription("A pod that has had this trouble, if one is known.") @Nullable String pod,
        @JsonPropertyDescription("When the operator first learned of it.") @Required String since,
        @JsonPropertyDescription("""
                What to do, or the command that shows the error.""") @Required String nextStep) {
    /** The status of a binding lists at most this many. */
    public static final int LISTED_MAX = 8;
}
