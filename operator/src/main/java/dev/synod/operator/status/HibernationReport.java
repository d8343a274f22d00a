package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.plan.Hibernation;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the condition that says whether the pods are stopped on request. */
public final class HibernationReport {
    /** The type of the condition. */
    public static final String TYPE = "Hibernated";

    private static final String WAKING = "Waking";
    /** After this time, a missing quorum is reported as a failure. */
    private static final Duration WAKING_MAX = Duration.ofMinutes(5);

    private HibernationReport() {}

    /** Whether a condition with this reason says that the members are expected not to respond. */
    public static boolean expectsNoQuorum(String reason) {
        return Set.of(Reason.Hibernating.name(), Reason.Hibernated.name(), WAKING).contains(reason);
    }

    /** Whether the members are stopped for a hibernation, or are still starting after one. */
    public static boolean areStopped(boolean asked, Optional<Observed> observed,
            Optional<CoordinationClusterStatus> before) {
        return observed.map(it -> expectsNoQuorum(of(asked, observed, before, it.at()).reason()))
                .orElse(asked);
    }

    /** Whether the stored conditions show that the cluster has been awake only since a later time. */
    static boolean wokeAfter(Instant time, List<Condition> reported) {
        return reported.stream().anyMatch(it -> it.isTrue(TYPE) || it.type().equals(TYPE)
                && ObjectReader.time(it.lastTransitionTime()).filter(time::isBefore).isPresent());
    }

    static Fact of(boolean asked, Optional<Observed> observed, Optional<CoordinationClusterStatus> before,
            Instant now) {
        Optional<Condition> last = before.stream().flatMap(status -> status.conditions().stream())
                .filter(it -> it.type().equals(TYPE)).findAny();
        if (observed.isEmpty()) {
            return last.map(it -> new Fact(it.status(), it.reason(), it.message())).orElse(Fact.NOT_OBSERVED);
        }
        if (Hibernation.hasBegun(asked, observed.get())) {
            return observed.get().pods().isEmpty()
                    ? new Fact(Truth.True, Reason.Hibernated.name(),
                            "all pods are stopped because of spec.hibernate, and the volumes are kept")
                    : new Fact(Truth.False, Reason.Hibernating.name(),
                            "the pods are stopping because of spec.hibernate");
        }
        if (observed.get().confirmed() == null && last.filter(it -> mayWake(it, now)).isPresent()) {
            return new Fact(Truth.False, WAKING, "the members are starting after the hibernation");
        }
        return asked
                ? new Fact(Truth.False, "HibernationDelayed", """
                        the pods stop when a quorum confirms that no change of the voters is in progress, \
                        and no backup runs; the condition Progressing says what the operator waits for""")
                : new Fact(Truth.False, "NotRequested", "spec.hibernate is not true");
    }

    private static boolean mayWake(Condition last, Instant now) {
        return last.isTrue(TYPE) || expectsNoQuorum(last.reason()) && ObjectReader
                .time(last.lastTransitionTime()).filter(it -> now.isBefore(it.plus(WAKING_MAX))).isPresent();
    }
}
