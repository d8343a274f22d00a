package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.plan.Slot;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The conditions that depend on the readiness of pods, and not on the members. */
final class PodConditions {
    /** The reason for an application that does not recover by waiting. */
    static final String FAILING = "ApplicationFailing";

    private PodConditions() {}

    /** Whether the containers of {@code spec.template} are ready in all pods. */
    static Fact application(DesiredObjects desired, @Nullable PodReadiness pods) {
        if (desired.spec().template() == null) {
            return new Fact(Truth.True, "NoApplication", "the pods contain only members");
        }
        if (pods == null) {
            return Fact.NOT_OBSERVED;
        }
        if (!pods.failingApplications().isEmpty()) {
            return new Fact(Truth.False, FAILING,
                    "the application fails in " + listed(pods.failingApplications()));
        }
        if (pods.voters() == 0 || !pods.unreadyApplications().isEmpty()) {
            return new Fact(Truth.False, "ApplicationNotReady", pods.voters() == 0
                    ? "the pods do not exist yet"
                    : "the application is not ready in " + listed(pods.unreadyApplications()));
        }
        return new Fact(Truth.True, "ApplicationReady", "the application is ready in all pods");
    }

    /** Whether the PodDisruptionBudget lets a node drain evict any one of the voters. */
    static Fact disruption(DesiredObjects desired, @Nullable PodReadiness pods) {
        if (pods == null) {
            return Fact.NOT_OBSERVED;
        }
        if (pods.voters() == 0 || desired.disruptionBudget(pods.voters()).isEmpty()) {
            return new Fact(Truth.True, "NoBudget", "no PodDisruptionBudget protects a voter");
        }
        List<Slot> unready = pods.unreadyVoters();
        if (unready.isEmpty()) {
            return new Fact(Truth.True, "PodsReady", "one voter at a time may be evicted");
        }
        String message = unready.size() == 1
                ? "the pod of %s is not ready, so no other voter may be evicted, and node drains wait"
                : "the pods %s are not ready, so no voter may be evicted, and node drains wait";
        return new Fact(Truth.False, "PodsNotReady", message.formatted(listed(unready)));
    }

    private static String listed(List<Slot> slots) {
        return slots.stream().map(Slot::toString).collect(Collectors.joining(", "));
    }
}
