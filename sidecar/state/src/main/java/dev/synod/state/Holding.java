package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Something that a session holds or waits for, and that ends with the session.
 *
 * @param kind what it is
 * @param name the name of the lock or election, or the key
 * @param owner the owner or candidate within the session; empty for a key
 * @param token the fencing token, or the revision of the last put of a key; 0 for a place in a queue
 */
public record Holding(Kind kind, String name, String owner, long token) {
    /** The kinds of holdings. */
    public enum Kind {
        LOCK, ELECTION, KEY
    }

    /** See {@link StateMachine#holdings}. */
    static List<Holding> find(Locks locks, Elections elections, Values values, long session,
            BiPredicate<Kind, String> wanted, int limit) {
        List<Holding> found = new ArrayList<>();
        locks.addHoldings(session, name -> wanted.test(Kind.LOCK, name), limit, found);
        elections.addHoldings(session, name -> wanted.test(Kind.ELECTION, name), limit, found);
        values.addHoldings(session, key -> wanted.test(Kind.KEY, key), limit, found);
        return found;
    }

    /** The command that ends a place in a queue of {@code session}. */
    public Command withdrawal(long session) {
        Request request = Request.unremembered(session);
        return switch (kind) {
            case LOCK -> new Command.CancelLock(request, name, owner);
            case ELECTION -> new Command.Resign(request, name, owner);
            case KEY -> throw new IllegalStateException("a key has no queue");
        };
    }
}
