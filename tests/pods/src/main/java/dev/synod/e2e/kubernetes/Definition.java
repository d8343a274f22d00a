package dev.synod.e2e.kubernetes;

import dev.synod.crd.CoordinationCluster;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The definition of CoordinationCluster. It is not in a namespace, so all scenarios share it. */
public final class Definition {
    /** Its name. */
    public static final String NAME = "coordinationclusters.synod.dev";
    private static final String RELEASE = "meta.helm.sh/release-";

    private final KubernetesClient client;

    /** Uses the definition in this Kubernetes cluster. */
    public Definition(KubernetesClient client) {
        this.client = client;
    }

    /** Replaces it by the definition in this tree, and waits until the API server serves it. */
    public void apply() {
        try (InputStream definition = CoordinationCluster.class
                .getResourceAsStream("/META-INF/fabric8/coordinationclusters.synod.dev-v1.yml")) {
            client.resource(
                    new String(Objects.requireNonNull(definition).readAllBytes(), StandardCharsets.UTF_8))
                    .fieldManager("synod-e2e").forceConflicts().serverSideApply();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Waiting.until("the definition to be served", Duration.ofMinutes(1),
                () -> client.resources(CoordinationCluster.class).inAnyNamespace().list() != null,
                () -> "it is not served yet");
    }

    /** The UID, which changes when it is recreated. */
    public String uid() {
        return resource().require().getMetadata().getUid();
    }

    /** The Helm release that owns it; empty if there is none. */
    public String release() {
        Map<String, String> annotations = resource().require().getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(RELEASE + "name", "");
    }

    /** Removes the owning release. */
    public void disown() {
        resource().patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"metadata":{"annotations":{"%1$sname":null,"%1$snamespace":null}}}""".formatted(RELEASE));
    }

    /**
     * Deletes it and that of bindings, if they exist. This would delete all clusters, so there must be none.
     */
    public void delete() {
        client.apiextensions().v1().customResourceDefinitions().withName("coordinationbindings.synod.dev")
                .withTimeout(1, TimeUnit.MINUTES).delete();
        if (resource().get() == null) {
            return;
        }
        var clusters = client.resources(CoordinationCluster.class).inAnyNamespace().list().getItems();
        if (!clusters.isEmpty()) {
            throw new AssertionError("deleting the definition would delete these clusters: "
                    + clusters.stream().map(each -> each.getMetadata().getNamespace() + "/"
                            + each.getMetadata().getName()).toList());
        }
        resource().delete();
        Waiting.until("the end of the definition", Duration.ofMinutes(1), () -> resource().get() == null,
                () -> "it ends");
    }

    private Resource<CustomResourceDefinition> resource() {
        return client.apiextensions().v1().customResourceDefinitions().withName(NAME);
    }
}
