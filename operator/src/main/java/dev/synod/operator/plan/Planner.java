package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.Sidecar;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the next step of the operator. Each pass takes one step; the first rule that applies wins:
 *
 * <ol>
 *   <li>If the cluster is paused, nothing is changed.
 *   <li>A level that the members use is recorded, and an image that is too old for it is refused:
 *   {@link Upgrade}.
 *   <li>Nothing else happens during a restore ({@link Restoring}) or a recovery ({@link Recoveries}).
 *   <li>A cluster whose voters were stopped for a {@link Hibernation} stays stopped.
 *   <li>A pod of an outdated template that does not run is recreated, so that a bad image can be corrected in
 *   the spec alone.
 *   <li>Until the cluster is initialised: {@link Bootstrap}. After that, an empty volume never belongs to an
 *   initial voter.
 *   <li>If no quorum confirms the configuration, the operator only reports that, unless a person requested a
 *   recovery or more memory.
 *   <li>Claims grow while a member's volume is full, because that member accepts no commands and all other
 *   steps would wait for it.
 *   <li>Members whose volume is lost, damaged or to be replaced: {@link Replacement}.
 *   <li>Voters whose pods have a higher number than an unused one, as after a recovery: {@link VoterPacking}.
 *   <li>Voters: {@link VoterScaling}. The membership changes before the pods, and new members catch up before
 *   they vote.
 *   <li>The voters are stopped if the spec asks for a {@link Hibernation}.
 *   <li>Observers: {@link ObserverScaling}.
 *   <li>Volumes: {@link VolumeGrowth}.
 *   <li>More memory for the state: {@link StateMemory}.
 *   <li>Outdated pods: {@link Roll}.
 *   <li>The image that all members now run is recorded.
 *   <li>Memory that the state no longer needs is released.
 *   <li>The level of the data formats is raised: {@link Upgrade}.
 * </ol>
 */
public final class Planner {
    private static final List<Rule> RULES =
            List.of(new Replacement(), new VoterPacking(), new VoterScaling(), new Hibernation(),
                    new ObserverScaling(), new VolumeGrowth(), new StateMemory(), new Roll());

    private Planner() {}

    /** The next step, or why there is none. */
    public static Decision next(Desired desired, Upgrade upgrade, Observed observed) {
        if (desired.paused()) {
            return new Decision.Settled(Reason.Paused, """
                    no pod is changed while the annotation synod.dev/paused is true; remove it to \
                    continue""");
        }
        Decision level = upgrade.first(desired, observed);
        if (level != null) {
            return level;
        }
        Decision restore = Restoring.next(desired, observed);
        if (restore != null) {
            return restore;
        }
        Decision recovery = Recoveries.underWay(desired, observed);
        if (recovery != null) {
            return recovery;
        }
        Decision remembered = Recoveries.remembered(desired, observed);
        if (remembered != null) {
            return remembered;
        }
        Decision hibernation = Hibernation.underWay(desired, observed);
        if (hibernation != null) {
            return hibernation;
        }
        Decision stuck = stuckPod(desired, observed);
        if (stuck != null) {
            return stuck;
        }
        Decision beginning = Bootstrap.next(desired, observed);
        if (beginning != null) {
            return beginning;
        }
        Confirmed confirmed = observed.confirmed();
        if (confirmed == null) {
            return withoutQuorum(desired, observed);
        }
        Decision change = withQuorum(desired, observed, confirmed);
        if (change == null) {
            change = new Decision.Settled(Reason.AsDesired, "the cluster is as the spec describes");
        }
        // Also if the size of the state is not as desired yet, because it may be waiting for a level.
        Decision last =
                change instanceof Decision.Settled ? upgrade.last(observed, confirmed.levels()) : null;
        return last == null ? change : last;
    }

    /**
     * The next step if the storage class refuses larger volumes. A requested size cannot be lowered again, so
     * this must not block all other steps forever.
     *
     * @param growth the refused step
     * @param why the message of the API server
     */
    public static Decision withoutGrowth(Desired desired, Upgrade upgrade, Observed observed,
            Decision.Act growth, String why) {
        String refused = """
                %s is refused: %s. All other changes continue. Volumes grow only in a storage class with \
                allowVolumeExpansion""".formatted(growth.message(), why);
        return switch (next(desired.withoutGrowth(), upgrade, observed)) {
            case Decision.Settled settled -> new Decision.Blocked(growth.reason(), refused);
            case Decision.Blocked blocked -> new Decision.Blocked(blocked.reason(),
                    blocked.message() + "; " + refused);
            case Decision other -> other;
        };
    }

    /** The next change of a cluster that has a quorum; null if it is as the spec describes. */
    private static @Nullable Decision withQuorum(Desired desired, Observed observed, Confirmed confirmed) {
        Decision needless = Recoveries.needless(desired, observed, confirmed);
        if (needless != null) {
            return needless;
        }
        MemberHealth health = new MemberHealth(observed, confirmed);
        Decision resize = health.full().isEmpty() ? null : VolumeGrowth.claims(desired, observed);
        Decision growth = resize == null ? Roll.restartFullMember(observed, health) : resize;
        if (growth != null) {
            return growth; // all other steps wait for members with a full volume
        }
        for (Rule rule : RULES) {
            Decision decision = rule.next(desired, observed, health);
            if (decision != null) {
                return decision;
            }
        }
        List<Configured> full = health.full();
        if (!full.isEmpty()) {
            return new Decision.Blocked(Reason.DiskFull,
                    "the volume of " + MemberHealth.names(full) + " is full: raise spec.storage.size");
        }
        if (!health.unhealthyVoters().isEmpty()) {
            return new Decision.Await(Reason.MemberDown,
                    "not healthy: " + MemberHealth.names(health.unhealthyVoters()));
        }
        String starting = ObserverScaling.starting(desired, health);
        if (!starting.isEmpty()) {
            return new Decision.Await(Reason.ScalingObservers,
                    "new members are starting and catching up: " + starting);
        }
        if (observed.image() != null && !observed.image().equals(desired.image())) {
            // The image is recorded only now, because an image that never ran cannot serve as a fallback.
            return new Decision.Act(new Action.PinImage(), Reason.PinningImage,
                    "all members run " + desired.image() + ", and keep it if spec.image is removed");
        }
        return StateMemory.last(desired, observed, confirmed);
    }

    /**
     * A pod of an old template whose sidecar does not run serves no requests, and Kubernetes does not replace
     * it by itself (kubernetes#67250). Only Kubernetes can report that the sidecar does not run: a member
     * that does not respond to the operator may still respond to others. Kubernetes restarts a container that
     * ended. A pod whose container ends repeatedly is recreated, unless a pod of the new template does not
     * run either, because then the old pod may recover sooner.
     */
    private static @Nullable Decision stuckPod(Desired desired, Observed observed) {
        for (Map.Entry<Slot, Pod> entry : observed.pods().entrySet()) {
            Slot slot = entry.getKey();
            Pod pod = entry.getValue();
            boolean stuck = pod.sidecar() == Sidecar.NOT_YET
                    || pod.sidecar() == Sidecar.FAILING && Roll.newTemplateRuns(desired, observed);
            if (stuck && !pod.terminating() && !pod.hash().equals(desired.hash(slot.set()))
                    && !holdsVolume(observed, slot)) {
                return new Decision.Act(new Action.DeletePod(slot, pod.uid()), Reason.PodStuck,
                        "the pod of " + slot + " does not run, and has an outdated template");
            }
        }
        return null;
    }

    /**
     * Whether deleting this pod would delete a volume that a quorum may still need. If a user has requested
     * the deletion of a claim, Kubernetes deletes it as soon as its pod ends.
     */
    private static boolean holdsVolume(Observed observed, Slot slot) {
        Claim claim = observed.claims().get(slot);
        Latch latch = observed.latch();
        return claim != null && claim.terminating() && observed.confirmed() == null
                && (latch == null || latch.initialised());
    }

    private static Decision withoutQuorum(Desired desired, Observed observed) {
        Decision memory = StateMemory.more(desired, observed);
        if (memory != null) {
            return memory;
        }
        Decision recovery = Recoveries.asked(desired, observed);
        if (recovery != null) {
            return recovery;
        }
        List<String> kept = observed.pods().entrySet().stream()
                .filter(entry -> !entry.getValue().running() && !entry.getValue().terminating()
                        && holdsVolume(observed, entry.getKey()))
                .map(entry -> entry.getKey().toString()).toList();
        if (!kept.isEmpty()) {
            return new Decision.Blocked(Reason.VolumeLost, """
                    there is no quorum, and the claims of these members are being deleted: %s. Their volumes \
                    are lost when their pods end, so the operator does not recreate these pods. See \
                    docs/operate/recovery.md for how to keep the volumes. If you do not need them, delete \
                    the pods"""
                    .formatted(String.join(", ", kept)));
        }
        Latch latch = observed.latch();
        boolean anyAnswers = observed.members().values().stream()
                .anyMatch(member -> latch != null && latch.cluster().equals(member.cluster()));
        if (observed.isBeginning()) {
            return new Decision.Await(Reason.Bootstrapping,
                    "the initial voters are electing their first leader");
        }
        Decision lost = anyAnswers ? null : lostVolumes(observed, latch);
        if (lost != null) {
            return lost;
        }
        if (!anyAnswers) {
            return new Decision.Await(Reason.MembersUnreachable, """
                    no member of the cluster responds to the operator, so nothing is changed. Check the \
                    pods, and check that no NetworkPolicy blocks the operator from port 7402 of the pods""");
        }
        return new Decision.Await(Reason.QuorumLost, """
                members respond, but no quorum of the voters confirms the configuration, so nothing is \
                changed. Wait for the other voters to come back. If the volumes of a majority are \
                permanently lost, see docs/operate/recovery.md""");
    }

    /**
     * Reports that the members that respond have empty volumes or belong to another cluster; null if no
     * member responds. They are reachable, so the advice about NetworkPolicies would mislead.
     */
    private static @Nullable Decision lostVolumes(Observed observed, @Nullable Latch latch) {
        String others = String.join(", ", observed.members().entrySet().stream()
                .filter(entry -> entry.getValue().cluster() != null)
                .map(entry -> entry.getKey() + " of cluster " + entry.getValue().cluster()).toList());
        if (!others.isEmpty()) {
            return new Decision.Blocked(Reason.VolumeTaken, """
                    the members that respond belong to another cluster: %s%s. Nothing is changed. Restore \
                    the volumes of this cluster, or restore the ConfigMap that records its identity"""
                    .formatted(others, latch == null ? "" : "; this cluster is " + latch.cluster()));
        }
        long empty =
                observed.members().values().stream().filter(member -> member.phase() == Phase.EMPTY).count();
        return empty == 0
                ? null
                : new Decision.Await(Reason.QuorumLost, """
                        %d of %d volumes are empty, and no member of the cluster responds, so nothing is \
                        changed. Wait for the other members to come back. If their volumes are permanently \
                        lost, see docs/operate/recovery.md. To restore a backup if no volume is left, delete \
                        the cluster and its claims, and apply it again with spec.bootstrap.restore"""
                        .formatted(empty, observed.pods().size()));
    }
}
