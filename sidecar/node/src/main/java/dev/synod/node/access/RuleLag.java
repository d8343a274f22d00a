package dev.synod.node.access;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Members get new rules and teams at different times. So a session that comes from another member may use a
 * right that this member does not know yet. This class tells that from a right that was taken away here.
 */
public final class RuleLag {
    /** How long a member waits for a right. The kubelet needs about a minute to update a file. */
    public static final Duration MAX = Duration.ofSeconds(90);

    /** Limits the memory. A right that is forgotten early only ends later. */
    private static final int REMEMBERED_MAX = 4;

    private record Replaced(TeamRights rights, long untilNanos) {}

    private final LongSupplier nanos;
    private final ArrayDeque<Replaced> replaced = new ArrayDeque<>();

    RuleLag(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** When a wait for a right that begins now ends. */
    public long deadline() {
        return nanos.getAsLong() + MAX.toNanos();
    }

    /** Whether a {@link #deadline} has passed. */
    public boolean hasPassed(long deadline) {
        return nanos.getAsLong() - deadline >= 0;
    }

    /** Remembers rights that are no longer in force. */
    synchronized void replaced(TeamRights rights) {
        if (replaced.size() == REMEMBERED_MAX) {
            replaced.removeFirst();
        }
        replaced.add(new Replaced(rights, deadline()));
    }

    /** A right that has been gone for longer may have been given again. */
    synchronized void forgetOld() {
        replaced.removeIf(it -> hasPassed(it.untilNanos));
    }

    /** Whether the client had sufficient rights here within the last {@link #MAX}. On the event loop. */
    public synchronized boolean had(Caller caller, Predicate<Rights> suffice) {
        forgetOld();
        return replaced.stream().anyMatch(it -> suffice.test(it.rights.of(caller)));
    }
}
