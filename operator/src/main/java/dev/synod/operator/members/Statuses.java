package dev.synod.operator.members;

import dev.synod.admin.v1.Ballot;
import dev.synod.admin.v1.ConfiguredMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.spec.SidecarMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Translates a member's status for the plan. */
final class Statuses {
    private Statuses() {}

    /**
     * Checks the fields on which the other methods rely.
     *
     * @throws IllegalArgumentException if an identity is not a UUID, so that the response is not from a
     *     member
     */
    static void check(MemberStatus status) {
        uuid(status.getClusterId());
        uuid(status.getMemberId());
        uuid(status.getLeader());
        status.getConfiguration().getMembersList().forEach(member -> uuid(member.getMemberId()));
    }

    static ObservedMember member(MemberStatus status) {
        ObservedMember.Phase phase = switch (status.getPhase()) {
            case PHASE_EMPTY -> ObservedMember.Phase.EMPTY;
            case PHASE_RUNNING -> ObservedMember.Phase.RUNNING;
            case PHASE_FAULTY -> ObservedMember.Phase.FAULTY;
            case PHASE_STARTING, PHASE_STOPPING, PHASE_UNSPECIFIED, UNRECOGNIZED -> ObservedMember.Phase.BUSY;
        };
        boolean full = status.getDiskFull() || !status.getSnapshotFailure().isEmpty();
        return new ObservedMember(phase, uuid(status.getMemberId()), uuid(status.getClusterId()),
                status.getActivated(), status.getReady(), status.getAppliedIndex(), log(status),
                electorate(status), full, status.getVersion(), status.getFault(),
                status.getSupportsInitialState() ? status.getLevelSupported() : 0,
                new ObservedMember.Slowness(status.getSlowness(), status.getDiskHangs(),
                        status.getDiskSlow()),
                new ObservedMember.Agents(status.getAgents(), status.getAgentsMax()));
    }

    private static ObservedMember.Log log(MemberStatus status) {
        Ballot accepted = status.getAccepted();
        return new ObservedMember.Log(accepted.getEpoch(), accepted.getRound(), accepted.getMember(),
                status.getLastIndex());
    }

    private static ObservedMember.Electorate electorate(MemberStatus status) {
        return new ObservedMember.Electorate(status.getConfiguration().getEpoch(),
                status.getConfiguration().getMembersList().stream().filter(ConfiguredMember::getVoter)
                        .map(member -> UUID.fromString(member.getMemberId())).toList());
    }

    /** Translates a status that a quorum confirmed. */
    static Confirmed confirmed(Names names, MemberStatus status) {
        List<Confirmed.Configured> members = new ArrayList<>();
        for (ConfiguredMember member : status.getConfiguration().getMembersList()) {
            members.add(new Confirmed.Configured(UUID.fromString(member.getMemberId()), member.getVoter(),
                    names.slotOfAddress(member.getAddress())));
        }
        return new Confirmed(status.getConfiguration().getEpoch(), status.getEpochEstablished(),
                members, uuid(status.getLeader()), status.getDecidedIndex(), state(status), levels(status));
    }

    private static Confirmed.Levels levels(MemberStatus status) {
        int inUse = Math.max(Confirmed.Levels.FIRST.inUse(), status.getLevel());
        return new Confirmed.Levels(inUse, Math.max(inUse, status.getLevelSupported()));
    }

    /** A state is full when its data or its memory reaches the limit. The one nearer to its limit counts. */
    private static Confirmed.StateSize state(MemberStatus status) {
        long size =
                status.getStateBytesMax() == 0 ? SidecarMemory.STATE_BYTES_MIN : status.getStateBytesMax();
        long memoryMax = status.getStateMemoryBytesMax();
        long byMemory = memoryMax == 0 ? 0 : status.getStateMemoryBytes() * size / memoryMax;
        return new Confirmed.StateSize(size, Math.max(status.getStateBytes(), byMemory));
    }

    private static @Nullable UUID uuid(String text) {
        return text.isEmpty() ? null : UUID.fromString(text);
    }
}
