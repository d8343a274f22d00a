package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.tree.TreeOutput;
import dev.synod.node.core.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OutboxTest {
    private static final int BUFFERS_BYTES = 256 << 10;
    private static final int NOTIFICATIONS_BYTES = 100_000;

    private final ByteBudget buffers = ByteBudget.of(BUFFERS_BYTES);
    private long spareBytes;
    private final Notifications notifications = new Notifications(NOTIFICATIONS_BYTES, () -> spareBytes);

    /** A client whose socket accepts a buffer only when the test reads it. */
    private final class Client extends ChannelOutboundHandlerAdapter implements Outbox.Listener {
        final EmbeddedChannel channel = new EmbeddedChannel(this);
        final Outbox outbox = new Outbox(channel, buffers, notifications, this);
        final ByteBuf received = Unpooled.buffer();
        @Nullable ChannelPromise unread;
        String closedBecause = "";

        @Override
        public void write(ChannelHandlerContext context, Object buffer, ChannelPromise promise) {
            received.writeBytes((ByteBuf) buffer);
            ((ByteBuf) buffer).release();
            unread = promise;
        }

        @Override
        public void frameSent() {}

        @Override
        public void written() {}

        @Override
        public void overflowed(String why) {
            closedBecause = why;
        }

        /** Reads all that is sent, and returns the frames without their lengths. */
        List<ByteBuf> read() {
            channel.runPendingTasks();
            for (ChannelPromise next = unread; next != null; next = unread) {
                unread = null;
                next.setSuccess();
                channel.runPendingTasks();
            }
            List<ByteBuf> frames = new ArrayList<>();
            while (received.isReadable()) {
                frames.add(received.readSlice(received.readInt()));
            }
            return frames;
        }

        List<String> readPaths() {
            return read().stream().map(frame -> Jute.readText(frame.skipBytes(24))).toList();
        }
    }

    private List<Client> clients(int count) {
        return Stream.generate(Client::new).limit(count).toList();
    }

    private static List<String> paths(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(i -> "/services/" + i).toList();
    }

    private static void notify(List<Client> clients, List<String> paths) {
        for (String path : paths) {
            clients.forEach(client -> client.outbox
                    .add(new TreeOutput.Notified(1, 7, TreeOutput.Change.DELETED, path)));
        }
    }

    @Test
    void clientsThatDoNotReadLargeAnswersUseLittleMemoryAndStopNobody() {
        byte[] data = new byte[300_001];
        new Random(1).nextBytes(data);
        List<String> names = paths(0, 10_000);
        List<Client> clients = clients(50);
        for (Client client : clients) {
            client.outbox.add(new OutgoingFrame().addData(Bytes.of(data)).addList(names, Jute::writeText), 1);
            client.channel.runPendingTasks();
        }
        assertThat(buffers.bytes()).isLessThanOrEqualTo(BUFFERS_BYTES + clients.size() * 4_096L);

        for (Client client : List.of(clients.getLast(), clients.getFirst())) {
            ByteBuf frame = client.read().getFirst();
            assertThat(Jute.readBytes(frame)).isEqualTo(Bytes.of(data));
            assertThat(Jute.readList(frame, 4, Jute::readText)).isEqualTo(names);
            assertThat(frame.isReadable()).isFalse();
        }
    }

    @Test
    void aNotificationForManyClientsIsKeptOnce() {
        List<Client> clients = clients(50);
        notify(clients, paths(0, 500));
        assertThat(notifications.bytes()).isLessThan(NOTIFICATIONS_BYTES);
        assertThat(clients).allSatisfy(client -> assertThat(client.readPaths()).isEqualTo(paths(0, 500)));
        assertThat(notifications.bytes()).isZero();
    }

    @Test
    void eachClientGetsItsOwnNotificationsAndAnswersInTheirOrder() {
        List<Client> both = clients(2);
        notify(both, List.of("/a", "/a"));
        notify(both.subList(0, 1), List.of("/b"));
        both.getLast().outbox.add(new OutgoingFrame().add(out -> Jute.writeText(out.writeZero(24), "x")), 1);
        notify(both, List.of("/c"));
        assertThat(both.getFirst().readPaths()).containsExactly("/a", "/a", "/b", "/c");
        assertThat(both.getLast().readPaths()).containsExactly("/a", "/a", "x", "/c");
    }

    @Test
    void aBurstBorrowsTheMemoryOfTheStateAndDelaysWritesUntilItIsRead() {
        spareBytes = 1 << 20;
        var client = new Client();
        notify(List.of(client), paths(0, 5_000));
        assertThat(notifications.delaysWrites()).isTrue();
        assertThat(client.readPaths()).hasSize(5_000);
        assertThat(notifications.delaysWrites()).isFalse();
    }

    @Test
    void withoutMemoryOnlyTheClientThatIsFurthestBehindIsDisconnected() {
        List<Client> both = clients(2);
        for (int from = 0; from < 5_000; from += 100) {
            notify(both, paths(from, 100));
            assertThat(both.getFirst().readPaths()).isEqualTo(paths(from, 100));
            assertThat(notifications.bytes()).isLessThanOrEqualTo(NOTIFICATIONS_BYTES);
        }
        assertThat(both.getFirst().closedBecause).isEmpty();
        assertThat(both.getLast().closedBecause).contains("furthest behind");
        assertThat(notifications.bytes()).isZero();
    }

    @Test
    void heldOutputIsNotWrittenAndDoesNotDelayWrites() {
        spareBytes = 1 << 20;
        var client = new Client();
        notify(List.of(client), paths(0, 5_000));
        client.outbox.hold(true);
        assertThat(client.read()).isEmpty();
        assertThat(notifications.delaysWrites()).isFalse();
        client.outbox.hold(false);
        assertThat(client.readPaths()).isEqualTo(paths(0, 5_000));
    }

    @Test
    void lackOfDirectMemoryClosesOnlyTheConnection() {
        ByteBuf[] begun = new ByteBuf[1];
        var client = new Client();
        client.outbox.add(new OutgoingFrame().add(out -> {
            begun[0] = out;
            throw new OutOfMemoryError("direct buffers");
        }), 1);
        assertThat(client.read()).isEmpty();
        assertThat(client.closedBecause).contains("buffers");
        assertThat(begun[0].refCnt()).isZero();
    }
}
