package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which objects the chart creates by default, and which only if requested. */
@WithHelm
final class ObjectsTest {
    private static final int NAME_MAX = 63;

    @ParameterizedTest
    @ValueSource(strings = {"coordinationclusters.synod.dev", "coordinationbindings.synod.dev"})
    void aDefinitionIsThatOfCrdsAndRemainsWhenTheChartIsRemoved(String name) {
        var made = Chart.rendered().all(CustomResourceDefinition.class).stream()
                .filter(each -> each.getMetadata().getName().equals(name)).findAny().orElseThrow();
        assertThat(made.getMetadata().getAnnotations()).containsEntry("helm.sh/resource-policy", "keep")
                .containsEntry("argocd.argoproj.io/sync-options", "Prune=false");
        var wanted = (CustomResourceDefinition) Rendered
                .of(Chart.text("crds/" + name + "-v1.yml")).objects().getFirst();
        assertThat(made.getSpec()).isEqualTo(wanted.getSpec());
        assertThat(made.getMetadata().getName()).isEqualTo(wanted.getMetadata().getName());
    }

    @Test
    void theDefinitionIsLeftOutOnRequest() {
        assertThat(Chart.rendered("--set", "crds.create=false").all(CustomResourceDefinition.class))
                .isEmpty();
    }

    @Test
    void everythingHasTheSixLabelsAndIsInTheReleasesNamespaceOrNone() {
        assertThat(Chart.rendered().objects()).isNotEmpty().allSatisfy(object -> {
            assertThat(object.getMetadata().getLabels()).containsKeys("app.kubernetes.io/name",
                    "app.kubernetes.io/instance", "app.kubernetes.io/version", "app.kubernetes.io/component",
                    "app.kubernetes.io/part-of", "app.kubernetes.io/managed-by");
            assertThat(object.getMetadata().getNamespace()).isIn(null, "synod-system");
        });
    }

    @Test
    void namesFitTheLimitWithALongReleaseName() {
        assertThat(Chart.renderedAs("r" + "-long".repeat(10)).objects())
                .filteredOn(object -> !(object instanceof CustomResourceDefinition))
                .extracting(object -> object.getMetadata().getName())
                .allSatisfy(name -> assertThat(name).hasSizeLessThanOrEqualTo(NAME_MAX)
                        .matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?"));
    }

    @Test
    void noObjectIsRenderedTwice() {
        for (Rendered rendered : List.of(Chart.rendered(),
                Chart.rendered("--set", "watch.namespaces={a,synod-system}"))) {
            assertThat(rendered.objects())
                    .extracting(object -> object.getKind() + " " + object.getMetadata().getNamespace() + "/"
                            + object.getMetadata().getName())
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void monitorsAreCreatedOnlyOnRequest() {
        assertThat(Chart.rendered().ofKind("PodMonitor")).isEmpty();
        assertThat(Chart.rendered("--set", "podMonitor.operator.enabled=true").ofKind("PodMonitor"))
                .extracting(monitor -> monitor.getMetadata().getName())
                .containsExactlyInAnyOrder("synod-operator", "synod-operator-metrics");
    }

    @Test
    void membersInWatchedNamespacesAreScrapedAtTheirProbesPort() {
        List<HasMetadata> some = Chart.rendered("--set", "podMonitor.members.enabled=true",
                "--set", "watch.namespaces={shop}").ofKind("PodMonitor");
        assertThat(some).filteredOn(ObjectsTest::isOfMembers).singleElement().asString()
                .contains("matchNames=[shop]", "synod.dev/cluster", "port=synod-probes", "path=/metrics");
        assertThat(Chart.rendered("--set", "podMonitor.members.enabled=true").ofKind("PodMonitor"))
                .filteredOn(ObjectsTest::isOfMembers).singleElement().asString().contains("any=true");
    }

    private static boolean isOfMembers(HasMetadata monitor) {
        return monitor.getMetadata().getName().endsWith("-members");
    }

    @Test
    void lintReportsNoProblem() {
        Program lint = Chart.helm("lint", "--strict", Chart.folder().toString());
        assertThat(lint.out()).as(lint.err()).contains("1 chart(s) linted, 0 chart(s) failed")
                .doesNotContain("[WARNING]", "[ERROR]");
        assertThat(lint.status()).isZero();
    }

    /**
     * For those without helm. The definition is not among it: whoever deletes by the file must not delete
     * every cluster there is.
     */
    @Test
    void thePlainManifestsAreRenderedFromTheChart() {
        String[] parts = Chart.rendered("--set", "crds.create=false,priorityClassName=synod-operator").text()
                .replaceAll("(?m)^ *helm\\.sh/chart: .*\\n", "")
                .replaceAll("(?m)^# Source: .*\\n", "")
                .replaceAll("\n+---\n", "\n---\n").stripTrailing() // Helm 4 adds empty lines
                .split("(?<=\n)(?=---\n)", 2);
        assertThat(Rendered.of(parts[0]).ofKind("PriorityClass")).as("the first object").hasSize(1);
        // It outlasts the other objects, so Helm must be able to adopt it.
        Chart.assertGenerated("deploy/priority-class.yaml", """
                # Members need this class. Delete it only after you have deleted all clusters.
                # Written by  charts/check --regenerate  and held equal by charts/check.
                """ + parts[0].replace("policy: keep\n", """
                policy: keep
                    meta.helm.sh/release-name: synod
                    meta.helm.sh/release-namespace: synod-system
                """));
        Chart.assertGenerated("deploy/synod.yaml", """
                # The operator, for all namespaces, as charts/synod renders it, with its own PriorityClass.
                # Written by  charts/check --regenerate  and held equal by charts/check.
                #
                #   kubectl apply --server-side -f crds/ -f deploy/priority-class.yaml -f deploy/synod.yaml
                apiVersion: v1
                kind: Namespace
                metadata:
                  name: synod-system
                  labels:
                    pod-security.kubernetes.io/enforce: restricted
                ---
                # The members have another class, so that they outlast the deletion of this file's objects.
                apiVersion: scheduling.k8s.io/v1
                kind: PriorityClass
                metadata:
                  name: synod-operator
                  labels:
                    app.kubernetes.io/part-of: synod
                value: 1000000000
                description: The operator of Synod.
                """ + parts[1].replace("managed-by: Helm", "managed-by: kubectl") + "\n");
    }
}
