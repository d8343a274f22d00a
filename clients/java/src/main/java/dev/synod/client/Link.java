package dev.synod.client;

import dev.synod.api.AgentStartup;
import dev.synod.api.ClientSockets;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the sidecar. It sends each call once. With several endpoints, it uses one of them, and
 * changes to the next when that one cannot be reached, does not answer, or stops.
 */
final class Link implements AutoCloseable {
    /**
     * The largest message, as for an agent. The first message of a watch that continues after a break can
     * hold many missed changes. With gRPC's limit of 4 MiB, it would be refused each time, and the watch
     * would end.
     */
    static final int MESSAGE_BYTES_MAX = 20 << 20;

    private static final long CLOSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** When a stream for calls that broke is opened again, if the connection still exists. */
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long the connection to one of several endpoints may take. */
    private static final long CONNECT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final List<Supplier<ManagedChannel>> endpoints;
    private final boolean ownsChannels;
    private final @Nullable Bearer token;
    private final Loop loop;
    private final Time time;
    private final OpenCalls open = new OpenCalls();
    private final OpenCalls services = new OpenCalls();
    private final Witnesses witnesses = new Witnesses();
    private volatile Startup startup = new Startup(AgentStartup.OVER);
    private int endpoint;
    private volatile Connection current;
    /** The previous connection. Its calls continue until the next one has taken over. */
    private @Nullable Connection left;
    /**
     * The connection over which the session was last attached. It stays open until the session is attached
     * elsewhere, however many endpoints are tried: a sidecar whose client closes its Unix socket soon ends
     * the session.
     */
    private @Nullable Connection home;
    private boolean closed;

    /** A connection to one endpoint: the gRPC channel, and the channel for stubs, which adds the token. */
    private static final class Connection {
        private final ManagedChannel managed;
        private final Channel channel;
        /** The stream for short calls, while a session is attached over this connection. */
        private volatile @Nullable CallStream calls;
        /** Earlier streams, which may still have open calls. */
        private final List<CallStream> retired = new ArrayList<>();

        Connection(ManagedChannel managed, Channel channel) {
            this.managed = managed;
            this.channel = channel;
        }
    }

    /**
     * Connects to the first endpoint.
     *
     * @param ownsChannels false for a channel of the application. Its interceptors expect to see each call,
     *     so short calls do not share a stream
     */
    Link(List<Supplier<ManagedChannel>> endpoints, boolean ownsChannels, @Nullable Bearer token, Loop loop,
            Time time) {
        this.endpoints = List.copyOf(endpoints);
        this.ownsChannels = ownsChannels;
        this.token = token;
        this.loop = loop;
        this.time = time;
        Connection first = connection();
        current = first;
        loop.execute(() -> watch(first));
    }

    private Connection connection() {
        ManagedChannel managed = endpoints.get(endpoint).get();
        // An agent may then interrupt waits and watches to move to a nearer member.
        var resumes = new Metadata();
        resumes.put(Metadata.Key.of("synod-resumes", Metadata.ASCII_STRING_MARSHALLER), "true");
        Channel channel =
                ClientInterceptors.intercept(managed, MetadataUtils.newAttachHeadersInterceptor(resumes));
        return new Connection(managed,
                token == null ? channel : ClientInterceptors.intercept(channel, token));
    }

    /** Makes calls wait for this agent. Call it before the first one. */
    void waitFor(AgentStartup agent) {
        startup = new Startup(agent);
    }

    Startup startup() {
        return startup;
    }

    /** Returns the channel for stubs. */
    Channel channel() {
        return current.channel;
    }

    /**
     * Returns the socket of a call, which the sidecar watches to notice the end of this process. Returns null
     * for a channel of the application, which may close its connection while this process holds locks, and
     * for TCP without a witness.
     */
    @Nullable
    ClientSocket socket(Attributes call) {
        SocketAddress local = call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        ClientSocket socket =
                ownsChannels ? ClientSockets.of(local, call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)) : null;
        if (socket == null || !(local instanceof InetSocketAddress tcp)) {
            return socket;
        }
        OptionalInt witness = witnesses.port(tcp.getAddress());
        return witness.isEmpty() ? null : socket.toBuilder().setWitnessPort(witness.getAsInt()).build();
    }

    /** Returns whether the session was last attached over {@code channel}. */
    synchronized boolean isHome(Channel channel) {
        return home != null && home.channel == channel;
    }

    /** Returns whether a sidecar has accepted the connection. */
    boolean isConnected() {
        return current.managed.getState(false) == ConnectivityState.READY;
    }

    /** Returns whether there is another endpoint. */
    boolean hasOthers() {
        return endpoints.size() > 1;
    }

    /**
     * Changes from {@code channel} to the next endpoint, if there is one and the link still uses this
     * channel. Running calls continue until {@link #attachedOver}; then they are repeated where that is safe.
     * Call on the loop.
     */
    void leave(Channel channel) {
        if (hasOthers()) {
            replace(channel);
        }
    }

    /** As {@link #leave}, but opens another connection to the same endpoint if that is the only one. */
    synchronized void replace(Channel channel) {
        if (closed || !ownsChannels || current.channel != channel) {
            return;
        }
        if (left != home) {
            end(left);
        }
        left = current;
        endpoint = (endpoint + 1) % endpoints.size();
        Connection next = connection();
        current = next;
        loop.execute(() -> watch(next));
    }

    /**
     * Ends the connections to earlier endpoints, because the session is now attached over {@code channel}.
     */
    synchronized void attachedOver(Channel channel) {
        Connection now = current.channel == channel ? current : left;
        if (now == null || now.channel != channel) {
            return; // the connection has ended in the meantime
        }
        if (left != now) {
            end(left);
        }
        if (home != now) {
            end(home);
        }
        left = null;
        home = now;
        openCalls(now);
    }

    /** Opens the stream for calls, unless there is one. A session keeps the connection open in any case. */
    private synchronized void openCalls(Connection connection) {
        CallStream present = connection.calls;
        if (ownsChannels && !closed && connection == home && (present == null || present.isRetired())) {
            if (present != null) {
                connection.retired.add(present);
                connection.retired.removeIf(CallStream::isOver);
            }
            Context.ROOT.run(() -> connection.calls = new CallStream(connection.channel, loop, time,
                    () -> loop.later(() -> openCalls(connection), REOPEN_NANOS)));
        }
    }

    private static void end(@Nullable Connection connection) {
        if (connection != null) {
            connection.managed.shutdownNow();
        }
    }

    /**
     * Sends a call. It waits for a connection if there is none, within its time.
     *
     * @param timeoutNanos {@link Long#MAX_VALUE} for no limit
     * @param leaves runs when the call is sent; from then on it may take effect
     * @return fails with the error of gRPC; cancelling it cancels the call
     */
    <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, long timeoutNanos, Runnable leaves) {
        CompletableFuture<R> result = new CompletableFuture<>();
        CallStream calls = current.calls;
        Runnable alone = () -> callAlone(method, request, timeoutNanos, leaves, result);
        if (calls == null || !calls.call(method, request, timeoutNanos, leaves, result, alone)) {
            alone.run();
        }
        return result;
    }

    private <Q, R> void callAlone(MethodDescriptor<Q, R> method, Q request, long timeoutNanos,
            Runnable leaves, CompletableFuture<R> result) {
        CallOptions options =
                CallOptions.DEFAULT.withWaitForReady().withStreamTracerFactory(new Departure(leaves));
        if (timeoutNanos != Long.MAX_VALUE) {
            options = options.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        }
        // Dependent stages of the result are short, or run on another thread.
        ClientCall<Q, R> call =
                channel().newCall(method, options.withExecutor(Runnable::run));
        Futures.whenDone(result, (answer, failure) -> {
            if (result.isCancelled()) {
                call.cancel("the caller cancelled the call", null);
            }
        });
        ClientCalls.asyncUnaryCall(call, request, new StreamObserver<R>() {
            @Override
            public void onNext(R answer) {
                result.complete(answer);
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                result.completeExceptionally(Status.INTERNAL
                        .withDescription("the sidecar answered without a message").asRuntimeException());
            }
        });
    }

    /** Reports when a call leaves this process. */
    private static final class Departure extends ClientStreamTracer.Factory {
        private final Runnable leaves;

        Departure(Runnable leaves) {
            this.leaves = leaves;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    leaves.run();
                }
            };
        }
    }

    /** Ensures that {@code result} is completed when the client disconnects, which is after its last work. */
    void track(CompletableFuture<?> result) {
        open.add(result);
    }

    /** Ensures that a watch, a job or the like ends with the close of the client, even if work remains. */
    void trackService(CompletableFuture<?> ended) {
        services.add(ended);
    }

    void endServices() {
        services.end(Link::clientClosed);
    }

    boolean servicesHaveEnded() {
        return services.isEnded();
    }

    private static CoordinationException clientClosed() {
        return new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                "the client was closed before the sidecar answered", true, 0, 0, null);
    }

    private void watch(Connection connection) {
        ManagedChannel managed = connection.managed;
        ConnectivityState state = managed.getState(false);
        if (state == ConnectivityState.SHUTDOWN || connection != current) {
            return;
        }
        switch (state) {
            case TRANSIENT_FAILURE -> {
                // A sidecar on the same machine restarts faster than the back-off of gRPC assumes.
                managed.resetConnectBackoff();
                loop.later(() -> watch(connection), RECONNECT_NANOS);
                leaveForGood(connection);
            }
            case CONNECTING -> {
                managed.notifyWhenStateChanged(state,
                        () -> loop.later(() -> watch(connection), RECONNECT_NANOS));
                loop.later(() -> {
                    if (managed.getState(false) == ConnectivityState.CONNECTING) {
                        leaveForGood(connection);
                    }
                }, CONNECT_NANOS_MAX);
            }
            default -> managed.notifyWhenStateChanged(state,
                    () -> loop.later(() -> watch(connection), RECONNECT_NANOS));
        }
    }

    /** Changes to the next endpoint and ends this connection. Calls that wait for it are repeated there. */
    private synchronized void leaveForGood(Connection connection) {
        if (!closed && hasOthers() && connection == current) {
            leave(connection.channel);
            if (connection != home) { // it may still carry the session, which its sidecar would end
                end(connection);
            }
        }
    }

    /** Ends all running calls and the connection. */
    @Override
    public void close() {
        startup.close();
        endServices();
        open.end(Link::clientClosed);
        witnesses.close();
        ManagedChannel managed;
        synchronized (this) {
            closed = true;
            managed = current.managed;
            CallStream calls = current.calls;
            if (calls != null) {
                calls.close();
            }
            current.retired.forEach(CallStream::close);
            end(left);
            if (home != current) {
                end(home);
            }
        }
        managed.shutdown();
        try {
            if (!managed.awaitTermination(CLOSE_NANOS_MAX, TimeUnit.NANOSECONDS)) {
                managed.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            managed.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
