package dev.synod.operator.inject;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.operator.inject.RefusedPods.Workload;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RefusedPodsTest {
    private static final Workload WEB = new Workload("shop", "web");

    private Instant now = Instant.EPOCH;
    private final RefusedPods refused = new RefusedPods(() -> now);

    private static ObjectNode request(String deployment, String hash) {
        return Serialization.unmarshal("""
                namespace: shop
                object: {metadata: {ownerReferences: [{name: %s-%s}], labels: {pod-template-hash: %s}}}
                """.formatted(deployment, hash, hash), ObjectNode.class);
    }

    @Test
    void refusalsLastUntilAPodOfTheSameDeploymentIsAdmitted() {
        refused.answered(request("web", "wrong"), false);
        now = now.plusSeconds(160);
        refused.answered(request("web", "wrong"), false);
        now = now.plusSeconds(100);
        refused.answered(request("other", "right"), true);
        refused.answered(request("web", "right").put("dryRun", true), true);
        assertThat(refused.durations()).isEqualTo(Map.of(WEB, Duration.ofSeconds(160)));

        refused.answered(request("web", "right"), true);
        assertThat(refused.durations()).isEmpty();
    }

    @Test
    void aPodThatAnotherOperatorHasAdmittedEndsTheRefusalsButAnOldPodDoesNot() {
        ObjectMeta pod = Serialization.unmarshal(request("web", "right").at("/object/metadata").toString(),
                ObjectMeta.class).edit().withNamespace("shop").build();
        refused.answered(request("web", "wrong"), false);

        refused.exists(pod.edit().withCreationTimestamp(now.minusSeconds(1).toString()).build());
        assertThat(refused.durations()).containsOnlyKeys(WEB);
        refused.exists(pod.edit().withCreationTimestamp(now.plusSeconds(1).toString()).build());
        assertThat(refused.durations()).isEmpty();
    }

    @Test
    void onlyTheWorkloadsThatWereRefusedRecentlyAreKept() {
        refused.answered(request("web", "wrong"), false);
        for (int i = 0; i < RefusedPods.WORKLOADS_MAX; i++) {
            refused.answered(request("app" + i, "wrong"), false);
        }
        assertThat(refused.durations()).hasSize(RefusedPods.WORKLOADS_MAX).doesNotContainKey(WEB);

        now = now.plus(RefusedPods.FORGET_AFTER).plusSeconds(1);
        assertThat(refused.durations()).isEmpty();
    }

    @Test
    void podsWithoutAnOwnerAreOneWorkload() {
        for (String name : List.of("name: a", "name: b", "generateName: c")) {
            now = now.plusSeconds(60);
            refused.answered(Serialization.unmarshal(
                    "namespace: shop\nobject: {metadata: {%s}}".formatted(name), ObjectNode.class), false);
        }
        assertThat(refused.durations())
                .isEqualTo(Map.of(new Workload("shop", "(no owner)"), Duration.ofMinutes(2)));
    }
}
