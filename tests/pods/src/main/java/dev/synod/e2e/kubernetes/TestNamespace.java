package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;

/** A namespace for one run, with the pod security level restricted. */
final class TestNamespace implements AutoCloseable {
    private static final String LEVEL = "pod-security.kubernetes.io/";

    private final KubernetesClient client;
    private final String name;

    TestNamespace(KubernetesClient client) {
        this.client = client;
        name = "e2e-" + HexFormat.of().toHexDigits(new Random().nextInt());
        create();
    }

    void create() {
        client.namespaces().resource(new NamespaceBuilder().withNewMetadata().withName(name)
                .addToLabels(LEVEL + "enforce", "restricted")
                .addToLabels(LEVEL + "warn", "restricted")
                .addToLabels(LEVEL + "audit", "restricted")
                .endMetadata().build()).create();
    }

    String name() {
        return name;
    }

    /** Deletes the namespace without waiting for the end. */
    void leave() {
        client.namespaces().withName(name).delete();
    }

    @Override
    public void close() {
        leave();
        awaitEnd(client, name);
    }

    /** Waits until a deleted namespace is gone. */
    static void awaitEnd(KubernetesClient client, String name) {
        // Kubernetes looks at a deleted namespace again only after half the grace period of its pods.
        Waiting.until("the end of namespace " + name, Duration.ofMinutes(5),
                () -> client.namespaces().withName(name).get() == null, () -> "it exists");
    }
}
