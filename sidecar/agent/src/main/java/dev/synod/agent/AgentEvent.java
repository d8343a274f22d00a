package dev.synod.agent;

import dev.synod.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An event for an agent. The caller numbers the <em>streams</em> and <em>calls</em> of applications from 1,
 * and uses no number twice. The agent numbers its <em>requests</em> to members. Events about a stream, call
 * or request that has ended are ignored.
 */
public sealed interface AgentEvent {
    /** See {@link LinkEvent}. */
    sealed interface OfLinks extends AgentEvent permits LinkEvent {}

    /** Time passed; due at {@link AgentCore#nextDeadlineNanos()}. */
    record Tick() implements AgentEvent {}

    /** The process stops. Its sessions end after their TTL, unless they are attached elsewhere. */
    record Stop() implements AgentEvent {}

    // Applications.

    /**
     * The first message of a stream.
     *
     * @param session the key of the session, or its number if it has no key
     * @param graceNanos how long the session lives after the client has closed the connection
     * @param application the name by which members recognize the application
     */
    record Attach(long stream, long session, Bytes secret, long graceNanos, long application)
            implements AgentEvent {}

    /** A later message of a stream. */
    record Heartbeat(long stream, long sequence) implements AgentEvent {}

    /**
     * A stream has ended.
     *
     * @param closedByClient whether it is known that the client ended it, and so no longer relies on its
     *     guarantee
     */
    record ApplicationLeft(long stream, boolean closedByClient) implements AgentEvent {}

    /**
     * A call with one request has arrived.
     *
     * @param claimant the session for which it asks for a lock or a leadership; 0 for other calls
     * @param timeoutNanos how long it may wait for a member; {@link Long#MAX_VALUE} if it has no deadline
     * @param isResumable whether it is a stream or a wait without a limit, and its client continues it at
     *     another member without a loss
     * @param watched null unless it is a watch
     */
    record Called(long call, Repetition repetition, long claimant, long timeoutNanos, boolean isResumable,
            @Nullable Watched watched) implements AgentEvent {
        public Called(long call, Repetition repetition, long claimant, long timeoutNanos,
                boolean isResumable) {
            this(call, repetition, claimant, timeoutNanos, isResumable, null);
        }
    }

    /**
     * A watch that the agent can continue at another member.
     *
     * @param watch its request, for {@link AgentEffect.ContinueWatch}
     * @param history null if its first message has the whole state, as for a lock. Such a watch is not
     *     shared, because a lock, an election or a group can change without a new revision
     */
    record Watched(Opaque watch, @Nullable History history) {}

    /**
     * The changes that a watch of values reports. Its first message has none.
     *
     * @param topic equal for watches that differ only in their start
     * @param startRevision the first revision to report; 0 for all changes from now on
     * @param hasRareBookmarks whether it has asked for fewer bookmarks than the default
     */
    record History(String topic, long startRevision, boolean hasRareBookmarks) {}

    /** What happens if a call is made twice. */
    enum Repetition {
        /** Nothing, because it only reads. */
        READS,
        /** It takes effect once, because its session remembers its request id. */
        REMEMBERED,
        /** It may take effect twice. */
        HARMFUL
    }

    /** The application no longer waits for a call. */
    record Cancelled(long call) implements AgentEvent {}

    // Members.

    /** The answer to {@link AgentEffect.ReadGeneration}, which ends that request. */
    record GenerationRead(long request, long generation) implements AgentEvent {}

    /** A message on the stream of {@link AgentEffect.AttachSession}. */
    record Heard(long request, long revision, SessionMessage message) implements AgentEvent {}

    /**
     * A message for {@link AgentEffect.Forward} or {@link AgentEffect.ContinueWatch}.
     *
     * @param isGrant whether it says that the session holds a lock or leads
     * @param progress needed only if the call has a {@link History}
     */
    record Answered(long request, Opaque answer, boolean isGrant, @Nullable Progress progress)
            implements AgentEvent {
        public Answered(long request, Opaque answer, boolean isGrant) {
            this(request, answer, isGrant, null);
        }
    }

    /** With this message, a watch has reported all changes up to this revision, and no later one. */
    record Progress(long revision, boolean isBookmark) {}

    /** A request of any kind has ended with this {@code status}. */
    record Ended(long request, Ending ending, Opaque status) implements AgentEvent {}

    /** How a request to a member ended. */
    enum Ending {
        /** Without an error. */
        COMPLETED,
        /** With a refusal of the state machine, which a session remembers like any other reply. */
        REFUSED,
        /** The member answered that the session does not exist. */
        SESSION_GONE,
        /** The access rules do not allow it. */
        DENIED,
        /** The member answered with any other error. */
        FAILED,
        /** The connection broke, and the call may have reached the member. */
        LOST,
        /** The member is stopping and has ended a campaign. The candidate may stand, and may ask again. */
        INTERRUPTED,
        /**
         * The connection broke before the call was sent. Or the member is stopping, and has refused the call
         * or ended the watch.
         */
        NOT_SENT
    }
}
