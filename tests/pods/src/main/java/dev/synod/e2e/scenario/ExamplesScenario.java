package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.BackupStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.e2e.kubernetes.Examples;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses all files in deploy/examples as a reader would, on nodes that may have only the images of Synod. */
@Order(3)
final class ExamplesScenario extends Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String MINIMAL = "minimal.yaml";
    private static final String LOCKS = "app-with-locks.yaml";
    private static final String ELECTION = "app-with-leader-election.yaml";
    private static final String ZONES = "five-voters-three-zones-with-observers.yaml";
    private static final Set<String> BESIDE_MINIMAL = Set.of("agent-job.yaml", "agent-deployment.yaml",
            "agent-cronjob.yaml");

    private @Nullable Examples made;

    private Examples examples() {
        if (made == null) {
            made = new Examples(stage());
        }
        return made;
    }

    @Test
    void everyExampleIsTested() {
        Set<String> tried = new TreeSet<>(BESIDE_MINIMAL);
        tried.addAll(Set.of(MINIMAL, LOCKS, ELECTION, ZONES, RightsScenario.EXAMPLE,
                RestoreScenario.EXAMPLE));
        assertThat(Examples.all()).isEqualTo(tried);
    }

    @Test
    @Tag(LONG)
    void instancesIncrementANumberUnderALockAndStaleTokensAreRejected() {
        examples().apply(LOCKS);
        examples().awaitReady("stock");
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            String pod = "stock-" + ordinal;
            Waiting.until("a token to be refused in " + pod, PATIENCE,
                    () -> examples().logOfApp(pod).contains(": refused"), () -> examples().logOfApp(pod));
            assertThat(examples().logOfApp(pod)).doesNotContain("FAULT");
        }
        long lastToken = examples().revision("stock-0");
        examples().delete(LOCKS);

        examples().apply(LOCKS);
        examples().awaitReady("stock");
        assertThat(examples().revision("stock-0")).as("the revision of an empty cluster of the same name")
                .isGreaterThan(lastToken + 1_000_000);
        examples().delete(LOCKS);
    }

    @Test
    @Tag(LONG)
    void onlyTheLeaderOfThreeInstancesHandlesJobs() {
        examples().apply(ELECTION);
        examples().awaitReady("scheduler");
        Waiting.until("a leader that sees a job", PATIENCE, () -> {
            examples().synodctl("scheduler-0", "kv", "put", "jobs/1", "nightly-report");
            return podsWith("jobs/1").size() == 1;
        }, () -> podsWith("jobs/1") + " have seen it");
        List<String> leads = podsWith("jobs/1");
        examples().synodctl("scheduler-0", "kv", "put", "jobs/2", "weekly-report");
        Waiting.until("the same leader to see another job", PATIENCE, () -> podsWith("jobs/2").equals(leads),
                () -> podsWith("jobs/2") + " have seen it, and of the first " + leads);
        assertThat(podsWith("jobs/1")).as("the instance that saw the first job").isEqualTo(leads);
        examples().delete(ELECTION);
    }

    /** The pods whose application has seen a job. */
    private List<String> podsWith(String job) {
        return Stream.of("scheduler-0", "scheduler-1", "scheduler-2")
                .filter(pod -> examples().logOfApp(pod).contains(job)).toList();
    }

    @Test
    @Tag(LONG)
    void agentsUseTheMinimalCluster() {
        // With a Synod namespace, which the agents and the container synod must both use.
        stage().client().resource("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: minimal}
                spec: {sidecar: {namespace: shop}}
                """).inNamespace(stage().namespace()).create();
        examples().apply(MINIMAL);
        examples().awaitReady("minimal");

        examples().apply("agent-job.yaml");
        examples().awaitComplete("publish");
        examples().apply("agent-deployment.yaml");
        examples().awaitAvailable("worker");
        examples().apply("agent-cronjob.yaml");
        examples().runNow("nightly", "nightly-now");
        examples().awaitComplete("nightly-now");
        assertThat(examples().synodctl("minimal-0", "kv", "get", "nightly/done")).isEqualTo("yes")
                .isEqualTo(examples().synodctl("minimal-0", "kv", "get", "-n", "shop", "nightly/done"));

        examples().delete(MINIMAL);
        BESIDE_MINIMAL.forEach(examples()::delete);
    }

    @Test
    @Tag(LONG)
    void runningAgentsReturnToAClusterThatIsRestoredFromAScheduledBackupOnAClaim() {
        stage().client().resource("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backups}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """).inNamespace(stage().namespace()).create();
        UnaryOperator<String> withBackups = text -> text.replace("\nspec:\n", """

                spec:
                  backup: {persistentVolumeClaim: backups, schedule: "* * * * *", keep: 1}
                  bootstrap: {restore: {ifMissing: Empty}}
                """);
        examples().apply(MINIMAL, withBackups);
        examples().awaitReady("minimal");
        examples().synodctl("minimal-0", "kv", "put", "schema/version", "7");
        // Scheduled backups do not overlap, so the second one that is reported began after the write.
        Set<String> later = new TreeSet<>();
        Instant written = Instant.now();
        examples().apply("agent-deployment.yaml");
        examples().awaitAvailable("worker");
        Waiting.until("two scheduled backups", PATIENCE, () -> {
            BackupStatus backups = examples().status("minimal").backup();
            String last = backups == null ? null : backups.lastSuccessTime();
            if (last != null && Instant.parse(last).isAfter(written)) {
                later.add(last);
            }
            return later.size() > 1;
        }, () -> String.valueOf(examples().status("minimal").backup()));
        long lastToken = examples().revision("minimal-0");
        examples().delete(MINIMAL);

        examples().apply(MINIMAL, withBackups);
        figure("a restored cluster to ready", examples().awaitReady("minimal"));
        assertThat(examples().synodctl("minimal-2", "kv", "get", "schema/version")).isEqualTo("7");
        assertThat(examples().revision("minimal-2")).isGreaterThan(lastToken);
        figure("until agents lead in it", Waiting.until("an earlier agent to lead in the new cluster",
                PATIENCE,
                () -> examples().synodctl("minimal-0", "election", "show", "work").contains("leads"),
                () -> examples().synodctl("minimal-0", "session", "list")));
        examples().delete(MINIMAL);
        examples().delete("agent-deployment.yaml");
    }

    @Test
    @Tag(LONG)
    void fiveVotersAndTwoObserversAreSpreadOverZones() {
        assumeThat(stage().client().nodes().withLabel("topology.kubernetes.io/zone").list().getItems())
                .as("nodes with a zone label").isNotEmpty();
        examples().apply(ZONES);
        examples().awaitReady("orders");
        assertThat(stage().client().resources(CoordinationCluster.class).inNamespace(stage().namespace())
                .withName("orders").get().getStatus()).extracting("observerReplicas").isEqualTo(2);
        examples().delete(ZONES);
    }
}
