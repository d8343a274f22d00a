package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.state.CommandHead;
import dev.synod.state.Reply;
import dev.synod.state.registry.StoreRegistry;
import org.jspecify.annotations.Nullable;

/** A command that waits to be proposed, or whose outcome is not known yet. */
public final class Proposal {
    /** Receives the outcome of a command: exactly one of the two actions runs, once. */
    public record Outcome(OnReply onReply, OnFailure onFailure) {
        /** Runs {@code ended} after any outcome. */
        public static Outcome any(Runnable ended) {
            return new Outcome((_, _, _) -> ended.run(), (_, _) -> ended.run());
        }
    }

    /** Receives the reply to a command. */
    public interface OnReply {
        /** The command was applied, or it was refused before it was proposed. Then {@code index} is 0. */
        void replied(long index, long revision, Reply reply);
    }

    /** Receives the failure of a command. */
    public interface OnFailure {
        /** The command ended without a reply. */
        void failed(Failure reason, boolean maybeApplied);
    }

    /** Where a command comes from, and whether it may be repeated. */
    public enum Kind {
        /** From a client; proposing it twice has the same effect as once. */
        REPEATABLE,
        /** From a client; it takes effect each time it is decided. */
        ONCE,
        /** From this member, to clean up after its clients; it may be repeated. */
        OWN,
        /** Forwarded to this leader by another member, which repeats it if that is allowed. */
        FORWARDED,
        /** From this leader; another leader does not need it. */
        OF_THIS_LEADER;

        /** Whether it counts against the limits of waiting commands. */
        boolean isBounded() {
            return this != OWN && this != OF_THIS_LEADER;
        }

        /** Whether it may be proposed only in the ballot in which it was submitted. */
        boolean endsWithLeadership() {
            return this == FORWARDED || this == OF_THIS_LEADER;
        }
    }

    final Bytes body;
    final CommandHead head;
    final Kind kind;
    final Outcome outcome;
    /** An earlier attempt may still be decided. */
    boolean mayLive;
    boolean done;
    /** Whether it waits in the urgent queue of {@link WaitingCommands}. */
    boolean goesFirst;
    Deadlines.@Nullable Key deadline;
    /** How long it may be without a leader, and until when a leader may extend its deadline. */
    long timeoutNanos;
    long limitAtNanos;
    Ballot ballot = Ballot.BOTTOM;
    boolean forwarded;
    /** When, if it is {@link #forwarded}. */
    long forwardedNanos;

    Proposal(Bytes body, Kind kind, Outcome outcome) {
        this.body = body;
        this.head = CommandHead.of(body, StoreRegistry.ALL);
        this.kind = kind;
        this.outcome = outcome;
    }

    boolean isOnItsWay() {
        return forwarded || !ballot.isBottom();
    }
}
