package dev.synod.node.rpc;

import com.google.protobuf.MessageLite;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.SharedLimit;
import dev.synod.state.StateEvent;
import java.lang.ref.WeakReference;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for slow clients, for all streams of a process. A message that waits on several
 * streams uses its memory only once and is counted once. When the memory is full, streams of the client that
 * is furthest behind end. Call it on the event loop.
 */
public final class Backlog {
    /** A message, and the number of streams that have not sent it yet. */
    private static final class Kept {
        private final int bytes;
        private int streams;

        Kept(int bytes) {
            this.bytes = bytes;
        }
    }

    /** The changes for which the last message was built, so that the next equal watch can reuse it. */
    private record Worded(Object words, long revision, List<StateEvent> events, Set<Long> sessions,
            WeakReference<@Nullable MessageLite> message) {
        boolean isOf(Object otherWords, long otherRevision, List<StateEvent> otherEvents) {
            return revision == otherRevision && words.equals(otherWords) && same(events, otherEvents);
        }

        /**
         * Whether the lists contain the same objects. A comparison of the values would cost more than it
         * saves.
         */
        @SuppressWarnings("ReferenceEquality")
        private static boolean same(List<StateEvent> some, List<StateEvent> others) {
            if (some == others || some.size() != others.size()) {
                return some == others;
            }
            for (int i = 0; i < some.size(); i++) {
                if (some.get(i) != others.get(i)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Small messages, such as those about sessions, have a reserve that watches cannot use up. */
    private static final int SMALL_BYTES_MAX = 4_096;

    /** The place of a message in one stream. Thousands of streams can each wait with a thousand. */
    private static final int PLACE_BYTES = 40;

    private final CallLimits limits;
    private final IdentityHashMap<Object, Kept> kept = new IdentityHashMap<>();
    private final ByteBudget budget;
    private final ByteBudget.Share all = new ByteBudget.Share();
    /** How far each client is behind. It only compares them, because they share messages. */
    private final SharedLimit behind = new SharedLimit(Long.MAX_VALUE);
    /** Its reserve fits into the memory for holds, too. */
    private final SharedLimit holds = new SharedLimit(CallLimits.HOLD_BYTES / 8 * 7);
    private final Supplier<OpenCall<?, ?>> current;
    private @Nullable Worded last;

    /** @param current the call that is being handled */
    Backlog(CallLimits limits, Supplier<OpenCall<?, ?>> current) {
        this.limits = limits;
        this.current = current;
        long bytesMax = limits.backlogSumBytesMax();
        this.budget = ByteBudget.of(bytesMax + bytesMax / 4).withReserve(bytesMax / 4, SMALL_BYTES_MAX);
    }

    CallLimits limits() {
        return limits;
    }

    /** Waiting bytes; a message for many streams counts once. */
    public long bytes() {
        return budget.bytes();
    }

    /**
     * The memory for each kind of holds of the current call, which leaves that much less for large messages.
     * It never has to make way, because that would cost locks.
     */
    public Function<Object, SharedLimit.Use> holds() {
        List<Object> client = current.get().client();
        return kind -> holds.use(client, kind, null);
    }

    /** The part of the current call; see {@link #use(OpenCall, Runnable)}. */
    SharedLimit.Use use(Runnable end) {
        return use(current.get(), end);
    }

    /** The part of a call. Unless it is the stream of a session, {@code end} may have to end it. */
    SharedLimit.Use use(OpenCall<?, ?> call, Runnable end) {
        return behind.use(call.client(), call.kind() == CallKind.SESSION ? null : end);
    }

    private boolean needsMemoryOfHolds(int size) {
        return size > SMALL_BYTES_MAX && budget.bytes() > 0
                && budget.bytes() + holds.used() + size > budget.largeBytesMax();
    }

    /** Keeps a message for one more stream; returns false if there is no memory for it. */
    boolean keep(Object message, SharedLimit.Use stream) {
        int bytes = Messages.bytes(message);
        int size = sizeOf(message, bytes);
        while (!budget.has(all, size) || needsMemoryOfHolds(size)) {
            if (!stream.endLarger(size)) {
                return false;
            }
            size = sizeOf(message, bytes);
        }
        budget.take(all, size);
        Kept present = kept.computeIfAbsent(message, _ -> new Kept(bytes));
        present.streams++;
        return stream.take(present.bytes);
    }

    private int sizeOf(Object message, int bytes) {
        return PLACE_BYTES + (kept.containsKey(message) ? 0 : bytes);
    }

    /** Releases a message that a stream no longer needs. */
    void release(Object message, SharedLimit.Use stream) {
        Kept present = kept.get(message);
        if (present == null) {
            throw new IllegalStateException("the message was not kept");
        }
        stream.giveBack(present.bytes);
        if (--present.streams == 0) {
            kept.remove(message);
        }
        budget.giveBack(all, sizeOf(message, present.bytes));
    }

    /**
     * Returns one shared message for all watches with equal {@code words} that report the same changes. A
     * client whose own sessions they affect gets a message of its own.
     */
    @SuppressWarnings("unchecked") // the same words make the same type of message
    public <T extends MessageLite> T worded(Object words, long revision, List<StateEvent> events,
            SessionKeyFilter client, Supplier<T> make) {
        if (last == null || !last.isOf(words, revision, events)) {
            last = new Worded(words, revision, events, SessionKeyFilter.sessionsOf(events),
                    new WeakReference<>(null));
        }
        if (client.hasAnyOf(last.sessions)) {
            return make.get();
        }
        MessageLite message = last.message.get();
        if (message != null) {
            return (T) message;
        }
        T made = make.get();
        last = new Worded(words, revision, events, last.sessions, new WeakReference<>(made));
        return made;
    }
}
