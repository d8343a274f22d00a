package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member, as the status of the cluster shows it. Steps are decided by the same rules.
 *
 * @param slot the place
 * @param id the ID of the member there, or of the one that the configuration expects; null if unknown
 * @param seat the role that the confirmed configuration gives to the member
 * @param state the state of the member there
 * @param version the version of its program; empty if unknown
 * @param fault why it is damaged; empty if it is not
 * @param full whether its volume is full
 * @param slowness why it is slow, and the remedy; empty if it is not
 */
public record MemberReport(
        Slot slot, @Nullable UUID id, Seat seat, State state, String version, String fault,
        boolean full, String slowness) {
    /** The role of a member in the configuration. */
    public enum Seat {
        /** A voter. */
        VOTER,
        /** An observer. */
        OBSERVER,
        /** The configuration does not contain the member. */
        NONE,
        /** No quorum confirms a configuration. */
        UNKNOWN
    }

    /** The health of a member. */
    public enum State {
        /** It works and has caught up. */
        HEALTHY,
        /** It responds, but is not healthy. */
        BEHIND,
        /** Its volume is empty. */
        EMPTY,
        /** Its volume is damaged. */
        FAULTY,
        /** It does not respond. */
        UNREACHABLE
    }

    /** Reports on every place that has a pod or a member of the configuration, in order. */
    public static List<MemberReport> of(Observed observed) {
        Confirmed confirmed = observed.confirmed();
        SortedSet<Slot> slots = new TreeSet<>(observed.pods().keySet());
        if (confirmed != null) {
            confirmed.members().forEach(member -> {
                Slot slot = member.slot();
                if (slot != null) {
                    slots.add(slot);
                }
            });
        }
        List<MemberReport> reports = new ArrayList<>();
        for (Slot slot : slots) {
            reports.add(of(slot, observed.members().get(slot),
                    confirmed == null ? null : new MemberHealth(observed, confirmed)));
        }
        if (confirmed != null) {
            reports.addAll(lost(confirmed, reports));
        }
        return reports;
    }

    /** Voters without a report, because another member is in their place. */
    private static List<MemberReport> lost(Confirmed confirmed, List<MemberReport> reports) {
        return confirmed.members().stream()
                .filter(member -> member.voter() && member.slot() != null
                        && reports.stream().noneMatch(it -> member.id().equals(it.id())))
                .map(voter -> new MemberReport(Objects.requireNonNull(voter.slot()), voter.id(), Seat.VOTER,
                        State.UNREACHABLE, "", "another member runs in its pod", false, ""))
                .toList();
    }

    private static MemberReport of(Slot slot, @Nullable ObservedMember there, @Nullable MemberHealth health) {
        Configured configured = health == null ? null : configured(health, slot, there);
        Seat seat = health == null
                ? Seat.UNKNOWN
                : configured == null ? Seat.NONE : configured.voter() ? Seat.VOTER : Seat.OBSERVER;
        if (there == null) {
            return new MemberReport(slot, configured == null ? null : configured.id(), seat,
                    State.UNREACHABLE, "", "", false, "");
        }
        State state = switch (there.phase()) {
            case EMPTY -> State.EMPTY;
            case FAULTY -> State.FAULTY;
            case BUSY, RUNNING -> health != null && configured != null && health.isHealthy(configured)
                    ? State.HEALTHY
                    : State.BEHIND;
        };
        UUID id = there.phase() == Phase.EMPTY && configured != null ? configured.id() : there.id();
        return new MemberReport(slot, id, seat, state, there.version(), there.fault(),
                there.diskFull(), there.slowness().message());
    }

    /** The member that is there; if it reports no identity, the one that the configuration expects. */
    private static @Nullable Configured configured(MemberHealth health, Slot slot,
            @Nullable ObservedMember there) {
        if (there != null && there.id() != null) {
            return health.configured(there.id());
        }
        return health.confirmed().members().stream().filter(member -> slot.equals(member.slot()))
                .max((a, b) -> Boolean.compare(a.voter(), b.voter())).orElse(null);
    }
}
