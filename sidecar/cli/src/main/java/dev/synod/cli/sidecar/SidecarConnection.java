package dev.synod.cli.sidecar;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Unanswered;
import dev.synod.api.TextFile;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.AccessServiceGrpc.AccessServiceBlockingStub;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc.ElectionServiceBlockingStub;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.GroupServiceGrpc.GroupServiceBlockingStub;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.JobServiceGrpc.JobServiceBlockingStub;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc.LockServiceBlockingStub;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc.OverviewServiceBlockingStub;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc.SessionServiceBlockingStub;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc.ValueServiceBlockingStub;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a sidecar for a few calls. Of several endpoints, it uses the first that is ready, or else
 * the first that answers. Thread-safe.
 */
public final class SidecarConnection implements AutoCloseable {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The health check that fails while a sidecar has no quorum or shuts down. */
    private static final String READY = "ready";

    /** How long one of several endpoints may take to say whether it is ready. */
    private static final Duration READY_CHECK_MAX = Duration.ofSeconds(2);

    /** A sidecar that hangs does not double a longer timeout. */
    private static final Duration PREPARATION_MAX = Duration.ofSeconds(10);

    private final List<Connection> connections = new ArrayList<>();
    private final String endpoints;
    private final Duration timeout;
    private @Nullable Connection chosen;
    private boolean isPrepared;

    /** A connection to one endpoint: the channel of gRPC, and a channel for stubs that sends the token. */
    private record Connection(ManagedChannel managed, Channel channel) {}

    /** Connects when it is first used. Several endpoints are separated by commas. */
    SidecarConnection(String endpoints, @Nullable Path tokenFile, Duration timeout) {
        this.endpoints = endpoints;
        this.timeout = timeout;
        try {
            for (String endpoint : endpoints.split(",", -1)) {
                connections.add(connection(endpoint.strip(), tokenFile));
            }
        } catch (CommandException e) {
            close();
            throw e;
        }
    }

    private static Connection connection(String endpoint, @Nullable Path tokenFile) {
        ManagedChannel managed;
        try {
            managed = Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
                    .proxyDetector(address -> null) // no proxy: the sidecar is on this machine
                    .build();
        } catch (IllegalArgumentException e) {
            throw notAnEndpoint(endpoint, e);
        }
        Channel described = ClientInterceptors.intercept(managed, Unanswered.ofSidecar(endpoint));
        return new Connection(managed, tokenFile == null ? described : withToken(described, tokenFile));
    }

    static CommandException notAnEndpoint(String endpoint, IllegalArgumentException why) {
        return new CommandException(ExitStatus.USAGE,
                "the endpoint is '%s'; allowed: host:port and unix:///path, separated by commas"
                        .formatted(endpoint),
                why);
    }

    private static Channel withToken(Channel channel, Path file) {
        try {
            Metadata headers = new Metadata();
            headers.put(AUTHORIZATION, "Bearer " + TextFile.read(file).strip());
            return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        } catch (IOException e) {
            throw new CommandException(ExitStatus.CONFIGURATION,
                    "the token file %s (--token-file or SYNOD_TOKEN_FILE) cannot be read: %s"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    /** Whether there are several endpoints. */
    private boolean hasOthers() {
        return connections.size() > 1;
    }

    /**
     * Waits once for the result of the first attempt to connect, for at most the time of a call. That attempt
     * loads the transport, which takes seconds on a busy machine, and must not count against the sidecar.
     */
    public synchronized void prepare() {
        if (isPrepared) {
            return;
        }
        isPrepared = true;
        var done = new CountDownLatch(1);
        afterAttempt(connections.getFirst().managed, done);
        try {
            Duration max = hasOthers() ? READY_CHECK_MAX : PREPARATION_MAX;
            var _ = done.await(Math.min(timeout.toMillis(), max.toMillis()), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the call reports this, and a failure to connect
        }
    }

    private static void afterAttempt(ManagedChannel channel, CountDownLatch done) {
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
            channel.notifyWhenStateChanged(state, () -> afterAttempt(channel, done));
        } else {
            done.countDown();
        }
    }

    /** The channel for streams, which end when this is closed, and for the stubs of other services. */
    public synchronized Channel channel() {
        if (chosen == null) {
            chosen = hasOthers() ? serving() : connections.getFirst();
        }
        return chosen.channel;
    }

    /** Throws a {@link StatusRuntimeException} unless an endpoint answers. It need not have a quorum. */
    public synchronized void requireAnswer() {
        chosen = serving();
    }

    private Connection serving() {
        prepare();
        Connection answering = null;
        for (Connection each : connections) {
            try {
                ServingStatus status = HealthGrpc.newBlockingStub(each.channel)
                        .withDeadlineAfter(READY_CHECK_MAX.toNanos(), TimeUnit.NANOSECONDS)
                        .check(HealthCheckRequest.newBuilder().setService(READY).build()).getStatus();
                if (status == ServingStatus.SERVING) {
                    return each;
                }
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                if (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED) {
                    continue;
                }
            }
            answering = answering == null ? each : answering;
        }
        if (answering == null) {
            throw Status.UNAVAILABLE.withDescription(
                    Unanswered.ofSidecar(endpoints)
                            .silent(hasOthers() ? "tried each endpoint" : "no connection"))
                    .asRuntimeException();
        }
        return answering;
    }

    /**
     * Makes the next call choose an endpoint and connect again. This does not wait for gRPC's back-off,
     * because a sidecar starts faster than that.
     */
    public synchronized void reconnect() {
        chosen = null;
        connections.forEach(each -> each.managed.resetConnectBackoff());
    }

    /** The time counts from when the request has been built, and can be sent. */
    private <S extends AbstractBlockingStub<S>> S within(S stub) {
        return stub.withInterceptors(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
                    Channel next) {
                prepare();
                return next.newCall(method,
                        options.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
            }
        });
    }

    /** The lock service. Each call fails if it takes longer than the timeout. */
    public LockServiceBlockingStub locks() {
        return within(LockServiceGrpc.newBlockingStub(channel()));
    }

    /** The election service, with the same timeout. */
    public ElectionServiceBlockingStub elections() {
        return within(ElectionServiceGrpc.newBlockingStub(channel()));
    }

    /** The job service, with the same timeout. */
    public JobServiceBlockingStub jobs() {
        return within(JobServiceGrpc.newBlockingStub(channel()));
    }

    /** The group service, with the same timeout. */
    public GroupServiceBlockingStub groups() {
        return within(GroupServiceGrpc.newBlockingStub(channel()));
    }

    /** The value service, with the same timeout. */
    public ValueServiceBlockingStub values() {
        return within(ValueServiceGrpc.newBlockingStub(channel()));
    }

    /** The session service, with the same timeout. */
    public SessionServiceBlockingStub sessions() {
        return within(SessionServiceGrpc.newBlockingStub(channel()));
    }

    /** The access service, with the same timeout. */
    public AccessServiceBlockingStub access() {
        return within(AccessServiceGrpc.newBlockingStub(channel()));
    }

    /** The overview service, with the same timeout. */
    public OverviewServiceBlockingStub overview() {
        return within(OverviewServiceGrpc.newBlockingStub(channel()));
    }

    @Override
    public void close() {
        connections.forEach(each -> each.managed.shutdownNow());
    }
}
