package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The members that vote.
 *
 * @param replicas 1, 3, 5 or 7
 */
public record Voters(
        @JsonPropertyDescription("""
                Number of voters: 1, 3, 5 or 7. A cluster of three tolerates the failure of one voter, a \
                cluster of five tolerates two. Use one voter only for tests, because the cluster is \
                unavailable when it fails. Voters are added and removed two at a time, and new ones catch up \
                first.""") @Default("3") @ValidationRule(
                value = "self in [0, 1, 3, 5, 7]", reason = "FieldValueInvalid",
                message = """
                        spec.voters.replicas must be 1, 3, 5 or 7: an even number survives no more \
                        failures than one voter less""",
                messageExpression = "'given: ' + count(self)") @ValidationRule(value = "self != 0",
                        reason = "FieldValueInvalid",
                        message = """
                                spec.voters.replicas must be 1, 3, 5 or 7: a cluster cannot be stopped by \
                                scaling. To remove its pods and keep its data, see \
                                docs/operate/scale.md""",
                        messageExpression = "'given: 0'") Integer replicas) {
    public Voters(@Nullable Integer replicas) {
        this.replicas = replicas == null ? 3 : replicas;
    }
}
