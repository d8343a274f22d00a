package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.util.Durations;
import dev.synod.api.ClientSockets;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.socket.Sockets;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("dev.synod.node.front.grpc.ServedCoordinator#sockets")
class PresenceTest {
    private static final Duration GRACE = Duration.ofMillis(500);
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration MOST_OF_THE_TTL = Duration.ofMinutes(50);

    private final ServedCoordinator served;
    private final Channel socket;
    private final ManagedChannel channel;
    private final AttachedSession session;

    PresenceTest(Sockets sockets) {
        served = new ServedCoordinator(sockets);
        socket = sockets.newClient();
        var sidecar = new InetSocketAddress(InetAddress.getLoopbackAddress(), served.port());
        var created = served.sessions().createSession(
                CreateSessionRequest.newBuilder().setTtl(Durations.fromSeconds(TTL.toSeconds())).build());
        channel = NettyChannelBuilder.forAddress(sidecar).eventLoopGroup(served.group())
                .channelFactory(() -> socket).usePlaintext().build();
        session = served.attach(channel, created);
        session.received().next();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    /** Returns whether the sidecar reports that it sees another socket. */
    private boolean name(UnaryOperator<ClientSocket.Builder> change) {
        ClientSocket own =
                Objects.requireNonNull(ClientSockets.of(socket.localAddress(), socket.remoteAddress()));
        session.requests()
                .onNext(AttachSessionRequest.newBuilder().setHeartbeat(AttachSessionRequest.Heartbeat
                        .newBuilder().setSequence(1).setSocket(change.apply(own.toBuilder()))).build());
        return session.reply().getSocketDiffers();
    }

    /** Closes the socket without a word of HTTP/2, as the end of a process does. */
    private void closeSocket() {
        socket.pipeline().firstContext().close();
    }

    private Duration grace() {
        return await().until(served.coordinator::lastGrace, Duration::isPositive);
    }

    @Test
    void aClientThatClosesItsOwnSocketGetsTheGrace() {
        assertThat(name(own -> own)).isFalse();

        closeSocket();

        assertThat(grace()).isEqualTo(GRACE);
    }

    @Test
    void aClientThatDiesWithUnreadDataGetsTheGrace() {
        name(own -> own);
        socket.config().setOption(ChannelOption.SO_LINGER, 0); // closes with a reset

        closeSocket();

        assertThat(grace()).isEqualTo(GRACE);
    }

    @Test
    void aClientWhoseWitnessIsOpenKeepsItsGuaranteeAfterAReset() throws IOException {
        try (var witness = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            assertThat(name(own -> own.setWitnessPort(witness.getLocalPort()))).isFalse();
            socket.config().setOption(ChannelOption.SO_LINGER, 0);

            closeSocket();

            assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
        }
    }

    @Test
    void aClientThatClosesItsWitnessAndItsSocketGetsTheGrace() throws IOException {
        try (var witness = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            name(own -> own.setWitnessPort(witness.getLocalPort()));
        }

        closeSocket();

        assertThat(grace()).isEqualTo(GRACE);
    }

    @Test
    void aClientThatCompletesItsStreamGetsTheGrace() {
        session.requests().onCompleted();

        assertThat(grace()).isEqualTo(GRACE);
    }

    @Test
    void aClientThatNamesNoSocketKeepsItsGuarantee() {
        closeSocket();

        assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
    }

    @Test
    void aClientBehindAProxyKeepsItsGuarantee() {
        assertThat(name(own -> own.setPort(own.getPort() + 1))).isTrue();

        closeSocket();

        assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
    }

    @Test
    void aClientOnAnotherMachineWithTheSamePortKeepsItsGuarantee() {
        name(own -> own.setHostName("laptop"));

        closeSocket();

        assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
    }

    @Test
    void aClientThatCancelsItsStreamKeepsItsGuarantee() {
        name(own -> own);

        session.received().cancel();

        assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
    }

    @Test
    void aClientWhoseConnectionTheSidecarClosesKeepsItsGuarantee() {
        name(own -> own);

        // DATA on stream 0 is an error of the connection.
        socket.pipeline().firstContext().writeAndFlush(Unpooled.wrappedBuffer(new byte[9]));

        assertThat(grace()).isBetween(MOST_OF_THE_TTL, TTL);
    }

    @Test
    void aConnectionOverANetworkIsNeverDirect() {
        var pod = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 7400);

        assertThat(ClientSockets.of(pod, pod)).isNull();
    }
}
