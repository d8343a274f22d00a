package dev.synod.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.Certificates;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.Resolver;
import dev.synod.node.socket.Sockets;
import dev.synod.node.socket.SpareBuffers;
import dev.synod.node.tls.PeerRole;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.paxos.Configuration;
import dev.synod.transport.v1.ConnectRequest;
import dev.synod.transport.v1.ConnectResponse;
import dev.synod.transport.v1.Lane;
import dev.synod.transport.v1.TransportServiceGrpc;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
final class PeerLinksTest {
    private static final int QUEUE_BYTES_MAX = 256 << 10;
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final UUID CLUSTER = UUID.randomUUID();

    private final List<Side> sides = new ArrayList<>();

    /** One member's links, with an event loop and a port. */
    private static final class Side {
        final UUID uuid = UUID.randomUUID();
        final List<String> frames = new CopyOnWriteArrayList<>();
        final List<UUID> closed = new CopyOnWriteArrayList<>();
        final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, Sockets.fastest().handlers());
        final PeerSecurity security;
        final Dialer dialer;
        final PeerLinks links;
        /** Connections that peers opened. */
        final Map<SocketAddress, Channel> opened = new ConcurrentHashMap<>();
        /** Messages of gRPC that peers sent, those included that open links. */
        final AtomicInteger messages = new AtomicInteger();
        /** Bytes that arrived on these connections. */
        final AtomicInteger bytes = new AtomicInteger();
        /** Whether all that arrives on these connections is hidden, and so is their end. */
        volatile boolean deaf;
        final List<ChannelHandlerContext> hiddenEnds = new CopyOnWriteArrayList<>();
        volatile Resolver resolver = Resolver.SYSTEM;
        Server server;

        Side(PeerSecurity security) throws IOException {
            this.security = security;
            dialer = new Dialer("test", loops, security::client, name -> resolver.resolve(name));
            links = new PeerLinks(loops.next(), dialer, new SimpleMeterRegistry(), QUEUE_BYTES_MAX);
            links.connections(opened::get);
            links.tell(frame -> frames.add(new String(frame, StandardCharsets.UTF_8)), closed::add);
            server = serve(0, links.service());
        }

        Server serve(int port, BindableService service) throws IOException {
            NettyServerBuilder builder = NettyServerBuilder
                    .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .bossEventLoopGroup(loops).workerEventLoopGroup(loops)
                    .channelFactory(() -> {
                        ServerChannel listening = Sockets.of(loops).newServer();
                        listening.pipeline().addLast(new Entry());
                        return listening;
                    }).withChildOption(ChannelOption.ALLOCATOR, SpareBuffers.ALLOCATOR)
                    .directExecutor().addStreamTracerFactory(new Counter()).addService(service);
            SslContext tls = security.server();
            return (tls == null ? builder : builder.sslContext(tls)).build().start();
        }

        private final class Entry extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                opened.put(((Channel) connection).remoteAddress(), (Channel) connection);
                ((Channel) connection).pipeline().addFirst(new Tap());
                context.fireChannelRead(connection);
            }
        }

        private final class Tap extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                bytes.addAndGet(((ByteBuf) message).readableBytes());
                if (deaf) {
                    ((ByteBuf) message).release();
                } else {
                    context.fireChannelRead(message);
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                if (deaf) {
                    hiddenEnds.add(context);
                } else {
                    context.fireChannelInactive();
                }
            }
        }

        private final class Counter extends ServerStreamTracer.Factory {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ServerStreamTracer() {
                    @Override
                    public void inboundMessage(int sequence) {
                        messages.incrementAndGet();
                    }
                };
            }
        }

        String address() {
            return "127.0.0.1:" + server.getPort();
        }

        void configured(UUID cluster, Configuration configuration) {
            on(() -> {
                links.configured(cluster, uuid, configuration);
                return true;
            });
        }

        void send(Side to, String frame) {
            on(() -> {
                links.send(to.uuid, frame.getBytes(StandardCharsets.UTF_8), false);
                links.flush();
                return true;
            });
        }

        boolean connected(Side to) {
            return on(() -> links.connected(to.uuid));
        }

        <T> T on(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, loops.next()).join();
        }

        void end() throws InterruptedException {
            if (deaf) { // the server waits for the end of each connection
                loops.submit(() -> {
                    deaf = false;
                    hiddenEnds.forEach(ChannelHandlerContext::fireChannelInactive);
                }).sync();
            }
            server.shutdownNow().awaitTermination();
            dialer.close();
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }

    private Side side() throws IOException {
        return side(PeerSecurity.NONE);
    }

    private Side side(PeerSecurity security) throws IOException {
        Side side = new Side(security);
        sides.add(side);
        return side;
    }

    private static Configuration of(Side... members) {
        List<UUID> uuids = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (Side member : members) {
            uuids.add(member.uuid);
            addresses.add(member.address());
        }
        return Configuration.initial(uuids, addresses);
    }

    private static void awaitUp(Side from, Side to) {
        await().atMost(PATIENCE).until(() -> from.connected(to));
    }

    @AfterEach
    @Timeout(60)
    void endAll() throws InterruptedException {
        for (Side side : sides) {
            side.end();
        }
    }

    @Test
    void aPeerIsDialedAtTheAddressThatItAnnouncesWhileItsLookupHangs() throws Exception {
        Side one = side();
        Side two = side();
        var lost = new CompletableFuture<InetSocketAddress>();
        one.resolver = name -> lost.join();
        var address = (InetSocketAddress) two.server.getListenSockets().getFirst();
        two.links.listensAt(address);
        var voters = Configuration.initial(List.of(one.uuid, two.uuid), List.of(one.address(), "two:7401"));

        one.configured(CLUSTER, voters);
        two.configured(CLUSTER, voters);

        await().atMost(PATIENCE).until(() -> two.messages.get() > 0);
        lost.complete(address);
    }

    @Test
    void twoMembersWithoutNamesFindEachOtherThroughAThird() throws Exception {
        Side one = side();
        Side two = side();
        Side third = side();
        var voters = Configuration.initial(List.of(one.uuid, two.uuid, third.uuid),
                List.of("one:7401", "two:7401", third.address()));
        for (Side side : sides) {
            side.resolver = name -> Optional.ofNullable(HostPort.literal(name.toString()))
                    .orElseThrow(UnknownHostException::new);
            side.links.listensAt((InetSocketAddress) side.server.getListenSockets().getFirst());
            side.configured(CLUSTER, voters);
        }

        awaitUp(one, two);
    }

    @Test
    void framesReachTheOtherInTheirOrder() throws Exception {
        Side one = side();
        Side two = side();
        one.configured(CLUSTER, of(one, two));
        two.configured(CLUSTER, of(one, two));
        awaitUp(one, two);
        for (int i = 0; i < 100; i++) {
            one.send(two, "frame " + i);
        }
        await().atMost(PATIENCE).until(() -> two.frames.size() == 100);
        for (int i = 0; i < 100; i++) {
            assertThat(two.frames.get(i)).isEqualTo("frame " + i);
        }
    }

    @Test
    void aPeerKnowsWhatMakesAMemberSlowUntilThatEndsOrTheLinkCloses() throws Exception {
        Side one = side();
        Side two = side();
        one.configured(CLUSTER, of(one, two));
        two.configured(CLUSTER, of(one, two));
        for (String message : List.of("the disk hangs", "", "the disk is slow")) {
            await().atMost(PATIENCE).until(() -> {
                one.loops.submit(() -> one.links.reportSlowness(message)).sync();
                return two.on(() -> two.links.slowness(one.uuid)).equals(message);
            });
        }
        assertThat(one.on(() -> one.links.slowness(one.uuid))).isEqualTo("the disk is slow");
        assertThat(one.on(() -> one.links.slowness(two.uuid))).isEmpty();

        one.loops.submit(one.links::silence).sync();
        await().atMost(PATIENCE).until(() -> two.on(() -> two.links.slowness(one.uuid)).isEmpty());
    }

    @Test
    void framesOfAnyLengthArriveWithoutMessagesOfGrpc() throws Exception {
        framesArriveWithoutMessagesOfGrpc(PeerSecurity.NONE);
    }

    @Test
    void framesOfAnyLengthArriveWithoutMessagesOfGrpcOverTls(@TempDir Path folder) throws Exception {
        framesArriveWithoutMessagesOfGrpc(
                PeerSecurity.of(new Certificates(folder).issue(PeerRole.MEMBER)));
    }

    private void framesArriveWithoutMessagesOfGrpc(PeerSecurity security) throws Exception {
        Side one = side(security);
        Side two = side(security);
        two.configured(CLUSTER, Configuration.NONE); // first, or it would refuse the first link
        one.configured(CLUSTER, of(one, two));
        awaitUp(one, two);
        List<String> sent = new ArrayList<>();
        for (int bytes : new int[] {0, 1, 16_383, 16_384, 16_385, 32_768, 70_000, 1 << 20, 5}) {
            String frame = "x".repeat(bytes);
            sent.add(frame);
            one.send(two, frame);
            await().atMost(PATIENCE).until(() -> two.frames.size() == sent.size());
        }
        assertThat(two.frames.equals(sent)).isTrue();
        await().atMost(PATIENCE).until(() -> two.messages.get() >= 2);
        assertThat(two.messages).as("the hello, and the number of agents").hasValue(2);
    }

    /** The first frame waits only for the flush, so it must not use up the queue. */
    @Test
    void aFrameAsLargeAsTheQueueArrivesAfterAnotherOfTheSameStep() throws Exception {
        Side one = side();
        Side two = side();
        two.configured(CLUSTER, Configuration.NONE);
        one.configured(CLUSTER, of(one, two));
        awaitUp(one, two);
        long dropped = one.on(() -> {
            one.links.send(two.uuid, new byte[1], false);
            one.links.send(two.uuid, new byte[QUEUE_BYTES_MAX], false);
            one.links.flush();
            return one.links.framesDropped(two.uuid);
        });
        assertThat(dropped).isZero();
        await().atMost(PATIENCE).until(() -> two.frames.size() == 2);
        assertThat(two.frames.getLast()).hasSize(QUEUE_BYTES_MAX);
    }

    /** Two members with both links, of which {@code answerer} has received a frame from {@code caller}. */
    private record Pair(Side caller, Side answerer) {}

    private Pair pair(PeerSecurity security) throws IOException {
        List<Side> both = Stream.of(side(security), side(security))
                .sorted(Comparator.comparing(side -> side.uuid)).toList();
        Pair pair = new Pair(both.getFirst(), both.getLast());
        both.forEach(side -> side.configured(CLUSTER, Configuration.NONE));
        pair.answerer.configured(CLUSTER, of(pair.caller, pair.answerer));
        pair.answerer.send(pair.caller, "hello");
        await().atMost(PATIENCE).until(() -> pair.caller.frames.contains("hello"));
        pair.caller.configured(CLUSTER, of(pair.caller, pair.answerer));
        String filler = "x".repeat(20_000); // longer than all that opens a link
        await().atMost(PATIENCE).until(() -> {
            pair.caller.send(pair.answerer, filler); // over the other link until the own one is open
            return pair.answerer.bytes.get() > filler.length();
        });
        pair.caller.send(pair.answerer, "question");
        await().atMost(PATIENCE).until(() -> pair.answerer.frames.contains("question"));
        return pair;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneOfTwoMembersAnswersOverTheLinkOfTheOther(boolean tls, @TempDir Path folder) throws Exception {
        Pair pair = pair(
                tls ? PeerSecurity.of(new Certificates(folder).issue(PeerRole.MEMBER)) : PeerSecurity.NONE);
        String answer = "x".repeat(1 << 20);
        pair.answerer.send(pair.caller, answer);
        await().atMost(PATIENCE).until(() -> pair.caller.frames.contains(answer));
        assertThat(pair.caller.bytes).hasValueLessThan(answer.length());
    }

    @Test
    void aMemberUsesItsOwnLinkAgainWhenThatOfTheOtherIsClosed() throws Exception {
        Pair pair = pair(PeerSecurity.NONE);
        pair.answerer.server.shutdownNow().awaitTermination();
        await().atMost(PATIENCE).until(() -> pair.answerer.closed.contains(pair.caller.uuid));
        pair.answerer.send(pair.caller, "answer");
        await().atMost(PATIENCE).until(() -> pair.caller.frames.contains("answer"));
    }

    @Test
    void aQueueThatWasFullForTheLinkOfTheOtherIsSentOverTheOwnLink() throws Exception {
        Pair pair = pair(PeerSecurity.NONE);
        pair.answerer.loops.submit(() -> {
            for (Channel connection : pair.answerer.opened.values()) {
                connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
            }
            while (pair.answerer.links.framesDropped(pair.caller.uuid) == 0) {
                pair.answerer.links.send(pair.caller.uuid, new byte[1 << 10], false);
            }
            pair.answerer.links.flush();
        }).sync();
        pair.answerer.server.shutdownNow().awaitTermination();
        await().atMost(PATIENCE).until(() -> {
            pair.answerer.send(pair.caller, "answer");
            return pair.caller.frames.contains("answer");
        });
    }

    /** The answerer does not notice that the caller has closed its link, as after the loss of a node. */
    private Pair pairWithUnnoticedLoss() throws IOException {
        Pair pair = pair(PeerSecurity.NONE);
        pair.answerer.deaf = true;
        pair.caller.configured(CLUSTER, Configuration.initial(List.of(pair.caller.uuid, pair.answerer.uuid),
                List.of(pair.caller.address(), pair.caller.address())));
        return pair;
    }

    @Test
    void aMemberUsesItsOwnLinkAgainWhenThatWasReopened() throws Exception {
        Pair pair = pairWithUnnoticedLoss();
        for (Channel connection : pair.caller.opened.values()) {
            // Past the handlers of gRPC, which would wait for the end of the stream.
            pair.caller.loops.submit(() -> connection.unsafe().close(connection.voidPromise())).sync();
        }
        await().atMost(PATIENCE).until(() -> {
            pair.answerer.send(pair.caller, "answer");
            return pair.caller.frames.contains("answer");
        });
    }

    @Test
    void aMemberUsesItsOwnLinkAgainWhenFramesArriveOnIt() throws Exception {
        Pair pair = pairWithUnnoticedLoss();
        pair.caller.send(pair.answerer, "second question");
        await().atMost(PATIENCE).until(() -> pair.answerer.frames.contains("second question"));
        pair.answerer.send(pair.caller, "answer");
        await().atMost(PATIENCE).until(() -> pair.caller.frames.contains("answer"));
    }

    @Test
    void aPeerOfAnOlderReleaseGetsFramesAsMessagesOfGrpc() throws Exception {
        Side one = side();
        Side older = side();
        older.links.connections(address -> null); // so it announces nothing
        older.configured(CLUSTER, Configuration.NONE);
        one.configured(CLUSTER, of(one, older));
        awaitUp(one, older);
        one.send(older, "first");
        one.send(older, "second");
        await().atMost(PATIENCE).until(() -> older.frames.equals(List.of("first", "second")));
        assertThat(older.messages).as("the hello, the number of agents, and the frames").hasValue(4);
    }

    @Test
    void aPeerThatStopsReadingCostsNoMoreThanItsQueueAndGetsTheRestLater() throws Exception {
        Side one = side();
        Side slow = side();
        slow.configured(CLUSTER, Configuration.NONE);
        one.configured(CLUSTER, of(one, slow));
        awaitUp(one, slow);
        one.send(slow, "first");
        await().atMost(PATIENCE).until(() -> slow.frames.size() == 1);
        // On the event loop, because otherwise one more read follows, after which HTTP/2 asks for the next.
        slow.loops.submit(
                () -> slow.opened.values().forEach(connection -> connection.config().setAutoRead(false)))
                .sync();
        byte[] frame = new byte[8 << 10];
        await().atMost(PATIENCE).until(() -> one.on(() -> {
            for (int i = 0; i < 100; i++) {
                one.links.send(slow.uuid, frame, false);
            }
            one.links.flush();
            return one.links.framesDropped(slow.uuid) > 1_000;
        }));
        assertThat(one.on(() -> one.links.queuedBytes(slow.uuid))).isPositive()
                .isLessThanOrEqualTo(QUEUE_BYTES_MAX);
        slow.opened.values().forEach(connection -> connection.config().setAutoRead(true));
        await().atMost(PATIENCE).until(() -> one.on(() -> one.links.queuedBytes(slow.uuid)) == 0);
        one.send(slow, "last");
        await().atMost(PATIENCE).until(() -> slow.frames.getLast().equals("last"));
    }

    @Test
    void aMemberWhoseAddressIsNotKnownIsAnsweredOnItsOwnLink() throws Exception {
        Side known = side();
        Side newcomer = side();
        newcomer.configured(CLUSTER, of(known, newcomer));
        known.configured(CLUSTER, Configuration.NONE);
        awaitUp(known, newcomer);
        known.send(newcomer, "welcome");
        await().atMost(PATIENCE).until(() -> newcomer.frames.contains("welcome"));
    }

    @Test
    void aPeerThatEndsIsReportedAtOnceAndFoundAgainWhenItIsBack() throws Exception {
        Side one = side();
        Side two = side();
        one.configured(CLUSTER, of(one, two));
        two.configured(CLUSTER, Configuration.NONE);
        awaitUp(one, two);
        int port = two.server.getPort();
        two.server.shutdownNow().awaitTermination();
        await().atMost(PATIENCE).until(() -> one.closed.contains(two.uuid));
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            two.server = two.serve(port, two.links.service());
            return true;
        });
        await().atMost(PATIENCE).until(() -> {
            one.send(two, "again");
            return two.frames.contains("again");
        });
    }

    @Test
    void aMemberOfAnotherClusterIsNotHeard() throws Exception {
        Side one = side();
        Side stranger = side();
        stranger.configured(UUID.randomUUID(), Configuration.NONE);
        one.configured(CLUSTER, of(one, stranger));
        String wrong = stranger.on(() -> stranger.links.wrongCall(
                Wire.hello(CLUSTER, one.uuid, stranger.uuid, Lane.LANE_CONSENSUS)));
        assertThat(wrong).contains("belongs to cluster " + CLUSTER);
        assertThat(one.connected(stranger)).isFalse();
    }

    @Test
    void aNameThatLeadsToAnotherMemberIsNoticed() throws Exception {
        Side one = side();
        one.configured(CLUSTER, Configuration.NONE);
        UUID meant = UUID.randomUUID();
        assertThat(one.on(() -> one.links.wrongCall(
                Wire.hello(CLUSTER, UUID.randomUUID(), meant, Lane.LANE_CONSENSUS))))
                .contains("this is member " + one.uuid + ", not " + meant);
    }

    @Test
    void aMemberOfAnotherProtocolIsRefused() throws Exception {
        Side one = side();
        one.configured(CLUSTER, Configuration.NONE);
        var later = Wire.hello(CLUSTER, UUID.randomUUID(), one.uuid, Lane.LANE_CONSENSUS).toBuilder()
                .setProtocol(Wire.PROTOCOL + 1).build();
        assertThat(one.on(() -> one.links.wrongCall(later))).contains("protocol 2, and this member 1");
    }

    @Test
    void aPeerThatDoesNotReadCostsNoMoreThanItsQueue() throws Exception {
        Side one = side();
        Side stuck = side();
        stuck.server.shutdownNow();
        stuck.server = stuck.serve(0, new ReadsOnlyTheFirst(stuck.uuid));
        one.configured(CLUSTER, of(one, stuck));
        awaitUp(one, stuck);
        byte[] frame = new byte[8 << 10];
        await().atMost(PATIENCE).until(() -> one.on(() -> {
            for (int i = 0; i < 100; i++) {
                one.links.send(stuck.uuid, frame, false);
            }
            return one.links.framesDropped(stuck.uuid) > 1_000;
        }));
        assertThat(one.on(() -> one.links.queuedBytes(stuck.uuid)))
                .isBetween(QUEUE_BYTES_MAX - 2L * frame.length, (long) QUEUE_BYTES_MAX);
    }

    /** Greets, and takes nothing more. */
    private static final class ReadsOnlyTheFirst extends TransportServiceGrpc.TransportServiceImplBase {
        private final UUID self;

        ReadsOnlyTheFirst(UUID self) {
            this.self = self;
        }

        @Override
        public StreamObserver<ConnectRequest> connect(StreamObserver<ConnectResponse> responses) {
            var stream = (ServerCallStreamObserver<ConnectResponse>) responses;
            stream.disableAutoRequest();
            stream.request(1);
            return new StreamObserver<>() {
                @Override
                public void onNext(ConnectRequest message) {
                    stream.onNext(ConnectResponse.newBuilder()
                            .setHello(Wire.hello(CLUSTER, self, null, Lane.LANE_CONSENSUS)).build());
                }

                @Override
                public void onError(Throwable thrown) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
