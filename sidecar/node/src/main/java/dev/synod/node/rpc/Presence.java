package dev.synod.node.rpc;

import dev.synod.coordination.v1.AttachSessionRequest;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the application of a session has left when its stream ends. Only then may the session end
 * before its guarantee. A stream also ends when a proxy dies, when the network breaks, and when this process
 * closes the connection. The application then lives, and relies on its locks.
 */
public final class Presence {
    private final @Nullable ApplicationSocket socket;
    private boolean isNamed;
    private boolean isDirect;
    private boolean saidGoodbye;

    /** Creates the presence of one stream of {@code client}. */
    public Presence(SessionKeyFilter client) {
        socket = client.connection().socket();
    }

    /** Notes the socket that the client names, if it does. */
    public void heartbeat(AttachSessionRequest.Heartbeat heartbeat) {
        if (heartbeat.hasSocket()) {
            isNamed = true;
            isDirect = socket != null && socket.leadsTo(heartbeat.getSocket());
        }
    }

    /** Whether the client has named another socket than this process sees. */
    public boolean socketDiffers() {
        return isNamed && !isDirect;
    }

    /** The client has completed its side of the stream. */
    public void saysGoodbye() {
        saidGoodbye = true;
    }

    /** Whether the client has completed the stream, or has closed its own end of a direct connection. */
    public boolean hasLeft() {
        return saidGoodbye || isDirect && socket != null && socket.isClosedByOtherEnd();
    }
}
