package dev.synod.node.front.zookeeper;

import dev.synod.member.tree.TreeOutput;
import dev.synod.node.core.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The answers and notifications that wait for one client, in their order. It encodes one buffer at a time,
 * and the next when the socket has accepted that one. If the buffers of all connections have used up their
 * budget, the next buffer is a small one. So a slow client costs little memory, and never stops another. On
 * the event loop.
 */
final class Outbox implements Notifications.Reader {
    private static final int LARGE_BUFFER_BYTES = 64 << 10;
    // A buffer is full at these sizes. Its last piece makes it a little longer.
    private static final int LARGE_ENOUGH_BYTES = LARGE_BUFFER_BYTES - (8 << 10);
    private static final int SMALL_ENOUGH_BYTES = 2_000;

    /** A client that is behind may add this many answers, so that its pings still keep its session alive. */
    private static final int BLOCKED_ANSWERS_MAX = 4;

    /** The connection of an outbox. */
    interface Listener {
        /** A frame was encoded completely. */
        void frameSent();

        /** The socket has accepted a buffer. */
        void written();

        /** The connection must be closed, because the process has no memory for it. */
        void overflowed(String why);
    }

    /** @param weight what it counts against the limit of the requests of a connection */
    private record Answer(OutgoingFrame frame, int weight) {}

    private final Channel channel;
    private final ByteBudget buffers;
    private final ByteBudget.Share share = new ByteBudget.Share();
    private final Notifications notifications;
    private final Listener listener;
    /** Each entry is an {@link Answer} or one of {@link #unsent}. */
    private final ArrayDeque<Object> queue = new ArrayDeque<>();
    private final ArrayDeque<Notifications.Unsent> unsent = new ArrayDeque<>();
    /** The frame of which the last buffer had only a part. */
    private @Nullable OutgoingFrame current;
    private int weight;
    private boolean isDue;
    private boolean isHeld;
    private boolean isDiscarded;

    Outbox(Channel channel, ByteBudget buffers, Notifications notifications, Listener listener) {
        this.channel = channel;
        this.buffers = buffers;
        this.notifications = notifications;
        this.listener = listener;
    }

    void add(OutgoingFrame answer, int answerWeight) {
        if (!isDiscarded) {
            queue.add(new Answer(answer, answerWeight));
            weight += answerWeight;
            writeSoon();
        }
    }

    void add(TreeOutput.Notified notification) {
        if (isDiscarded) {
            return;
        }
        Notifications.Unsent last = queue.peekLast() instanceof Notifications.Unsent some ? some : null;
        Notifications.Unsent added = notifications.add(this, last, notification);
        if (added != last) {
            queue.add(added);
            unsent.add(added);
        }
        notifications.enforceLimit();
        writeSoon();
    }

    /** Stops or resumes writing; see {@link TreeOutput.Held}. */
    void hold(boolean held) {
        isHeld = held;
        writeSoon();
    }

    boolean isHeld() {
        return isHeld;
    }

    /** Whether the socket has accepted everything. */
    boolean isEmpty() {
        return !hasFrames() && !isWriting();
    }

    /** The weight of the waiting answers. */
    int weight() {
        return weight;
    }

    /** Whether nothing can be written now, and so many answers wait that no request should be read. */
    boolean isBackedUp() {
        return (isHeld || isWriting()) && queue.size() - unsent.size() >= BLOCKED_ANSWERS_MAX;
    }

    /** Drops what waits, and everything that is added later. */
    void discard() {
        isDiscarded = true;
        current = null;
        queue.clear();
        while (!unsent.isEmpty()) {
            unsent.remove().release();
        }
    }

    @Override
    public long oldestBatch() {
        return unsent.isEmpty() ? Long.MAX_VALUE : unsent.getFirst().batchNumber();
    }

    @Override
    public boolean isStalled() {
        return isHeld || share.isStalled(System.nanoTime(), Notifications.STALLED_NANOS);
    }

    @Override
    public void evict() {
        overflow("it is furthest behind with its notifications, and there is no memory for more");
    }

    private void overflow(String why) {
        discard();
        listener.overflowed(why);
    }

    private boolean hasFrames() {
        return current != null || !queue.isEmpty();
    }

    private boolean isWriting() {
        return share.bytes() > 0;
    }

    /** All frames of this turn of the event loop are written together, and connections take turns. */
    private void writeSoon() {
        if (!isDue && !isWriting() && hasFrames()) {
            isDue = true;
            channel.eventLoop().execute(this::write);
        }
    }

    private void write() {
        isDue = false;
        if (isHeld || !hasFrames()) {
            return;
        }
        ByteBuf buffer = encode(
                buffers.has(share, LARGE_BUFFER_BYTES) ? LARGE_ENOUGH_BYTES : SMALL_ENOUGH_BYTES);
        if (buffer == null) {
            overflow("the buffers of all connections are full");
            return;
        }
        buffers.take(share, buffer.capacity());
        channel.writeAndFlush(buffer).addListener(written -> {
            buffers.giveBack(share, share.bytes());
            if (written.isSuccess()) {
                writeSoon();
                listener.written();
            } else {
                channel.close();
            }
        });
    }

    /**
     * The next buffer; null if other ports have used up the direct memory. If the heap were full, the process
     * would have ended already.
     */
    private @Nullable ByteBuf encode(int enoughBytes) {
        ByteBuf buffer = null;
        try {
            buffer = channel.alloc().buffer();
            while (hasFrames() && buffer.readableBytes() < enoughBytes) {
                OutgoingFrame frame = current == null ? next() : current;
                current = frame.writeTo(buffer, enoughBytes) ? null : frame;
                if (current == null) {
                    listener.frameSent();
                }
            }
            return buffer;
        } catch (OutOfMemoryError e) {
            ReferenceCountUtil.release(buffer);
            return null;
        }
    }

    private OutgoingFrame next() {
        if (queue.getFirst() instanceof Answer answer) {
            queue.remove();
            weight -= answer.weight();
            return answer.frame();
        }
        OutgoingFrame frame = AnswerForms.of(unsent.getFirst().take());
        if (unsent.getFirst().isEmpty()) {
            queue.remove();
            unsent.remove().release();
        }
        return frame;
    }
}
