package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages that members exchange in addition to those of the protocol. A frame may arrive late, twice, or
 * never.
 */
sealed interface PeerMessage {
    /**
     * A session and the attachment that a message refers to.
     *
     * @param session its id
     * @param attachGeneration the attachment; the message does not apply to any other
     */
    record SessionRef(long session, long attachGeneration) {}

    /**
     * Commands of clients for the leader.
     *
     * @param nonce the nonce of the sender's process, for the answer, because another process may run on a
     *     copy of its volume
     * @param firstId number of the first; the others follow. A sender never uses a number twice, not even
     *     after a restart
     * @param term the term of the leader that the message is for, so that a late copy is not proposed (a
     *     restarted process has another term)
     * @param commands the encoded commands
     */
    record Forward(long nonce, long firstId, Ballot term, List<Bytes> commands) implements PeerMessage {}

    /**
     * The outcome of a forwarded command.
     *
     * @param id its number
     * @param index the index of its entry; 0 when it failed
     * @param revision the revision after that entry; 0 when it failed
     * @param reply the encoded reply; empty when it failed
     * @param failure null when the state machine replied
     * @param maybeApplied whether a command that failed may have taken effect
     */
    record Outcome(
            long id, long index, long revision, Bytes reply,
            @Nullable Failure failure, boolean maybeApplied) {}

    /**
     * The outcomes of forwarded commands.
     *
     * @param nonce the nonce of the process that forwarded them
     * @param outcomes the outcomes, in any order
     */
    record Forwarded(long nonce, List<Outcome> outcomes) implements PeerMessage {}

    /**
     * Sessions whose applications are alive, for the leader.
     *
     * @param nonce the nonce of the sender's process, for the answer
     * @param id number of this message; a sender never uses a number twice, not even after a restart
     * @param sessions the sessions that are attached to the sender
     */
    record Renew(long nonce, long id, List<SessionRef> sessions) implements PeerMessage {}

    /**
     * A leader, confirmed by a quorum after {@link Renew} came, renewed its sessions.
     *
     * @param nonce the nonce of the process that sent that message
     * @param id the number of that message
     * @param withheld the sessions that were not renewed
     */
    record Renewed(long nonce, long id, List<Long> withheld) implements PeerMessage {}

    /**
     * Sessions whose applications are gone, for the leader to end.
     *
     * @param sessions that were attached to the sender
     */
    record Departed(List<SessionRef> sessions) implements PeerMessage {}

    /**
     * What the sender supports.
     *
     * @param levelMax the highest level of shared formats that it supports
     * @param level that of its state
     * @param stateBytes the largest state that it has memory for
     */
    record Abilities(int levelMax, int level, long stateBytes) implements PeerMessage {}

    /**
     * Precedes each {@link Renew}.
     *
     * @param nonce the nonce of the sender's process
     * @param applied the last entry that the sender has applied
     */
    record Progress(long nonce, long applied) implements PeerMessage {}

    /**
     * Commands wait for space in the window of the leader, so the forwarded ones are probably only late.
     *
     * @param nonce the nonce of the receiver's process
     * @param firstId the lowest number that the leader has accepted from it, and has not answered
     */
    record Backlog(long nonce, long firstId) implements PeerMessage {}

    /** The sender's disk is full. */
    record DiskFull() implements PeerMessage {}

    /**
     * The sender's state.
     *
     * @param form version of the digested data: members with another version are not compared
     * @param index the last entry that the state contains
     * @param digest the digest of the state machine
     */
    record Digest(int form, long index, long digest) implements PeerMessage {}
}
