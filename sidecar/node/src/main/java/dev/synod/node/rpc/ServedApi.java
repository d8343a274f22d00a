package dev.synod.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The native API of a member or of an agent. Several servers may serve it. They must run all calls on the
 * event loop of the API, with {@code directExecutor} and no other loop.
 */
public interface ServedApi {
    /** How clients prove that they may call. */
    enum Trust {
        /** The token, if one is configured: for loopback, which all containers of the pod share. */
        TOKEN,
        /** The connection itself: for ports with mutual TLS, whose server checks the role. */
        CONNECTION,
        /** Nothing: for the port of the probes, which reports only leaders. */
        PROBE
    }

    /** The part that members and agents have in common. */
    CommonApi common();

    /** All services: coordination, health and reflection. */
    List<ServerServiceDefinition> services();

    /** The service that carries calls to the coordination services over one stream. */
    default ServerServiceDefinition callStreams(Trust trust) {
        return common().callStreams(services().stream()
                .map(service -> ServerInterceptors.intercept(ReadableRequests.of(service),
                        interceptors(trust)))
                .toList());
    }

    /** The interceptors, in the order for {@link ServerBuilder#intercept}. */
    default List<ServerInterceptor> interceptors(Trust trust) {
        return common().interceptors(trust);
    }

    /** Counts the calls and sessions of each connection. */
    default ServerTransportFilter transportFilter() {
        return common().transportFilter();
    }

    /** The limits for clients. */
    default CallLimits limits() {
        return common().limits();
    }

    /**
     * Unsent bytes of answers of all connections. Any thread may call it; the value may be slightly outdated.
     */
    default long unsentBytes() {
        return common().unsentBytes();
    }

    /** The sessions whose applications are attached to this process. */
    LocalSessions sessions();

    /**
     * The reason why an HTTP request on loopback is refused; null if its client is known.
     *
     * @param request the request as the audit log shows it, for example {@code GET /v1/status}
     */
    default @Nullable StatusRuntimeException refusal(Metadata headers, String request) {
        return common().refusal(headers, request);
    }

    /** The status of this process; completed on the event loop, never exceptionally. */
    CompletableFuture<SidecarStatus> status();

    /**
     * Checks whether the process is ready, and reports a change. Call it on the event loop at each change, or
     * every second.
     */
    void readinessChanged();

    /**
     * Refuses new calls with the status UNAVAILABLE and the reason DRAINING, ends watches and campaigns with
     * the same status, reports {@code ready} as NOT_SERVING, and notifies every attached session. Unary calls
     * and session streams continue, and calls that give up a claim or a session are still accepted. Call it
     * on the event loop; a second call changes nothing.
     *
     * @param stopsWithin the remaining time that is reported to sessions
     * @return completed on the event loop when no call and no session is left, or when the short calls have
     *     ended and the {@link Linger} is over; limit the time to wait for it, because an application can
     *     keep its calls open forever
     */
    CompletableFuture<Void> drain(Duration stopsWithin);

    /** Adds the services, interceptors and limits to a server without TLS. */
    default void serveBy(NettyServerBuilder server, Trust trust) {
        ApplicationSocket.on(server, common().partialRequests());
        server.directExecutor().maxInboundMessageSize(ApiSettings.REQUEST_BYTES_MAX)
                .maxConcurrentCallsPerConnection(limits().callsOfConnectionMax())
                .addTransportFilter(transportFilter()).addStreamTracerFactory(common().partialRequests());
        services().forEach(service -> server.addService(ReadableRequests.of(service)));
        server.addService(ReadableRequests.of(callStreams(trust)));
        interceptors(trust).forEach(server::intercept);
    }

    /**
     * Adds the services to a server for agents. One connection carries the calls of many applications, so it
     * gets none of the limits that one of them could reach for all.
     *
     * @param checked adds the check of the client's role to a service
     */
    default void serveAgentsBy(NettyServerBuilder server, UnaryOperator<ServerServiceDefinition> checked) {
        // The gate refuses calls long before this number is open, so that heartbeats never wait for a stream.
        server.directExecutor().maxConcurrentCallsPerConnection(2 * limits().callsMax())
                .maxRstFramesPerWindow(Integer.MAX_VALUE, 1)
                .addTransportFilter(Connection.OF_AGENTS).addTransportFilter(transportFilter())
                .addStreamTracerFactory(common().partialRequests());
        services().forEach(service -> server.addService(checked.apply(
                ServerInterceptors.intercept(ReadableRequests.of(service), interceptors(Trust.CONNECTION)))));
    }
}
