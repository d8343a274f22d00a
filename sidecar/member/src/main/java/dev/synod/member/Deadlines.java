package dev.synod.member;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Deadlines in order, earliest first; for equal times, the one that was added first. */
public final class Deadlines<T> {
    /** Where a thing stands. */
    public record Key(long atNanos, long number) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final TreeMap<Key, T> things = new TreeMap<>();
    private long added;
    private long nextNanos = Long.MAX_VALUE;

    /** {@code nanos} after {@code nowNanos}, or {@link Long#MAX_VALUE} when the sum overflows. */
    public static long after(long nowNanos, long nanos) {
        return nanos > Long.MAX_VALUE - Math.max(nowNanos, 0)
                ? Long.MAX_VALUE
                : nowNanos + Math.max(nanos, 0);
    }

    /** Adds a deadline, and returns the key that removes it. */
    public Key add(long atNanos, T thing) {
        Key key = new Key(atNanos, ++added);
        things.put(key, thing);
        nextNanos = Math.min(nextNanos, atNanos);
        return key;
    }

    /** Removes a deadline, unless it was taken. */
    public void remove(Key key) {
        things.remove(key);
        findNext();
    }

    private void findNext() {
        nextNanos = things.isEmpty() ? Long.MAX_VALUE : things.firstKey().atNanos();
    }

    /** Takes the first that is due; null when none is. */
    public @Nullable T takeDue(long nowNanos) {
        return nextNanos > nowNanos || things.isEmpty() ? null : takeFirst();
    }

    private T takeFirst() {
        T first = things.pollFirstEntry().getValue();
        findNext();
        return first;
    }

    /** When the first is due; {@link Long#MAX_VALUE} for never. */
    public long nextNanos() {
        return nextNanos;
    }
}
