package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.Opaque;
import dev.synod.agent.Roster;
import dev.synod.agent.SessionMessage;
import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.group.GroupView;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The native API as values, between any client and its sidecar. The client chooses the ids. */
sealed interface Frame {
    /**
     * The connection has ended.
     *
     * @param byPeer whether the process at the other end closed it
     */
    record Closed(boolean byPeer) implements Frame {}

    // From clients.

    /** Begins or ends the reports of a member. */
    record Watch(boolean isOn) implements Frame {}

    /** A probe, which the member sends back. */
    record Ping(long probe) implements Frame {}

    /** Measures a round trip. The member sends it back, with its own {@code isEven}. */
    record Echo(long echo, boolean isEven) implements Frame {}

    record Attach(long id, long session, Bytes secret, long graceNanos) implements Frame {}

    record Heartbeat(long id, long sequence) implements Frame {}

    /**
     * A heartbeat of an agent beside its stream, so that it and its answer may pass other frames.
     *
     * @param received the number of messages of the stream that the agent had received
     * @param answer null on the way to the member
     */
    record Beat(long id, long sequence, long received, @Nullable SessionMessage answer) implements Frame {}

    /** The client completes the stream of a session. */
    record Goodbye(long id) implements Frame {}

    record ReadGeneration(long id, long session) implements Frame {}

    /** A request that an agent passes on to its member. */
    sealed interface Forwarded extends Frame, Opaque {
        /** How long it may wait for other clients. */
        long waitNanos();

        Forwarded withId(long id);
    }

    /** A command. An acquire waits {@code waitNanos} for other clients. */
    record Call(long id, Command command, long waitNanos) implements Forwarded {
        @Override
        public Call withId(long other) {
            return new Call(other, command, waitNanos);
        }
    }

    record WatchGroup(long id, String name) implements Forwarded {
        @Override
        public long waitNanos() {
            return Claim.UNLIMITED;
        }

        @Override
        public WatchGroup withId(long other) {
            return new WatchGroup(other, name);
        }
    }

    /**
     * A watch of values.
     *
     * @param hasRareBookmarks whether it gets only the bookmark at the end of its history
     */
    record WatchKey(long id, String key, long startRevision, boolean hasRareBookmarks) implements Forwarded {
        @Override
        public long waitNanos() {
            return Claim.UNLIMITED;
        }

        @Override
        public WatchKey withId(long other) {
            return new WatchKey(other, key, startRevision, hasRareBookmarks);
        }
    }

    record Cancel(long id) implements Frame {}

    // From sidecars.

    record Report(boolean ready, Roster roster) implements Frame {}

    /** The member is at its limit of agents. */
    record Refused() implements Frame {}

    record Message(long id, SessionMessage message) implements Frame {}

    /** The content of {@link SessionMessage.ClaimLost}. */
    record Loss(String name, String owner, long token) implements Opaque {}

    record Generation(long id, long generation) implements Frame {}

    /** A response, or a message of a campaign, in which {@link Reply.Done} means deposed. */
    record Answer(long id, Reply reply, boolean isGrant) implements Frame, Opaque {}

    /** A message of the watch of a group. */
    record View(long id, GroupView view) implements Frame, Opaque {}

    /** A message of the watch of a key. Only the first one and bookmarks have no events. */
    record KeyChange(long id, List<StateEvent> events, long revision, boolean isBookmark)
            implements Frame, Opaque {
        boolean isFirst() {
            return events.isEmpty() && !isBookmark;
        }
    }

    /** The end of a call or a stream. The error has no meaning if it was completed. */
    record End(long id, Ending ending, CallError error) implements Frame, Opaque {
        End(long id, Ending ending, boolean maybeApplied) {
            this(id, ending, new CallError("UNAVAILABLE", "SIDECAR_UNAVAILABLE", "", maybeApplied, null));
        }

        boolean maybeApplied() {
            return error.maybeApplied();
        }

        /** The end as an agent passes it on. */
        End forwarded(long ofClient, boolean afterUnknownAttempt) {
            return new End(ofClient, ending, new CallError(error.code(), error.reason(), error.cause(),
                    maybeApplied() || afterUnknownAttempt, null));
        }
    }
}
