package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.StepInput;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.plan.Action;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the cluster again just before a step. It takes seconds to ask the members: meanwhile a drain may
 * have evicted another voter, or a user may have changed the spec. The watch that provides the cluster's
 * object may also be late.
 *
 * <ol>
 *   <li>Before every step that depends on the spec or on annotations, it reads the cluster's object again.
 *   <li>Before a pod or a claim is deleted, it reads the pods again. Since the members were asked, no pod of
 *   a voter may have been deleted or replaced, or have stopped.
 *   <li>Before pods are stopped or a claim is deleted, it reads the claims again. A claim that somebody has
 *   deleted meanwhile ends with its pod, and its volume may be the only copy of the data.
 *   <li>Before a set is created, it checks that there is none. Otherwise applying it would scale the existing
 *   set back.
 * </ol>
 *
 * <p>After this check, a change can only go unnoticed during one request.
 */
final class Recheck {
    private static final WakingChange CHANGE = new WakingChange();

    private final ApiReader reader;

    Recheck(ApiReader reader) {
        this.reader = reader;
    }

    /** What has changed since the decision, so that the step has to wait; empty if nothing has. */
    String changed(Action action, CoordinationCluster decidedOn, StepInput input) {
        Names names = input.desired().names();
        if (dependsOnTheSpec(action)) {
            CoordinationCluster now = reader.cluster(names);
            if (now == null) {
                return "the cluster's object was deleted";
            }
            if (CHANGE.accept(now, decidedOn)) {
                return "the cluster's spec or annotations have changed";
            }
        }
        if (action instanceof Action.CreateSet it && reader.set(names, it.set()) != null) {
            return "the set already exists";
        }
        Slot place = deletedAt(action);
        String pods = place == null
                ? ""
                : changed(place, input.observed().pods(),
                        new ObjectReader(names).pods(reader.pods(names)));
        return pods.isEmpty() && (place != null || stopsPods(action, input.observed()))
                ? lostClaim(input.objects().claims(), reader.claims(names))
                : pods;
    }

    private static boolean stopsPods(Action action, Observed observed) {
        return action instanceof Action.Scale(PodSet set, int replicas)
                && observed.pods().keySet().stream()
                        .anyMatch(slot -> slot.set() == set && slot.ordinal() >= replicas);
    }

    /** Says which claim was kept when the cluster was observed, and no longer is; empty if there is none. */
    private static String lostClaim(List<PersistentVolumeClaim> before, List<PersistentVolumeClaim> now) {
        Set<String> kept = now.stream().filter(Recheck::isKept)
                .map(claim -> claim.getMetadata().getUid()).collect(Collectors.toSet());
        return before.stream().filter(Recheck::isKept)
                .filter(claim -> !kept.contains(claim.getMetadata().getUid()))
                .map(claim -> "the claim " + claim.getMetadata().getName() + " is being deleted")
                .findFirst().orElse("");
    }

    private static boolean isKept(PersistentVolumeClaim claim) {
        return claim.getMetadata().getDeletionTimestamp() == null;
    }

    /** The place whose pod or claim the step deletes; null if it deletes neither. */
    private static @Nullable Slot deletedAt(Action action) {
        return switch (action) {
            case Action.DeletePod it -> it.slot();
            case Action.DeleteClaim it -> it.slot();
            case Action.AbandonVolume it -> it.slot();
            default -> null;
        };
    }

    /** Whether the step depends on the spec. Steps that let a member vote, join or lead do not. */
    private static boolean dependsOnTheSpec(Action action) {
        return switch (action) {
            case Action.Format it -> false;
            case Action.FormatNewcomer it -> false;
            case Action.Activate it -> false;
            case Action.AddObserver it -> false;
            case Action.TransferLeadership it -> false;
            default -> true;
        };
    }

    /** A new pod in an empty place is a change too, because it may use a claim that was unused. */
    private static String changed(Slot place, SortedMap<Slot, Observed.Pod> before,
            SortedMap<Slot, Observed.Pod> now) {
        SortedMap<Slot, Observed.Pod> all = new TreeMap<>(before);
        all.putAll(now);
        for (Map.Entry<Slot, Observed.Pod> entry : all.entrySet()) {
            Slot slot = entry.getKey();
            Observed.Pod old = before.get(slot);
            Observed.Pod fresh = now.get(slot);
            boolean same = old != null && fresh != null && old.uid().equals(fresh.uid())
                    && old.terminating() == fresh.terminating()
                    && runsAsBefore(old.running(), fresh.running(), slot.equals(place));
            if ((slot.set() == PodSet.VOTERS || slot.equals(place)) && !same) {
                return "the pod of " + slot + " has changed";
            }
        }
        return "";
    }

    /**
     * Another pod may have become healthy meanwhile. The pod to delete must be exactly as it was observed.
     */
    private static boolean runsAsBefore(boolean before, boolean now, boolean isToGo) {
        return now == before || now && !isToGo;
    }
}
