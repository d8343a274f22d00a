package dev.synod.node.leader;

import dev.synod.agent.framing.Conversation.Farewell;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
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
 *   <li>When the leader hands over, a client with HTTP/1 waits again, between two requests. All others stay
 *   with their gate, which never passes them on.
 * </ol>
 */
final class Route implements GateLoop.Part {
    private static final Logger LOG = LoggerFactory.getLogger(Route.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * All waiting clients at once would overflow the backlog of a server, and each would then lose a second.
     */
    private static final int ATTEMPTS_MAX = 64;
    /** The buffers of one place of the gate. */
    private static final long PLACE_BYTES = Endpoint.OWN_BYTES + 6 * GateLoop.SOCKET_BYTES;
    /** What waiting clients may have sent, beyond the memory of the gate's free places. */
    private static final long WAITING_BYTES_MAX = 8 << 20;
    private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Client(Endpoint end, int port, long deadlineNanos) {}

    private final GateLoop loop;
    private final TcpGate gate;
    private final LinkHandshake link;
    private final int waitingMax;
    private final long waitNanos;
    private final long idleNanos;
    private final long drainNanos;
    private final Pipes pipes;
    private final Handshakes handshakes;
    private final ArrayDeque<Client> waiting = new ArrayDeque<>();
    private final AtomicLong timeouts = new AtomicLong();
    private @Nullable Announcement leader;
    /** The token of the leader, also while that drains; otherwise 0. */
    private long followedToken;
    private long measuredNanos = System.nanoTime();
    /** The clients for which a gate has not answered yet. */
    private int attempts;
    private boolean wasRefused;
    private long retryNanos = System.nanoTime();
    private String problem = "";
    private @Nullable CompletableFuture<Void> drained;
    private long drainedNanos;

    /**
     * @param wait how long a client may wait for a leader
     * @param sweep as for {@link Pipes}; also how long a client that has moved may stay silent
     */
    Route(GateLoop loop, TcpGate gate, LinkHandshake link, int waitingMax, Duration wait, Duration sweep,
            Duration drain) {
        this.drainNanos = drain.toNanos();
        this.waitingMax = waitingMax;
        this.idleNanos = sweep.toNanos();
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
    void accept(Endpoint client, int port) {
        if (waiting.size() + loop.idle.size() >= waitingMax) {
            loop.refuse(client);
        } else {
            enqueue(client, port);
            if (waiting.size() % (WAITING_BYTES_MAX / Endpoint.OWN_BYTES) == 0) {
                limitWaitingBytes(); // a burst would exceed the limit many times before the next look
            }
        }
    }

    private void enqueue(Endpoint client, int port) {
        long nowNanos = System.nanoTime();
        waiting.add(new Client(client, port, nowNanos + waitNanos));
        dispatch(1, nowNanos);
    }

    private Origin.Routed origin(Client client) {
        return onDemand -> {
            if (onDemand) {
                loop.idle.awaitRequest(client.end, System.nanoTime() + idleNanos,
                        () -> enqueue(client.end, client.port));
            } else {
                enqueue(client.end, client.port);
            }
        };
    }

    /** The leader is another pod, or null if it is unknown or this one. */
    void follow(@Nullable Announcement next) {
        long token = next == null ? 0 : next.token();
        if (token != followedToken) {
            leaveLeader();
            pipes.drain(pipe -> pipe.conversation().endWithFormerLeader(drainNanos, System.nanoTime()));
        }
        followedToken = token;
        leader = next;
    }

    /** The leader drains. Its gate ends the connections that cannot move. */
    void leaveLeader() {
        leader = null;
        pipes.drain(pipe -> pipe.conversation().moveOn());
        handshakes.cancel();
    }

    /** Ends all connections. Idle clients get one drain for one more request, and that gets another. */
    void drain(CompletableFuture<Void> done) {
        drained = done;
        loop.idle.endBy(System.nanoTime() + drainNanos);
        drainedNanos = System.nanoTime() + 2 * drainNanos;
    }

    private void endIfDraining(Pipe pipe) {
        if (drained != null) {
            pipe.conversation().end(Farewell.PATIENT, drainNanos, drainedNanos);
        }
    }

    private void dispatch(int clientsMax, long nowNanos) {
        for (int i = 0; i < clientsMax && !waiting.isEmpty() && nowNanos - retryNanos >= 0
                && attempts < (wasRefused ? 1 : ATTEMPTS_MAX) && loop.freePlaces() > 0; i++) {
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
                gate.connect(client.port, client.deadlineNanos, (server, _) -> {
                    gate.add(client.end, origin(client), server);
                    accepted();
                }, failure -> refused(client, "the application of this pod", failure));
            }
        }
    }

    private void connect(Client client, Announcement to) {
        LinkHandshake.Greeting greeting = link.greeting(to.token(), client.port);
        handshakes.connect(to.address(), greeting.bytes(), LinkHandshake.PROOF_BYTES, client.deadlineNanos,
                (socket, proof) -> {
                    link.check(proof, greeting, to.key());
                    endIfDraining(pipes.add(client.end, origin(client), socket));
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
        return pipes.size() + handshakes.size();
    }

    @Override
    public int waiting() {
        return waiting.size();
    }

    @Override
    public boolean look(long nowNanos) {
        handshakes.expire(nowNanos);
        waiting.removeIf(client -> expire(client, nowNanos));
        dispatch(ATTEMPTS_MAX, nowNanos);
        if (nowNanos - measuredNanos >= MEASURE_NANOS) {
            measuredNanos = nowNanos;
            limitWaitingBytes();
        }
        if (drained != null) {
            pipes.drain(this::endIfDraining);
        }
        boolean isDraining = pipes.look(nowNanos);
        if (drained != null
                && (connections() + waiting.size() + loop.idle.size() == 0 || nowNanos - drainedNanos >= 0)) {
            drained.complete(null);
        }
        return isDraining || !waiting.isEmpty();
    }

    /** Refuses the latest clients whose unread bytes do not fit into the memory of the agent. */
    private void limitWaitingBytes() {
        long leftBytes = WAITING_BYTES_MAX + loop.freePlaces() * PLACE_BYTES;
        for (Iterator<Client> each = waiting.iterator(); each.hasNext();) {
            Endpoint client = each.next().end;
            int bytes = client.unreadBytes();
            if (bytes > leftBytes) {
                each.remove();
                loop.refuse(client);
            } else {
                leftBytes -= bytes;
            }
        }
    }

    private boolean expire(Client client, long nowNanos) {
        if (nowNanos - client.deadlineNanos < 0) {
            return false;
        }
        if (loop.freePlaces() <= 0) {
            loop.refuse(client.end);
            return true;
        }
        client.end.reset();
        if (Long.bitCount(timeouts.incrementAndGet()) == 1) { // ever more rarely
            LOG.warn("""
                    the route resets a connection that has waited for {} s: {}. Check the events of the \
                    pods, and that NetworkPolicies let them reach each other's --listen-link""",
                    TimeUnit.NANOSECONDS.toSeconds(waitNanos), problem);
        }
        return true;
    }
}
