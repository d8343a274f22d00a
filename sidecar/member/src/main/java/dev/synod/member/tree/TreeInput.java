package dev.synod.member.tree;

import dev.synod.member.MemberEvent;
import dev.synod.state.tree.AuthId;
import java.util.List;

/** An event from a client of the tree. Answered by {@link TreeOutput}, in order. */
public sealed interface TreeInput extends MemberEvent.OfPart {
    /**
     * A client of the tree has attached its session here, and sends its requests from now on.
     *
     * @param connection a number from 0 to 2^60 that is not used again
     * @param session its number
     * @param attachGeneration the attach generation of the attachment that belongs to the connection
     * @param ttlNanos how long the session lives without a request
     */
    record Connected(long connection, long session, long attachGeneration, long ttlNanos)
            implements TreeInput {
        private static final long CONNECTION_MAX = 1L << 60;

        /** The upper limit leaves bits in which {@link TreeWatches} stores the kind of a watch. */
        public Connected {
            if (connection < 0 || connection > CONNECTION_MAX) {
                throw new IllegalArgumentException("the connection " + connection + "; allowed: 0 to 2^60");
            }
        }
    }

    /**
     * A request on such a connection.
     *
     * @param client what the client has proved about itself
     * @param bytes size of the request
     */
    record Asked(long connection, List<AuthId> client, TreeRequest request, int bytes)
            implements TreeInput {}

    /** The client has read some output, while its requests and pings wait until it has read more. */
    record Reading(long connection) implements TreeInput {}

    /**
     * Such a connection was closed by the client, or failed.
     *
     * @param graceNanos how long the session lives at most from now on
     */
    record Disconnected(long connection, long graceNanos) implements TreeInput {}
}
