package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletes clusters and their parts. Their data is deleted only if the spec says so. */
@Order(2)
final class DeletedAndMadeAgainScenario extends Scenario {
    @Test
    @Tag(LONG)
    void volumesOfADeletedClusterAreRejectedUnlessTheSpecAdoptsThem() {
        ClusterUnderTest cluster = cluster("again", 3);
        cluster.create(3, "");
        cluster.awaitReady(3);
        cluster.awaitOperations(100);
        String id = cluster.status().clusterId();
        Map<String, String> members = cluster.memberIds();
        cluster.deleteObject();
        assertThat(cluster.claims()).as("retained volumes").hasSize(3);

        cluster.create(3, "");
        Waiting.until("the refusal", Duration.ofMinutes(2), () -> cluster.why("Available").contains("Adopt")
                || cluster.why("Progressing").contains("Adopt") || cluster.why("Degraded").contains("Adopt"),
                () -> cluster.described() + cluster.why("Degraded"));
        assertThat(cluster.pods()).as("pods while the volumes are rejected").isEmpty();
        cluster.deleteObject();

        cluster.create(3, "storage: {existing: Adopt, retention: Delete}");
        figure("to ready, adopted", cluster.awaitReady(3));
        measureFromHere();
        assertThat(cluster.status().clusterId()).isEqualTo(id);
        assertThat(cluster.memberIds()).isEqualTo(members);
        judge(cluster);

        cluster.deleteObject();
        figure("to no volume left", Waiting.until("its volumes to go", Duration.ofMinutes(2),
                () -> cluster.claims().isEmpty(), () -> cluster.claims().toString()));
    }

    @Test
    @Tag(LONG)
    void theOnlyVoterReturnsWithAllItsDataWhenItIsDrainedAndWhenItsSetIsDeleted() {
        ClusterUnderTest alone = cluster("alone", 1);
        alone.create(1, "storage: {retention: Delete}");
        alone.awaitReady(1);
        measureFromHere();
        Map<String, String> member = alone.memberIds();
        assertThat(alone.evict("alone-0")).as("no budget forbids it: it could never be drained").isTrue();
        figure("to ready", alone.awaitReady(1));
        assertThat(alone.memberIds()).isEqualTo(member);
        String pod = alone.pods().getFirst().getMetadata().getUid();
        stage().client().apps().statefulSets().inNamespace(stage().namespace()).withName("alone").delete();
        Waiting.until("another pod", Duration.ofMinutes(2), () -> alone.pods().stream()
                .anyMatch(now -> !now.getMetadata().getUid().equals(pod)), alone::described);
        figure("to ready without its set", alone.awaitReady(1));
        assertThat(alone.memberIds()).isEqualTo(member);
        judge(alone);
        alone.resource().patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\":{\"storage\":{\"retention\":\"Retain\"}}}");
        Waiting.until("the volume to lose its owner", Duration.ofMinutes(1), () -> stage().client()
                .persistentVolumeClaims().inNamespace(stage().namespace()).withName("synod-alone-0").require()
                .getMetadata().getOwnerReferences().isEmpty(), alone::described);
        alone.deleteObject();
        assertThat(alone.claims()).as("retained volumes").hasSize(1);
    }
}
