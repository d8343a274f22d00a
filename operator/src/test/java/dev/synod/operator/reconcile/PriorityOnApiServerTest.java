package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.Names;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The admission of a real API server decides whether members get the priority class. */
@Tag("apiserver")
final class PriorityOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    @Test
    void membersGetOnlyAClassThatExistsAndNoPodIsCreatedForTheCheck() {
        var cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName("priority").withNamespace("default").build());
        cluster.setSpec(Clusters.spec("voters: {}"));
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            var reader = new ApiReader(client, InstantSource.system());
            Map.of("missing", false, "system-cluster-critical", true).forEach((name, isUsed) -> {
                Reading read = Reading.of(cluster, reader, Passes.SETTINGS.withPriorityClass(name));
                assertThat(read.failure()).isNull();
                assertThat(read.desiredObjects().hasDefaultPriority())
                        .as("%s", reader.priority().warning(Names.of(cluster))).isEqualTo(isUsed);
            });
            assertThat(reader.pods(Names.of(cluster))).isEmpty();
        }
    }
}
