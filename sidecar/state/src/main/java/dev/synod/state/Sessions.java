package dev.synod.state;

import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Ballot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The existing sessions, and the term of the leader that may expire them. */
final class Sessions {
    private final Ledger ledger;
    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    /** The numbers of sessions by {@link SessionKey}, derived from {@link #sessions}. */
    private final TreeMap<Long, Long> byKey = new TreeMap<>();
    private long next = 1;
    private long firstWithKey = Long.MAX_VALUE;
    private Ballot term = Ballot.BOTTOM;

    Sessions(Ledger ledger) {
        this.ledger = ledger;
    }

    /** Finds a session; null if it does not exist or has ended. */
    @Nullable
    Session find(long id) {
        return sessions.get(id);
    }

    List<Session> all() {
        return new ArrayList<>(sessions.values());
    }

    /** The number of the session with this key; 0 if there is none. */
    long withKey(long key) {
        return byKey.getOrDefault(key, 0L);
    }

    /** The number of the first session that has a key; {@link Long#MAX_VALUE} at level 1. */
    long firstWithKey() {
        return firstWithKey;
    }

    /**
     * Gives a key to every session that is opened from now on. Existing sessions keep using their numbers,
     * because their clients know no key.
     */
    void beginKeys() {
        if (firstWithKey == Long.MAX_VALUE) {
            firstWithKey = next;
        }
    }

    private long keyOf(Session session) {
        return session.id() < firstWithKey ? 0 : SessionKey.of(session.secretHash(), session.id());
    }

    /** The number of the next session. */
    long next() {
        return next;
    }

    /** The term of the last established leader. */
    Ballot term() {
        return term;
    }

    /** The refusal of a command for a session that does not exist; null if the session exists. */
    Reply.@Nullable Refused refusalOf(long id) {
        return sessions.containsKey(id) ? null : goneOrNeverThere(id);
    }

    private Reply.Refused goneOrNeverThere(long id) {
        return id > 0 && id < next
                ? new Reply.Refused(Refusal.SESSION_ENDED,
                        "session " + id
                                + " was closed or has expired, and all it owned is gone; open another")
                : new Reply.Refused(Refusal.SESSION_NOT_FOUND, "session " + id + " was never opened here");
    }

    Reply open(Command.OpenSession command) {
        long id = next++;
        var session = new Session(id, command.ttlMillis(), command.identity(), command.labels(),
                command.secretHash(), 1, 0);
        put(session);
        return attached(session, enterKey(session));
    }

    Reply attach(Command.AttachSession command) {
        Session session = find(command.session());
        if (session == null) {
            return goneOrNeverThere(command.session());
        }
        if (!session.secretHash().equals(command.secretHash())) {
            return new Reply.Refused(Refusal.SECRET_WRONG,
                    "session " + command.session() + " was opened with another secret");
        }
        Session attached = session.attached();
        replace(session, attached);
        return attached(attached, keyOf(attached));
    }

    private long enterKey(Session session) {
        long key = keyOf(session);
        if (key != 0) {
            byKey.put(key, session.id());
        }
        return key;
    }

    private Reply attached(Session session, long key) {
        ledger.report(
                new StateEvent.SessionAttached(session.id(), session.attachGeneration(),
                        session.ttlMillis()));
        return new Reply.Attached(session.id(), session.attachGeneration(), session.ttlMillis(), key);
    }

    Reply establish(Ballot leader) {
        boolean later = leader.compareTo(term) > 0;
        if (later) {
            term = leader;
        }
        return new Reply.Done(later);
    }

    /** Whether an expiry is still valid: the session was not attached since, and there is no newer leader. */
    boolean isCurrent(Command.ExpireSession command) {
        Session session = find(command.session());
        return session != null
                && session.attachGeneration() == command.attachGeneration()
                && term.equals(command.term());
    }

    /** Records that the client has received the replies to all requests below {@code request}. */
    void acknowledge(Session session, long request) {
        replace(session, session.acknowledgedBelow(request));
    }

    void end(long id, Cause cause) {
        Session session = sessions.remove(id);
        if (session == null) {
            throw new IllegalArgumentException("session " + id + " has ended before");
        }
        byKey.remove(keyOf(session));
        ledger.remove(new Element.OfSession(session));
        ledger.report(new StateEvent.SessionEnded(id, cause));
    }

    /**
     * Increases the session numbers and resets the term. Existing sessions continue until their TTLs expire.
     */
    void beginEra() {
        next += Command.NewEra.LEAP;
        term = Ballot.BOTTOM;
    }

    private void replace(Session before, Session after) {
        ledger.remove(new Element.OfSession(before));
        put(after);
    }

    private void put(Session session) {
        sessions.put(session.id(), session);
        ledger.add(new Element.OfSession(session));
    }

    void restore(Element.Header header) {
        next = header.nextSession();
        firstWithKey = header.firstWithKey();
        term = header.term();
    }

    void restore(Element.OfSession element) {
        Session session = element.session();
        if (session.id() <= 0 || session.id() >= next) {
            throw new MalformedException("a session that was never opened");
        }
        put(session);
        long _ = enterKey(session);
    }

    void forEach(Consumer<Element> sink) {
        for (Session session : sessions.values()) {
            sink.accept(new Element.OfSession(session));
        }
    }
}
