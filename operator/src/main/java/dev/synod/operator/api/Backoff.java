package dev.synod.operator.api;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The pauses between attempts that fail. They double, and a random part keeps the watches of all operators
 * from returning at the same moment. One thread may use it.
 */
final class Backoff {
    static final Duration FIRST = Duration.ofMillis(500);
    /** No label moves without a watch, so it must return soon after a long outage. */
    static final Duration LONGEST = Duration.ofSeconds(8);
    /** A wrong header of a proxy must not stop a cache for hours. */
    static final Duration ASKED_MAX = Duration.ofMinutes(1);

    private final RandomGenerator random;
    private Duration next = FIRST;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    /**
     * The next pause: half of its step or more.
     *
     * @param asked how long the API server wants the client to wait; zero if it has not said so
     */
    Duration pause(Duration asked) {
        Duration half = next.dividedBy(2);
        next = shorter(next.multipliedBy(2), LONGEST);
        Duration least = asked.compareTo(half) > 0 ? shorter(asked, ASKED_MAX) : half;
        return least.plusNanos(random.nextLong(half.toNanos()));
    }

    /** Starts again with the first pause, after a success. */
    void reset() {
        next = FIRST;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
