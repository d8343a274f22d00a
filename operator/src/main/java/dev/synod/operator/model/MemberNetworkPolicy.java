package dev.synod.operator.model;

import dev.synod.crd.Agents;
import dev.synod.crd.Labels;
import dev.synod.crd.PodTemplate;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPortBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Restricts connections to members' pods. Port for peers: all pods of the namespace and of those in
 * {@code spec.agents.allow}, because agents may be anywhere in them. Administration port: the operator, and
 * pods of the namespace with the label for backups of this cluster. Metrics and probes: everybody. Ports of
 * the application and of meshes stay open, because a policy for a pod closes all ports that it does not
 * mention. Members also check roles with TLS.
 */
final class MemberNetworkPolicy {
    private static final int PORT_MAX = 65_535;
    /** Linkerd and Istio ambient send all traffic between their pods to these ports, even scrapes. */
    private static final List<Integer> MESH_PORTS = List.of(4_143, 15_008);
    private static final String NAMESPACE = "kubernetes.io/metadata.name";

    private MemberNetworkPolicy() {}

    static NetworkPolicy of(DesiredObjects desired) {
        var ports = desired.spec().sidecar().ports();
        List<NetworkPolicyIngressRule> rules = new ArrayList<>();
        rules.add(ofPeers(desired));
        rules.add(new NetworkPolicyIngressRuleBuilder().withPorts(tcp(ports.admin(), ports.admin()))
                .addNewFrom()
                .withNamespaceSelector(new LabelSelectorBuilder().withMatchLabels(
                        Map.of(NAMESPACE, desired.settings().namespace())).build())
                .withPodSelector(new LabelSelectorBuilder().withMatchLabels(desired.settings().podLabels())
                        .build())
                .endFrom()
                .addNewFrom()
                .withPodSelector(new LabelSelectorBuilder().withMatchLabels(
                        Map.of(Labels.BACKUP, desired.names().cluster())).build())
                .endFrom().build());
        List<NetworkPolicyPort> open = new ArrayList<>(List.of(tcp(ports.probes(), ports.probes())));
        PodTemplate template = desired.spec().template();
        IntStream.concat(MESH_PORTS.stream().mapToInt(Integer::intValue),
                template == null ? IntStream.empty() : declared(template.spec())).distinct().sorted()
                .filter(port -> port != ports.probes() && port != ports.peers() && port != ports.admin())
                .forEach(port -> open.add(tcp(port, port)));
        if (template != null) {
            open.addAll(allBut(ports.peers(), ports.admin()));
        }
        rules.add(new NetworkPolicyIngressRuleBuilder().withPorts(open).build());
        return new NetworkPolicyBuilder()
                .withMetadata(desired.meta(desired.names().cluster()))
                .withNewSpec()
                .withPodSelector(new LabelSelectorBuilder().withMatchLabels(desired.selector()).build())
                .withPolicyTypes("Ingress")
                .withIngress(rules)
                .endSpec()
                .build();
    }

    private static NetworkPolicyIngressRule ofPeers(DesiredObjects desired) {
        int port = desired.spec().sidecar().ports().peers();
        NetworkPolicyIngressRuleBuilder rule = new NetworkPolicyIngressRuleBuilder()
                .withPorts(tcp(port, port))
                .addNewFrom().withPodSelector(new LabelSelectorBuilder().build()).endFrom();
        List<String> allowed =
                desired.spec().agents().allow().stream().map(Agents.Allowed::namespace).sorted().toList();
        if (!allowed.isEmpty()) {
            rule.addNewFrom().withNamespaceSelector(new LabelSelectorBuilder()
                    .withMatchExpressions(new LabelSelectorRequirement(NAMESPACE, "In", allowed)).build())
                    .endFrom();
        }
        return rule.build();
    }

    /**
     * TCP ports in the declarations of the application's containers. The ranges contain them too, but some
     * network plugins ignore endPort and open only the first port of a range (cilium#28684).
     */
    private static IntStream declared(PodSpec application) {
        return Stream.concat(application.getInitContainers().stream(), application.getContainers().stream())
                .flatMap(container -> container.getPorts().stream()).filter(Objects::nonNull)
                .filter(port -> port.getProtocol() == null || port.getProtocol().equals("TCP"))
                .map(ContainerPort::getContainerPort).filter(Objects::nonNull)
                .mapToInt(Integer::intValue);
    }

    /** Ranges of all ports except the restricted ones. */
    private static List<NetworkPolicyPort> allBut(int... closed) {
        TreeSet<Integer> borders = new TreeSet<>();
        for (int port : closed) {
            borders.add(port);
        }
        List<NetworkPolicyPort> open = new ArrayList<>();
        int from = 1;
        for (int port : borders) {
            if (from < port) {
                open.add(tcp(from, port - 1));
            }
            from = port + 1;
        }
        if (from <= PORT_MAX) {
            open.add(tcp(from, PORT_MAX));
        }
        open.add(new NetworkPolicyPortBuilder().withProtocol("UDP").build());
        open.add(new NetworkPolicyPortBuilder().withProtocol("SCTP").build());
        return open;
    }

    private static NetworkPolicyPort tcp(int from, int to) {
        NetworkPolicyPortBuilder port =
                new NetworkPolicyPortBuilder().withProtocol("TCP").withPort(new IntOrString(from));
        return (from == to ? port : port.withEndPort(to)).build();
    }
}
