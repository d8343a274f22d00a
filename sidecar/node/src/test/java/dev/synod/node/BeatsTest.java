package dev.synod.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.socket.Sockets;
import dev.synod.node.transport.Beats;
import dev.synod.transport.v1.Beat;
import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A whole member answers the heartbeats that arrive beside the stream of a session. */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class BeatsTest {
    @TempDir Path folder;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, Sockets.NIO.handlers());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Cluster cluster;

    /** The connection of an agent. */
    private final class Link {
        final BlockingQueue<Beat> answers = new LinkedBlockingQueue<>();
        final Received<AttachSessionResponse> stream = new Received<>();
        final AtomicInteger pings = new AtomicInteger();
        final ManagedChannel channel;
        final Beats beats;

        Link() throws Exception {
            Channel socket = Sockets.NIO.newClient();
            channel = NettyChannelBuilder.forAddress("127.0.0.1", cluster.nodes.getFirst().ports().ofPeers())
                    .usePlaintext().eventLoopGroup(loop).channelFactory(() -> socket, InetSocketAddress.class)
                    .build();
            channels.add(channel);
            await().atMost(Cluster.PATIENCE).until(() -> channel.getState(true) == ConnectivityState.READY);
            beats = loop.submit(() -> {
                var counted = new Beats(socket, (_, beat) -> answers.add(beat));
                countPings(socket.pipeline().get(Http2ConnectionHandler.class).decoder());
                return counted;
            }).get();
            var roster = new Received<WatchRosterResponse>();
            RosterServiceGrpc.newStub(channel).watchRoster(WatchRosterRequest.getDefaultInstance(), roster);
            roster.next();
        }

        private void countPings(Http2ConnectionDecoder decoder) {
            decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
                @Override
                public void onPingRead(ChannelHandlerContext context, long content) {
                    pings.incrementAndGet();
                }
            });
        }

        /** Attaches a session, and returns the next beat of its agent. */
        Beat.Builder session(int ttlSeconds) {
            CreateSessionResponse created = SessionServiceGrpc.newBlockingStub(channel).createSession(
                    CreateSessionRequest.newBuilder().setTtl(Durations.fromSeconds(ttlSeconds)).build());
            AttachSessionRequest.Builder first = AttachSessionRequest.newBuilder();
            first.getAttachBuilder().setSessionId(created.getSessionId()).setSecret(created.getSecret());
            SessionServiceGrpc.newStub(channel).attachSession(stream).onNext(first.build());
            AttachSessionResponse.Attached attached = stream.next().getAttached();
            return Beat.newBuilder().setSession(attached.getSessionNumber())
                    .setGeneration(attached.getAttachGeneration()).setReceived(1).setSequence(7);
        }

        void send(Beat.Builder beat) throws Exception {
            assertThat(loop.submit(() -> beats.send(beat.build())).get()).isTrue();
        }

        Beat answer() throws InterruptedException {
            return requireNonNull(answers.poll(1, TimeUnit.MINUTES));
        }

        /** The member answers in order, so an echo shows that no answer is under way. */
        void expectNoAnswer() throws Exception {
            send(Beat.newBuilder().setSequence(99));
            assertThat(answer().getSequence()).isEqualTo(99);
        }
    }

    @BeforeEach
    void start() throws Exception {
        cluster = new Cluster(folder, 1);
        cluster.awaitLeader();
    }

    @AfterEach
    void stop() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void anAnswerDoesNotOvertakeAMessageOfTheStream() throws Exception {
        var link = new Link();
        Beat.Builder beat = link.session(600);

        link.send(beat.setReceived(0));

        assertThat(link.stream.next().getHeartbeatReply().getSequence()).isEqualTo(7);
        link.expectNoAnswer();
        link.send(beat.setReceived(2).setSequence(8));
        AttachSessionResponse.HeartbeatReply reply = link.answer().getAnswer().getHeartbeatReply();
        assertThat(reply.getSequence()).isEqualTo(8);
        assertThat(reply.getGuaranteedFor().getSeconds()).isPositive();
    }

    @Test
    void aBeatRenewsOnlyTheAttachmentOfItsOwnConnection() throws Exception {
        var link = new Link();
        var other = new Link();
        Beat.Builder beat = link.session(600);

        other.send(beat);
        link.send(beat.setGeneration(beat.getGeneration() + 1));

        other.expectNoAnswer();
        link.expectNoAnswer();
    }

    /** A ping would close the connection of an agent that is paused for five seconds. */
    @Test
    void beatsKeepASessionBeyondItsTtlAndNeedNoPing() throws Exception {
        var link = new Link();
        Beat.Builder beat = link.session(10);
        link.send(beat);
        link.answer();
        link.pings.set(0); // gRPC also pings to size its window

        await().during(Duration.ofSeconds(12)).atMost(Cluster.PATIENCE).until(() -> {
            link.send(beat);
            return link.answer().getAnswer().hasHeartbeatReply();
        });

        assertThat(link.pings).hasValue(0);
    }
}
