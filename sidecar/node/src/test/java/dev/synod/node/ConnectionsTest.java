package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.socket.Sockets;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ConnectionsTest {
    private static final int BUSY = 4;
    private static final int MAX = 6;

    private final ServedCoordinator served =
            new ServedCoordinator(ApiSettings.of("c", "m", null)
                    .with(new CallLimits(BUSY, 2 * BUSY, 32, 256, 4_096, 16_384, 1_000, 1 << 20, 8 << 20,
                            4 << 20,
                            8 << 20,
                            12 << 20, Duration.ofSeconds(5))));
    private Server server;

    @BeforeEach
    void serve() throws IOException {
        var connections = new Connections("applications", MAX);
        var builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(served.group()).workerEventLoopGroup(served.group())
                .channelFactory(connections.countedBy(Sockets.of(served.group())::newServer));
        served.api.serveBy(builder, ServedApi.Trust.TOKEN);
        server = builder.build().start();
    }

    @AfterEach
    void close() {
        server.shutdownNow();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private static void call(ManagedChannel channel) {
        LockServiceGrpc.newBlockingStub(channel)
                .getLock(GetLockRequest.newBuilder().setName("orders").build());
    }

    private static Received<WatchLockResponse> watch(ManagedChannel channel) {
        var received = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(channel).watchLock(
                WatchLockRequest.newBuilder().setName("orders").build(), received);
        received.next();
        return received;
    }

    @Test
    void anIdleConnectionMakesWayForANewOneAndItsClientComesBackWithItsNextCall() {
        List<ManagedChannel> forgotten = new ArrayList<>();
        for (int i = 0; i < 5 * MAX; i++) {
            forgotten.add(served.connect(server.getPort()));
            call(forgotten.getLast());
        }
        await().until(() -> forgotten.stream()
                .filter(channel -> channel.getState(false) == ConnectivityState.READY).count() == MAX);

        forgotten.forEach(ConnectionsTest::call);
    }

    @Test
    void agentsHaveTheirOwnLimitAndDoNotShutOutApplications() throws IOException {
        var builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(served.group()).workerEventLoopGroup(served.group())
                .channelFactory(Sockets.of(served.group())::newServer);
        served.api.serveAgentsBy(builder, service -> service);
        Server agents = builder.build().start();
        try {
            for (int i = 0; i < 2 * BUSY; i++) {
                watch(served.connect(agents.getPort()));
            }

            Shown shown = Shown.of(() -> call(served.connect(agents.getPort())));

            assertThat(shown.reason()).isEqualTo("CONNECTION_LIMIT");
            assertThat(shown.text()).contains("serves 8 agents", "--max-agents");
            watch(served.connect(server.getPort()));
        } finally {
            agents.shutdownNow();
        }
    }

    @Test
    void aNewConnectionIsRefusedWithAReasonWhenAllOthersHaveCalls() {
        List<Received<WatchLockResponse>> watches = new ArrayList<>();
        for (int i = 0; i < BUSY; i++) {
            watches.add(watch(served.connect(server.getPort())));
        }
        ManagedChannel late = served.connect(server.getPort());

        Shown shown = Shown.of(() -> call(late));

        assertThat(shown.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(shown.reason()).isEqualTo("CONNECTION_LIMIT");
        assertThat(shown.text()).contains("4 connections with open calls", "one channel");
        watches.getFirst().cancel();
        await().ignoreExceptions().until(() -> {
            call(late);
            return true;
        });
    }
}
