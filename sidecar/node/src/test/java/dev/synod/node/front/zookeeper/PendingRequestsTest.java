package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.InMemoryCoordinator;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.Caller;
import dev.synod.node.socket.Sockets;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member keeps while it cannot answer, for example because there is no leader. */
final class PendingRequestsTest {
    private static final int CLIENTS = 12;
    private static final int REQUESTS = 4;
    private static final int DATA_BYTES = 1_000_000;

    /** A member that answers only when the test wants it to. */
    private static final class SilentMember implements TreeCoordinator {
        final Map<Long, Consumer<TreeOutput>> outputs = new HashMap<>();
        final ArrayDeque<Long> pending = new ArrayDeque<>();
        final AtomicInteger asked = new AtomicInteger();
        long pendingBytes;
        long pendingBytesMost;

        @Override
        public long connect(long session, long attachGeneration, Duration ttl, Consumer<TreeOutput> output) {
            outputs.put(session, output);
            return session;
        }

        @Override
        public void ask(long connection, List<AuthId> client, TreeRequest request, int bytes) {
            pending.add(connection);
            pendingBytes += bytes;
            pendingBytesMost = Math.max(pendingBytesMost, pendingBytes);
            asked.incrementAndGet();
        }

        @Override
        public Counts counts() {
            return new Counts(0, 0, 0);
        }

        @Override
        public void reading(long connection) {}

        @Override
        public void disconnect(long connection, @Nullable Duration grace) {
            outputs.remove(connection);
        }

        @Override
        public Map<Long, Set<String>> watchedPaths() {
            return Map.of();
        }

        int answerAll() {
            pendingBytes = 0;
            int answered = pending.size();
            for (int i = 0; i < answered; i++) {
                long connection = pending.remove();
                Objects.requireNonNull(outputs.get(connection))
                        .accept(new TreeOutput.Answered(connection, 1,
                                new TreeAnswer.Nothing(ErrorCode.NO_NODE)));
            }
            return answered;
        }
    }

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, Sockets.fastest().handlers());

    @AfterEach
    void end() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private ZooKeeperPort zooKeeper(EventLoop loop, SilentMember member) {
        return new ZooKeeperPort(new InMemoryCoordinator(loop), member,
                new ZooKeeperSettings(Duration.ofSeconds(4), Duration.ofSeconds(40), null, "", ""),
                Access.toAll(null), new AuditLog(loop), () -> {
                    throw new IllegalStateException("nobody asks for the status");
                }, new SimpleMeterRegistry(), loop);
    }

    private int listen(ZooKeeperPort zooKeeper) throws InterruptedException {
        Channel listening =
                zooKeeper.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), group).sync()
                        .channel();
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @Test
    void manyClientsWithLargeRequestsShareOneLimit() throws Exception {
        EventLoop loop = group.next();
        var member = new SilentMember();
        ZooKeeperPort zooKeeper = zooKeeper(loop, member);
        int port = listen(zooKeeper);
        List<RawClient> clients = new ArrayList<>();
        List<Thread> senders = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                RawClient client = new RawClient(port);
                clients.add(client);
                senders.add(Thread.ofVirtual().start(() -> send(client)));
            }
            int answered = 0;
            while (answered < CLIENTS * REQUESTS) {
                int before = answered;
                await().atMost(Duration.ofMinutes(1)).until(() -> member.asked.get() > before);
                answered += loop.submit(member::answerAll).get();
            }
            assertThat(loop.submit(zooKeeper.requests::bytes).get()).isZero();
            assertThat(loop.submit(() -> member.pendingBytesMost).get())
                    .isBetween(2L * DATA_BYTES, (long) ZooKeeperPort.SHARED_REQUEST_BYTES);
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
        for (Thread sender : senders) {
            sender.join();
        }
    }

    @Test
    void aSmallRequestDoesNotWaitForTheLargeOnesOfOthers() throws Exception {
        EventLoop loop = group.next();
        var member = new SilentMember();
        int port = listen(zooKeeper(loop, member));
        try (RawClient large = new RawClient(port);
                RawClient other = new RawClient(port)) {
            Thread sender = Thread.ofVirtual().start(() -> send(large));
            // There is no memory for a third.
            await().atMost(Duration.ofMinutes(1)).until(() -> member.asked.get() == 2);
            other.ping();
            await().atMost(Duration.ofMinutes(1)).until(() -> member.asked.get() == 3);
            assertThat(loop.submit(() -> member.pending.getLast()).get()).isEqualTo(other.session);
            while (member.asked.get() < REQUESTS + 1) {
                loop.submit(member::answerAll).sync();
            }
            sender.join();
        }
    }

    private static ZooKeeperConnection connection(ZooKeeperPort zooKeeper, Channel channel) {
        return new ZooKeeperConnection(zooKeeper, channel, new AuthId("ip", "10.1.2.3"),
                zooKeeper.checkOf(Caller.ANONYMOUS));
    }

    /** Opens a session over a channel whose time stands still. */
    private static EmbeddedChannel connect(ZooKeeperPort zooKeeper, EmbeddedChannel channel) {
        channel.freezeTime();
        var connection = connection(zooKeeper, channel);
        channel.pipeline().addLast(new Frames(connection), connection);
        channel.writeInbound(
                framed(RequestFormsTest.written(new ConnectRequest(0, 0, 30_000, 0, new byte[16], false))));
        channel.runPendingTasks();
        return channel;
    }

    private static ByteBuf framed(ByteBuf content) {
        return Unpooled.buffer().writeInt(content.readableBytes()).writeBytes(content);
    }

    @Test
    void aConnectionThatEndsLetsOthersPass() {
        var channel = new EmbeddedChannel();
        var member = new SilentMember();
        ZooKeeperPort zooKeeper = zooKeeper(channel.eventLoop(), member);
        connect(zooKeeper, channel);
        long first = member.outputs.keySet().iterator().next();
        EmbeddedChannel other = connect(zooKeeper, new EmbeddedChannel());
        for (EmbeddedChannel sender : List.of(channel, channel, channel, other)) {
            sender.writeInbound(framed(RequestFormsTest.written(new RequestHeader(1, Opcode.SET_DATA),
                    new SetDataRequest("/a", new byte[DATA_BYTES], -1))));
        }
        assertThat(member.asked).hasValue(2); // the third waits, and the other client behind it

        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {} // its client reads nothing
        });
        Consumer<TreeOutput> output = Objects.requireNonNull(member.outputs.get(first));
        output.accept(new TreeOutput.Notified(first, 1, TreeOutput.Change.DATA, "/a"));
        output.accept(new TreeOutput.HungUp(first, "a test"));
        channel.runPendingTasks();
        other.runPendingTasks();
        assertThat(channel.isOpen()).as("its notification is not written yet").isTrue();
        assertThat(member.asked).hasValue(3);
        channel.finishAndReleaseAll();
        other.finishAndReleaseAll();
    }

    @Test
    void aRequestThatDoesNotArriveReturnsItsMemory() {
        var channel = new EmbeddedChannel();
        ZooKeeperPort zooKeeper = zooKeeper(channel.eventLoop(), new SilentMember());
        connect(zooKeeper, channel);
        channel.writeInbound(Unpooled.buffer().writeInt(DATA_BYTES).writeInt(1).writeInt(Opcode.SET_DATA));
        assertThat(zooKeeper.requests.bytes()).isGreaterThan(DATA_BYTES);

        channel.advanceTimeBy(ZooKeeperConnection.ARRIVAL_SECONDS, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(zooKeeper.requests.bytes()).isZero();
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET / HTTP/1.1\r\n\r\n", "\u0016\u0003\u0001\u0002\u0000\u0001",
        "\u0000\u0008\u0000\u0000"})
    void aClientOfAnotherProtocolIsDisconnectedBeforeItSendsMore(String first) {
        var channel = new EmbeddedChannel();
        ZooKeeperPort zooKeeper = zooKeeper(channel.eventLoop(), new SilentMember());
        var connection = connection(zooKeeper, channel);
        channel.pipeline().addLast(new FourLetterWord(zooKeeper, zooKeeper.checkOf(Caller.ANONYMOUS)),
                new Frames(connection), connection);
        channel.writeInbound(Unpooled.copiedBuffer(first, StandardCharsets.ISO_8859_1));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatConnectsAndSaysNothingDoesNotKeepItsConnection() {
        var channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline().addLast(connection(zooKeeper(channel.eventLoop(), new SilentMember()), channel));
        channel.advanceTimeBy(ZooKeeperConnection.SILENT_SECONDS - 1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void heldOutputIsDroppedWhenTheMemberEndsTheConnection() {
        var channel = new EmbeddedChannel();
        var member = new SilentMember();
        connect(zooKeeper(channel.eventLoop(), member), channel);
        channel.releaseOutbound();
        long id = member.outputs.keySet().iterator().next();
        List.of(new TreeOutput.Notified(id, 1, TreeOutput.Change.DATA, "/a"), new TreeOutput.Held(id, true),
                new TreeOutput.HungUp(id, "a test")).forEach(Objects.requireNonNull(member.outputs.get(id)));
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(channel.outboundMessages()).noneMatch(sent -> ((ByteBuf) sent).isReadable());
    }

    private static void send(RawClient client) {
        try {
            for (int i = 0; i < REQUESTS; i++) {
                client.write(Opcode.SET_DATA, new SetDataRequest("/a", new byte[DATA_BYTES], -1));
            }
            client.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
