package dev.synod.member;

import dev.synod.paxos.Bytes;
import dev.synod.state.StateMachine;
import java.util.function.Consumer;

/** All that a {@link Part} may use of its member. */
public final class PartHost {
    private final Member member;

    PartHost(Member member) {
        this.member = member;
    }

    /** The monotonic time of this step. */
    public long nowNanos() {
        return member.nowNanos();
    }

    /** The time of this step, with the time of day. */
    public Moment now() {
        return member.attachments().now();
    }

    /** The timing and limits of the member. */
    public MemberOptions options() {
        return member.options();
    }

    /** The applied state, only to be read. A snapshot replaces it, so do not keep it. */
    public StateMachine state() {
        return member.state();
    }

    /** See {@link Member#ready()}. */
    public boolean ready() {
        return member.ready();
    }

    /** See {@link Member#established()}. */
    public boolean established() {
        return member.established();
    }

    /** The attach generation of a session on this member; 0 if it is not attached here. */
    public long generation(long session) {
        return member.attachments().generation(session);
    }

    /** How long a session is still guaranteed; 0 or less if it is not. */
    public long guaranteedForNanos(long session) {
        return member.guaranteedForNanos(session, member.nowNanos());
    }

    /** See {@link MemberEvent.Detach}. */
    public void detach(long session, long generation, long graceNanos) {
        member.attachments().detach(session, generation, graceNanos);
    }

    /** Proposes an encoded command, here or through the leader. */
    public void submit(Bytes command, Proposal.Kind kind, long timeoutNanos, Proposal.Outcome outcome) {
        member.proposals().submit(command, kind, timeoutNanos, outcome);
    }

    /** Proposes a command of this leader before all that wait. */
    public void submitFirst(Bytes command, Proposal.Outcome outcome) {
        member.proposals().submitFirst(command, outcome);
    }

    /** Calls {@code readable} once the state has everything that was acknowledged before now. */
    public void awaitCurrent(long timeoutNanos, Runnable readable, Consumer<Failure> failed) {
        member.reads().linearizable(timeoutNanos, new Reads.Reader() {
            @Override
            public void readable() {
                readable.run();
            }

            @Override
            public void failed(Failure reason) {
                failed.accept(reason);
            }
        });
    }

    /** Adds a message for clients to the effects of this step. */
    public void send(Part.Output output) {
        member.out().tell(output);
    }
}
