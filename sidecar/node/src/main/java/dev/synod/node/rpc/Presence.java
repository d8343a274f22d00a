package dev.synod.node.rpc;

import dev.synod.coordination.v1.AttachSessionRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the application of a session has left when its stream ends. Only then may the session end
 * before its guarantee. A stream also ends when a proxy dies, when the network breaks or resets the
 * connection, and when this process closes it. The application then lives, and relies on its locks.
 */
public final class Presence {
    /** A process that ends closes its witness a moment before or after its connection. */
    private static final long LOOK_NANOS = 10_000_000;
    private static final int LOOKS_MAX = 30;

    private final @Nullable ApplicationSocket socket;
    private int witnessPort;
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
            witnessPort = heartbeat.getSocket().getWitnessPort();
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

    /**
     * The stream has ended. Reports, now or a moment later, whether the client has left: it has completed the
     * stream, or has closed both its own end of a direct connection and its witness.
     */
    public void ended(Consumer<Boolean> hasLeft) {
        if (!saidGoodbye && isDirect && socket != null && socket.isClosedByOtherEnd()) {
            awaitWitness(socket, LOOKS_MAX, hasLeft);
        } else {
            hasLeft.accept(saidGoodbye);
        }
    }

    private void awaitWitness(ApplicationSocket closed, int looksLeft, Consumer<Boolean> hasLeft) {
        boolean isOpen = closed.isWitnessOpen(witnessPort);
        if (isOpen && looksLeft > 0) {
            closed.after(LOOK_NANOS, () -> awaitWitness(closed, looksLeft - 1, hasLeft));
        } else {
            hasLeft.accept(!isOpen);
        }
    }
}
