package dev.synod.node.rpc;

import dev.synod.claim.PodStanding;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.Caller;
import dev.synod.node.core.Turns;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The common part of the APIs of members and agents: limits, identification of clients, health and
 * reflection.
 */
public final class CommonApi {
    private final CallLimits limits;
    private final ScheduledExecutorService eventLoop;
    private final BooleanSupplier ready;
    private final CallAdmission gate;
    private final Callers callers;
    private final Access access;
    private final AuditLog audit;
    private final HealthReport health = new HealthReport();
    private final ServerTransportFilter filter;
    private final PodStanding standing = new PodStanding(System::nanoTime);
    private final CopyCheck copyCheck = new CopyCheck(standing);

    /**
     * Creates the common part of an API.
     *
     * @param ready whether the process can serve clients
     * @param eventLoop the event loop on which all calls run
     */
    public CommonApi(ApiSettings settings, BooleanSupplier ready, ScheduledExecutorService eventLoop) {
        this.limits = settings.limits();
        this.eventLoop = eventLoop;
        this.ready = ready;
        this.access = settings.access();
        this.audit = new AuditLog(eventLoop);
        this.gate = new CallAdmission(settings.limits(), settings.access(), audit, eventLoop);
        this.callers = new Callers(settings.access());
        this.filter = Connection.filter(settings.limits());
        readinessChanged();
    }

    /** The health and reflection services. */
    public List<ServerServiceDefinition> services() {
        return List.of(health.service().bindService(), ProtoReflectionServiceV1.newInstance().bindService(),
                reflectionOfBefore());
    }

    /** The previous version of the reflection service, for old clients. */
    @SuppressWarnings("deprecation")
    private static ServerServiceDefinition reflectionOfBefore() {
        return ProtoReflectionService.newInstance().bindService();
    }

    /** The clients and their rights, for front ends whose requests are no calls of this API. */
    public Access access() {
        return access;
    }

    /** Accepts the deletions that the access rules deny if {@code ofOwnKeys} is true for them. */
    public void allowDeletions(BiPredicate<Caller, DeleteValueRequest> ofOwnKeys) {
        gate.allowDeletions(ofOwnKeys);
    }

    /** The standing of the pod of this sidecar. Use it on the event loop. */
    public PodStanding standing() {
        return standing;
    }

    /** The service of elections, in which a copy of a pod cannot campaign. */
    public ServerServiceDefinition withoutCopies(ServerServiceDefinition elections) {
        return ServerInterceptors.intercept(elections, copyCheck);
    }

    /** Passes a change of the {@link #standing} to the open campaigns. Call it on the event loop. */
    public void standingChanged() {
        copyCheck.standingChanged();
    }

    /** The audit log of all front ends. */
    public AuditLog audit() {
        return audit;
    }

    /** Sets the observer of calls, before the ports open. */
    public void observeCalls(CallObserver observer) {
        gate.observeCalls(observer);
    }

    /** The calls that ended with an error. */
    public RefusedCalls refused() {
        return gate.refused();
    }

    /** The limits for clients. */
    CallLimits limits() {
        return limits;
    }

    /** The service for streams of calls to {@code services}, which must have their interceptors. */
    ServerServiceDefinition callStreams(List<ServerServiceDefinition> services) {
        return CallStreams.of(services, limits, eventLoop);
    }

    /** See {@link ServedApi#interceptors}. */
    public List<ServerInterceptor> interceptors(ServedApi.Trust trust) {
        return List.of(new CallerCheck(callers, trust, gate, audit));
    }

    /** See {@link ServedApi#refusal}. */
    public @Nullable StatusRuntimeException refusal(Metadata headers, String request) {
        try {
            callers.of(ServedApi.Trust.TOKEN, headers, Caller.UNKNOWN);
            return null;
        } catch (StatusRuntimeException refusal) {
            audit.refused(Caller.UNKNOWN.shownName(), request, "", refusal.getStatus().getCode().name());
            return refusal;
        }
    }

    /** Counts the bytes of partly received requests. */
    PartialRequests partialRequests() {
        return gate.requests();
    }

    /**
     * Creates the limits of the port for members and agents.
     *
     * @param connections finds the open connection from an address
     * @param close closes a connection at once, with all its calls
     */
    public PeerPlaces peerPlaces(Function<SocketAddress, @Nullable Channel> connections,
            Consumer<Channel> close) {
        return new PeerPlaces(limits.peersMax(), gate, connections, close);
    }

    /** See {@link ServedApi#transportFilter}. */
    public ServerTransportFilter transportFilter() {
        return filter;
    }

    /** The messages that wait for slow clients. */
    public Backlog backlog() {
        return gate.backlog();
    }

    /** The client of the call that is being handled. */
    public SessionKeyFilter keyFilter() {
        return gate.current().keyFilter();
    }

    /** The turn of the call that is being handled. */
    public CallTurn turn() {
        return gate.current();
    }

    /** A turn for work that the process does for a client outside its calls. */
    Turns.Turn turn(Attributes connection, Metadata headers, Caller caller, String namespace) {
        return gate.turn(SessionKeyFilter.of(Connection.of(connection, limits), headers).client(caller),
                namespace);
    }

    long unsentBytes() {
        return gate.answers().bytes();
    }

    /** Whether the process can serve clients and is not stopping. */
    public boolean isReady() {
        return !gate.isDraining() && ready.getAsBoolean();
    }

    /** Whether new calls are refused because the process is stopping. */
    public boolean isDraining() {
        return gate.isDraining();
    }

    /**
     * Ends all calls before the process closes its connections, so that clients repeat them at another
     * process.
     */
    public void ending() {
        gate.ending();
    }

    /** The number of open calls. */
    public int openCalls() {
        return gate.openCalls();
    }

    /** Whether a member with this number of agents may have used half of a limit for agents or calls. */
    public boolean isCrowded(int agents) {
        long calls = openCalls() - gate.places().watchesOfJobs(); // jobs can do without these
        return 2 * agents > limits.agentsMax() || 2 * calls > limits.callsOfKindMax();
    }

    /** See {@link ServedApi#readinessChanged}. */
    public void readinessChanged() {
        health.ready(isReady());
    }

    /** How long {@link #drain} waits for sessions. */
    public Linger linger() {
        return gate.linger();
    }

    /**
     * See {@link ServedApi#drain}. Does not notify sessions.
     *
     * @param hasSessions whether this process renews a session, or is ending one
     */
    public CompletableFuture<Void> drain(BooleanSupplier hasSessions) {
        CompletableFuture<Void> empty = gate.drain(hasSessions);
        readinessChanged();
        return empty;
    }
}
