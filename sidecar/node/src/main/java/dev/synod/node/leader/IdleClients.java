package dev.synod.node.leader;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.Map;

/** Clients without a server: they have moved and sent no request since, or they read their last answer. */
final class IdleClients {
    private final GateLoop loop;
    private final Map<Endpoint, Long> deadlines = new HashMap<>();

    IdleClients(GateLoop loop) {
        this.loop = loop;
    }

    /** Waits for the next request without reading it, and closes the connection at the deadline. */
    void awaitRequest(Endpoint client, long deadlineNanos, Runnable requested) throws IOException {
        loop.register(client.socket, SelectionKey.OP_READ, key -> {
            forget(client);
            key.interestOps(0);
            if (client.unreadBytes() == 0) {
                client.close();
            } else {
                requested.run();
            }
        });
        deadlines.put(client, deadlineNanos);
    }

    /**
     * Ends the output, and discards the input for a while. A closed socket would answer it with a reset,
     * which drops the end of the last answer.
     */
    void dismiss(Endpoint client, long deadlineNanos) throws IOException {
        client.socket.setOption(StandardSocketOptions.SO_LINGER, -1).shutdownOutput();
        loop.register(client.socket, SelectionKey.OP_READ, key -> {
            if (!discardInput(client)) {
                forget(client);
                client.close();
            }
        });
        deadlines.put(client, deadlineNanos);
    }

    private void forget(Endpoint client) {
        deadlines.remove(client);
        if (deadlines.isEmpty()) {
            loop.lookSoon(); // the drain of a route may be waiting for this
        }
    }

    /** Returns whether more may follow. */
    private boolean discardInput(Endpoint client) {
        try {
            return client.socket.read(loop.buffer().clear()) >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Closes all of them at this time at the latest. */
    void endBy(long nanos) {
        deadlines.replaceAll((client, own) -> own - nanos < 0 ? own : nanos);
    }

    void expire(long nowNanos) {
        for (Endpoint client : deadlines.entrySet().stream().filter(each -> nowNanos - each.getValue() >= 0)
                .map(Map.Entry::getKey).toList()) {
            deadlines.remove(client);
            client.close();
        }
    }

    int size() {
        return deadlines.size();
    }
}
