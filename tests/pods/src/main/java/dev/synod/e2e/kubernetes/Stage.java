package dev.synod.e2e.kubernetes;

import dev.synod.crd.CoordinationCluster;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The shared objects of all scenarios in a class: a Kubernetes cluster, a namespace, an operator for this
 * namespace, and a folder for traces.
 */
public final class Stage implements AutoCloseable {
    private static final ExtensionContext.Namespace KEY = ExtensionContext.Namespace.create(Stage.class);

    private final KubernetesClient client = connect();
    private final TestNamespace namespace;
    private final LocalOperator operator;
    private final PodAccess access = new PodAccess(client);
    private final Path traces;
    private final Path account;

    private Stage() {
        traces = Path.of(System.getProperty("synod.e2e.traces", "target/e2e")).toAbsolutePath();
        try {
            Files.createDirectories(traces);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        new Definition(client).apply();
        namespace = new TestNamespace(client);
        Runtime.getRuntime().addShutdownHook(new Thread(namespace::leave, "namespace-end"));
        account = OperatorAccount.create(client, namespace.name());
        operator = new LocalOperator(account, namespace.name(),
                sidecarImage(), traces.resolve("operator-" + namespace.name() + ".log"));
        operator.start();
        Progress.say(
                "namespace " + namespace.name() + " at " + client.getMasterUrl() + "; traces in " + traces);
    }

    /**
     * Uses HTTP/1.1. With HTTP/2, logs with unread data would share one connection with all other calls, and
     * use up its flow-control window. Calls of this client have no timeout once their answer has begun
     * (fabric8io/kubernetes-client#6909, #7299).
     */
    private static KubernetesClient connect() {
        return new KubernetesClientBuilder().withConfig(new ConfigBuilder().withHttp2Disable(true).build())
                .build();
    }

    /** The stage of a class. It is created with the first call, and closed after the last scenario. */
    static Stage of(ExtensionContext context) {
        return context.getStore(KEY).computeIfAbsent("stage", key -> new Stage(), Stage.class);
    }

    /** The tested image of the sidecar. */
    public static String sidecarImage() {
        return System.getProperty("synod.e2e.sidecar", "synod/sidecar:0.12.0-SNAPSHOT");
    }

    /** The same image with another tag, for rolling updates. */
    public static String sidecarImageAgain() {
        return "synod/sidecar:again";
    }

    /** The image of the sidecar of the last release; empty if there is none. */
    public static String previousSidecarImage() {
        return System.getProperty("synod.e2e.previous", "");
    }

    /** The client of the API server. */
    public KubernetesClient client() {
        return client;
    }

    /** The namespace for all objects of these scenarios. */
    public String namespace() {
        return namespace.name();
    }

    /** Deletes the namespace with everything in it, and creates it again with a new operator. */
    public void recreateNamespace() {
        operator.kill(); // its account and its Lease are in the namespace
        namespace.close();
        namespace.create();
        try {
            Files.write(account, Files.readAllBytes(OperatorAccount.create(client, namespace.name())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        operator.start();
    }

    /** The operator of these scenarios. */
    public LocalOperator operator() {
        return operator;
    }

    /** Access to pods. */
    PodAccess access() {
        return access;
    }

    /** The folder for traces. */
    public Path traces() {
        return traces;
    }

    @Override
    public void close() {
        operator.close(); // first, because its account and its Lease are in the namespace
        // ManyTeams refuses to start while there is a cluster. The rest can end during the next class.
        client.resources(CoordinationCluster.class).inNamespace(namespace.name()).delete();
        namespace.leave();
    }
}
