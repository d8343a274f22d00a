package dev.synod.node.leader;

import dev.synod.node.core.StartException;
import dev.synod.node.rpc.OpenFiles;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.spec.inject.LeaderPorts;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Opens the ports of the gate and of the route, and connects both to their thread. */
public final class GatePorts {
    /** As long as Linux waits for a client after a server has closed. */
    private static final Duration HALF_CLOSED_TIME = Duration.ofMinutes(1);
    /** What an election may take after the TTL of a leader, or after its drain. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(5);
    /** Each connection has two sockets, and the API needs open files too. */
    private static final int OPEN_FILES_PART = 4;
    /** Enough for 1,000 new connections in a second during the default drain. */
    private static final int WAITING_MAX = 4_096;

    /** How the process finds its addresses, and reports a port that it cannot open. */
    public interface Addresses {
        /** The address in this setting. */
        InetSocketAddress of(Setting setting) throws StartException;

        /** The error for a port of this setting. */
        StartException refused(Setting setting, int port, IOException cause);
    }

    private final GateLoop loop;
    private final TcpGate gate;
    private final InetAddress pod;
    private final Map<Setting, InetSocketAddress> bound = new EnumMap<>(Setting.class);
    private final AtomicLong routeClients = new AtomicLong();
    private @Nullable Route route;
    private String key = "";

    GatePorts(Settings settings, Addresses addresses, TcpGate.Leadership leadership, MeterRegistry registry)
            throws StartException {
        try {
            loop = new GateLoop(
                    OpenFiles.connections(settings.count(Setting.GATE_CONNECTIONS), OPEN_FILES_PART),
                    settings.text(Setting.LEADER_PROTOCOL).equals("auto"));
        } catch (IOException e) {
            throw addresses.refused(Setting.LISTEN_GATE, addresses.of(Setting.LISTEN_GATE).getPort(), e);
        }
        List<InetSocketAddress> application = LeaderSettings.application(settings);
        pod = application.getFirst().getAddress();
        gate = new TcpGate(loop, application, HALF_CLOSED_TIME, leadership);
        loop.add(gate);
        loop.bindTo(registry);
        try {
            listen(addresses, Setting.LISTEN_GATE, application.size(), gate::accept);
            if (settings.flag(Setting.LEADER_ROUTE)) {
                var link = new LinkHandshake();
                key = link.key();
                Duration drain = LeaderSettings.drain(settings);
                Duration wait = settings.duration(Setting.LEADER_TTL).plus(drain).plus(ELECTION_TIME);
                int waitingMax = OpenFiles.connections(WAITING_MAX, 2 * OPEN_FILES_PART);
                var opened = new Route(loop, gate, link, waitingMax, wait, HALF_CLOSED_TIME, drain);
                route = opened;
                loop.add(opened);
                opened.bindTo(registry);
                listen(addresses, Setting.LISTEN_ROUTE, application.size(), (client, port) -> {
                    routeClients.incrementAndGet();
                    opened.accept(client, port);
                });
                listen(addresses, Setting.LISTEN_LINK, 1, (client, port) -> gate.acceptLink(client, link));
            }
        } catch (StartException e) {
            loop.stop();
            loop.run(); // only closes
            throw e;
        }
    }

    private void listen(Addresses addresses, Setting setting, int ports, ObjIntConsumer<Endpoint> serve)
            throws StartException {
        InetSocketAddress first = addresses.of(setting);
        for (int i = 0; i < ports; i++) {
            int index = i;
            int port = LeaderPorts.number(first.getPort(), index);
            try {
                bound.putIfAbsent(setting, loop.listen(new InetSocketAddress(first.getAddress(), port),
                        client -> serve.accept(client, index)));
            } catch (IOException e) {
                throw addresses.refused(setting, port, e);
            }
        }
    }

    /** For each setting, the address of its first port. */
    Map<Setting, InetSocketAddress> bound() {
        return bound;
    }

    /** The number of connections that the route has ever accepted. Any thread may call it. */
    long routeClients() {
        return routeClients.get();
    }

    GateLoop loop() {
        return loop;
    }

    TcpGate gate() {
        return gate;
    }

    /** What this pod proclaims as the leader with this token. */
    Announcement announcement(long token) {
        int port = bound.getOrDefault(Setting.LISTEN_LINK, new InetSocketAddress(0)).getPort();
        return new Announcement(token, new InetSocketAddress(pod, port), key);
    }

    /** Call it on the {@link #loop}. */
    void follow(@Nullable Announcement leader) {
        if (route != null) {
            route.follow(leader);
        }
    }

    /** Call it on the {@link #loop}. */
    void leaveLeader() {
        if (route != null) {
            route.leaveLeader();
        }
    }

    /** Completes when the route has no more connections, or after two drains. Any thread may call it. */
    CompletableFuture<Void> drainRoute() {
        Route draining = route;
        if (draining == null) {
            return CompletableFuture.completedFuture(null);
        }
        var done = new CompletableFuture<Void>();
        loop.execute(() -> draining.drain(done));
        return done;
    }
}
