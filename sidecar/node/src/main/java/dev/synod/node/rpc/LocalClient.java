package dev.synod.node.rpc;

import dev.synod.node.access.Caller;
import dev.synod.node.core.Turns;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the services of this process for a client. Each call passes the limits and the check of rights. The
 * token is checked only for the first call, so that the client can release a lock after its token has
 * changed. Used on the event loop.
 */
public final class LocalClient {
    private static final Attributes.Key<LocalClient> ATTRIBUTE = Attributes.Key.create("synod-local-client");
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final CommonApi api;
    private final Attributes attributes;
    private final Metadata headers = new Metadata();
    private @Nullable Caller caller;
    private boolean checksNextCall;
    private boolean isThisProcess;

    /** Creates the clients of some services. */
    public static final class Factory {
        private final Map<String, ServerMethodDefinition<?, ?>> ofApplications;
        private final Map<String, ServerMethodDefinition<?, ?>> ofAgents;
        private final CommonApi api;

        public Factory(List<ServerServiceDefinition> services, CommonApi api) {
            this.api = api;
            ofApplications = methods(services, api, ServedApi.Trust.TOKEN);
            ofAgents = methods(services, api, ServedApi.Trust.CONNECTION);
        }

        private static Map<String, ServerMethodDefinition<?, ?>> methods(
                List<ServerServiceDefinition> services, CommonApi api, ServedApi.Trust trust) {
            Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
            for (ServerServiceDefinition service : services) {
                ServerInterceptors.intercept(service, api.interceptors(trust)).getMethods().forEach(
                        method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
            }
            return methods;
        }

        /**
         * Returns a client on a connection.
         *
         * @param authorization replaces the header with this name, unless it is null
         */
        public LocalClient client(Attributes connection, Metadata headers, @Nullable String authorization) {
            var client = new LocalClient(Connection.isOfAgent(connection) ? ofAgents : ofApplications,
                    api, connection);
            client.headers.merge(headers);
            if (authorization != null) {
                client.headers.discardAll(AUTHORIZATION);
                client.headers.put(AUTHORIZATION, authorization);
            }
            return client;
        }
    }

    private LocalClient(Map<String, ServerMethodDefinition<?, ?>> methods, CommonApi api,
            Attributes connection) {
        this.api = api;
        this.methods = methods;
        this.attributes = connection.toBuilder().set(ATTRIBUTE, this).build();
    }

    /**
     * Returns a client for the agent's own calls. It needs no token, and does not count among the connections
     * of applications. Members check its rights like those of all calls of this agent.
     */
    public static LocalClient ofThisProcess(ServedApi agent) {
        Attributes connection =
                agent.transportFilter().transportReady(Connection.OF_AGENTS.transportReady(Attributes.EMPTY));
        LocalClient client = new Factory(agent.services(), agent.common())
                .client(connection, Resumption.state(new Metadata()), null);
        client.isThisProcess = true;
        return client;
    }

    /** Whether the call with these attributes comes from {@link #ofThisProcess}. */
    public static boolean isThisProcess(Attributes call) {
        LocalClient client = of(call);
        return client != null && client.isThisProcess;
    }

    /** The client that makes a call with these attributes; null for a call from the network. */
    static @Nullable LocalClient of(Attributes call) {
        return call.get(ATTRIBUTE);
    }

    /** Returns the client for the call that begins; null if the token must be checked. */
    @Nullable
    Caller callerOfNextCall() {
        boolean checks = checksNextCall;
        checksNextCall = false;
        return checks ? null : caller;
    }

    void identified(Caller as) {
        if (caller == null) {
            caller = as;
        }
    }

    /** Checks the token also for the next call. A refusal does not affect the calls after that one. */
    public void checkNextCall() {
        checksNextCall = true;
    }

    /** Returns a new turn for work outside its calls. Call it after the first call, which identifies it. */
    public Turns.Turn turn(String namespace) {
        return api.turn(attributes, headers, Objects.requireNonNullElse(caller, Caller.UNKNOWN), namespace);
    }

    /** Whether both clients send the same token. */
    public boolean hasTokenOf(LocalClient other) {
        return Objects.equals(headers.get(AUTHORIZATION), other.headers.get(AUTHORIZATION));
    }

    /** Prepares a call, which does nothing until it is started. */
    public <Q, R> LocalStream<Q, R> stream(MethodDescriptor<Q, R> method, LocalStream.Receiver<R> receiver) {
        return new LocalStream<>(method, Objects.requireNonNull(methods.get(method.getFullMethodName())),
                attributes, headers, receiver);
    }

    /** Prepares a unary call. Its result is reported when it has ended, and can no longer be cancelled. */
    public <Q, R> LocalStream<Q, R> unary(MethodDescriptor<Q, R> method, Consumer<R> succeeded,
            Consumer<StatusRuntimeException> failed) {
        return stream(method, new LocalStream.Receiver<>() {
            private @Nullable R response;

            @Override
            public void message(R message) {
                response = message;
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                if (error == null) {
                    succeeded.accept(Objects.requireNonNull(response, "a unary call has a response"));
                } else {
                    failed.accept(error);
                }
            }
        });
    }
}
