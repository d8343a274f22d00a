package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a cluster, exactly once. This is never decided from names, pods or missing responses
 * (zookeeper-operator#240):
 *
 * <ol>
 *   <li>If there is no bootstrap record and no volume, the operator writes the record. It contains the
 *   identities of the cluster and of its initial voters, and says that the cluster is not initialised.
 *   <li>The operator creates the sets of pods.
 *   <li>It formats the empty volume of each initial voter with the same first configuration and state
 *   ({@link Formatting}). No voter may vote yet.
 *   <li>The record now says that the cluster is initialised.
 *   <li>The operator allows each initial voter to vote.
 * </ol>
 *
 * <p>After a crash between two steps, the operator continues from what it observes. If volumes exist without
 * a record, the operator adopts their cluster only if the spec requests it, every volume belongs to the same
 * cluster, and a quorum confirms it. Otherwise it changes nothing.
 */
final class Bootstrap {
    private Bootstrap() {}

    /** The next missing step; null if the cluster is initialised and its sets of pods exist. */
    static @Nullable Decision next(Desired desired, Observed observed) {
        Latch latch = observed.latch();
        if (latch == null) {
            return withoutLatch(desired, observed);
        }
        Decision sets = sets(desired, observed, latch);
        if (sets != null) {
            return sets;
        }
        return latch.initialised()
                ? activation(observed, latch)
                : new Formatting(desired, observed, latch).next();
    }

    private static Decision withoutLatch(Desired desired, Observed observed) {
        Map<Slot, Claim> claims = Observed.ofSet(observed.claims(), PodSet.VOTERS);
        if (observed.claims().isEmpty()) {
            if (!observed.pods().isEmpty()) {
                return new Decision.Await(Reason.Bootstrapping, "pods of an earlier cluster still exist");
            }
            return act(desired.restore().isPresent()
                    ? new Action.BeginRestore()
                    : new Action.WriteLatch(desired.voters()),
                    "the operator records the identity of the new cluster");
        }
        if (observed.voters() == null && observed.claims().values().stream().anyMatch(Claim::terminating)) {
            return new Decision.Await(Reason.Bootstrapping, """
                    volumes of an earlier cluster with this name are being deleted. If this does not end, a \
                    pod still uses them""");
        }
        if (desired.adopt() ? isStoppedForRecovery(observed) : observed.voters() != null) {
            return withLatchLost(observed);
        }
        if (!desired.adopt() || claims.isEmpty()) {
            return new Decision.Blocked(Reason.VolumesFound, """
                    %d volumes of an earlier cluster with this name exist, but there is no record of its \
                    creation. To continue that cluster, set spec.storage.existing: Adopt. To \
                    %s, delete the volume claims"""
                    .formatted(observed.claims().size(), desired.restore().isPresent()
                            ? "restore a backup"
                            : "start with an empty cluster"));
        }
        if (observed.voters() == null) {
            int replicas = claims.keySet().stream().mapToInt(Slot::ordinal).max().orElse(0) + 1;
            return act(new Action.CreateSet(PodSet.VOTERS, replicas),
                    "pods for the existing volumes are created");
        }
        return adoption(observed, claims.keySet());
    }

    /**
     * A cluster that adopts volumes has a StatefulSet before it has a record. But it never has a recovery
     * Job, or a StatefulSet without replicas, so these show that its record was lost.
     */
    private static boolean isStoppedForRecovery(Observed observed) {
        Replicas voters = observed.voters();
        return voters != null && observed.confirmed() == null
                && (observed.recoveryJob() != null || voters.count() == 0);
    }

    /**
     * Volumes of two clusters may exist, each with a quorum, if not all claims were deleted before a restore.
     * So each volume has to report its cluster before any of them is adopted.
     */
    private static Decision adoption(Observed observed, Set<Slot> slots) {
        Map<Slot, UUID> clusters = new TreeMap<>();
        observed.members().forEach((slot, member) -> {
            if (member.cluster() != null) {
                clusters.put(slot, member.cluster());
            }
        });
        List<String> silent = slots.stream().filter(slot -> !clusters.containsKey(slot))
                .filter(slot -> {
                    ObservedMember member = observed.members().get(slot);
                    return member == null || member.phase() != Phase.EMPTY;
                }).map(Slot::toString).toList();
        if (Set.copyOf(clusters.values()).size() > 1) {
            return new Decision.Blocked(Reason.VolumeTaken, """
                    the existing volumes belong to more than one cluster, %s, so none is adopted. Delete the \
                    cluster, and the claims of all clusters except one""".formatted(clusters));
        }
        UUID cluster = clusterOf(observed);
        if (!silent.isEmpty() || observed.confirmed() == null || cluster == null) {
            return new Decision.Await(Reason.Bootstrapping, """
                    the existing volumes are adopted when each has reported its cluster and a quorum \
                    confirms it"""
                    + (silent.isEmpty()
                            ? """
                                    . If no quorum forms, check that spec.image is not older than the data, \
                                    and see docs/operate/recovery.md"""
                            : """
                                    ; no response from %s (if a volume is permanently lost, delete its \
                                    claim and its pod)"""
                                    .formatted(String.join(", ", silent))));
        }
        return act(new Action.AdoptLatch(cluster), "the existing cluster " + cluster + " is adopted");
    }

    /**
     * The set of voters belongs to this cluster and is created after the record. So the cluster was created,
     * and its record was deleted later. The operator writes the record again from what a quorum confirms.
     */
    private static Decision withLatchLost(Observed observed) {
        UUID cluster = clusterOf(observed);
        if (observed.confirmed() != null && cluster != null) {
            return act(new Action.AdoptLatch(cluster),
                    "the record of cluster %s was lost, and is recreated from what a quorum confirms"
                            .formatted(cluster));
        }
        int running = observed.voters() == null ? 0 : observed.voters().count();
        int volumes = observed.placesWithClaims(PodSet.VOTERS);
        if (observed.recoveryJob() != null) {
            return new Decision.Blocked(Reason.LatchLost, """
                    the ConfigMap that records the identity of this cluster was deleted during a recovery. \
                    Restore it as it was during this recovery, or complete the recovery by hand as \
                    docs/operate/recovery.md describes. Do not scale the StatefulSet before that, and do \
                    not restore an older ConfigMap: two clusters could run""");
        }
        if (running < volumes) {
            return new Decision.Blocked(Reason.LatchLost, """
                    the ConfigMap that records the identity of this cluster is missing, and no quorum can \
                    confirm it, because the StatefulSet has %d replicas for %d volumes. If a recovery was \
                    in progress, follow docs/operate/recovery.md. Otherwise scale the StatefulSet to %d, or \
                    restore the ConfigMap from a backup"""
                    .formatted(running, volumes, volumes));
        }
        return new Decision.Blocked(Reason.LatchLost, """
                the ConfigMap that records the identity of this cluster is missing, and no quorum confirms \
                it. Nothing is changed until a quorum does; the operator then creates the ConfigMap again. \
                Wait for the members to come back, or restore the ConfigMap from a backup. If they are \
                faulty, check that spec.image is not older than the data. If the volumes of \
                a majority are permanently lost, see docs/operate/recovery.md""");
    }

    /** The cluster of all members that respond; null if there is none, or more than one. */
    private static @Nullable UUID clusterOf(Observed observed) {
        UUID found = null;
        for (ObservedMember member : observed.members().values()) {
            UUID cluster = member.cluster();
            if (cluster != null && found != null && !found.equals(cluster)) {
                return null;
            }
            found = cluster == null ? found : cluster;
        }
        return found;
    }

    private static @Nullable Decision sets(Desired desired, Observed observed, Latch latch) {
        int needed = votersNeeded(observed, latch);
        Replicas voters = observed.voters();
        if (voters == null) {
            return act(new Action.CreateSet(PodSet.VOTERS, needed), latch.initialised()
                    ? "the StatefulSet of the voters is recreated"
                    : "the StatefulSet of the voters is created");
        }
        if (voters.count() < needed) {
            // A user changed the number of replicas, or a recovery has set it to 0.
            return act(new Action.Scale(PodSet.VOTERS, needed),
                    "pods for the volumes of voters are recreated: " + voters.count() + " to " + needed);
        }
        Replicas observers = observed.observers();
        if (observers == null && latch.initialised()) {
            return act(new Action.CreateSet(PodSet.OBSERVERS,
                    Math.min(observed.placesWithClaims(PodSet.OBSERVERS), desired.observers())),
                    "the StatefulSet of the observers is created");
        }
        int learning = observed.placesConfigured(PodSet.OBSERVERS);
        return observers != null && observers.count() < learning
                ? act(new Action.Scale(PodSet.OBSERVERS, learning), "pods of observers are recreated")
                : null;
    }

    /**
     * The minimum number of places in the set of voters. If a quorum confirms the configuration, the
     * configuration decides, because a member's pod is deleted only after the member has left. Otherwise
     * every volume counts, because the quorum may be on volumes without a pod. If enough voters respond for a
     * quorum, which only has not confirmed anything in this pass, the set keeps its size.
     */
    private static int votersNeeded(Observed observed, Latch latch) {
        int configured = observed.placesConfigured(PodSet.VOTERS);
        if (configured > 0) {
            return configured;
        }
        if (observed.voters() != null && observed.mayHaveQuorum()) {
            return observed.voters().count();
        }
        int claims = observed.placesWithClaims(PodSet.VOTERS);
        return claims > 0 && latch.initialised()
                ? claims
                : Math.max(claims, Math.max(latch.initial().size(), 1));
    }

    private static @Nullable Decision activation(Observed observed, Latch latch) {
        for (int ordinal = 0; ordinal < latch.initial().size(); ordinal++) {
            Slot slot = Slot.voter(ordinal);
            ObservedMember member = observed.members().get(slot);
            Pod pod = observed.pods().get(slot);
            if (member != null && pod != null && member.phase() == Phase.RUNNING && !member.activated()
                    && latch.initial().get(ordinal).equals(member.id())
                    && latch.cluster().equals(member.cluster())) {
                return act(new Action.Activate(slot), slot + " may vote");
            }
        }
        return null;
    }

    private static Decision act(Action action, String message) {
        return new Decision.Act(action, Reason.Bootstrapping, message);
    }
}
