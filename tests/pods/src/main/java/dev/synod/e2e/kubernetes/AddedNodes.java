package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.stream.Stream;

/** Three more nodes for an {@link OwnCluster}, which can fail alone. Only one scenario can have them. */
public final class AddedNodes implements AutoCloseable {
    /** Their names. */
    public static final List<String> ALL = List.of("node1", "node2", "node3");
    /** The fields that put a pod on these nodes, for a pod, for {@code spec.scheduling} and for the chart. */
    public static final String PLACEMENT = """
            nodeSelector: {synod.e2e/added: "true"}
            tolerations: [{key: synod.e2e/added, operator: Exists}]
            """;
    static final String LABEL = "synod.e2e/added";

    private final KubernetesClient client;
    private final List<String> options;

    /** @param options those of {@code cluster node start} */
    public AddedNodes(KubernetesClient client, String... options) {
        this.client = client;
        this.options = List.of(options);
    }

    /** The field that spreads the pods of one version with this label {@code app} evenly over the nodes. */
    public static String spread(String app) {
        return """
                topologySpreadConstraints:
                  - maxSkew: 1
                    topologyKey: kubernetes.io/hostname
                    whenUnsatisfiable: DoNotSchedule
                    labelSelector: {matchLabels: {app: %s}}
                    matchLabelKeys: [pod-template-hash]
                """.formatted(app);
    }

    /** Adds all nodes, and loads these images, such as {@code sidecar}. */
    public void add(String... images) {
        switchOn(ALL);
        OwnCluster.command(Stream.concat(Stream.of("load-image"),
                Stream.of(images).map(image -> System.getProperty("synod.e2e.tar." + image)))
                .toArray(String[]::new));
    }

    /** Starts the nodes, and waits for their components. */
    public void switchOn(List<String> nodes) {
        command("start", nodes, options);
    }

    /** Ends all their processes. Their volumes lose what was not synced. */
    public void cutPower(List<String> nodes) {
        command("cut", nodes, List.of());
    }

    /** Drops all packets from and to a node. */
    public void isolate(String node) {
        command("isolate", List.of(node), List.of());
    }

    /** Ends the isolation. */
    public void connect(String node) {
        command("connect", List.of(node), List.of());
    }

    /** Destroys a node and its volumes. Kubernetes is not notified. */
    public void lose(String node) {
        command("remove", List.of(node), List.of());
    }

    private static void command(String action, List<String> nodes, List<String> options) {
        OwnCluster.command(Stream.of(Stream.of("node", action), options.stream(),
                nodes.stream().map(node -> node.substring("node".length()))).flatMap(words -> words)
                .toArray(String[]::new));
    }

    /** Removes the nodes, and their pods, which Kubernetes would remove only a minute later. */
    @Override
    public void close() {
        command("remove", ALL, List.of());
        client.nodes().withLabel(LABEL).delete();
        ALL.forEach(node -> client.pods().inAnyNamespace().withField("spec.nodeName", node).resources()
                .forEach(pod -> pod.withGracePeriod(0).delete()));
    }
}
