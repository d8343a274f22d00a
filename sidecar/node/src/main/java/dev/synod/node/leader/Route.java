package dev.synod.node.leader;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes connections to the gate of the leader, in this pod or in another one. Used on the {@link GateLoop}.
 *
 * <ol>
 *   <li>A client waits, unread, until a gate has accepted it. So a refusal loses nothing, and the route may
 *   be wrong about the leader.
 *   <li>After a refusal, one client at a time tries again, until one is accepted. Then all follow.
 *   <li>An accepted client stays with that gate. A gate never passes it on.
 * </ol>
 */
final class Route implements GateLoop.Part {
    private static final Logger LOG = LoggerFactory.getLogger(Route.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The last bytes of a former leader may still be on their way. A dead one would never close. */
    private static final long FORMER_LEADER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Client(SocketChannel socket, int port, long deadlineNanos) {}

    private final GateLoop loop;
    private final TcpGate gate;
    private final LinkHandshake link;
    private final long waitNanos;
    private final Pipes pipes;
    private final Handshakes handshakes;
    private final ArrayDeque<Client> waiting = new ArrayDeque<>();
    private final AtomicLong timeouts = new AtomicLong();
    private @Nullable Announcement leader;
    /** The clients for which a gate has not answered yet. */
    private int attempts;
    private boolean wasRefused;
    private long retryNanos = System.nanoTime();
    private String problem = "";
    private @Nullable CompletableFuture<Void> drained;
    private long drainedNanos;

    /**
     * @param wait how long a client may wait for a leader
     * @param sweep as for {@link Pipes}
     */
    Route(GateLoop loop, TcpGate gate, LinkHandshake link, Duration wait, Duration sweep) {
        this.loop = loop;
        this.gate = gate;
        this.link = link;
        this.waitNanos = wait.toNanos();
        this.pipes = new Pipes(loop, sweep, () -> true); // the leader's gate checks the guarantee
        this.handshakes = new Handshakes(loop);
    }

    void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("synod.route.timeouts", timeouts, AtomicLong::get)
                .description("agents with a route: connections that were reset because no leader took them")
                .register(registry);
    }

    /** Serves a client of the port with this index. */
    void accept(SocketChannel client, int port) {
        long nowNanos = System.nanoTime();
        waiting.add(new Client(client, port, nowNanos + waitNanos));
        dispatch(nowNanos);
    }

    /** The leader is another pod, or null if it is unknown or this one. */
    void follow(@Nullable Announcement next) {
        if (leader != null && (next == null || next.token() != leader.token())) {
            pipes.drain(System.nanoTime() + FORMER_LEADER_NANOS);
            handshakes.cancel();
        }
        leader = next;
    }

    /** Passes on the waiting clients, closes idle connections, and resets the rest after this time. */
    void drain(Duration within, CompletableFuture<Void> done) {
        drained = done;
        drainedNanos = System.nanoTime() + within.toNanos();
    }

    private void dispatch(long nowNanos) {
        while (!waiting.isEmpty() && nowNanos - retryNanos >= 0 && (!wasRefused || attempts == 0)) {
            Announcement to = leader;
            boolean isHere = gate.isOpen();
            if (!isHere && to == null) {
                problem = "no pod with a route leads the election";
                return;
            }
            Client client = waiting.remove();
            attempts++;
            if (!isHere && to != null) {
                connect(client, to);
            } else {
                gate.connect(client.socket, client.port, new byte[0], client.deadlineNanos, this::accepted,
                        failure -> refused(client, "the application of this pod", failure));
            }
        }
    }

    private void connect(Client client, Announcement to) {
        LinkHandshake.Greeting greeting = link.greeting(to.token(), client.port);
        handshakes.connect(to.address(), greeting.bytes(), LinkHandshake.PROOF_BYTES, client.deadlineNanos,
                (socket, proof) -> {
                    link.check(proof, greeting, to.key());
                    pipes.add(client.socket, socket);
                    accepted();
                }, failure -> refused(client, "the leader at " + to.address(), failure));
    }

    private void accepted() {
        attempts--;
        if (wasRefused) {
            wasRefused = false;
            loop.lookSoon();
        }
    }

    private void refused(Client client, String by, IOException failure) {
        attempts--;
        wasRefused = true;
        retryNanos = System.nanoTime() + RETRY_NANOS;
        problem = by + " does not accept it: " + failure.getMessage();
        waiting.add(client); // at the end, because the leader may lack only the port of this client
        loop.lookSoon();
    }

    @Override
    public int connections() {
        return pipes.size() + handshakes.size() + waiting.size();
    }

    @Override
    public boolean look(long nowNanos) {
        handshakes.expire(nowNanos);
        waiting.removeIf(client -> expire(client, nowNanos));
        dispatch(nowNanos);
        if (drained != null) {
            pipes.drain(drainedNanos);
        }
        boolean isDraining = pipes.look(nowNanos);
        if (drained != null && (connections() == 0 || nowNanos - drainedNanos >= 0)) {
            drained.complete(null);
        }
        return isDraining || !waiting.isEmpty();
    }

    private boolean expire(Client client, long nowNanos) {
        if (nowNanos - client.deadlineNanos < 0) {
            return false;
        }
        GateLoop.reset(client.socket);
        if (Long.bitCount(timeouts.incrementAndGet()) == 1) { // ever more rarely
            LOG.warn("""
                    the route resets a connection that has waited for {} s: {}. Check the events of the \
                    pods, and that NetworkPolicies let them reach each other's --listen-link""",
                    TimeUnit.NANOSECONDS.toSeconds(waitNanos), problem);
        }
        return true;
    }
}
