package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.model.Spreading;
import dev.synod.operator.observe.Location;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NodeReaderTest {
    private final ScriptedApi api = new ScriptedApi();
    private final NodeReader nodes = new NodeReader(api.client);

    NodeReaderTest() {
        api.has("/api/v1/nodes/n1",
                new NodeBuilder().withNewMetadata().withName("n1").addToLabels(Spreading.ZONE, "a")
                        .endMetadata()
                        .build());
    }

    @AfterEach
    void close() {
        api.close();
    }

    private Location at(int minute, Map<String, String> labels) {
        Pod pod = new PodBuilder().withNewMetadata().withName("p").withLabels(labels).endMetadata()
                .withNewSpec().withNodeName("n1").endSpec().build();
        return Objects
                .requireNonNull(nodes.locations(List.of(pod), Instant.ofEpochSecond(60L * minute)).get("p"));
    }

    @Test
    void aZoneIsReusedAndSurvivesAFailedRequest() {
        Location read = at(0, Map.of());
        assertThat(read).isEqualTo(new Location("n1", "a", ""));
        api.answers("GET", 403);
        assertThat(at(5, Map.of())).isEqualTo(read);
        assertThat(at(11, Map.of())).isEqualTo(read);
    }

    @Test
    void withoutThePermissionOnlyThePodCanNameItsZone() {
        api.answers("GET", 403);
        assertThat(at(0, Map.of()).whyNoZone()).contains("rbac.readNodes");
        assertThat(at(0, Map.of(Spreading.ZONE, "b"))).isEqualTo(new Location("n1", "b", ""));
        assertThat(at(2, Map.of()).zone()).as("after the permission was given").isEqualTo("a");
    }
}
