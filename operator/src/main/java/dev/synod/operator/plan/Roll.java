package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recreates outdated pods, one at a time. The cluster notices at most one transfer of the leadership.
 *
 * <ol>
 *   <li>If a pod is being deleted or created, the operator waits for it.
 *   <li>An outdated pod that is not healthy is recreated first. Otherwise a template that does not start
 *   could stop the healthy pods one by one (strimzi#1001). The pod of a voter is only deleted if the others
 *   are a quorum without it.
 *   <li>While any member is not healthy, or the disk of a voter is slow, no healthy pod is deleted.
 *   <li>The same holds while DNS may still give the previous addresses of two members. An agent that
 *   starts finds members only by name, and each stale address costs it 2 s.
 *   <li>Outdated observers are next.
 *   <li>Then outdated voters that do not lead, the highest ordinal first.
 *   <li>An outdated leader transfers the leadership to another voter, if possible an updated one, and is a
 *   follower in the next pass.
 *   <li>If only the application's images change, the running pods are patched, each when the previous one
 *   runs.
 * </ol>
 */
final class Roll implements Rule {
    /** The usual 30 s of a DNS cache, and some time for the new address to reach DNS and the agent. */
    private static final Duration STALE_ADDRESS_MAX = Duration.ofSeconds(35);

    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        List<Slot> outdated = outdated(desired, observed);
        if (outdated.isEmpty()) {
            return images(desired, observed);
        }
        String recreating = recreating(observed);
        if (recreating != null) {
            return await(recreating);
        }
        Collections.reverse(outdated); // observers before voters, the highest ordinal first
        for (Slot slot : outdated) {
            Configured member = at(health, slot);
            if (isCurrent(desired, observed, slot)) {
                continue; // only its file system has to grow, which is no reason to stop a member
            }
            if (member == null || !health.isHealthy(member)) {
                if (!newTemplateRuns(desired, observed)) {
                    return await("""
                            %s is outdated and not healthy, but a pod of the new template does not run \
                            yet""".formatted(slot));
                }
                return member == null || !member.voter() || health.hasQuorumWithout(member)
                        ? delete(observed, slot, slot + " is outdated and not healthy")
                        : await(slot + " is outdated and not healthy, but there is no quorum without it");
            }
        }
        List<String> awaited = awaited(observed, health);
        if (!awaited.isEmpty()) {
            return await(
                    "healthy pods are recreated only after these are healthy: " + String.join(", ", awaited));
        }
        List<Configured> slow = health.votersWithSlowDisks();
        if (!slow.isEmpty() && health.voters().size() > 1) {
            return await("""
                    syncs take a second or more on %s, so a restart could cost locks: repair the storage, \
                    or delete the outdated pods yourself, one at a time"""
                    .formatted(MemberHealth.names(slow)));
        }
        List<String> recent = recentlyStarted(observed);
        if (recent.size() > 1) {
            return await("DNS caches may lack the new addresses of %s for %d s after their start"
                    .formatted(String.join(", ", recent), STALE_ADDRESS_MAX.toSeconds()));
        }
        for (Slot slot : outdated) {
            Configured member = at(health, slot);
            if (member != null && !(member.voter() && health.isLeader(member))) {
                return delete(observed, slot, slot + " is outdated");
            }
        }
        return leader(observed, health, outdated.getFirst());
    }

    /** The places whose pods have to be recreated, in order. */
    static List<Slot> outdated(Desired desired, Observed observed) {
        List<Slot> outdated = new ArrayList<>();
        for (Map.Entry<Slot, Pod> entry : observed.pods().entrySet()) {
            Claim claim = observed.claims().get(entry.getKey());
            if (!entry.getValue().hash().equals(desired.hash(entry.getKey().set()))
                    || claim != null && claim.restartToGrow()) {
                outdated.add(entry.getKey());
            }
        }
        return outdated;
    }

    /**
     * Recreates an outdated pod that is not healthy, ahead of the rules that wait for it; null if there is no
     * such pod, or if the cluster may need it. Removed voters are needed until the epoch is established.
     */
    static @Nullable Decision repair(Desired desired, Observed observed, MemberHealth health) {
        if (!health.confirmed().established() || recreating(observed) != null
                || !newTemplateRuns(desired, observed)) {
            return null;
        }
        for (Slot slot : outdated(desired, observed)) {
            Configured member = at(health, slot);
            Pod pod = observed.pods().get(slot);
            Claim claim = observed.claims().get(slot);
            boolean isSpare = member == null || !health.isHealthy(member) && health.hasQuorumWithout(member);
            if (isSpare && !isCurrent(desired, observed, slot) && pod != null && !pod.terminating()
                    && claim != null && !claim.terminating() && !StuckPods.isFaulty(observed, slot)) {
                return delete(observed, slot, slot + " is outdated and not healthy");
            }
        }
        return null;
    }

    /**
     * Restarts a member whose volume is full, if its file system grows only when the pod starts; null if
     * there is no such member. This comes before all other steps.
     */
    static @Nullable Decision restartFullMember(Observed observed, MemberHealth health) {
        for (Configured member : health.full()) {
            Slot slot = member.slot();
            Claim claim = slot == null ? null : observed.claims().get(slot);
            if (slot == null || claim == null || !claim.restartToGrow() || recreating(observed) != null) {
                continue;
            }
            if (claim.terminating()) {
                continue; // the volume would be lost with the pod, so Replacement decides
            }
            Configured successor = health.successor(health.voters());
            if (health.isLeader(member) && successor != null) {
                return new Decision.Act(new Action.TransferLeadership(successor.id()), Reason.RollingPods,
                        "%s has a full volume, and transfers the leadership to %s first"
                                .formatted(slot, successor.slot()));
            }
            if (!member.voter() || health.voters().size() == 1 || health.canReadWithout(member)) {
                return delete(observed, slot, slot + " has a full volume, which grows when the pod restarts");
            }
        }
        return null;
    }

    /**
     * Whether all pods of the new template run; true if there are none. While one does not run, no other pod
     * is deleted for this template, so a template that does not start costs only one pod.
     */
    static boolean newTemplateRuns(Desired desired, Observed observed) {
        return observed.pods().entrySet().stream()
                .filter(entry -> entry.getValue().hash().equals(desired.hash(entry.getKey().set())))
                .allMatch(entry -> entry.getValue().running());
    }

    private static boolean isCurrent(Desired desired, Observed observed, Slot slot) {
        Pod pod = observed.pods().get(slot);
        return pod != null && pod.hash().equals(desired.hash(slot.set()));
    }

    /** The configured voter of a place, or else its observer. */
    private static @Nullable Configured at(MemberHealth health, Slot slot) {
        return health.confirmed().members().stream().filter(member -> slot.equals(member.slot()))
                .max((a, b) -> Boolean.compare(a.voter(), b.voter())).orElse(null);
    }

    /**
     * All members that are not healthy, observers included, so that a template that does not work is not
     * rolled out further.
     */
    private static List<String> awaited(Observed observed, MemberHealth health) {
        List<String> awaited = new ArrayList<>(health.unhealthyVoters().stream()
                .filter(voter -> voter.slot() == null || !observed.pods().containsKey(voter.slot()))
                .map(voter -> voter.id().toString()).toList());
        for (Slot slot : observed.pods().keySet()) {
            Configured member = at(health, slot);
            if (member == null || !health.isHealthy(member)) {
                awaited.add(slot.toString());
            }
        }
        return awaited;
    }

    /**
     * The members whose addresses a DNS cache may lack. The start of the sidecar counts, because a pod can
     * wait long for its address. A time far in the future comes from a wrong clock, and delays nothing.
     */
    private static List<String> recentlyStarted(Observed observed) {
        List<String> recent = new ArrayList<>();
        observed.pods().forEach((slot, pod) -> {
            if (pod.started() != null
                    && Duration.between(pod.started(), observed.at()).abs().compareTo(STALE_ADDRESS_MAX)
                            < 0) {
                recent.add(slot.toString());
            }
        });
        return recent;
    }

    /** Says which pod is being deleted or created; null if none is. */
    private static @Nullable String recreating(Observed observed) {
        for (PodSet set : PodSet.values()) {
            Replicas replicas = observed.replicas(set);
            for (int ordinal = 0; replicas != null && ordinal < replicas.places(); ordinal++) {
                Pod pod = observed.pods().get(new Slot(set, ordinal));
                if (pod == null || pod.terminating()) {
                    return "the pod of " + new Slot(set, ordinal) + " is being recreated";
                }
            }
        }
        return null;
    }

    private static Decision leader(Observed observed, MemberHealth health, Slot slot) {
        if (health.voters().size() == 1) {
            return delete(observed, slot,
                    slot + " is outdated; it is the only voter, so the cluster pauses until it is back");
        }
        Configured successor = health.successor(health.voters());
        if (successor == null) {
            return await("no other voter can take over the leadership from " + slot);
        }
        return new Decision.Act(new Action.TransferLeadership(successor.id()), Reason.RollingPods,
                slot + " is outdated, and transfers the leadership to " + successor.slot() + " first");
    }

    private static Decision delete(Observed observed, Slot slot, String why) {
        Pod pod = observed.pods().get(slot);
        return pod == null
                ? await("the pod of " + slot + " is being recreated")
                : new Decision.Act(new Action.DeletePod(slot, pod.uid()), Reason.RollingPods, why);
    }

    private static @Nullable Decision images(Desired desired, Observed observed) {
        for (Map.Entry<Slot, Pod> entry : observed.pods().entrySet()) {
            Pod pod = entry.getValue();
            if (pod.terminating()) {
                continue;
            }
            if (!pod.appImages().equals(desired.appImages())) {
                return new Decision.Act(new Action.PatchAppImages(entry.getKey()), Reason.ChangingAppImages,
                        entry.getKey() + " gets the application's new images; its member keeps running");
            }
            if (!pod.appRunning() && hasOldImages(desired, observed)) {
                return new Decision.Await(Reason.ChangingAppImages,
                        "the application in " + entry.getKey() + " is starting with its new images");
            }
        }
        return null;
    }

    private static boolean hasOldImages(Desired desired, Observed observed) {
        return observed.pods().values().stream()
                .anyMatch(pod -> !pod.appImages().equals(desired.appImages()));
    }

    private static Decision await(String message) {
        return new Decision.Await(Reason.RollingPods, message);
    }
}
