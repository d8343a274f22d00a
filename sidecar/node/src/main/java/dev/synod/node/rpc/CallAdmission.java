package dev.synod.node.rpc;

import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.CallCheck;
import dev.synod.node.access.Caller;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.core.Turns;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of all calls of the coordination services. It counts calls, enforces the limits of each
 * connection and of the process, refuses new calls when the process is stopping, and reports exceptions of
 * handlers.
 */
final class CallAdmission {
    /** How often a stopping process checks whether it may exit. */
    private static final int DRAIN_CHECK_MILLIS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(CallAdmission.class);

    private final CallLimits limits;
    private final Access access;
    private final AuditLog audit;
    private final ScheduledExecutorService eventLoop;
    private final ByteBudget answers;
    private final Backlog backlog;
    private final PartialRequests requests;
    private final CallPlaces places;
    private final Turns turns;
    /** The memory for requests that wait for their first answer. */
    private final SharedLimit held;
    private final PublicCalls publicCalls;
    private final RefusedCalls refused = new RefusedCalls();
    /** The kind and check of each method, so that they are not looked up by name for each call. */
    private final IdentityHashMap<MethodDescriptor<?, ?>, Entry> methods = new IdentityHashMap<>();
    private final Set<OpenCall<?, ?>> open = new HashSet<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final Linger linger = new Linger();
    /** Connections with an open call. Agents count separately, so that they cannot shut out this pod. */
    private final SharedLimit applications;
    private final SharedLimit agents;
    /** The call that is being handled. */
    private @Nullable OpenCall<?, ?> current;
    private BiPredicate<Caller, DeleteValueRequest> ownKeys = (caller, deletion) -> false;
    private volatile CallObserver observer = CallObserver.NONE;
    private boolean draining;
    private boolean looking;

    /** The kind of a method, and the check of its calls. */
    private record Entry(CallKind kind, CallCheck check) {}

    CallAdmission(CallLimits limits, Access access, AuditLog audit, ScheduledExecutorService eventLoop) {
        this.limits = limits;
        this.access = access;
        this.audit = audit;
        this.eventLoop = eventLoop;
        this.answers = OpenCall.budget(limits.answerBytesMax());
        this.backlog = new Backlog(limits, this::current);
        var large = new RequestTurns(limits.turnBytesMax(), check -> {
            var _ = Uncaught.after(eventLoop, limits.unreadMax().toNanos() / RequestTurns.CHECKS_MAX, check);
        });
        this.requests = new PartialRequests(large, limits.requestBytesMax(), limits.unreadMax(), eventLoop);
        this.publicCalls = new PublicCalls(limits.agentsMax());
        this.places = new CallPlaces(limits);
        // Unlike execute, a timer lets the loop read its sockets first.
        this.turns = new Turns(System::nanoTime, slice -> {
            var _ = Uncaught.after(eventLoop, 0, slice);
        });
        this.held = new SharedLimit(limits.heldBytesMax());
        this.applications = new SharedLimit(limits.connectionsMax());
        this.agents = new SharedLimit(limits.agentsMax());
        RightsReview.<OpenCall<?, ?>>afterChanges(access, eventLoop, () -> open, OpenCall::checkRights);
        access.watchTokens(eventLoop);
    }

    /** The connection of a call that has not been accepted yet. */
    Connection connectionOf(ServerCall<?, ?> call) {
        return Connection.of(call.getAttributes(), limits);
    }

    /** Accepts or refuses a call of {@code caller}. */
    <Q, R> ServerCall.Listener<Q> enter(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next, Connection connection, Caller caller) {
        Entry method = methods.computeIfAbsent(call.getMethodDescriptor(), this::entry);
        CallKind kind = method.kind;
        SessionKeyFilter keyFilter = SessionKeyFilter.of(connection, headers);
        List<Object> client = keyFilter.client(caller);
        connection.enters();
        StatusRuntimeException wrong = wrong(call, kind, connection, client);
        if (wrong == null && kind == CallKind.PUBLIC) {
            return publicCalls.enter(call, connection.isOfAgent(), client,
                    () -> next.startCall(call, headers), why -> refuse(call, caller, why),
                    connection::leaves);
        }
        if (wrong == null) {
            var opened = new OpenCall<>(this, call, kind, keyFilter, client,
                    new Authorization(caller, method.check, audit, refused), next);
            wrong = places.take(opened);
            if (wrong == null) {
                connection.count(opened, 1);
                open.add(opened);
                return opened.begin(headers);
            }
        }
        connection.leaves();
        return refuse(call, caller, wrong);
    }

    private Entry entry(MethodDescriptor<?, ?> descriptor) {
        Method method = Methods.of(descriptor);
        return new Entry(method.kind(), method.check(access));
    }

    /** The reason why a connection may not have another call of that kind; null if it may. */
    private @Nullable StatusRuntimeException wrong(ServerCall<?, ?> call, CallKind kind,
            Connection connection,
            List<Object> client) {
        if (kind == CallKind.RELEASE) {
            return null;
        }
        if (!connection.takePlace(connection.isOfAgent() ? agents : applications, client, kind)) {
            return connection.isOfAgent()
                    ? Errors.tooManyAgents(limits.agentsMax())
                    : Errors.tooManyConnections(limits.connectionsMax());
        }
        return draining && kind != CallKind.PUBLIC ? Errors.draining() : connection.wrong(call, kind);
    }

    <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Caller caller, StatusRuntimeException why) {
        refused.ended(caller, why.getStatus().getCode());
        call.close(why.getStatus(), trailers(why));
        return new ServerCall.Listener<>() {};
    }

    static Metadata trailers(StatusRuntimeException why) {
        Metadata trailers = why.getTrailers();
        return trailers == null ? new Metadata() : trailers;
    }

    /** Sets the call that is being handled, and returns the previous one. */
    @Nullable
    OpenCall<?, ?> handles(@Nullable OpenCall<?, ?> next) {
        OpenCall<?, ?> before = current;
        current = next;
        return before;
    }

    /** The call that is being handled. */
    OpenCall<?, ?> current() {
        if (current == null) {
            throw new IllegalStateException("every call passes the gate");
        }
        return current;
    }

    /** Without names, all clients have the same one, and their namespaces tell the teams apart. */
    Turns.Turn turn(List<Object> client, String namespace) {
        return turns.of(List.of(client.getFirst(), namespace.isEmpty() ? "default" : namespace,
                client.subList(1, client.size())));
    }

    Access access() {
        return access;
    }

    /** See {@link CommonApi#allowDeletions}. */
    void allowDeletions(BiPredicate<Caller, DeleteValueRequest> ofOwnKeys) {
        ownKeys = ofOwnKeys;
    }

    boolean deletesOwnKey(Caller caller, DeleteValueRequest deletion) {
        return ownKeys.test(caller, deletion);
    }

    /** Runs a task after the current one. */
    void later(Runnable task) {
        var _ = Uncaught.after(eventLoop, 0, task);
    }

    RefusedCalls refused() {
        return refused;
    }

    void observeCalls(CallObserver next) {
        observer = next;
    }

    CallObserver observer() {
        return observer;
    }

    ByteBudget answers() {
        return answers;
    }

    PartialRequests requests() {
        return requests;
    }

    SharedLimit held() {
        return held;
    }

    Backlog backlog() {
        return backlog;
    }

    /** Called when an answer has to wait: cancels calls whose answers have been unread for too long. */
    void lookForUnread() {
        if (looking || !answers.isShort()) {
            return;
        }
        looking = true;
        eventLoop.schedule(() -> {
            looking = false;
            if (answers.isShort()) {
                cutUnread();
            }
            lookForUnread();
        }, limits.unreadMax().toNanos() / ByteBudget.STALL_CHECKS, TimeUnit.NANOSECONDS);
    }

    private void cutUnread() {
        long nowNanos = System.nanoTime();
        long patienceNanos = limits.unreadMax().toNanos();
        Set<Connection> of = new HashSet<>();
        open.forEach(call -> of.add(call.connection()));
        of.removeIf(connection -> !answers.mustMakeWay(connection.share(), nowNanos, patienceNanos));
        List<OpenCall<?, ?>> unread = open.stream().filter(call -> of.contains(call.connection())).toList();
        int cut = 0;
        // Waiting calls come first, because they would use the memory that the others return.
        for (OpenCall<?, ?> call : unread) {
            cut += call.refuseWaiting() ? 1 : 0;
        }
        for (OpenCall<?, ?> call : unread) {
            cut += call.discardUnread() ? 1 : 0;
        }
        if (cut > 0) {
            LOG.warn("""
                    {} calls of {} connections were cancelled: their clients have read too little for {} ms, \
                    and other clients need the memory""",
                    cut, of.size(), limits.unreadMax().toMillis());
        }
    }

    CallPlaces places() {
        return places;
    }

    int openCalls() {
        return open.size();
    }

    boolean isDraining() {
        return draining;
    }

    /** See {@link CommonApi#ending}. */
    void ending() {
        List.copyOf(open).forEach(OpenCall::breakOff);
    }

    Linger linger() {
        return linger;
    }

    /** See {@link CommonApi#drain}. */
    CompletableFuture<Void> drain(BooleanSupplier hasSessions) {
        if (!draining) {
            draining = true;
            linger.outlast(Duration.ZERO);
            List<OpenCall<?, ?>> present = List.copyOf(open);
            for (OpenCall<?, ?> call : present) {
                if (call.kind().isWatch()) {
                    call.giveUp(call.kind() == CallKind.WATCH ? Errors.draining() : Errors.campaignDrained());
                }
            }
            checkDrained(present.stream().filter(call -> !call.kind().mayLast()).toList(), hasSessions);
        }
        return drained;
    }

    /**
     * Later calls do not extend the wait: without a quorum, their clients would repeat them without end. An
     * agent that is still connected may have sent a call, and could not know whether it has arrived.
     */
    private void checkDrained(List<? extends OpenCall<?, ?>> underWay, BooleanSupplier hasSessions) {
        if (open.isEmpty() && agents.used() == 0 && !hasSessions.getAsBoolean()
                || linger.isOver() && underWay.stream().noneMatch(open::contains)) {
            drained.complete(null);
        } else {
            eventLoop.schedule(() -> checkDrained(underWay, hasSessions), DRAIN_CHECK_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Removes a call that has ended. */
    void left(OpenCall<?, ?> call) {
        call.connection().count(call, -1);
        call.connection().leaves();
        open.remove(call);
    }
}
