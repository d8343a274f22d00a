package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.members.MemberAdmin;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Flagger must not copy the objects that the manifest of an agent names. */
final class FlaggerTest {
    private static final String SHOP = "/api/v1/namespaces/shop/";

    private final CoordinationCluster cluster = Serialization.unmarshal("""
            metadata: {name: orders, namespace: shop, uid: cluster-1, generation: 1}
            spec:
              voters: {replicas: 3}
              access: {rules: [{clients: ['agent:billing'], verbs: [read]}]}""", CoordinationCluster.class);
    private final Instant now = Instant.parse("2026-11-23T12:00:00Z");

    @Test
    void onlyTheObjectsOfAgentsAreExempt() {
        try (ScriptedApi api = new ScriptedApi(); MemberAdmin members = new MemberAdmin()) {
            Passes passes = new Passes(members, () -> now, () -> true, () -> 0);
            for (int pass = 0; pass < 5; pass++) {
                passes.run(api, cluster);
            }
            assertThat(api.stored()).containsKey("/apis/apps/v1/namespaces/shop/statefulsets/orders");
            assertThat(api.annotated("flagger.app/config-tracking", "disabled")).containsExactly(
                    SHOP + "configmaps/orders-synod-namespace", SHOP + "secrets/orders-client",
                    SHOP + "secrets/orders-client-billing");
        }
    }
}
