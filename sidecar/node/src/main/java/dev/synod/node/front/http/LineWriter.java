package dev.synod.node.front.http;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.node.core.Turns;
import dev.synod.node.rpc.LocalClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lines of the watches of one connection, one after the other. A line can have many MiB, so it is
 * created in pieces, each when the client has read the previous one.
 */
final class LineWriter {
    /** A piece has further items while it is smaller than this. */
    private static final int PIECE_BYTES = 16 << 10;
    /** The JSON of an item without its key and value. */
    private static final int ITEM_BYTES = 200;

    private final Channel channel;
    private final LocalClient client;
    private final BodyMemory memory;
    private final SharedJson shared;
    private final Function<ByteBuf, Object> framing;
    /** At most one for each watch. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);
    private Turns.@Nullable Turn turn;
    private boolean isSending;

    /** A line with a list of items between two texts. Commas separate the items after the second one. */
    record Line(String start, List<? extends Message> items, String beforeSecond, String end) {
        Line(String start, List<? extends Message> items, String end) {
            this(start, items, ",", end);
        }

        String before(int item) {
            return switch (item) {
                case 0 -> "";
                case 1 -> beforeSecond;
                default -> ",";
            };
        }
    }

    private record Waiting(String prefix, Line line, String namespace, Runnable sent) {}

    /** @param framing returns the message of the pipeline for a piece */
    LineWriter(Channel channel, LocalClient client, BodyMemory memory, SharedJson shared,
            Function<ByteBuf, Object> framing) {
        this.channel = channel;
        this.client = client;
        this.memory = memory;
        this.shared = shared;
        this.framing = framing;
    }

    /** Sends a line after a prefix, which identifies its watch. */
    void send(String prefix, Line line, String namespace, Runnable sent) {
        waiting.add(new Waiting(prefix, line, namespace, sent));
        next();
    }

    /** Forgets the line with this prefix, unless it has begun. */
    void discard(String prefix) {
        waiting.removeIf(each -> each.prefix.equals(prefix));
    }

    /** The connection has ended. */
    void stop() {
        if (turn != null) {
            turn.leave();
        }
        memory.leave();
    }

    private void next() {
        if (!isSending && !waiting.isEmpty()) {
            isSending = true;
            sendFrom(waiting.remove(), 0);
        }
    }

    /** Sends the piece of a line that begins with an item, when there is memory for it. */
    private void sendFrom(Waiting current, int first) {
        Line line = current.line;
        int count = 0;
        int bytes = 0;
        while (first + count < line.items().size() && bytes < PIECE_BYTES) {
            bytes += line.items().get(first + count++).getSerializedSize() / 3 * 4 + ITEM_BYTES;
        }
        int end = first + count;
        memory.clientIsNext(false);
        memory.await(bytes, () -> {
            memory.clientIsNext(true);
            Object piece = framing.apply(
                    Unpooled.wrappedBuffer(text(current, first, end).getBytes(StandardCharsets.UTF_8)));
            channel.writeAndFlush(piece).addListener(written -> {
                if (written.isSuccess()) {
                    // Later, so that the call is not entered again.
                    channel.eventLoop().execute(() -> sent(current, end));
                } else {
                    channel.close();
                }
            });
        });
    }

    private String text(Waiting current, int first, int end) {
        Line line = current.line;
        var text = new StringBuilder(first == 0 ? current.prefix + line.start() : "");
        for (int i = first; i < end; i++) {
            Message item = line.items().get(i);
            text.append(line.before(i))
                    .append(item instanceof GroupReplica ? shared.of(item) : Json.of(item));
        }
        return text.append(end == line.items().size() ? line.end() : "").toString();
    }

    private void sent(Waiting current, int items) {
        if (!channel.isActive()) {
            return;
        }
        if (items < current.line.items().size()) {
            // Waits for a turn only within a line. After one, the call must see that its client is ready.
            memory.clientIsNext(false);
            if (turn == null) {
                turn = client.turn(current.namespace);
            }
            turn.execute(() -> sendFrom(current, items));
            return;
        }
        memory.set(0);
        isSending = false;
        current.sent.run();
        next();
    }
}
