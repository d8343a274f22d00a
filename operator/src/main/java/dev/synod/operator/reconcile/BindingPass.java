package dev.synod.operator.reconcile;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingSpec;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationBindingStatus.Agent;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.Sidecar;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.act.Obstacle;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.status.PassResult;
import dev.synod.spec.inject.Agent.Resources;
import dev.synod.spec.inject.InjectionException;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a binding: it writes the objects if the cluster allows the namespace, and returns the status.
 * Otherwise it writes and deletes nothing, so that running pods keep their volumes while a cluster is
 * restored. The members refuse the certificate of a removed namespace.
 */
final class BindingPass {
    private final CoordinationBinding binding;
    private final Instant now;
    /** The cluster as NAMESPACE/NAME. */
    private final String named;

    BindingPass(CoordinationBinding binding, Instant now) {
        this.binding = binding;
        this.now = now;
        CoordinationBindingSpec.Cluster cluster = binding.getSpec().cluster();
        this.named = cluster.namespace() + "/" + cluster.name();
    }

    /** The status if the operator cannot read the namespace of the cluster. */
    CoordinationBindingStatus unwatched() {
        return refused(Truth.Unknown, "NamespaceNotWatched", """
                the operator does not watch the namespace %s: correct spec.cluster, or add that namespace to \
                watch.namespaces of the operator""".formatted(binding.getSpec().cluster().namespace()));
    }

    /**
     * Runs the pass.
     *
     * @param cluster null if it does not exist
     * @param hasWebhook whether the label gives a pod its agent
     * @throws KubernetesClientException if the next attempt may succeed; the status then stays as it is
     */
    CoordinationBindingStatus run(@Nullable CoordinationCluster cluster, BindingKeeper keeper,
            OperatorSettings settings, boolean hasWebhook) {
        String namespace = binding.getMetadata().getNamespace();
        Agents.Allowed entry =
                cluster == null ? null : cluster.getSpec().agents().allowed(namespace).orElse(null);
        if (cluster == null || entry == null) {
            // One sentence for both, so that a binding cannot be used to find the clusters of others.
            return refused(Truth.False, "NotAllowed", """
                    the cluster %s does not exist or does not allow this namespace: correct spec.cluster, or \
                    ask the owners of the cluster to add %s to its spec.agents.allow"""
                    .formatted(named, namespace));
        }
        Condition allowed = condition(CoordinationBindingStatus.ALLOWED, Truth.True, "Allowed",
                "the cluster %s allows this namespace as agent:%s".formatted(named, entry.agent()));
        try {
            Agent agent = agent(cluster, entry, keeper);
            Secret issued = keeper.issued(DesiredObjects.of(cluster, Optional.empty(), settings), entry);
            if (issued == null) {
                throw pending();
            }
            keeper.keep(binding, agent, issued);
            checkResources(); // last, because running pods still need their certificate renewed
            return status(allowed, Truth.True, "Ready", usage(hasWebhook), agent);
        } catch (Obstacle | KubernetesClientException e) {
            if (e instanceof KubernetesClientException answer
                    && (!ExpectedFailures.isRefusal(answer) || ExpectedFailures.isMissingRight(answer))) {
                throw e;
            }
            PassResult.Failed failed = ExpectedFailures.of(e).orElseThrow();
            return status(allowed, Truth.False, failed.reason(), failed.message(), null);
        }
    }

    private void checkResources() {
        CoordinationBindingSpec.Resources asked = binding.getSpec().agent().resources();
        try {
            new Resources(asked.requests(), asked.limits()).check();
        } catch (InjectionException e) {
            throw new Obstacle("InvalidSpec", "spec.agent.resources: " + e.getMessage());
        }
    }

    private String usage(boolean hasWebhook) {
        String name = binding.getMetadata().getName();
        return hasWebhook ? "pods get an agent with the label synod.dev/inject: " + name : """
                the operator has no webhook, so the label synod.dev/inject has no effect: use synodctl \
                inject --binding %s, or set webhook.enabled=true in its chart""".formatted(name);
    }

    private Agent agent(CoordinationCluster cluster, Agents.Allowed entry, BindingKeeper keeper) {
        CoordinationClusterStatus status = cluster.getStatus();
        String image = status == null ? null : status.image();
        String shared = status == null ? null : status.agentNamespace();
        if (status == null || image == null || shared == null) {
            throw pending();
        }
        Optional<String> tooOld = status.members().stream().filter(AccessObjects::isTooOld)
                .map(CoordinationClusterStatus.Member::version).findFirst();
        if (tooOld.isPresent()) {
            throw new Obstacle("ClusterTooOld", """
                    members of the cluster %s have the version %s, but bindings need 0.3.0 or later: ask \
                    the owners of the cluster to change its spec.image"""
                    .formatted(named, tooOld.get()));
        }
        Sidecar.Ports ports = cluster.getSpec().sidecar().ports();
        return new Agent(entry.agent(), keeper.image(Names.of(cluster), image),
                Names.of(cluster).members(ports.peers()),
                Objects.requireNonNullElse(binding.getSpec().agent().synodNamespace(), shared),
                new CoordinationBindingStatus.Ports(ports.api(), ports.http(), ports.probes(),
                        ports.zookeeper()));
    }

    private Obstacle pending() {
        return new Obstacle("ClusterPending", """
                the operator has not prepared the cluster %s for this namespace yet: if this stays, the \
                conditions of the cluster say why""".formatted(named));
    }

    private CoordinationBindingStatus refused(Truth allowed, String reason, String message) {
        return status(condition(CoordinationBindingStatus.ALLOWED, allowed, reason, message), Truth.False,
                reason, message, null);
    }

    private CoordinationBindingStatus status(Condition allowed, Truth ready, String reason, String message,
            @Nullable Agent agent) {
        return new CoordinationBindingStatus(binding.getMetadata().getGeneration(),
                List.of(allowed, condition(CoordinationBindingStatus.READY, ready, reason, message)), agent);
    }

    /** The time changes only with the status, so a pass that finds no change writes nothing. */
    private Condition condition(String type, Truth status, String reason, String message) {
        CoordinationBindingStatus before = binding.getStatus();
        String since = (before == null ? List.<Condition>of() : before.conditions()).stream()
                .filter(old -> old.type().equals(type) && old.status() == status)
                .map(Condition::lastTransitionTime).findFirst()
                .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
        return new Condition(type, status, reason, message, since, binding.getMetadata().getGeneration());
    }
}
