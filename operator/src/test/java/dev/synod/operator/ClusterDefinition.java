package dev.synod.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** Installs the CRD of clusters. Each method returns when the API server serves the kind. */
final class ClusterDefinition {
    private static final String NAME = "coordinationclusters.synod.dev";
    /** The kubeconfigs of the servers that have the current definition. */
    private static final Set<Path> CURRENT = new HashSet<>();

    private ClusterDefinition() {}

    static synchronized void apply(ApiServer api) throws IOException {
        if (!CURRENT.contains(api.kubeconfig())) {
            apply(api, read());
            CURRENT.add(api.kubeconfig());
        }
    }

    /** Installs an older definition, which has no rules. */
    static synchronized void applyWithoutRules(ApiServer api) throws IOException {
        CURRENT.remove(api.kubeconfig());
        JsonNode definition = read();
        definition.findParents("x-kubernetes-validations")
                .forEach(node -> ((ObjectNode) node).remove("x-kubernetes-validations"));
        apply(api, definition);
    }

    private static JsonNode read() throws IOException {
        try (InputStream crd = CoordinationCluster.class
                .getResourceAsStream("/META-INF/fabric8/" + NAME + "-v1.yml")) {
            return Serialization.unmarshal(Objects.requireNonNull(crd), JsonNode.class);
        }
    }

    private static void apply(ApiServer api, JsonNode definition) {
        api.kubectlSucceeds(definition.toString(), "apply", "--server-side", "--force-conflicts", "-f", "-");
        api.awaitDefinition("crd/" + NAME);
    }
}
