package dev.synod.operator;

import dev.synod.admin.v1.ReconfigureRequest;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.Applier;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.api.Watched;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.reconcile.CoordinationClusterReconciler;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An operator that is killed after one of its writes: when the API server or a member has answered this
 * write, the operator sends nothing more. It handles one cluster, each time {@link #pass} is called.
 */
final class OperatorLife implements AutoCloseable {
    private static final Set<String> WRITES = Set.of("POST", "PUT", "PATCH", "DELETE");
    private static final Set<String> QUESTIONS = Set.of("GetStatus", "ConfirmStatus", "RequestCertificate");
    private static final PatchContext APPLY = new PatchContext.Builder()
            .withPatchType(PatchType.SERVER_SIDE_APPLY).withFieldManager(Applier.FIELD_MANAGER)
            .withForce(true)
            .build();
    /** Shared, because reading the types takes longer than most operators live. */
    private static final KubernetesSerialization TYPES = TolerantReading.serialization();
    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final String namespace;
    private final String cluster;
    private final Predicate<Write> kills;
    private final Consumer<Write> beforeWrite;
    private final KubernetesClient client;
    private final MemberAdmin members;
    private final CoordinationClusterReconciler reconciler;
    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private volatile boolean ended;
    /** The number of passes since the last write that changed the cluster. */
    private final AtomicInteger idlePasses = new AtomicInteger();

    /**
     * A write to the API server or to a member.
     *
     * @param what verb and object, or the member's command
     * @param change the change of the voters; null for any other write
     */
    record Write(String what, @Nullable ReconfigureRequest change) {
        /** Whether it changes the cluster, and is not only a report. */
        boolean acts() {
            return !what.contains("/events") && !what.endsWith("/status");
        }
    }

    /** The error of all requests after the end. */
    private static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Starts the operator.
     *
     * @param kills whether the answer to a write kills it
     * @param beforeWrite called before a write is sent, on the thread of the pass
     */
    OperatorLife(String namespace, String cluster, Predicate<Write> kills, InstantSource clock,
            Consumer<Write> beforeWrite) {
        this.namespace = namespace;
        this.cluster = cluster;
        this.kills = kills;
        this.beforeWrite = beforeWrite;
        client = new KubernetesClientBuilder().withKubernetesSerialization(TYPES)
                .withHttpClientBuilderConsumer(
                        builder -> builder.addOrReplaceInterceptor("end", new ToApiServer()))
                .build();
        members = new MemberAdmin(List.of(new ToMembers()));
        reconciler = new CoordinationClusterReconciler(
                new Watched.Scope(client, Set.of(), new SimpleMeterRegistry()), members, Keepers.turns(clock),
                new OperatorSettings("synod.example/sidecar:1", namespace, Map.of("app", "operator")), "test",
                () -> true, clock, new SecureRandom());
    }

    /** Runs one pass, like the framework. */
    void pass() {
        idlePasses.incrementAndGet();
        try {
            CoordinationCluster watched = client.resources(CoordinationCluster.class).inNamespace(namespace)
                    .withName(cluster).require();
            reconciler.reconcile(watched, context()).getResource().ifPresent(
                    status -> client.resource(status).subresource("status").patch(APPLY));
        } catch (RuntimeException e) {
            boolean conflict = e instanceof KubernetesClientException answer
                    && answer.getCode() == HttpURLConnection.HTTP_CONFLICT;
            if (!conflict && !hasEnded()) {
                throw e;
            }
        }
    }

    /** The pause before the next pass. It grows while the operator only waits, because passes are costly. */
    Duration pause() {
        Duration grown = PAUSE_MIN.multipliedBy(1L << Math.min(2 * idlePasses.get(), 8));
        return grown.compareTo(PAUSE_MAX) < 0 ? grown : PAUSE_MAX;
    }

    boolean hasEnded() {
        return ended;
    }

    /** The answered writes, in order. */
    List<Write> writes() {
        return writes;
    }

    private void answered(Write write) {
        writes.add(write);
        if (write.acts()) {
            idlePasses.set(0);
        }
        ended |= kills.test(write);
    }

    private void requireAlive() {
        if (hasEnded()) {
            throw new KilledException();
        }
    }

    @Override
    public void close() {
        members.close();
        client.close();
    }

    @SuppressWarnings("unchecked")
    private static Context<CoordinationCluster> context() {
        return (Context<CoordinationCluster>) Proxy.newProxyInstance(Context.class.getClassLoader(),
                new Class<?>[] {Context.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("isPrimaryResourceDeleted")) {
                        return false;
                    }
                    throw new UnsupportedOperationException(method.getName());
                });
    }

    private final class ToApiServer implements Interceptor {
        @Override
        public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
            requireAlive();
            if (WRITES.contains(request.method())) {
                beforeWrite.accept(write(request));
            }
        }

        @Override
        public void after(HttpRequest request, HttpResponse<?> response,
                AsyncBody.Consumer<List<ByteBuffer>> consumer) {
            if (WRITES.contains(request.method()) && response.isSuccessful()) {
                answered(write(request));
            }
        }

        /** The path of a POST is the same for all objects of a kind, so five new Secrets would look alike. */
        private static Write write(HttpRequest request) {
            String what = request.method() + " " + request.uri().getPath();
            return new Write(request.method().equals("POST")
                    ? what + "/" + Serialization.unmarshal(request.bodyString(),
                            GenericKubernetesResource.class).getMetadata().getName()
                    : what, null);
        }
    }

    private final class ToMembers implements ClientInterceptor {
        @Override
        public <A, B> ClientCall<A, B> interceptCall(MethodDescriptor<A, B> method, CallOptions options,
                Channel next) {
            requireAlive();
            String name = String.valueOf(method.getBareMethodName());
            ClientCall<A, B> call = next.newCall(method, options);
            return QUESTIONS.contains(name) ? call : new SimpleForwardingClientCall<>(call) {
                private Write write = new Write(name, null);

                @Override
                public void sendMessage(A message) {
                    write = new Write(name + " " + message,
                            message instanceof ReconfigureRequest change ? change : null);
                    beforeWrite.accept(write);
                    super.sendMessage(message);
                }

                @Override
                public void start(Listener<B> listener, Metadata headers) {
                    super.start(new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(B message) {
                            answered(write);
                            super.onMessage(message);
                        }
                    }, headers);
                }
            };
        }
    }
}
