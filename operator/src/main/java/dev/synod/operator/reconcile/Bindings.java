package dev.synod.operator.reconcile;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.operator.act.AgentSecrets;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.Watched;
import dev.synod.operator.model.Names;
import dev.synod.operator.queue.Task;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.spec.inject.AgentPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a turn to each binding whose input has changed: the binding itself, what its cluster offers to its
 * namespace, or the Secret that it copies. Each write contains the version that was read, so two operators do
 * no harm. Thread-safe.
 */
public final class Bindings implements AgentSecrets.Copies {
    private static final Logger LOG = LoggerFactory.getLogger(Bindings.class);
    /** However many pods start, they cost their binding only one check in this time. */
    private static final Duration CHECK_FOR_PODS = Duration.ofSeconds(30);
    /** The same for jobs that fail and recover in turn. */
    private static final Duration CHECK_FOR_TROUBLES = Duration.ofSeconds(30);

    private final Watched.Scope scope;
    private final KubernetesClient client;
    private final Sources sources;
    private final Turns turns;
    private final BindingPass.Tools tools;
    private final Events events;
    private final TroubleSurvey troubles;
    private final InstantSource clock;

    /**
     * Creates it without any effect.
     *
     * @param hasWebhook whether the label gives a pod its agent
     */
    public Bindings(Watched.Scope scope, Sources sources, AgentSecrets secrets, Turns turns, Events events,
            TroubleSurvey troubles, boolean hasWebhook, InstantSource clock) {
        this.scope = scope;
        this.client = ApiClients.withoutRetries(scope.client());
        this.sources = sources;
        this.turns = turns;
        this.tools = new BindingPass.Tools(new BindingKeeper(client), secrets, sources, hasWebhook);
        this.events = events;
        this.troubles = troubles;
        this.clock = clock;
    }

    /** Starts to ask for turns. Call it before the sources start. */
    public void start() {
        tools.secrets().copyTo(this);
        sources.bindings().onChange((key, _, binding) -> bindingChanged(key, binding));
        sources.clusters().onChange(this::clusterChanged);
        sources.onNewImage(cluster -> bindingsOf(new Names(cluster.name(), cluster.namespace()))
                .filter(it -> it.getValue().isInUse())
                .forEach(it -> turns.routine(new Turn(this, it.getKey()))));
    }

    private void bindingChanged(Key key, @Nullable StoredBinding binding) {
        switch (binding == null ? null : binding.state()) {
            case NEW, CHANGED -> turns.changed(new Turn(this, key));
            case REFUSED, WAITING, READY -> turns.routine(new Turn(this, key));
            case null -> turns.cancel(new Turn(this, key));
        }
    }

    private void clusterChanged(Key key, @Nullable ClusterOffer before, @Nullable ClusterOffer after) {
        boolean servesAlike = before != null && after != null && before.servesLike(after);
        if (servesAlike && allowed(before).equals(allowed(after))
                && granted(before).equals(granted(after))) {
            return;
        }
        bindingsOf(new Names(key.name(), key.namespace())).forEach(binding -> {
            String namespace = binding.getKey().namespace();
            Optional<Agents.Allowed> entry = allowed(after).allowed(namespace);
            // A new operator sees each cluster as new, but its ready bindings have not changed.
            boolean isKnownAsReady = before == null && entry.isPresent() && binding.getValue().isInUse();
            if (!entry.equals(allowed(before).allowed(namespace)) && !isKnownAsReady) {
                turns.changed(new Turn(this, binding.getKey()));
            } else if (entry.isPresent() && (!servesAlike || (before != null && after != null
                    && !before.grantedTo(entry.get()).equals(after.grantedTo(entry.get()))))) {
                ask(binding);
            }
        });
    }

    private static Agents allowed(@Nullable ClusterOffer cluster) {
        return cluster == null ? Agents.DEFAULT : cluster.allowed();
    }

    private static Map<String, Set<String>> granted(@Nullable ClusterOffer cluster) {
        return cluster == null ? Map.of() : cluster.granted();
    }

    /** A team that cannot start pods goes first. */
    private void ask(Map.Entry<Key, StoredBinding> binding) {
        if (binding.getValue().isInUse()) {
            turns.routine(new Turn(this, binding.getKey()));
        } else {
            turns.changed(new Turn(this, binding.getKey()));
        }
    }

    private Stream<Map.Entry<Key, StoredBinding>> bindingsOf(Names cluster) {
        return sources.bindings().all().entrySet().stream()
                .filter(it -> it.getValue().cluster().equals(cluster));
    }

    @Override
    public void follow(Names cluster, String namespace) {
        bindingsOf(cluster).filter(it -> it.getKey().namespace().equals(namespace)).forEach(this::ask);
    }

    @Override
    public Optional<List<Key>> of(Names cluster, Instant createdUntil) {
        return sources.bindings().problem().isEmpty()
                ? Optional.of(bindingsOf(cluster).filter(it -> !it.getValue().created().isAfter(createdUntil))
                        .map(Map.Entry::getKey).toList())
                : Optional.empty();
    }

    /**
     * Notes a new or changed pod. One that has not started needs its binding's objects, which may be gone.
     */
    public void podChanged(Pod pod) {
        String source = pod.getMetadata().getLabels().get(AgentPod.AGENT_OF);
        if (source == null || pod.getStatus() == null || !"Pending".equals(pod.getStatus().getPhase())) {
            return;
        }
        Key key = new Key(pod.getMetadata().getNamespace(), source);
        StoredBinding binding = sources.bindings().get(key);
        if (binding != null && binding.isInUse()) {
            turns.routine(new Turn(this, key), CHECK_FOR_PODS);
        }
    }

    /** Notes that the troubles of the team of a binding have changed. */
    public void troublesChanged(Key binding) {
        turns.routine(new Turn(this, binding), CHECK_FOR_TROUBLES);
    }

    private record Turn(Bindings all, Key key) implements Task {
        @Override
        public String namespace() {
            return key.namespace();
        }

        @Override
        public Outcome run() {
            try {
                return all.pass(key);
            } catch (KubernetesClientException e) {
                return new Outcome.Failed(ApiFailures.message(e));
            }
        }

        @Override
        public String toString() {
            return "binding " + key;
        }
    }

    private Task.Outcome pass(Key key) {
        StoredBinding stored = sources.bindings().get(key);
        if (stored == null) {
            return new Task.Outcome.Done();
        }
        CoordinationBinding binding = stored.binding();
        BindingPass pass = new BindingPass(tools, binding, clock.instant());
        BindingPass.Result result = scope.covers(stored.cluster().namespace())
                ? pass.run(cluster(ClusterOffer.key(stored.cluster())))
                : pass.unwatched();
        CoordinationBindingStatus status =
                result.status() == null ? null : troubles.addTo(result.status(), binding, stored.cluster());
        CoordinationBindingStatus before = binding.getStatus();
        if (status != null && !status.equals(before)) {
            binding.setStatus(status);
            binding.getMetadata().getAdditionalProperties().clear(); // the API server would warn about them
            client.resource(binding).updateStatus();
            LOG.info("{}: binding: {}", key, status.problem());
            events.warnIfNew(binding, CoordinationBindingStatus.NAMES_SHARED,
                    before == null ? List.of() : before.conditions(), status.conditions());
        }
        return result.next();
    }

    /** A cluster that the cache may have missed must not end its bindings. */
    private @Nullable ClusterOffer cluster(Key key) {
        ClusterOffer known = sources.clusters().get(key);
        return known != null || sources.clusters().isComplete(key.namespace())
                ? known
                : sources.readCluster(key);
    }
}
