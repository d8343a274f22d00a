package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.Labels;
import dev.synod.spec.inject.AgentPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the pods that ask for an agent but have none, and those whose agent has no cluster. Both kinds run
 * and are ready, so nothing else shows that their jobs and elections have stopped.
 */
public final class AgentSurvey implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSurvey.class);
    private static final long PAUSE_SECONDS = 15;
    /** In each namespace. The metric counts all pods. */
    private static final int EVENTS_MAX = 20;
    private static final ListOptions CACHED = new ListOptionsBuilder().withResourceVersion("0").build();
    private static final String NO_AGENT = """
            the pod has the label synod.dev/inject=%s, but no agent, because the webhook did not see it. \
            Set webhook.enabled=true in the chart of Synod if necessary, and then recreate the pod""";
    private static final String NO_CLUSTER =
            """
                    the agent of this pod cannot work: the cluster or binding %s was deleted, or its \
                    cluster no longer allows this namespace. Restore it, or take Synod out of the \
                    workload: see docs/operate/outages.md""";

    private final KubernetesClient client;
    private final Set<String> watched;
    private final List<PodWatch<User>> watches;
    private final Events events;
    private final MultiGauge unserved;
    private final MultiGauge bound;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("synod-agent-survey").factory());

    /** @param source the name of the pod's cluster or binding */
    private record User(String namespace, String name, String uid, String source, boolean hasAgent,
            boolean hasEnded) {
        static User of(Pod pod) {
            ObjectMeta meta = pod.getMetadata();
            boolean hasAgent = meta.getLabels().containsKey(AgentPod.AGENT_OF);
            String phase = pod.getStatus() == null ? "" : pod.getStatus().getPhase();
            return new User(meta.getNamespace(), meta.getName(), meta.getUid(),
                    meta.getLabels().getOrDefault(hasAgent ? AgentPod.AGENT_OF : AgentPod.INJECT, ""),
                    hasAgent,
                    pod.isMarkedForDeletion() || "Succeeded".equals(phase) || "Failed".equals(phase));
        }

        Pod reference() {
            return new PodBuilder().withNewMetadata().withNamespace(namespace).withName(name).withUid(uid)
                    .endMetadata().build();
        }
    }

    /**
     * Starts to watch pods.
     *
     * @param watched namespaces; empty for all
     * @param observer gets each new or changed pod, also in an operator that is not active
     */
    public AgentSurvey(KubernetesClient client, Set<String> watched, Events events, MeterRegistry registry,
            Consumer<ObjectMeta> observer) {
        this.client = client;
        this.watched = watched;
        this.events = events;
        this.watches = Stream
                .of(AgentPod.AGENT_OF, "%s,!%s,!%s".formatted(AgentPod.INJECT, AgentPod.AGENT_OF, Labels.SET))
                .flatMap(selector -> PodWatch.start(client, watched, selector, pod -> {
                    observer.accept(pod.getMetadata());
                    return User.of(pod);
                }).stream()).toList();
        this.unserved = MultiGauge.builder("coordination.pods.unserved")
                .description("pods that lack their agent, or whose agent lacks its cluster")
                .register(registry);
        this.bound = MultiGauge.builder("coordinationbinding.cluster")
                .description("1 for the cluster of each binding").register(registry);
    }

    /** Reports regularly while this operator leads. */
    public void start(BooleanSupplier leads) {
        var _ = thread.scheduleWithFixedDelay(() -> {
            try {
                report(leads.getAsBoolean());
            } catch (KubernetesClientException e) {
                LOG.debug("clusters or bindings cannot be listed, which their own passes report", e);
            } catch (RuntimeException e) { // an exception from here would end all later rounds
                LOG.warn("pods with agents cannot be checked, and the operator tries again", e);
            }
        }, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    void report(boolean leads) {
        List<User> pods =
                watches.stream().flatMap(watch -> watch.all().stream()).filter(pod -> leads && !pod.hasEnded)
                        .toList();
        boolean hasAgents = pods.stream().anyMatch(User::hasAgent);
        List<CoordinationBinding> bindings = hasAgents
                ? list(CoordinationBinding.class).filter(it -> !isRefused(it.getStatus())).toList()
                : List.of();
        bound.register(bindings.stream().<MultiGauge.Row<?>>map(AgentSurvey::rowOf).toList(), true);
        Set<String> sources = hasAgents ? sources(bindings) : Set.of();
        Map<Tags, Integer> counts = new HashMap<>();
        for (User pod : pods) {
            if (pod.hasAgent && sources.contains(Cache.namespaceKeyFunc(pod.namespace, pod.source))) {
                continue;
            }
            String reason = pod.hasAgent ? "ClusterMissing" : "AgentMissing";
            Tags tags = Tags.of("pod.namespace", pod.namespace, "reason", reason);
            if (counts.merge(tags, 1, Integer::sum) <= EVENTS_MAX) {
                events.warning(pod.reference(), reason, "CheckAgent",
                        (pod.hasAgent ? NO_CLUSTER : NO_AGENT).formatted(pod.source));
            }
        }
        unserved.register(counts.entrySet()
                .stream().<MultiGauge.Row<?>>map(count -> MultiGauge.Row.of(count.getKey(), count.getValue()))
                .toList(), true);
    }

    /** Agents carry only the name of their binding, so alerts need this to know that they hibernate. */
    private static MultiGauge.Row<?> rowOf(CoordinationBinding binding) {
        var cluster = binding.getSpec().cluster();
        return MultiGauge.Row.of(Tags.of("pod.namespace", binding.getMetadata().getNamespace(),
                "synod.dev.agent.of", binding.getMetadata().getName(),
                "cluster.namespace", cluster.namespace(), "synod.dev.cluster", cluster.name()), 1);
    }

    /** The clusters, and the bindings that have one, as NAMESPACE/NAME. */
    private Set<String> sources(List<CoordinationBinding> bindings) {
        return Stream.<HasMetadata>concat(list(CoordinationCluster.class), bindings.stream())
                .map(Cache::metaNamespaceKeyFunc).collect(Collectors.toSet());
    }

    private static boolean isRefused(@Nullable CoordinationBindingStatus status) {
        return status != null && status.conditions().stream()
                .anyMatch(it -> it.type().equals(CoordinationBindingStatus.ALLOWED)
                        && it.status() == Truth.False);
    }

    private <T extends HasMetadata> Stream<T> list(Class<T> type) {
        var all = client.resources(type);
        return watched.isEmpty()
                ? all.inAnyNamespace().list(CACHED).getItems().stream()
                : watched.stream()
                        .flatMap(namespace -> all.inNamespace(namespace).list(CACHED).getItems().stream());
    }

    @Override
    public void close() {
        thread.shutdown();
        watches.forEach(PodWatch::close);
    }
}
