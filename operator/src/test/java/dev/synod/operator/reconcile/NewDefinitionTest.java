package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An API server that checks owners refuses objects until it has found the definition of their owner. */
final class NewDefinitionTest {
    @ParameterizedTest
    @CsvSource({"403, 5, false", "403, 40, true", "422, 5, true"})
    void onlyAnEarlyRefusalIsNoFailure(int code, int ageSeconds, boolean fails) {
        Instant created = Instant.parse("2026-11-23T12:00:00Z");
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setSpec(Clusters.spec("voters: {}"));
        cluster.setMetadata(new ObjectMetaBuilder().withName("orders").withNamespace("shop").withUid("1")
                .withCreationTimestamp(created.toString()).build());
        try (ScriptedApi api = new ScriptedApi(); MemberAdmin members = new MemberAdmin()) {
            api.answers("POST", code);
            PassResult outcome =
                    new Passes(members, () -> created.plusSeconds(ageSeconds), () -> true, () -> 0)
                            .run(api, cluster).outcome();
            assertThat(outcome).asString().contains("scripted");
            assertThat(outcome instanceof PassResult.Failed).isEqualTo(fails);
        }
    }
}
