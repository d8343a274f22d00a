package dev.synod.operator.inject;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingSpec;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.Sidecar;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.api.UnreadableObjects;
import dev.synod.operator.model.BindingObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.sources.AgentImage;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import dev.synod.spec.inject.Wait;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the agent that a label asks for. A binding or cluster that is ready is taken from the cache. Any
 * other is read from the API server, because a pod often follows its binding at once.
 *
 * <p>It reads only the namespace that the review names, and the cluster of a ready binding there.
 *
 * <p>The webhook does not authenticate its callers, so everybody who reaches its port can name any watched
 * namespace. They learn whether a binding or cluster with a name exists there, why it is not ready, and the
 * settings of its agents, but never the content of a Secret. The chart value {@code
 * networkPolicy.webhookFrom} restricts who reaches the port.
 */
public final class AgentLookup {
    private final Sources sources;

    /** The result of a lookup. */
    @FunctionalInterface
    interface Answer {
        Agent agent() throws InjectionException;
    }

    AgentLookup(Sources sources) {
        this.sources = sources;
    }

    /** Answers without a request; null if the caches have no agent for this name. */
    @Nullable
    Answer known(Key key) {
        if (!isCurrent(key)) {
            return null;
        }
        StoredBinding binding = sources.bindings().get(key);
        ClusterOffer local = sources.clusters().get(key);
        ClusterOffer cluster =
                binding == null ? local : sources.clusters().get(ClusterOffer.key(binding.cluster()));
        AgentImage image = cluster == null ? null : sources.knownImage(cluster);
        if (binding != null) {
            return image != null && binding.isInUse() ? () -> of(binding.binding(), local, image) : null;
        }
        return image != null && local != null && local.isSetUp()
                && sources.bindings().isComplete(key.namespace())
                        ? () -> of(local, image)
                        : null;
    }

    private boolean isCurrent(Key key) {
        return sources.bindings().isCurrent(key.namespace()) && sources.clusters().isCurrent(key.namespace());
    }

    /** Reads from the API server what the caches lack. */
    Answer read(Key key) {
        StoredBinding known = isCurrent(key) ? sources.bindings().get(key) : null;
        ClusterOffer bound = known == null ? null : sources.clusters().get(ClusterOffer.key(known.cluster()));
        if (known != null && known.isInUse() && bound != null) { // only the image is missing
            AgentImage image = imageOfBound(() -> bound);
            return () -> of(known.binding(), sources.clusters().get(key), image);
        }
        try {
            CoordinationBinding binding = key.name().isEmpty() ? null : sources.readBinding(key);
            ClusterOffer local = key.name().isEmpty() ? null : sources.readCluster(key);
            if (binding != null) {
                CoordinationBindingSpec.Cluster named = binding.getSpec().cluster();
                boolean isReady = binding.getStatus() != null && binding.getStatus().agent() != null;
                AgentImage image = isReady
                        ? imageOfBound(() -> sources.readCluster(new Key(named.namespace(), named.name())))
                        : null;
                return () -> of(binding, local, image);
            }
            if (local != null) {
                AgentImage image = local.image() == null ? null : sources.image(local);
                return () -> of(local, image);
            }
        } catch (KubernetesClientException e) {
            return () -> {
                throw new InjectionException("the operator of Synod cannot read the binding or cluster %s: %s"
                        .formatted(key.name(), e.getMessage()));
            };
        }
        return () -> {
            throw new InjectionException.SourceNotReady("""
                    the label %s is '%s', but namespace %s has no CoordinationBinding and no \
                    CoordinationCluster with this name; create one, or correct the label"""
                    .formatted(AgentPod.INJECT, key.name(), key.namespace()));
        };
    }

    /**
     * Null if it is not known. Only the release of the image is needed, and its tag can decide about that.
     */
    private @Nullable AgentImage imageOfBound(Supplier<@Nullable ClusterOffer> bound) {
        try {
            ClusterOffer cluster = bound.get();
            return cluster == null || cluster.image() == null ? null : sources.image(cluster);
        } catch (KubernetesClientException e) {
            return null;
        }
    }

    /** @param local the cluster with the same name; null if there is none */
    private static Agent of(CoordinationBinding binding, @Nullable ClusterOffer local,
            @Nullable AgentImage image)
            throws InjectionException {
        if (local != null) {
            checkSame(binding.getSpec().cluster(), local.names());
        }
        Agent agent = of(binding);
        return agent.checked(image == null ? "" : image.version(agent.image()));
    }

    private static Agent of(ClusterOffer cluster, @Nullable AgentImage image) throws InjectionException {
        Agent agent = of(cluster);
        return image == null
                ? agent
                : agent.withImage(image.image()).checked(image.version(image.image()));
    }

    /** Otherwise a new binding would move new pods to another cluster, and two pods could hold one lock. */
    private static void checkSame(CoordinationBindingSpec.Cluster bound, Names local)
            throws InjectionException {
        if (!local.equals(new Names(bound.name(), bound.namespace()))) {
            throw new InjectionException("""
                    the label %s is ambiguous, because %s is both a CoordinationCluster and a \
                    CoordinationBinding for the cluster %s/%s; create the binding under another name"""
                    .formatted(AgentPod.INJECT, local.cluster(), bound.namespace(), bound.name()));
        }
    }

    /** The agent for the pods that name a binding. */
    public static Agent of(CoordinationBinding binding) throws InjectionException {
        String name = binding.getMetadata().getName();
        String unreadable = TolerantReading.problem(binding);
        if (!unreadable.isEmpty()) {
            throw new InjectionException.SourceNotReady("CoordinationBinding %s is not ready: %s"
                    .formatted(name, UnreadableObjects.message(binding.getKind(), unreadable)));
        }
        CoordinationBindingStatus status = Objects.requireNonNullElseGet(binding.getStatus(),
                () -> new CoordinationBindingStatus(null, List.of(), null));
        CoordinationBindingStatus.Agent granted = status.agent();
        if (granted == null) {
            throw new InjectionException.SourceNotReady(
                    "CoordinationBinding %s is not ready: %s".formatted(name, status.problem()));
        }
        CoordinationBindingSpec.Agent asked = binding.getSpec().agent();
        List<String> arguments = new ArrayList<>();
        if (asked.logLevel() != null) {
            arguments.add("--log-level=" + asked.logLevel());
        }
        if (asked.logFormat() != null) {
            arguments.add("--log-format=" + asked.logFormat());
        }
        CoordinationBindingStatus.Ports ports = granted.ports();
        String target = BindingObjects.target(binding, granted.synodNamespace());
        return new Agent(new Agent.Binding(name, target), granted.image(),
                new Agent.Ports(ports.api(), ports.http(), ports.probes(),
                        Objects.requireNonNullElse(ports.zookeeper(), 0)),
                "", new Agent.Resources(asked.resources().requests(), asked.resources().limits()), arguments)
                .withWait(waitOf(asked.podWait() == null ? granted.podWait() : asked.podWait()));
    }

    /** A value that only a newer definition allows is treated as missing. */
    private static @Nullable Wait waitOf(@Nullable String field) {
        return field == null ? null : Wait.parse(field).orElse(null);
    }

    /** The agent for the pods that name a cluster, with the desired image of that cluster. */
    public static Agent of(ClusterOffer cluster) throws InjectionException {
        Names names = cluster.names();
        String image = cluster.isSetUp() ? cluster.image() : null;
        if (image == null) {
            throw new InjectionException.SourceNotReady("""
                    CoordinationCluster %s is not set up yet; if this does not change, its conditions give \
                    the reason""".formatted(names.cluster()));
        }
        Sidecar.Ports ports = cluster.ports();
        return new Agent(
                new Agent.Cluster(names.cluster(), cluster.voters(), ports.peers(), names.client()),
                image,
                new Agent.Ports(ports.api(), ports.http(), ports.probes(),
                        Objects.requireNonNullElse(ports.zookeeper(), 0)),
                "", Agent.Resources.NONE, List.of()).withWait(waitOf(cluster.allowed().podWait()));
    }
}
