package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Latch;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupJobsTest {
    private static final String BUCKET = """
            backup:
              encryptionKeySecret: key
              serviceAccountName: backups
              s3: {bucket: backups, endpoint: "https://s3.example.com",
                credentialsSecret: s3, caConfigMap: ca}
            """;

    private static final Latch CREATED = new Latch(new UUID(1, 1), List.of(), true);

    private static Job restore(String spec) {
        return new BackupJobs(Clusters.desired(spec)).restore(
                Latch.toRestore(new UUID(1, 1), new UUID(2, 2)), 7, Instant.parse("2026-11-23T12:00:00Z"));
    }

    @Test
    void theObjectsAreAsReviewed() throws IOException {
        Object schedule = new BackupJobs(Clusters.desired(BUCKET)).schedule(CREATED, false);
        Golden.holds("backup", List.of(schedule, restore("""
                backup: {persistentVolumeClaim: backups}
                bootstrap: {restore: {}}
                storage: {encryptionKeySecret: volume-key}
                """)));
    }

    @ParameterizedTest
    @CsvSource({"'', volume-key", "', encryptionKeySecret: own', backup-key"})
    void theBackupsOfEncryptedVolumesAreEncrypted(String field, String folder) {
        BackupJobs jobs = new BackupJobs(Clusters.desired("""
                backup: {persistentVolumeClaim: backups%s}
                storage: {encryptionKeySecret: disks}
                """.formatted(field)));
        for (var job : List.of(jobs.requested(CREATED, "now").getSpec(),
                jobs.schedule(CREATED, false).getSpec().getJobTemplate().getSpec())) {
            var pod = job.getTemplate().getSpec();
            var container = pod.getContainers().getFirst();
            assertThat(container.getArgs()).contains("--key=/etc/synod/" + folder + "/key");
            assertThat(container.getEnv()).extracting("name").contains("SYNOD_VOLUME_KEY");
            assertThat(container.getVolumeMounts()).extracting("mountPath").contains("/etc/synod/volume-key");
            assertThat(pod.getVolumes()).filteredOn("name", Names.KEY_VOLUME).extracting("secret.secretName")
                    .containsExactly("disks");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', false", "'allowPlainText: false', false", "'allowPlainText: true', true"})
    void aRestoreAcceptsAnUnencryptedBackupOnlyIfTheSpecAllowsIt(String field, boolean isAllowed) {
        Job job = restore("""
                backup: {persistentVolumeClaim: backups}
                bootstrap: {restore: {%s}}
                storage: {encryptionKeySecret: disks}
                """.formatted(field));

        assertThat(job.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs()
                .contains("--allow-plain-text")).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({"Time, Time", "5000, Time", "8000000000000000, 8000000000000000"})
    void aRestoredClusterNeverStartsBelowTheClock(String asked, String used) {
        assertThat(restore(BUCKET + "bootstrap: {restore: {}, firstRevision: '" + asked + "'}").getSpec()
                .getTemplate().getSpec().getContainers().getFirst().getArgs())
                .contains("--first-revision=" + used);
    }

    @Test
    void aClusterThatWasCreatedEmptyHidesNoBackupsUntilItIsRecovered() {
        BackupJobs jobs = new BackupJobs(Clusters.desired(BUCKET));
        Latch fresh = CREATED.starting(new Latch.Start(4, 1));
        assertThat(jobs.requested(fresh, "now").toString()).contains("--started-empty");
        assertThat(jobs.requested(fresh.switched(new UUID(3, 3)), "now").toString())
                .doesNotContain("--started-empty");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            labels: {team: a}                               | false | false | disabled
            labels: {sidecar.istio.io/inject: "true"}       | true  |       | disabled
            labels: {istio.io/rev: stable}                  |       |       | disabled
            annotations: {sidecar.istio.io/inject: "true"}  |       | true  | disabled
            annotations: {linkerd.io/inject: enabled}       | false | false | enabled
            """)
    void aJobJoinsAMeshOnlyOnRequest(String pods, String label, String annotation, String linkerd) {
        var pod = restore(BUCKET + "bootstrap: {restore: {}}\npods: {" + pods + "}").getSpec().getTemplate()
                .getMetadata();
        assertThat(pod.getLabels().get("sidecar.istio.io/inject")).isEqualTo(label);
        assertThat(pod.getAnnotations().get("sidecar.istio.io/inject")).isEqualTo(annotation);
        assertThat(pod.getAnnotations()).containsEntry("linkerd.io/inject", linkerd);
    }

    @Test
    void aBackupRunsWithAnyUserAndBesideVoters() {
        OperatorSettings anyUser = new OperatorSettings("synod/sidecar:1", "synod-system", Map.of(), false);
        PodSpec pod = new BackupJobs(DesiredObjects.of(
                Clusters.cluster(BUCKET + "scheduling: {spread: {nodes: Required}}"), Optional.empty(),
                anyUser)).requested(CREATED, "now").getSpec().getTemplate().getSpec();
        assertThat(pod.getAffinity()).isNull();
        assertThat(pod.getSecurityContext().getRunAsUser()).isNull();
        assertThat(pod.getContainers().getFirst().getSecurityContext().getRunAsUser()).isNull();
        assertThat(pod.getVolumes()).filteredOn(volume -> volume.getSecret() != null).hasSize(2)
                .allMatch(volume -> volume.getSecret().getDefaultMode() == 0444);
    }
}
