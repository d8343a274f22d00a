package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The timing of members. Durations are text: {@code 250ms}, {@code 1.5s}, {@code 1m}. The operator and the
 * local mode pass each field to the members as the setting of the same name. Give a new field no default: it
 * is passed only where it is set, so an upgrade of the operator restarts no member. The operator passes it as
 * a variable, which older members ignore.
 *
 * @param heartbeat time between two heartbeats of the leader
 * @param electionTimeout longest time without a message from the leader before a member starts an election
 * @param polling whether a busy member polls for its next event; null for the default of the members
 * @param optimizingCompiler whether members use the optimizing compiler of the JVM; null means false
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "self.heartbeat.matches('" + Tuning.SPAN + """
                ') && duration(self.heartbeat) >= duration('10ms') \
                && duration(self.heartbeat) <= duration('10s')""",
        fieldPath = ".heartbeat", reason = "FieldValueInvalid",
        message = "spec.tuning.heartbeat must be 10ms to 10s, written as 250ms or 1.5s",
        messageExpression = "'given: ' + self.heartbeat")
@ValidationRule(
        value = "self.electionTimeout.matches('" + Tuning.SPAN + """
                ') && duration(self.electionTimeout) >= duration('50ms') \
                && duration(self.electionTimeout) <= duration('60s')""",
        fieldPath = ".electionTimeout", reason = "FieldValueInvalid",
        message = "spec.tuning.electionTimeout must be 50ms to 60s, written as 250ms, 1.5s or 1m",
        messageExpression = "'given: ' + self.electionTimeout")
@ValidationRule(
        value = "!self.heartbeat.matches('" + Tuning.SPAN + "') || !self.electionTimeout.matches('"
                + Tuning.SPAN + """
                        ') || duration(self.heartbeat) > duration('10s') \
                        || duration(self.electionTimeout) >= \
                        duration(self.heartbeat) + duration(self.heartbeat) + duration(self.heartbeat) \
                        + duration(self.heartbeat) + duration(self.heartbeat)""",
        fieldPath = ".electionTimeout", reason = "FieldValueInvalid",
        message = """
                spec.tuning.electionTimeout must be at least five heartbeats, so that one late heartbeat \
                causes no election: raise it, or lower spec.tuning.heartbeat""",
        messageExpression = "'given: ' + self.electionTimeout + ' with a heartbeat of ' + self.heartbeat")
public record Tuning(
        @JsonPropertyDescription("Time between two heartbeats of the leader, 10ms to 10s.") @Size(
                max = 20) @Default(Tuning.HEARTBEAT) String heartbeat,
        @JsonPropertyDescription("""
                Longest time without a message from the leader before a member starts an election, 50ms to \
                60s and at least five heartbeats. Members notice the end of the leader's process at once. \
                A disk counts as stuck after this time, but slow disks need no longer value.""") @Size(
                max = 20) @Default(Tuning.ELECTION_TIMEOUT) String electionTimeout,
        @JsonPropertyDescription("""
                Whether a busy member polls briefly for its next event instead of sleeping. This shortens \
                requests but takes more processor time. If not set, members sleep. Remove this field before \
                you go back to an operator that does not have it.""") @Nullable Boolean polling,
        @JsonPropertyDescription("""
                Whether members use the optimizing compiler of the JVM. Under a steady load, this saves \
                processor time and shortens requests. Members then need more memory, which the default limit \
                provides, and are slower after each start. If not set, they do not use it. Remove this field \
                before you go back to an operator that does not have \
                it.""") @Nullable Boolean optimizingCompiler) {
    /** Format of a duration, as a regular expression that the CRD contains too. */
    static final String SPAN = "^(0|(([0-9]+([.][0-9]*)?|[.][0-9]+)(ns|us|ms|s|m|h))+)$";

    private static final String HEARTBEAT = "100ms";
    private static final String ELECTION_TIMEOUT = "1s";

    /** The defaults for a spec without this part. */
    public static final Tuning DEFAULT = new Tuning(null, null, null, null);

    public Tuning(@Nullable String heartbeat, @Nullable String electionTimeout, @Nullable Boolean polling,
            @Nullable Boolean optimizingCompiler) {
        this.heartbeat = heartbeat == null ? HEARTBEAT : heartbeat;
        this.electionTimeout = electionTimeout == null ? ELECTION_TIMEOUT : electionTimeout;
        this.polling = polling;
        this.optimizingCompiler = optimizingCompiler;
    }

    /** Whether members use the optimizing compiler. */
    public boolean optimizes() {
        return Boolean.TRUE.equals(optimizingCompiler);
    }
}
