package dev.synod.operator.members;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.members.MemberException.Reason;
import dev.synod.operator.plan.Slot;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A command to one member, or to the leader. */
final class MemberCommand {
    /** After such a failure, the connection is closed. */
    private static final Set<Reason> BROKEN = EnumSet.of(Reason.UNREACHABLE, Reason.CERTIFICATES);

    private final Channels channels;
    private final Target target;
    private final String what;
    private final Deadline end =
            Deadline.after(MemberAdmin.COMMAND_MAX.toMillis(), TimeUnit.MILLISECONDS);

    /**
     * Prepares a command without sending it.
     *
     * @param what the purpose of the command, for messages
     */
    MemberCommand(Channels channels, Target target, String what) {
        this.channels = channels;
        this.target = target;
        this.what = what;
    }

    /** Sends the command to the member in a place, and returns its response. */
    <T> T at(Slot slot, Function<AdminServiceBlockingStub, T> call) {
        try {
            return call.apply(AdminServiceGrpc.newBlockingStub(channels.to(target, slot)).withDeadline(end));
        } catch (StatusRuntimeException e) {
            MemberException failed = Failures.of(target, slot, what, e);
            if (BROKEN.contains(failed.reason())) {
                channels.drop(target, slot);
            }
            throw failed;
        }
    }

    /**
     * Sends the command to the leader: first to members that report themselves as the leader, then to the
     * member that others name, then to the others.
     */
    void atLeader(Function<AdminServiceBlockingStub, ?> call) {
        MemberReader look = new MemberReader(channels, target);
        atLeader(look.candidates(), look, call);
    }

    /** Does the same, unless the given member reports that it is the leader. */
    void atLeaderUnlessItIs(UUID member, Function<AdminServiceBlockingStub, ?> call) {
        MemberReader look = new MemberReader(channels, target);
        List<Slot> candidates = look.candidates();
        MemberStatus first = candidates.isEmpty() ? null : look.status(candidates.getFirst());
        if (first == null || !MemberReader.leads(first) || !first.getMemberId().equals(member.toString())) {
            atLeader(candidates, look, call);
        }
    }

    private void atLeader(List<Slot> candidates, MemberReader look,
            Function<AdminServiceBlockingStub, ?> call) {
        Deque<Slot> next = new ArrayDeque<>(candidates);
        Set<Slot> asked = new HashSet<>();
        MemberException last = null;
        for (Slot slot = next.poll(); slot != null; slot = next.poll()) {
            if (!asked.add(slot)) {
                continue;
            }
            try {
                at(slot, call);
                return;
            } catch (MemberException e) {
                if (!e.isWorthAskingAnother()) {
                    throw e;
                }
                last = e;
                Slot leader = e.leader();
                if (leader != null && target.hosts().containsKey(leader)) {
                    next.addFirst(leader);
                }
            }
        }
        throw last == null ? nobody(look) : last;
    }

    private MemberException nobody(MemberReader look) {
        return new MemberException(Reason.UNREACHABLE,
                "cannot %s: no member of cluster %s runs and responds%s"
                        .formatted(what, target.names().cluster(), because(look)));
    }

    private static String because(MemberReader look) {
        return look.silent().isEmpty() ? "" : "; " + String.join("; ", look.silent().values());
    }
}
