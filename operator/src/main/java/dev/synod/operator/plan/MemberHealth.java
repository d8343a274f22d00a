package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Conclusions from the observed state. Members report their health themselves; the readiness of pods does not
 * count, because it also depends on the application.
 */
final class MemberHealth {
    /** A member has caught up if it lacks at most this number of entries, which arrive within moments. */
    static final long LAG_ENTRIES_MAX = 256;

    private final Observed observed;
    private final Confirmed confirmed;

    MemberHealth(Observed observed, Confirmed confirmed) {
        this.observed = observed;
        this.confirmed = confirmed;
    }

    Confirmed confirmed() {
        return confirmed;
    }

    /** Voters in the order of their places. */
    List<Configured> voters() {
        return ordered(true);
    }

    /** Observers in the order of their places. */
    List<Configured> observers() {
        return ordered(false);
    }

    private List<Configured> ordered(boolean voter) {
        return confirmed.members().stream().filter(member -> member.voter() == voter)
                .sorted(Comparator
                        .comparing(Configured::slot, Comparator.nullsLast(Comparator.naturalOrder()))
                        .thenComparing(Configured::id))
                .toList();
    }

    List<Configured> unhealthyVoters() {
        return voters().stream().filter(voter -> !isHealthy(voter)).toList();
    }

    @Nullable
    Configured configured(@Nullable UUID id) {
        return confirmed.members().stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
    }

    /** The member that responds in a place; null if none does. */
    @Nullable
    ObservedMember member(@Nullable Slot slot) {
        return slot == null ? null : observed.members().get(slot);
    }

    /**
     * Whether the member takes part, serves requests, has caught up, has space on its volume, and is not
     * being stopped.
     */
    boolean isHealthy(Configured configured) {
        ObservedMember member = member(configured.slot());
        return member != null && !member.diskFull() && serves(configured);
    }

    /** Members with a full volume. They respond and confirm, but accept no commands. */
    List<Configured> full() {
        return confirmed.members().stream().filter(this::isFull).toList();
    }

    List<Configured> votersWithSlowDisks() {
        return voters().stream().filter(voter -> {
            ObservedMember member = member(voter.slot());
            return member != null && member.slowness().diskSlow();
        }).toList();
    }

    boolean isFull(Configured configured) {
        ObservedMember member = member(configured.slot());
        return member != null && configured.id().equals(member.id()) && member.diskFull();
    }

    /**
     * Whether the member is healthy, apart from the space on its volume. If all disks hang, the members stay
     * ready and renew sessions, but could neither elect a leader nor start again. So none may be stopped.
     */
    private boolean serves(Configured configured) {
        ObservedMember member = member(configured.slot());
        return member != null && configured.id().equals(member.id()) && isUp(configured.slot())
                && member.phase() == Phase.RUNNING && member.ready() && hasCaughtUp(member)
                && !member.slowness().diskHangs();
    }

    private boolean isUp(@Nullable Slot slot) {
        Pod pod = slot == null ? null : observed.pods().get(slot);
        return pod != null && pod.running() && !pod.terminating();
    }

    boolean hasCaughtUp(ObservedMember member) {
        return member.applied() + LAG_ENTRIES_MAX >= confirmed.decided();
    }

    boolean isLeader(Configured member) {
        return member.id().equals(confirmed.leader());
    }

    static int majority(int voters) {
        return voters / 2 + 1;
    }

    /** Whether enough voters are healthy without these. */
    boolean hasQuorumWithout(Configured... absent) {
        List<Configured> rest = new ArrayList<>(voters());
        rest.removeAll(List.of(absent));
        return rest.stream().filter(this::isHealthy).count() >= majority(voters().size());
    }

    /** Whether enough voters would still respond without this one, with or without space on their volumes. */
    boolean canReadWithout(Configured absent) {
        return voters().stream().filter(other -> !other.equals(absent) && serves(other))
                .count() >= majority(voters().size());
    }

    /**
     * Whether a voter may be stopped. All others must be healthy, so the operator never stops more than one.
     * A single voter may always be stopped: it comes back with its volume, and there is no other way.
     */
    boolean mayTakeDown(Configured voter) {
        return voters().stream().allMatch(other -> other.equals(voter) || isHealthy(other));
    }

    /**
     * The best next leader: the healthy voter that has applied the most entries; if several have, the one in
     * the lowest place.
     */
    @Nullable
    Configured successor(List<Configured> among) {
        return among.stream().filter(voter -> isHealthy(voter) && !isLeader(voter))
                .max(Comparator.comparingLong(this::applied)
                        .thenComparing(Configured::slot, Comparator.nullsFirst(Comparator.reverseOrder())))
                .orElse(null);
    }

    private long applied(Configured voter) {
        ObservedMember member = member(voter.slot());
        return member == null ? -1 : member.applied();
    }

    static String names(List<Configured> members) {
        return String.join(", ", members.stream().map(member -> member.slot() == null
                ? member.id().toString()
                : member.slot().toString()).toList());
    }
}
