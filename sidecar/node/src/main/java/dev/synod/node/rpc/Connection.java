package dev.synod.node.rpc;

import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.node.access.Caller;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.SharedLimit;
import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open sessions and calls of one connection. The limits of an agent's connection apply to each of its
 * applications: the agent counts their calls, and the member their sessions.
 */
public final class Connection {
    private static final Attributes.Key<Connection> ATTRIBUTE = Attributes.Key.create("synod-connection");
    private static final Attributes.Key<Boolean> OF_AGENT = Attributes.Key.create("synod-of-agent");

    /** Marks all connections of a server as those of agents. It must come before {@link #filter}. */
    static final ServerTransportFilter OF_AGENTS = new ServerTransportFilter() {
        @Override
        public Attributes transportReady(Attributes attributes) {
            return attributes.toBuilder().set(OF_AGENT, true).build();
        }
    };

    private static final AtomicLong NAMES = new AtomicLong();
    private static final int FORMER_MAX = 64;
    private static final int SEARCHED_MAX = 256;

    private final CallLimits limits;
    private final Caller peer;
    private final boolean isOfAgent;
    private final boolean isShared;
    private final @Nullable ApplicationSocket socket;
    /** Closes the connection of an agent; null for others. */
    private final @Nullable Runnable close;
    private final ByteBudget.Share share = new ByteBudget.Share();
    /** Its sessions by number. Those of the HTTP API can be thousands. */
    private final Map<Long, Session> sessions = new HashMap<>();
    /** Sessions that were attached over it recently: a watch still has to report the end of their claims. */
    private final ArrayDeque<Former> former = new ArrayDeque<>();
    private final SessionKeyFilter keyFilter;
    private final StreamedCalls streamed;
    /** Sessions that were requested, until the member has answered. */
    private final Set<Session> requested = new HashSet<>();
    /** The numbers of its open calls that last. */
    private final Map<Room, Integer> lasting = new HashMap<>(2);
    /** Its place among the connections with open calls. */
    private SharedLimit.@Nullable Use place;
    private long name;
    private int calls;
    private boolean hasEnded;

    /** A session that is attached over a connection. */
    public interface Session {
        /** The number of the session. */
        long number();

        /** The id that its client uses: its key, or its number if it has no key. */
        long id();

        /** The {@link SessionKeyFilter#application} of its client. */
        long application();

        /**
         * A heartbeat has arrived beside the stream with this generation. Only members get such heartbeats.
         *
         * @param received the number of messages of the stream that its client had received
         * @param beside sends the reply beside the stream, or returns false
         */
        default void heartbeat(long generation, long sequence, long received,
                Predicate<AttachSessionResponse> beside) {}

        /** The connection has ended. */
        void connectionEnded();
    }

    /**
     * Each method has its own limit, so that watches cannot keep a campaign out. The calls that this process
     * makes for holds count apart from those of the client.
     */
    private record Room(MethodDescriptor<?, ?> method, boolean isOfHolds) {
        static Room of(ServerCall<?, ?> call) {
            return new Room(call.getMethodDescriptor(), LocalClient.of(call.getAttributes()) != null);
        }
    }

    /** A session that is no longer attached over this connection, with the id that its client has. */
    private record Former(long session, long application, long id) {}

    Connection(CallLimits limits, Caller peer) {
        this(limits, peer, Attributes.EMPTY, null);
    }

    private Connection(CallLimits limits, Caller peer, Attributes attributes,
            @Nullable ApplicationSocket socket) {
        this.isShared = SessionKeyFilter.isShared(attributes);
        this.isOfAgent = isOfAgent(attributes);
        this.limits = limits;
        this.peer = peer;
        this.socket = socket;
        this.close = PeerPlaces.closer(attributes);
        this.keyFilter = isShared ? SessionKeyFilter.ofMany(this) : SessionKeyFilter.of(this);
        this.name = isShared ? SessionKeyFilter.MANY : NAMES.incrementAndGet();
        this.streamed = new StreamedCalls(limits.callsOfConnectionMax());
        if (socket != null) {
            socket.onPartOfAnswerSent(share::progress);
        }
    }

    /**
     * Adds a {@link Connection} to every connection. Its sessions are notified when it ends.
     */
    static ServerTransportFilter filter(CallLimits limits) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                var connection = new Connection(limits, ClientIdentity.of(attributes),
                        attributes, ApplicationSocket.of(attributes));
                return attributes.toBuilder().set(ATTRIBUTE, connection).build();
            }

            @Override
            public void transportTerminated(@Nullable Attributes attributes) {
                // There is no connection if the TLS handshake failed.
                Connection connection = attributes == null ? null : attributes.get(ATTRIBUTE);
                if (connection != null) {
                    connection.hasEnded = true;
                    List<Session> rest = new ArrayList<>(connection.sessions.values());
                    rest.forEach(Session::connectionEnded);
                }
            }
        };
    }

    /** The connection in the {@code attributes} of a call; a new one for a call without. */
    static Connection of(Attributes attributes, CallLimits limits) {
        Connection connection = attributes.get(ATTRIBUTE);
        return connection == null ? new Connection(limits, Caller.UNKNOWN) : connection;
    }

    /** The session with this number; null unless it is attached over the connection with these attributes. */
    public static @Nullable Session session(Attributes attributes, long number) {
        Connection connection = attributes.get(ATTRIBUTE);
        return connection == null ? null : connection.sessions.get(number);
    }

    static boolean isOfAgent(Attributes attributes) {
        return attributes.get(OF_AGENT) != null;
    }

    /** Whether an agent is at the other end. */
    public boolean isOfAgent() {
        return isOfAgent;
    }

    /** Whether it is closed. This is known before its calls are cancelled. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Whether it stands for many connections, whose clients cannot be told apart. */
    boolean isShared() {
        return isShared;
    }

    /** The client, as far as the connection itself proves it. */
    public Caller peer() {
        return peer;
    }

    /** Null unless an application has opened the connection. */
    @Nullable
    ApplicationSocket socket() {
        return socket;
    }

    /** The client of calls that do not name an application. */
    SessionKeyFilter keyFilter() {
        return keyFilter;
    }

    /** See {@link SessionKeyFilter#name}. */
    long name() {
        return name;
    }

    /** See {@link SessionKeyFilter#rename}. */
    void rename(long before) {
        if (name != SessionKeyFilter.MANY) {
            name = before;
        }
    }

    /** The id that {@code application} uses for its session with that number; 0 if it has no such session. */
    long idOf(long session, long application) {
        Session attached = sessions.get(session);
        if (attached != null && attached.application() == application) {
            return attached.id();
        }
        for (Former own : former) {
            if (own.session == session && own.application == application) {
                return own.id;
            }
        }
        return 0;
    }

    /** The number of a session of an application; 0 if it has none among the first ones. */
    long anySessionOf(long application) {
        return sessions.values().stream().limit(SEARCHED_MAX).filter(it -> it.application() == application)
                .mapToLong(Session::number).findFirst().orElse(0);
    }

    /** Whether the id of an attached session is only its number. */
    boolean hasSessionWithoutKey() {
        return sessions.values().stream().anyMatch(session -> session.id() == session.number());
    }

    /** Whether a session is attached over this connection, or was. */
    boolean hadSessions() {
        return !sessions.isEmpty() || !former.isEmpty();
    }

    /** Its calls that share streams. */
    StreamedCalls streamed() {
        return streamed;
    }

    /** The memory that its unsent answers take. */
    ByteBudget.Share share() {
        return share;
    }

    /** Takes a place among the connections with open calls, unless it has one. */
    boolean takePlace(SharedLimit connections, List<Object> client, CallKind first) {
        if (place == null) {
            // Each watch over HTTP has a connection of its own, so kinds are compared over all connections of
            // a name. The place of an application never makes way, because that would cost it its locks. An
            // agent takes its sessions to another member.
            SharedLimit.Use wanted = connections.use(client.subList(0, 1), isOfAgent ? "" : first, close);
            place = wanted.take(1) ? wanted : null;
        }
        return place != null;
    }

    /** Counts a call of any service. */
    void enters() {
        calls++;
    }

    /** Removes a call that has ended, or was refused. */
    void leaves() {
        if (--calls == 0 && place != null) {
            place.release();
            place = null;
        }
    }

    /** The error if the connection may not have another call of that kind; null if it may. */
    @Nullable
    StatusRuntimeException wrong(ServerCall<?, ?> call, CallKind kind) {
        if (!counts(kind)) {
            return null;
        }
        Room room = Room.of(call);
        int open = lasting.getOrDefault(room, 0);
        if (kind.isWatch() && open >= limits.watchesMax()) {
            return Errors.connectionLimit("calls of " + room.method.getBareMethodName(), limits.watchesMax());
        }
        // Holds have limits of their own.
        if (kind == CallKind.ACQUIRE && !room.isOfHolds && open >= limits.waitsMax()) {
            return Errors.connectionLimit("calls that wait for locks", limits.waitsMax());
        }
        return null;
    }

    /** Counts a call that begins (1) or ends (-1). */
    void count(OpenCall<?, ?> call, int change) {
        if (counts(call.kind())) {
            lasting.merge(Room.of(call), change, Integer::sum);
        }
    }

    private boolean counts(CallKind kind) {
        return !isOfAgent && (kind.isWatch() || kind == CallKind.ACQUIRE);
    }

    /**
     * Counts a requested session until {@link #asked}. Ends the call if the connection may not have another
     * session.
     *
     * @param ofHttp how many sessions of the HTTP API the member has over all connections
     */
    public void asksForSession(Session session, int ofHttp) {
        if (!isOfHttp(session)) {
            if (isFull(session)) {
                throw Errors.connectionLimit("sessions", limits.sessionsMax());
            }
        } else if (ofHttp >= CallLimits.HTTP_SESSIONS_MAX && isFull(session)) {
            throw Errors.httpSessionsLimit();
        }
        requested.add(session);
    }

    /** Whether a session belongs to the HTTP API of this process, or to that of an agent. */
    public boolean isOfHttp(Session session) {
        return isShared || isOfAgent && session.application() == SessionKeyFilter.MANY;
    }

    private boolean isFull(Session wanted) {
        return Stream.concat(sessions.values().stream(), requested.stream())
                .filter(other -> !isOfAgent || other.application() == wanted.application())
                .limit(limits.sessionsMax()).count() == limits.sessionsMax();
    }

    /** Ends the request for a session, which has succeeded or failed. */
    public void asked(Session session) {
        requested.remove(session);
    }

    public void add(Session session) {
        sessions.put(session.number(), session);
    }

    public void remove(Session session) {
        if (sessions.remove(session.number(), session)) {
            remember(session.number(), session.application(), session.id());
        }
    }

    /** Lets {@link #idOf} find a session that is not attached, until many later ones have replaced it. */
    void remember(long session, long application, long id) {
        if (former.size() == FORMER_MAX) {
            former.remove();
        }
        former.add(new Former(session, application, id));
    }
}
