package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One team opens all the connections that a member allows, and other teams are still served. The member is a
 * process with few open files, so that its limits are low.
 */
@Tag("whole")
@Timeout(600)
@SuppressWarnings("NullAway.Init") // start sets the fields
final class TeamConnectionsTest {
    private static final int OPEN_FILES = 608;
    // The limits that follow from this number.
    private static final int AGENTS_MAX = 256;
    private static final int PEERS_MAX = 384;
    private static final int IDLE_MAX = 24;
    /** More than the reserve of both limits. */
    private static final int OTHER_AGENTS = 60;

    @TempDir Path folder;

    private final List<AutoCloseable> started = new ArrayList<>();
    private int port;
    private Settings ofShipping;
    private SslContext billing;
    private SslContext shipping;

    @BeforeEach
    void start() throws Exception {
        var authority = new Certificates(folder);
        Files.writeString(folder.resolve("allowed-agents"),
                "billing billing default\nshipping shipping default\n");
        startMember(authority.issue(PeerRole.MEMBER));
        ofShipping = ofAgent(authority.issueToNamespace("shipping", "shipping"));
        shipping = Objects.requireNonNull(ofShipping.security().client());
        billing = Objects
                .requireNonNull(
                        ofAgent(authority.issueToNamespace("billing", "billing")).security().client());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
    }

    private void startMember(CertificateFiles files) throws Exception {
        Path volume = folder.resolve("volume");
        LoopbackMember member = LoopbackMember.alone(
                LoopbackMember.secured(LoopbackMember.settings(volume, "m0", "127.0.0.1"), files),
                (code, message, cause) -> fail(message));
        started.add(member);
        port = member.node().ports().ofPeers();
        member.node().close(); // it has only created the cluster
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n $0 && exec \"$@\"",
                Integer.toString(OPEN_FILES),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC",
                "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                Main.class.getName(), "--volume=" + volume, "--tls-cert=" + files.certificate(),
                "--tls-key=" + files.key(), "--tls-ca=" + files.authorities()));
        Stream.of(Setting.LISTEN_NATIVE, Setting.LISTEN_HTTP, Setting.LISTEN_PEERS, Setting.LISTEN_ADMIN,
                Setting.LISTEN_PROBES).forEach(it -> command.add(it.flag() + "=" + member.address(it)));
        Path log = folder.resolve("log");
        Process process =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        started.add(() -> process.destroyForcibly().waitFor());
        await().atMost(Cluster.PATIENCE).ignoreExceptions().until(() -> {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        });
    }

    private Settings ofAgent(CertificateFiles files) throws Exception {
        return LoopbackMember.secured(Cluster.settings(Path.of("unused"), "agent"), files)
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, "127.0.0.1:" + port);
    }

    private ManagedChannel connect(SslContext team) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(team).build();
        started.add(channel::shutdownNow);
        return channel;
    }

    private static Received<WatchRosterResponse> roster(ManagedChannel channel) {
        var received = new Received<WatchRosterResponse>();
        RosterServiceGrpc.newStub(channel).watchRoster(WatchRosterRequest.getDefaultInstance(), received);
        return received;
    }

    private static Received<?> health(ManagedChannel channel) {
        var received = new Received<HealthCheckResponse>();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), received);
        return received;
    }

    /** Opens streams, each of which must be answered. */
    private static List<Received<?>> open(int count, Supplier<Received<?>> stream) {
        List<Received<?>> streams = new ArrayList<>();
        while (streams.size() < count) {
            streams.add(stream.get());
            streams.getLast().next();
        }
        return streams;
    }

    private static void assertRefused(Received<?> stream, String text) {
        Shown shown = Shown.of(stream.error());
        assertThat(shown.reason()).isEqualTo("CONNECTION_LIMIT");
        assertThat(shown.text()).contains(text, "no other team has twice as many");
    }

    /** The other team gets connections with both streams of an agent, and a real agent. None is closed. */
    private void assertShippingIsServed(Supplier<Received<?>> ofBilling) throws Exception {
        List<Received<?>> streams = new ArrayList<>();
        for (int i = 0; i < OTHER_AGENTS; i++) {
            ManagedChannel channel = connect(shipping);
            streams.addAll(open(1, () -> roster(channel)));
            streams.addAll(open(1, () -> health(channel)));
            assertThat(ofBilling.get().any()).isInstanceOf(Throwable.class);
        }
        AgentNode agent = AgentNode.start(ofShipping, (code, message, cause) -> fail(message));
        started.add(agent);
        await().atMost(Cluster.PATIENCE).until(agent::connected);
        ManagedChannel application =
                NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative()).usePlaintext().build();
        started.add(application::shutdownNow);
        ValueServiceGrpc.newBlockingStub(application)
                .putValue(PutValueRequest.newBuilder().setKey("a").build());
        for (Received<?> stream : streams) {
            for (Object next = stream.arrived(); next != null; next = stream.arrived()) {
                assertThat(next).isNotInstanceOf(Throwable.class);
            }
        }
    }

    @Test
    void aTeamThatFillsThePortWithRostersIsNotifiedAndThenRefusedAndOthersAreServed() throws Exception {
        Supplier<Received<?>> flood = () -> roster(connect(billing));
        List<Received<?>> rosters = open(AGENTS_MAX, flood);
        assertThat(roster(connect(billing)).next().getFull()).isTrue();
        assertThat(roster(connect(shipping)).next().getFull()).isFalse();
        open(PEERS_MAX - AGENTS_MAX - 2, flood);
        assertRefused(flood.get(), PEERS_MAX + " connections");

        rosters.getFirst().cancel();
        await().atMost(Cluster.PATIENCE).until(() -> flood.get().any() instanceof WatchRosterResponse);
        for (int i = 0; i < 2 * IDLE_MAX; i++) {
            started.add(new Socket(InetAddress.getLoopbackAddress(), port)); // it never starts TLS
        }

        assertShippingIsServed(flood);
        assertRefused(flood.get(), PEERS_MAX + " connections");
    }

    @Test
    @Tag("long")
    void aTeamThatUsesAllPlacesOfAgentsMakesWayForOthers() throws Exception {
        Supplier<Received<?>> flood = () -> health(connect(billing));
        open(AGENTS_MAX, flood);
        assertRefused(flood.get(), AGENTS_MAX + " agents");

        assertShippingIsServed(flood);
        assertRefused(flood.get(), AGENTS_MAX + " agents");
    }
}
