package dev.synod.node.rpc;

import dev.synod.node.access.Caller;
import dev.synod.node.core.SharedLimit;
import dev.synod.state.Claimant;
import dev.synod.state.StateEvent;
import io.grpc.Attributes;
import io.grpc.Metadata;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The client that receives an answer. Answers contain the keys of the client's own sessions, so that it
 * recognizes them, and the numbers of all other sessions. The client's own sessions are those that are
 * attached over its connection. An agent has one connection for many applications, and identifies the
 * application in a header of each call. Only into the messages of watches does the agent put the keys itself,
 * so that applications can share them.
 */
public final class SessionKeyFilter {
    private static final Metadata.Key<String> APPLICATION =
            Metadata.Key.of("synod-application", Metadata.ASCII_STRING_MARSHALLER);

    private static final Attributes.Key<Boolean> SHARED = Attributes.Key.create("synod-shared");

    /** Attributes of a connection that many clients share, such as the connection of the HTTP API. */
    public static final Attributes OF_MANY = Attributes.newBuilder().set(SHARED, true).build();

    /** The only client of a connection. */
    private static final long ALONE = 0;

    /** Many clients share the connection and cannot be distinguished, so answers contain no session keys. */
    static final long MANY = -1;

    private final Connection connection;
    private final long application;

    private SessionKeyFilter(Connection connection, long application) {
        this.connection = connection;
        this.application = application;
    }

    /** The client of calls without the header. */
    static SessionKeyFilter of(Connection connection) {
        return new SessionKeyFilter(connection, ALONE);
    }

    /** All clients of a shared connection. */
    static SessionKeyFilter ofMany(Connection connection) {
        return new SessionKeyFilter(connection, MANY);
    }

    static boolean isShared(Attributes attributes) {
        return attributes.get(SHARED) != null;
    }

    /** The client of a call with these headers. */
    static SessionKeyFilter of(Connection connection, Metadata headers) {
        String named = headers.get(APPLICATION);
        return named == null ? connection.keyFilter() : new SessionKeyFilter(connection, number(named));
    }

    private static long number(String named) {
        try {
            return Long.parseLong(named);
        } catch (NumberFormatException e) {
            return MANY;
        }
    }

    /** Whether an agent has identified the application with this number. */
    public static boolean isBehindAgent(long application) {
        return application != ALONE && application != MANY;
    }

    /** The headers with which an agent identifies an application to a member. */
    public static Metadata headers(long application) {
        var headers = new Metadata();
        headers.put(APPLICATION, Long.toString(application));
        return headers;
    }

    /** This client in a {@link SharedLimit}: its proved name, its connection, and its application. */
    List<Object> client(Caller caller) {
        return List.of((caller.isNamed() ? caller : connection.peer()).key(), connection, application);
    }

    /** The number with which an agent identifies this client to members. */
    public long name() {
        return connection.name();
    }

    /**
     * The number with which an agent identifies the watches of this client to members. It is negative if
     * their messages may be shared: no session has such a number, so members show no keys, but still tell the
     * clients apart in their limits. That needs an agent that knows the keys, which it does not if the client
     * has attached a session by its number.
     */
    public long nameInWatches() {
        if (name() == MANY) {
            return MANY;
        }
        return connection.hasSessionWithoutKey() ? name() : MANY - name();
    }

    /** Notes at an agent that this client has opened a session, whose stream is yet to come. */
    public void opened(long session, long id) {
        connection.remember(session, application, id);
    }

    /**
     * Changes the number. An agent keeps the number of an application that reconnects, because members use it
     * to recognize the sessions of the application.
     */
    public void rename(long name) {
        connection.rename(name);
    }

    public Connection connection() {
        return connection;
    }

    /** The number of a session of this client, also in its {@link #nameInWatches watches}; 0 for none. */
    public long anySession() {
        return connection.anySessionOf(application < MANY ? MANY - application : application);
    }

    public long application() {
        return application;
    }

    /**
     * The id of a session in answers to this client: the key if the session is its own, otherwise the number.
     */
    public long shown(long session) {
        long own = own(session);
        return own == 0 ? session : own;
    }

    private long own(long session) {
        return session == 0 || application == MANY ? 0 : connection.idOf(session, application);
    }

    /** Whether one of these sessions belongs to this client. */
    public boolean hasAnyOf(Set<Long> sessions) {
        if (connection.hadSessions()) {
            for (long session : sessions) {
                if (own(session) != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The sessions that these events affect. */
    static Set<Long> sessionsOf(List<StateEvent> events) {
        Set<Long> sessions = new HashSet<>(2);
        events.forEach(event -> sessions.add(sessionOf(event)));
        return sessions;
    }

    private static long sessionOf(StateEvent event) {
        Claimant claimant = switch (event) {
            case StateEvent.LockQueued e -> e.waiter().claimant();
            case StateEvent.LockGranted e -> e.holder().claimant();
            case StateEvent.LockLeft e -> e.claimant();
            case StateEvent.CandidateQueued e -> e.candidate().claimant();
            case StateEvent.LeaderElected e -> e.leader().claimant();
            case StateEvent.LeaderProclaimed e -> e.leader().claimant();
            case StateEvent.ElectionLeft e -> e.claimant();
            case StateEvent.ValuePut e -> new Claimant(e.value().session(), "");
            default -> new Claimant(0, "");
        };
        return claimant.session();
    }
}
