package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.state.StateMachine;
import java.util.function.Consumer;

/** All that a {@link Part} may use of its member. */
public final class PartHost {
    private final MemberContext context;
    private final Proposals proposals;
    private final Reads reads;
    private final Leases leases;
    private final Attachments attachments;

    PartHost(MemberContext context, Proposals proposals, Reads reads, Leases leases,
            Attachments attachments) {
        this.context = context;
        this.proposals = proposals;
        this.reads = reads;
        this.leases = leases;
        this.attachments = attachments;
    }

    /** The monotonic time of this step. */
    public long nowNanos() {
        return context.nowNanos();
    }

    /** The time of this step, with the time of day. */
    public Moment now() {
        return attachments.now();
    }

    /** The timing and limits of the member. */
    public MemberOptions options() {
        return context.options;
    }

    /** The applied state, only to be read. A snapshot replaces it, so do not keep it. */
    public StateMachine state() {
        return context.state();
    }

    /** See {@link Member#ready()}. */
    public boolean ready() {
        return context.ready();
    }

    /** See {@link Member#lags()}. */
    public boolean lags() {
        return context.lags();
    }

    /** See {@link Member#established()}. */
    public boolean established() {
        return leases.leads();
    }

    /** The attach generation of a session on this member; 0 if it is not attached here. */
    public long generation(long session) {
        return attachments.generation(session);
    }

    /** How long a session is still guaranteed; 0 or less if it is not. */
    public long guaranteedForNanos(long session) {
        return attachments.guaranteedForNanos(session, context.nowNanos());
    }

    /** See {@link MemberEvent.Detach}. */
    public void detach(long session, long generation, long graceNanos) {
        attachments.detach(session, generation, graceNanos);
    }

    /** Proposes an encoded command, here or through the leader. */
    public void submit(Bytes command, Proposal.Kind kind, long timeoutNanos, Proposal.Outcome outcome) {
        proposals.submit(command, kind, timeoutNanos, outcome);
    }

    /** Proposes a command of this leader before all that wait. */
    public void submitFirst(Bytes command, Proposal.Outcome outcome) {
        proposals.submitFirst(command, outcome);
    }

    /** Calls {@code readable} once the state has everything that was acknowledged before now. */
    public void awaitCurrent(long timeoutNanos, Runnable readable, Consumer<Failure> failed) {
        reads.linearizable(timeoutNanos, new Reads.Reader(readable, failed));
    }

    /** Adds a message for clients to the effects of this step. */
    public void send(Part.Output output) {
        context.out().tell(output);
    }
}
