package dev.synod.operator.reconcile;

import dev.synod.crd.Labels;
import dev.synod.operator.act.Patches;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.Summary;
import dev.synod.operator.api.UnreadableObjects;
import dev.synod.operator.api.Watched;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.PodLife;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.spec.inject.AgentPod;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the pods that ask for an agent but have none, and those whose agent has no cluster. Both kinds run
 * and are ready, so nothing else shows that their jobs and elections have stopped. Its watch also serves
 * {@link ReadinessMarks}, and its rounds also send the events about {@link UnreadableObjects}.
 */
public final class AgentSurvey implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSurvey.class);
    private static final long PAUSE_SECONDS = 15;
    /** In each namespace. The metric counts all pods. */
    private static final int EVENTS_MAX = 20;
    private static final String NO_AGENT = """
            the pod has the label synod.dev/inject=%s, but no agent, because the webhook did not see it. \
            Set webhook.enabled=true in the chart of Synod if necessary, and then recreate the pod""";
    private static final String NO_CLUSTER =
            """
                    the agent of this pod cannot work: the cluster or binding %s was deleted, or its \
                    cluster no longer allows this namespace. Restore it, or take Synod out of the \
                    workload: see docs/operate/outages.md""";

    private final Sources sources;
    private final List<Watched<User>> watches;
    private final UnreadableObjects unreadable;
    private final Events events;
    private final Turns marks;
    private final MultiGauge unserved;
    private final MultiGauge bound;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("synod-agent-survey").factory());

    /**
     * @param source the name of the pod's cluster or binding; empty if a person has removed its label
     * @param mark null if its agent would not see one
     * @param place null if it never had a workload, or has ended
     */
    record User(String namespace, String name, String uid, String source, boolean hasAgent, boolean hasEnded,
            boolean isReady, ReadinessMarks.@Nullable Mark mark, Workloads.@Nullable Place place)
            implements Summary {
        static User of(Pod pod) {
            ObjectMeta meta = pod.getMetadata();
            boolean hasAgent = meta.getLabels().containsKey(AgentPod.AGENT_OF)
                    || meta.getAnnotations().containsKey(AgentPod.INJECTED);
            return new User(meta.getNamespace(), meta.getName(), meta.getUid(),
                    meta.getLabels().getOrDefault(hasAgent ? AgentPod.AGENT_OF : AgentPod.INJECT, ""),
                    hasAgent, PodLife.hasEnded(pod), PodLife.isReady(pod), ReadinessMarks.Mark.of(pod),
                    Workloads.Place.of(pod));
        }

        @Override
        public int bytes() {
            return 330 + name.length();
        }

        @Override
        public boolean isInUse() {
            return !hasEnded;
        }

        Key key() {
            return new Key(namespace, source);
        }

        Workloads.@Nullable Workload workload() {
            return place == null ? null : new Workloads.Workload(namespace, source, place.prefix());
        }

        boolean isOrphan() {
            return place != null && place.isOrphan();
        }

        Pod reference() {
            return new PodBuilder().withNewMetadata().withNamespace(namespace).withName(name).withUid(uid)
                    .endMetadata().build();
        }
    }

    /**
     * Starts to watch pods.
     *
     * @param observer gets each new or changed pod, also in an operator that is not active
     */
    public AgentSurvey(Watched.Scope scope, Sources sources, Events events, Consumer<Pod> observer) {
        this.sources = sources;
        this.unreadable = scope.unreadable();
        this.events = events;
        Function<Pod, User> summary = pod -> {
            observer.accept(pod);
            return User.of(pod);
        };
        this.watches =
                List.of(new Watched<>(scope, "pods with agents", Pod.class, AgentPod.AGENT_OF, summary),
                        new Watched<>(scope, "pods without agents", Pod.class,
                                "%s,!%s,!%s".formatted(AgentPod.INJECT, AgentPod.AGENT_OF, Labels.SET),
                                summary));
        this.marks = new Turns("pods", scope.registry(), System::nanoTime);
        var patches = new Patches(ApiClients.withoutRetries(scope.client())); // the queue has its own pauses
        var readiness = new ReadinessMarks(marks, patches, events, watches.getFirst());
        watches.getFirst().onChange(readiness::changed);
        watches.forEach(Watched::start);
        MeterRegistry registry = scope.registry();
        this.unserved = MultiGauge.builder("coordination.pods.unserved")
                .description("pods that lack their agent, or whose agent lacks its cluster")
                .register(registry);
        this.bound = MultiGauge.builder("coordinationbinding.cluster")
                .description("1 for the cluster of each binding").register(registry);
    }

    /** Reports regularly and marks pods while this operator leads. */
    public void start(BooleanSupplier leads) {
        marks.start(leads);
        var _ = thread.scheduleWithFixedDelay(() -> {
            try {
                report(leads.getAsBoolean());
            } catch (RuntimeException e) { // an exception from here would end all later rounds
                LOG.warn("pods with agents cannot be checked, and the operator tries again", e);
            }
        }, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    void report(boolean leads) {
        if (leads) {
            unreadable.all().forEach(
                    it -> events.warning(it.reference(), UnreadableObjects.REASON, "Read", it.message()));
        }
        List<User> pods = watches.stream().flatMap(watch -> watch.listed().stream())
                .filter(pod -> leads && !pod.hasEnded).toList();
        Set<Key> used = pods.stream().filter(User::hasAgent).map(User::key).collect(Collectors.toSet());
        bound.register(used.stream().flatMap(this::rowOf).toList(), true);
        Map<Tags, Integer> counts = new HashMap<>();
        for (User pod : pods) {
            if (pod.hasAgent && (pod.source.isEmpty() || !isMissing(pod.key()))) {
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

    /** The pod with an agent that has this name; null if there is none. */
    @Nullable
    User user(Key pod) {
        return watches.getFirst().get(pod);
    }

    /** Agents carry only the name of their binding, so alerts need this to know that they hibernate. */
    private Stream<MultiGauge.Row<?>> rowOf(Key source) {
        StoredBinding binding = allowedBinding(source);
        if (binding == null) {
            return Stream.empty();
        }
        Names cluster = binding.cluster();
        return Stream.of(MultiGauge.Row.of(Tags.of("pod.namespace", source.namespace(),
                "synod.dev.agent.of", source.name(),
                "cluster.namespace", cluster.namespace(), "synod.dev.cluster", cluster.cluster()), 1));
    }

    private @Nullable StoredBinding allowedBinding(Key source) {
        StoredBinding binding = sources.bindings().get(source);
        return binding == null || binding.state() == StoredBinding.State.REFUSED ? null : binding;
    }

    /** Whether it is certain that neither a cluster nor an allowed binding has this name. */
    private boolean isMissing(Key source) {
        return sources.clusters().get(source) == null && allowedBinding(source) == null
                && sources.clusters().isComplete(source.namespace())
                && sources.bindings().isComplete(source.namespace());
    }

    @Override
    public void close() {
        marks.close();
        thread.shutdown();
        watches.forEach(Watched::close);
    }
}
