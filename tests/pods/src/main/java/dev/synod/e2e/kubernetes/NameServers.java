package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Two DNS pods that run on {@link AddedNodes}, and fail with them. They serve only the pods of these nodes,
 * so other scenarios can run at the same time.
 */
public final class NameServers implements AutoCloseable {
    private static final String NAMESPACE = "kube-system";
    private static final String NAME = "kube-dns-added";
    private static final Map<String, String> LABELS = Map.of("k8s-app", NAME);
    private static final String NODE_LABEL = "synod.e2e/dns";
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private final KubernetesClient client;

    /** Changes nothing before {@link #start}. */
    public NameServers(KubernetesClient client) {
        this.client = client;
    }

    /** Starts the pods, which replace the DNS pod of the first node. */
    public void start() {
        var template = client.apps().deployments().inNamespace(NAMESPACE).withName("coredns").require()
                .getSpec().getTemplate().edit()
                .editMetadata().withLabels(LABELS).endMetadata()
                .editSpec().addToNodeSelector(NODE_LABEL, "true")
                .addNewToleration().withKey(AddedNodes.LABEL).withOperator("Exists").endToleration()
                .endSpec().build();
        client.resource(new DaemonSetBuilder()
                .withNewMetadata().withNamespace(NAMESPACE).withName(NAME).endMetadata()
                .withNewSpec().withNewSelector().withMatchLabels(LABELS).endSelector()
                .withTemplate(template).endSpec().build()).serverSideApply();
        runOnAllBut(AddedNodes.ALL.getLast());
        select(NAME);
    }

    /** Makes sure that one of the pods runs on this node. */
    public void runOneOn(String node) {
        runOnAllBut(AddedNodes.ALL.stream().filter(other -> !other.equals(node)).toList().getLast());
    }

    /** Moves the pods to the two other nodes, and waits until they are ready. */
    public void runOnAllBut(String spared) {
        for (String node : AddedNodes.ALL) {
            client.nodes().withName(node).patch(MERGE, """
                    {"metadata": {"labels": {"%s": "%b"}}}""".formatted(NODE_LABEL, !node.equals(spared)));
        }
        Waiting.until("two DNS pods, and none on " + spared, Duration.ofMinutes(3), () -> {
            List<Pod> pods = pods();
            return pods.size() == 2 && pods.stream()
                    .allMatch(pod -> PodView.isReady(pod) && !spared.equals(pod.getSpec().getNodeName()));
        }, () -> pods().stream().map(pod -> pod.getSpec().getNodeName()).toList().toString());
    }

    /** Drops all queries without an answer, which delays a lookup longer than a refusal does. */
    public void silence() {
        filter("-A");
    }

    /** Ends the silence. */
    public void answerAgain() {
        filter("-D");
    }

    private void filter(String change) {
        var processes = new PodProcesses(client, NAMESPACE, new PodAccess(client));
        for (Pod pod : pods()) {
            for (String protocol : List.of("udp", "tcp")) {
                List<String> command = List.of("/usr/sbin/iptables", change, "INPUT", "-p", protocol,
                        "--dport", "1053", "-j", "DROP");
                if (processes.outputInNetworkOf(pod.getMetadata().getName(), "coredns", command).isEmpty()) {
                    throw new AssertionError(pod.getMetadata().getName() + " does not run");
                }
            }
        }
    }

    private List<Pod> pods() {
        return client.pods().inNamespace(NAMESPACE).withLabels(LABELS).list().getItems();
    }

    private void select(String pods) {
        client.services().inNamespace(NAMESPACE).withName(NAME).patch(MERGE, """
                {"spec": {"selector": {"k8s-app": "%s"}}}""".formatted(pods));
    }

    /** Lets the added nodes use the DNS pod of the first node again. */
    @Override
    public void close() {
        select("kube-dns");
        client.apps().daemonSets().inNamespace(NAMESPACE).withName(NAME).delete();
    }
}
