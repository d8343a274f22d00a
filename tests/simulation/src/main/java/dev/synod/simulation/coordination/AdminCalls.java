package dev.synod.simulation.coordination;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Failure;
import dev.synod.member.Member;
import dev.synod.member.MemberEvent;
import dev.synod.paxos.Replica;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;

/** Turns the commands of the operator into events of a member, and its answers into their outcomes. */
final class AdminCalls {
    private AdminCalls() {}

    static boolean needsLeader(Admin command) {
        return !(command instanceof Admin.Activate || command instanceof Admin.Status);
    }

    static MemberEvent event(long id, Admin command, Knobs knobs) {
        return switch (command) {
            case Admin.Activate c -> new MemberEvent.Activate(id);
            case Admin.Reconfigure c -> new MemberEvent.Reconfigure(id, c.expectedEpoch(), c.voters());
            case Admin.AddObserver c -> new MemberEvent.AddObserver(id, c.uuid(), c.address());
            case Admin.RemoveObserver c -> new MemberEvent.RemoveObserver(id, c.uuid());
            case Admin.TransferTo c -> new MemberEvent.TransferTo(id, c.target());
            case Admin.Status c ->
                    new MemberEvent.Read(id, Consistency.linearizable(), knobs.get(Knob.CLIENT_TIMEOUT));
            case Admin.Format c -> throw new IllegalStateException("handled before");
        };
    }

    static AdminOutcome outcome(Member running, Admin command, Answer answer) {
        Replica replica = running.replica();
        return switch (answer) {
            case Answer.Changed a -> new AdminOutcome.Done();
            case Answer.NotAllowed a -> new AdminOutcome.Refused(a.text());
            case Answer.MayRead a -> new AdminOutcome.Status(replica.configuration(), replica.decided(),
                    replica.established(), replica.leader());
            case Answer.Failed a -> a.maybeApplied() && !(command instanceof Admin.Status)
                    ? new AdminOutcome.Unknown()
                    : a.reason() == Failure.NO_LEADER && needsLeader(command)
                            ? new AdminOutcome.NotLeader(replica.leader())
                            : new AdminOutcome.TryLater(a.reason().name());
            case Answer.Replied a -> throw new IllegalStateException("no reply was asked for");
        };
    }
}
