package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.api.Key;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.Names;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.operator.status.TroubleReport;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members of all clusters for the {@link Troubles} of their teams, and sends the events. It has its
 * own threads, so a slow member delays no pass. Thread-safe.
 */
public final class TroubleSurvey implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TroubleSurvey.class);
    private static final long PAUSE_SECONDS = 20;
    private static final int THREADS = 4;

    private final KubernetesClient client;
    private final Sources sources;
    private final MemberAdmin members;
    private final Events events;
    private final InstantSource clock;
    private final Map<Names, Troubles> clusters = new ConcurrentHashMap<>();
    /** The clusters that are being asked, or wait for a thread. */
    private final Set<Names> underWay = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS,
            Thread.ofPlatform().daemon().name("synod-troubles-", 0).factory());

    /** Creates it without any effect. */
    public TroubleSurvey(KubernetesClient client, Sources sources, MemberAdmin members, Events events,
            InstantSource clock) {
        this.client = client;
        this.sources = sources;
        this.members = members;
        this.events = events;
        this.clock = clock;
    }

    /**
     * Asks regularly while this operator leads.
     *
     * @param outdated receives each binding whose status must change
     */
    public void start(BooleanSupplier leads, AgentSurvey agents, Consumer<Key> outdated) {
        var _ = threads.scheduleWithFixedDelay(() -> {
            Set<Names> observed = leads.getAsBoolean() ? members.observed() : Set.of();
            clusters.keySet().retainAll(observed);
            for (Names cluster : observed) {
                if (underWay.add(cluster)) {
                    threads.execute(() -> {
                        try {
                            ask(cluster, agents, outdated);
                        } catch (RuntimeException e) {
                            LOG.atWarn().setCause(threads.isShutdown() ? null : e).log(
                                    "{}/{}: jobs and groups cannot be checked, and the operator tries again",
                                    cluster.namespace(), cluster.cluster());
                        } finally {
                            underWay.remove(cluster);
                        }
                    });
                }
            }
        }, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    private void ask(Names cluster, AgentSurvey agents, Consumer<Key> outdated) {
        ClusterOffer offer = sources.clusters().get(ClusterOffer.key(cluster));
        if (offer == null || !sources.problem().isEmpty()) {
            return;
        }
        Troubles troubles = clusters.computeIfAbsent(cluster, _ -> new Troubles(cluster, clock.instant()));
        Troubles.Changes changes =
                troubles.update(members.troubles(cluster), users(offer, agents), clock.instant());
        changes.outdated().forEach(outdated);
        changes.warnings().forEach(this::send);
    }

    private Troubles.Users users(ClusterOffer offer, AgentSurvey agents) {
        Names cluster = offer.names();
        Map<Key, StoredBinding> bindings = new HashMap<>(sources.bindings().all());
        bindings.values().removeIf(it -> !it.isInUse() || !it.cluster().equals(cluster));
        var object = new CoordinationCluster();
        object.setMetadata(new ObjectMetaBuilder().withNamespace(cluster.namespace())
                .withName(cluster.cluster()).withUid(offer.uid()).build());
        return new Troubles.Users(object, Objects.requireNonNullElse(offer.agentNamespace(), ""), bindings,
                key -> pod(key, offer, bindings.keySet(), agents));
    }

    /** No cache has the pods of members, so their references lack the uid. */
    private static @Nullable Pod pod(Key key, ClusterOffer offer, Set<Key> bindings, AgentSurvey agents) {
        Names cluster = offer.names();
        if (key.namespace().equals(cluster.namespace()) && offer.versions().containsKey(key.name())) {
            return new PodBuilder().withNewMetadata().withNamespace(key.namespace()).withName(key.name())
                    .endMetadata().build();
        }
        AgentSurvey.User user = agents.user(key);
        return user != null && (bindings.contains(user.key()) || user.key().equals(ClusterOffer.key(cluster)))
                ? user.reference()
                : null;
    }

    private void send(Troubles.Warning warning) {
        try {
            var object = warning.object() instanceof Pod member && member.getMetadata().getUid() == null
                    ? client.resource(member).get()
                    : warning.object();
            if (object != null) {
                events.warningWithFixedText(object, warning.reason(), "CheckWork", warning.note());
            }
        } catch (KubernetesClientException e) {
            LOG.warn("{}: the pod cannot be read for the event {}: {}", Key.of(warning.object()),
                    warning.reason(), e.getMessage());
        }
    }

    /** Adds the troubles of its team to the next status of a binding. */
    CoordinationBindingStatus addTo(CoordinationBindingStatus status, CoordinationBinding binding,
            Names cluster) {
        Troubles troubles = clusters.get(cluster);
        return TroubleReport.addTo(status,
                troubles == null ? null : troubles.of(binding.getMetadata().getNamespace()),
                binding.getStatus(), clock.instant());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
