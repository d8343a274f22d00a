package dev.synod.node.leader;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The forwarded connections of the gate, or of the route. */
final class Pipes {
    private final GateLoop loop;
    private final long sweepNanos;
    private final BooleanSupplier mayForward;
    private final Set<Pipe> open = new HashSet<>();
    private long sweptNanos = System.nanoTime();
    private boolean isDraining;

    /**
     * @param sweep how long a client may at least stay silent after the server has closed its side
     * @param mayForward called before each write
     */
    Pipes(GateLoop loop, Duration sweep, BooleanSupplier mayForward) {
        this.loop = loop;
        this.sweepNanos = sweep.toNanos();
        this.mayForward = mayForward;
    }

    void add(SocketChannel client, SocketChannel server) throws IOException {
        open.add(new Pipe(loop, client, server, mayForward, this::ended));
    }

    private void ended(Pipe pipe) {
        open.remove(pipe);
        if (open.isEmpty()) {
            loop.lookSoon(); // a drain may be waiting for this
        }
    }

    int size() {
        return open.size();
    }

    /** Closes each present connection when it is idle, and resets it at this time. */
    void drain(long untilNanos) {
        open.forEach(pipe -> pipe.drain(untilNanos));
        isDraining = true;
    }

    void reset() {
        List.copyOf(open).forEach(Pipe::reset);
    }

    /** Returns whether connections are still draining. */
    boolean look(long nowNanos) {
        if (!open.isEmpty() && !mayForward.getAsBoolean()) {
            reset();
        }
        if (nowNanos - sweptNanos >= sweepNanos) {
            sweptNanos = nowNanos;
            List.copyOf(open).forEach(Pipe::sweep);
        }
        if (isDraining) {
            isDraining = false;
            for (Pipe pipe : List.copyOf(open)) {
                isDraining |= pipe.look(nowNanos);
            }
        }
        return isDraining;
    }
}
