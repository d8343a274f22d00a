package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.Annotations;
import dev.synod.e2e.judge.History.Grant;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Workloads;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Upgrades a whole installation of the previous release under load: chart, members, and then agents. */
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
final class OperatorUpgradeScenario extends InstalledScenario {
    private static final String AGENT_IMAGES =
            "kubectl -n billing get pods -o jsonpath={.items[*].spec.initContainers[*].image}";

    @Test
    void operatorMembersAndAgentsAreUpgradedAndAHolderKeepsItsLock() {
        String chart = System.getProperty("synod.e2e.previousChart", "");
        assumeThat(chart).as("the chart of the previous release").isNotEmpty();
        String previous = Stage.previousSidecarImage();
        ClusterUnderTest cluster = shared();
        type(INSTALL.replace("charts/synod", "'" + chart + "'")
                + " --set image.tag=previous --set sidecar.image.tag=previous");
        createClusterAndBinding("");
        cluster.applyWorkload("billing", Workloads.keepers(1, "shared", ""));
        Grant held = cluster.awaitKeeperAfter(0);
        assertThat(type(AGENT_IMAGES)).isEqualTo(previous);
        Map<String, String> pods = cluster.podUids();
        Map<String, String> members = cluster.memberIds();
        measureFromHere();

        type(INSTALL);
        type("kubectl -n synod-system wait --for=delete pod --timeout=3m -l app.kubernetes.io/version!="
                + Stage.sidecarImage().replaceFirst(".*:", ""));
        for (String paused : List.of("true", "false")) { // only an active operator reports this
            cluster.annotate(Annotations.PAUSED, paused.equals("true") ? paused : null);
            type("""
                    kubectl -n platform wait coordinationcluster/shared --timeout=3m \
                    --for=condition=ReconciliationPaused=%s""".formatted(paused));
        }
        cluster.awaitReady(3, previous);
        assertThat(cluster.podUids()).as("the pods under the new operator").isEqualTo(pods);

        cluster.patch("{\"spec\":{\"image\":\"" + Stage.sidecarImage() + "\"}}");
        figure("upgrade of the members", cluster.awaitReady(3, Stage.sidecarImage()));
        cluster.awaitOperations("keeper", Moment.now());
        assertThat(cluster.memberIds()).isEqualTo(members);
        assertThat(cluster.history().lastGrant(Workloads.KEPT)).as("the holder behind the old agent")
                .contains(held);
        assertThat(type("kubectl -n platform exec shared-0 -c synod -- synodctl lock show " + Workloads.KEPT))
                .contains(held.pod());

        type("kubectl -n billing rollout restart deployment/keeper");
        assertThat(cluster.awaitKeeperAfter(held.token()).pod()).isNotEqualTo(held.pod());
        assertThat(type(AGENT_IMAGES)).contains(Stage.sidecarImage());
        judge(cluster);
        assertNoFaultOfTheOperator();
    }
}
