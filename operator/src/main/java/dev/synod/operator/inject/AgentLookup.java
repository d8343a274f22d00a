package dev.synod.operator.inject;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingSpec;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Sidecar;
import dev.synod.operator.act.AgentImage;
import dev.synod.operator.model.Names;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds the agent that a label asks for. It reads from the API server and not from a cache, because a pod
 * often follows its binding at once.
 *
 * <p>It reads only the namespace that the review names, and the cluster of a ready binding there.
 *
 * <p>The webhook does not authenticate its callers, so everybody who reaches its port can name any watched
 * namespace. They learn whether a binding or cluster with a name exists there, why it is not ready, and the
 * settings of its agents, but never the content of a Secret. The chart value {@code
 * networkPolicy.webhookFrom} restricts who reaches the port.
 */
public final class AgentLookup {
    private final KubernetesClient client;

    AgentLookup(KubernetesClient client) {
        this.client = client;
    }

    Agent find(String namespace, String name) throws InjectionException {
        try {
            if (!name.isEmpty()) {
                var binding =
                        client.resources(CoordinationBinding.class).inNamespace(namespace).withName(name)
                                .get();
                var cluster =
                        client.resources(CoordinationCluster.class).inNamespace(namespace).withName(name)
                                .get();
                if (binding != null) {
                    if (cluster != null) {
                        checkSame(binding.getSpec().cluster(), Names.of(cluster));
                    }
                    return withVersion(of(binding), binding.getSpec().cluster());
                }
                if (cluster != null) {
                    Agent agent = of(cluster);
                    String image = AgentImage.of(client, Names.of(cluster), agent.image());
                    return agent.withImage(image)
                            .withVersion(AgentImage.version(client, () -> cluster, image));
                }
            }
        } catch (KubernetesClientException e) {
            throw new InjectionException("the operator of Synod cannot read the binding or cluster %s: %s"
                    .formatted(name, e.getMessage()));
        }
        throw new InjectionException.SourceNotReady("""
                the label %s is '%s', but namespace %s has no CoordinationBinding and no CoordinationCluster \
                with this name; create one, or correct the label""".formatted(AgentPod.INJECT, name,
                namespace));
    }

    private Agent withVersion(Agent agent, CoordinationBindingSpec.Cluster bound) {
        var cluster = client.resources(CoordinationCluster.class).inNamespace(bound.namespace())
                .withName(bound.name());
        return agent.withVersion(AgentImage.version(client, cluster::get, agent.image()));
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
        return new Agent(new Agent.Binding(name), granted.image(),
                new Agent.Ports(ports.api(), ports.http(), ports.probes(),
                        Objects.requireNonNullElse(ports.zookeeper(), 0)),
                "", new Agent.Resources(asked.resources().requests(), asked.resources().limits()), arguments);
    }

    /** The agent for the pods that name a cluster, with the desired image of that cluster. */
    public static Agent of(CoordinationCluster cluster) throws InjectionException {
        Names names = Names.of(cluster);
        CoordinationClusterStatus status = cluster.getStatus();
        // A cluster that was never created has an image too, but the pod would wait for its Secret.
        String image = status == null || status.clusterId() == null ? null : status.image();
        if (image == null) {
            throw new InjectionException.SourceNotReady("""
                    CoordinationCluster %s is not set up yet; if this does not change, its conditions give \
                    the reason""".formatted(names.cluster()));
        }
        Sidecar.Ports ports = cluster.getSpec().sidecar().ports();
        return new Agent(
                new Agent.Cluster(names.cluster(), cluster.getSpec().voters().replicas(), ports.peers(),
                        names.client()),
                image,
                new Agent.Ports(ports.api(), ports.http(), ports.probes(),
                        Objects.requireNonNullElse(ports.zookeeper(), 0)),
                "", Agent.Resources.NONE, List.of());
    }
}
