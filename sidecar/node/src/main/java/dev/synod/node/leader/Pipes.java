package dev.synod.node.leader;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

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

    Pipe add(Endpoint client, Origin origin, SocketChannel server) throws IOException {
        var pipe = new Pipe(loop, client, origin, server, mayForward, this::ended);
        open.add(pipe);
        return pipe;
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

    /** Tells the {@link Conversation} of each present connection to move on or to end. */
    void drain(Consumer<Pipe> change) {
        open.forEach(change);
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
        if (loop.toServers.isShort()) {
            List.copyOf(open).forEach(Pipe::shrinkServer);
        }
        if (isDraining) {
            List.copyOf(open).forEach(Pipe::look);
            List<Pipe> ending = open.stream().filter(pipe -> pipe.conversation().isEnding()).toList();
            // A stream may carry the answer to a request on another connection, so it ends last.
            if (ending.stream().allMatch(pipe -> pipe.conversation().isStream())) {
                ending.forEach(pipe -> pipe.cut(Cuts.Reason.STREAM));
                loop.cuts.report();
                isDraining = false;
            }
        }
        return isDraining;
    }
}
