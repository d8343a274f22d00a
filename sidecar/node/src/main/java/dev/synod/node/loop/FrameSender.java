package dev.synod.node.loop;

import dev.synod.paxos.Configuration;
import java.util.UUID;

/** Sends frames. Call on the event loop. */
public interface FrameSender {
    /**
     * Sends a frame, at the latest with the next {@link #flush}, or drops it; never blocks.
     *
     * @param bulk whether to use the connection for snapshots
     */
    void send(UUID to, byte[] frame, boolean bulk);

    /** Sends all buffered frames. */
    void flush();

    /** Sets the members of the cluster and their addresses. */
    void configured(UUID cluster, UUID self, Configuration configuration);

    /**
     * The member is FAULTY or ends. All links are closed, which peers notice at once, and no new ones are
     * accepted.
     */
    void silence();
}
