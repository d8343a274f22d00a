package dev.synod.client;

/**
 * A number that increases with every grant of a lock or leadership in the cluster. Send it with each request
 * to the resource that the lock protects, and let the resource reject smaller tokens than it has seen. This
 * protects the resource even if this process was paused, which no lock service can do alone.
 *
 * @param value the number; greater than 0
 */
public record FencingToken(long value) implements Comparable<FencingToken> {
    @Override
    public int compareTo(FencingToken other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
