package dev.synod.node.front.zookeeper;

import dev.synod.member.tree.TreeOutput.Notified;
import dev.synod.node.core.ByteBudget;
import dev.synod.state.tree.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The notifications that wait for all connections. Each is kept once, in a batch of 64, and a connection has
 * only a mask of those that it gets.
 *
 * <p>The member cannot stop applying the log for a slow client. So above the limit, notifications borrow the
 * memory that the state does not use, and {@link #delaysWrites} slows down the writers at this member. When
 * that memory is used up too, the reader that is furthest behind is disconnected. On the event loop.
 */
final class Notifications {
    /** A notification without its path, and its place in a batch. */
    private static final int NOTIFICATION_BYTES = 48;
    /** An {@link Unsent}, and its place in a queue. */
    private static final int MASK_BYTES = 40;
    /** Writers do not wait for a client that has read nothing for this long. */
    static final long STALLED_NANOS = 1_000_000_000;

    /** A connection that has unsent notifications. */
    interface Reader {
        /** The number of its oldest unsent batch; {@link Long#MAX_VALUE} if it has none. */
        long oldestBatch();

        /** Whether its client has read nothing for {@link #STALLED_NANOS}. */
        boolean isStalled();

        /** Releases all its notifications at once, and closes the connection. */
        void evict();
    }

    private static final class Batch {
        final long number;
        final List<Notified> notifications = new ArrayList<>();
        int readers;
        long bytes;

        Batch(long number) {
            this.number = number;
        }
    }

    /** The notifications of one batch that one connection has still to send. */
    final class Unsent {
        private final Reader reader;
        private final Batch batch;
        private long mask;

        private Unsent(Reader reader, Batch batch) {
            this.reader = reader;
            this.batch = batch;
            batch.readers++;
            readers.merge(reader, 1, Integer::sum);
            budget.take(all, MASK_BYTES);
        }

        long batchNumber() {
            return batch.number;
        }

        boolean isEmpty() {
            return mask == 0;
        }

        /** Removes the oldest one. Its connection is that of the first client that got it. */
        Notified take() {
            Notified next = batch.notifications.get(Long.numberOfTrailingZeros(mask));
            mask &= mask - 1;
            return next;
        }

        /** Returns the memory. Call it once. */
        void release() {
            readers.computeIfPresent(reader, (same, count) -> count == 1 ? null : count - 1);
            budget.giveBack(all, MASK_BYTES + (--batch.readers == 0 ? batch.bytes : 0));
            if (batch.readers == 0 && batch == current) {
                current = null;
            }
        }
    }

    private final ByteBudget budget;
    private final ByteBudget.Share all = new ByteBudget.Share();
    private final LongSupplier spareBytes;
    /** The readers with unsent notifications, and their numbers of {@link Unsent}. */
    private final Map<Reader, Integer> readers = new LinkedHashMap<>();
    private @Nullable Batch current;
    private long batches;
    private boolean hasGrown;

    /** @param spareBytes returns the memory that the state may use and does not use now */
    Notifications(long bytesMax, LongSupplier spareBytes) {
        this.budget = ByteBudget.of(bytesMax);
        this.spareBytes = spareBytes;
    }

    long bytes() {
        return budget.bytes();
    }

    /**
     * Keeps a notification for a reader. The reader puts the result into its queue, and then calls
     * {@link #enforceLimit}.
     *
     * @param last the end of the reader's queue, if that is a notification
     * @return {@code last}, or a new entry for the queue
     */
    Unsent add(Reader reader, @Nullable Unsent last, Notified notification) {
        Batch batch = batchEndingWith(notification);
        long bit = 1L << batch.notifications.size() - 1;
        Unsent unsent = last;
        if (unsent == null || unsent.batch != batch || (unsent.mask & bit) != 0) {
            unsent = new Unsent(reader, batch);
            hasGrown = true;
        }
        unsent.mask |= bit;
        return unsent;
    }

    /** The member reports a change to all its watchers in a row, so only the last one is compared. */
    private Batch batchEndingWith(Notified notification) {
        Batch batch = current;
        if (batch != null && isSame(batch.notifications.getLast(), notification)) {
            return batch;
        }
        if (batch == null || batch.notifications.size() == Long.SIZE) {
            batch = new Batch(++batches);
            current = batch;
        }
        long bytes = NOTIFICATION_BYTES + Paths.memoryOf(notification.path());
        batch.notifications.add(notification);
        batch.bytes += bytes;
        budget.take(all, bytes);
        hasGrown = true;
        return batch;
    }

    private static boolean isSame(Notified one, Notified other) {
        return one.revision() == other.revision() && one.change() == other.change()
                && one.path().equals(other.path());
    }

    /** Disconnects the readers that are furthest behind, until the rest fits into memory. */
    void enforceLimit() {
        if (hasGrown && budget.isExceeded()) {
            long bytesMax = budget.largeBytesMax() + Math.max(spareBytes.getAsLong(), 0);
            while (budget.bytes() > bytesMax) {
                furthestBehind().evict();
            }
        }
        hasGrown = false;
    }

    /** Whether changes of the tree should wait, so that a client that is reading can catch up. */
    boolean delaysWrites() {
        return budget.isExceeded() && !furthestBehind().isStalled();
    }

    private Reader furthestBehind() {
        return Collections.min(readers.keySet(), Comparator.comparingLong(Reader::oldestBatch));
    }
}
