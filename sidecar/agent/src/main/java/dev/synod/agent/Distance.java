package dev.synod.agent;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The round trips over a link. A busy processor only lengthens them, so the shortest one is closest to the
 * distance. A member counts as nearer only if several trips show that, so that noise causes no move.
 */
final class Distance {
    private static final int TRIPS = 24;
    /** More than the difference between the nodes of a zone, and less than the way to another zone. */
    private static final long TOLERANCE_NANOS_MIN = 250_000;
    private static final int TOLERANCE_DIVISOR = 5;

    final Link link;
    private final List<Long> tripsNanos = new ArrayList<>();

    Distance(Link link) {
        this.link = link;
    }

    void add(long tripNanos) {
        tripsNanos.add(tripNanos);
        Collections.sort(tripsNanos);
    }

    boolean isMeasured() {
        return tripsNanos.size() == TRIPS;
    }

    long shortestNanos() {
        return tripsNanos.getFirst();
    }

    /** Whether no member can be clearly nearer. */
    boolean isNearest() {
        return shortestNanos() <= TOLERANCE_NANOS_MIN;
    }

    /** Whether a quarter of its trips are clearly shorter than all of the other. */
    boolean isNearerThan(Distance other) {
        return tripsNanos.get(TRIPS / 4) + toleranceNanos() < other.shortestNanos();
    }

    boolean mayBeNearerThan(Distance other) {
        return shortestNanos() + toleranceNanos() < other.shortestNanos();
    }

    /** Allows half of the tolerance, so that no agent leaves a member to which it would have to return. */
    boolean isAsNearAs(Distance other) {
        return shortestNanos() <= other.shortestNanos() + other.toleranceNanos() / 2;
    }

    private long toleranceNanos() {
        return Math.max(TOLERANCE_NANOS_MIN, shortestNanos() / TOLERANCE_DIVISOR);
    }
}
