package dev.synod.simulation.coordination;

import dev.synod.state.Claim;
import dev.synod.state.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A session that is attached to the sidecar of a machine, and the grants that its application received.
 */
final class AttachedSession {
    /**
     * A held lock or leadership.
     *
     * @param token the token of the grant
     * @param permits as in {@link Ask#permits}
     */
    record Holding(long token, int permits) {}

    /**
     * The application stopped waiting for a lock.
     *
     * @param request the number of its request
     * @param claim what it asked for
     * @param atNanos the time on the machine's clock
     */
    record GivenUp(long request, Claim claim, long atNanos) {}

    final long id;
    /** The key of the session, which only its application knows; 0 if it has none. */
    final long key;
    final long generation;
    final long app;
    /** The application may know grants up to this index from the sidecar to which it was attached before. */
    final long sinceRevision;
    /** The held locks and leaderships, by {@link Ask#claim()}. */
    final TreeMap<String, Holding> holdings = new TreeMap<>();
    /**
     * The newest token that the application received here, by claim. The grant remains with the application
     * until a release succeeds: a release with a stale token is refused and changes nothing.
     */
    final TreeMap<String, Long> tokensTold = new TreeMap<>();
    /** Claims that ended without a request, and that the application does not know about yet. */
    final List<String> lost = new ArrayList<>();
    /** Locks for which the application stopped waiting, by claim. */
    final TreeMap<String, GivenUp> givenUp = new TreeMap<>();
    /** The id of a request that was already in the queue of its lock when the session came here, or 0. */
    long inheritedRequest;
    /** When the application last sent something, by the machine's clock. */
    long heardNanos;
    /** Whether {@link KeyOracle} has noted the key. */
    boolean keyIsKnown;

    AttachedSession(Reply.Attached reply, long app, long sinceRevision, long heardNanos) {
        this.id = reply.session();
        this.key = reply.key();
        this.generation = reply.attachGeneration();
        this.app = app;
        this.sinceRevision = sinceRevision;
        this.heardNanos = heardNanos;
    }
}
