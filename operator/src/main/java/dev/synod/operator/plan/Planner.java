package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import java.util.List;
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
 *   <li>A pod of an outdated template that serves no requests is recreated: {@link StuckPods}.
 *   <li>Until the cluster is initialised: {@link Bootstrap}. After that, an empty volume never belongs to an
 *   initial voter.
 *   <li>If no quorum confirms the configuration, the operator only reports that, unless a person requested a
 *   recovery, more memory or larger volumes: {@link NoQuorum}.
 *   <li>If all members are too old, they can only be stopped: {@link Upgrade}.
 *   <li>Claims grow while a member's volume is full, because that member accepts no commands and all other
 *   steps would wait for it.
 *   <li>Volumes whose node was deleted: {@link LostVolumes}.
 *   <li>Members whose volume is lost, damaged or to be replaced: {@link Replacement}.
 *   <li>Voters whose pods have a higher number than an unused one, as after a recovery: {@link VoterPacking}.
 *   <li>Nothing changes if the connected agents would then not fit: {@link AgentCapacity}.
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
            List.of(new LostVolumes(), new Replacement(), new VoterPacking(), new AgentCapacity(),
                    new VoterScaling(), new Hibernation(), new ObserverScaling(), new VolumeGrowth(),
                    new StateMemory(), new Roll());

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
        Decision stuck = StuckPods.next(desired, observed);
        if (stuck != null) {
            return stuck;
        }
        Decision beginning = Bootstrap.next(desired, observed);
        if (beginning != null) {
            return observed.confirmed() == null
                    ? NoQuorum.withRemedies(beginning, desired, observed)
                    : beginning;
        }
        Confirmed confirmed = observed.confirmed();
        if (confirmed == null) {
            return NoQuorum.next(desired, observed);
        }
        Decision old = Upgrade.ofOldMembers(desired, observed);
        if (old != null) {
            return old;
        }
        Decision change = withQuorum(desired, observed, confirmed);
        if (change == null) {
            change = new Decision.Settled(Reason.AsDesired, "the cluster is as the spec describes");
        }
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
                // A rule may wait for a member that only the current template can make healthy.
                Decision repair =
                        decision instanceof Decision.Await ? Roll.repair(desired, observed, health) : null;
                return repair == null ? decision : repair;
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
        Decision memory = StateMemory.last(desired, observed, confirmed);
        return memory == null ? AgentCapacity.last(desired, observed) : memory;
    }
}
