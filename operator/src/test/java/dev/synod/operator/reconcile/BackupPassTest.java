package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.crd.Annotations;
import dev.synod.crd.BackupStatus;
import dev.synod.crd.BackupStatus.State;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.operator.act.BackupKeeper;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BackupJobs;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.status.StatusBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups and restores in whole passes with a mock of the API server. The test plays the Jobs. */
@Tag("slow")
final class BackupPassTest {
    private static final String STORE = "backup: {s3: {bucket: backups}, maxAge: 2h}\n";
    private static final String RESTORE = STORE + "bootstrap: {restore: {ifMissing: Empty}}";
    private static final String CORE = "/api/v1/namespaces/shop/";
    private static final String RECORD = CORE + "configmaps/orders-bootstrap";
    private static final String CLAIM = CORE + "persistentvolumeclaims/synod-orders-0";
    private static final String POD = CORE + "pods/attempt";
    private static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/orders";
    private static final String SCHEDULE = "/apis/batch/v1/namespaces/shop/cronjobs/orders-backup";
    private static final String NOW = "/apis/batch/v1/namespaces/shop/jobs/orders-backup-now";
    private static final String JOB = "/apis/batch/v1/namespaces/shop/jobs/orders-recovery";

    private final CoordinationCluster cluster = new CoordinationCluster();
    private ScriptedApi api;
    private MemberAdmin members;
    private Keepers keepers;
    private Instant now = Instant.parse("2026-11-23T12:00:00Z");

    @BeforeEach
    void start() throws IOException {
        api = new ScriptedApi();
        members = new MemberAdmin();
        keepers = Keepers.of(api.client, () -> now);
        cluster.setMetadata(new ObjectMetaBuilder().withName("orders").withNamespace("shop")
                .withUid("cluster-1").withGeneration(0L).withAnnotations(new HashMap<>()).build());
    }

    @AfterEach
    void stop() {
        members.close();
        api.close();
    }

    private void apply(String spec) {
        cluster.setSpec(Clusters.spec(spec));
        cluster.getMetadata().setGeneration(cluster.getMetadata().getGeneration() + 1);
        settle();
    }

    private void annotate(String name, String value) {
        cluster.getMetadata().getAnnotations().put(name, value);
        settle();
    }

    /** Runs passes until two in a row write nothing, because a status may enable a write. */
    private void settle() {
        for (int pass = 0, quiet = 0; quiet < 2; pass++) {
            assertThat(pass).as("passes that write: %s", api.requests.size()).isLessThan(20);
            int before = api.requests.size();
            Pass.Result result =
                    new Passes(members, () -> now, () -> true, () -> 0).run(api, cluster, keepers);
            cluster.setStatus(new StatusBuilder(result.desiredObjects(), 1L,
                    Optional.ofNullable(cluster.getStatus()), Optional.of(false), now)
                    .with(result.backups()).build(result.observed(), null, result.outcome(), null));
            quiet = api.requests.size() == before ? quiet + 1 : 0;
        }
    }

    private void isCreated(String spec) {
        DesiredObjects desired = DesiredObjects.of(cluster, Optional.empty(), Passes.SETTINGS);
        api.has(RECORD, new BootstrapRecord(new Latch(new UUID(1, 2), List.of(), true), "synod/sidecar:2",
                16 << 20).toConfigMap(desired));
        apply(spec);
    }

    private JsonNode stored(String path) {
        return Objects.requireNonNull(api.stored().get(path), path);
    }

    /** An attempt of a Job ends. The Job gets this condition, unless it is empty. */
    private void ends(String path, int status, String message, String condition) {
        JobBuilder job = new JobBuilder(Serialization.unmarshal(stored(path).toString(), Job.class))
                .editMetadata().withUid("job-1").endMetadata();
        if (!condition.isEmpty()) {
            job.withNewStatus().addNewCondition().withType(condition).withStatus("True")
                    .withLastTransitionTime(now.toString()).endCondition().endStatus();
        }
        api.has(path, job.build());
        api.has(POD, new PodBuilder().withNewMetadata().withName("attempt").addNewOwnerReference()
                .withUid("job-1").endOwnerReference().endMetadata().withNewSpec().endSpec()
                .withNewStatus().withPhase(status == 0 ? "Succeeded" : "Failed").addNewContainerStatus()
                .withName(path.equals(JOB) ? "restore" : "backup")
                .withNewState().withNewTerminated().withExitCode(status).withMessage(message)
                .endTerminated().endState().endContainerStatus().endStatus().build());
        settle();
    }

    /** Synod's container ends, and one that a webhook has added continues. The Job gets no condition. */
    private void endsBesideAnother(String path, int status, String message) {
        Job job = Serialization.unmarshal(stored(path).toString(), Job.class);
        job.getMetadata().setUid("job-1");
        api.has(path, job);
        PodSpec pod = job.getSpec().getTemplate().getSpec();
        api.has(POD, new PodBuilder().withNewMetadata().withName("attempt").withNamespace("shop")
                .withUid("pod-1").addNewOwnerReference().withUid("job-1").endOwnerReference().endMetadata()
                .withSpec(pod.edit().withNodeName("node").addNewContainer().withName("added").endContainer()
                        .build())
                .withNewStatus().withPhase("Running")
                .addNewContainerStatus().withName("added").withNewState().withNewRunning().endRunning()
                .endState().withNewLastState().withNewTerminated().withExitCode(0).withMessage("other")
                .endTerminated().endLastState().endContainerStatus()
                .addNewContainerStatus().withName(pod.getContainers().getFirst().getName()).withNewState()
                .withNewTerminated().withExitCode(status).withMessage(message).withFinishedAt(now.toString())
                .endTerminated().endState().endContainerStatus().endStatus().build());
        settle();
    }

    private String condition(String type) {
        Condition found = cluster.getStatus().conditions().stream().filter(it -> it.type().equals(type))
                .findAny().orElseThrow();
        return found.status() + " " + found.reason() + ": " + found.message();
    }

    private BackupStatus backups() {
        return Objects.requireNonNull(cluster.getStatus().backup());
    }

    @Test
    void noMemberRunsUntilTheRestoreHasSucceeded() {
        apply(RESTORE);
        assertThat(api.stored()).containsKeys(CLAIM, JOB).doesNotContainKeys(SET, SCHEDULE);
        ends(JOB, 74, "cannot list s3://backups/shop/orders/", "");
        assertThat(condition("Degraded")).startsWith("True RestoreFailed")
                .endsWith("cannot list s3://backups/shop/orders/");
        assertThat(api.stored()).doesNotContainKeys(SET, SCHEDULE);

        ends(JOB, 0, "result=restored a.backup\nrestored=true", "Complete");
        assertThat(stored(RECORD).at("/data/initialised").asText()).isEqualTo("true");
        assertThat(stored(SET).at("/spec/replicas").asInt()).as("others copy the state").isOne();
        assertThat(api.stored()).containsKey(SCHEDULE).doesNotContainKey(JOB);
        assertThat(stored(SCHEDULE).toString()).doesNotContain("--started-empty");
        assertThat(cluster.getStatus().restoreResult()).isEqualTo("restored a.backup");

        isCreated(RESTORE);
        assertThat(cluster.getStatus().restoreResult()).as("with another cluster id").isNull();
    }

    @Test
    void aClusterThatFoundNoBackupDoesNotHideThoseInACorrectedStore() {
        apply(RESTORE);
        ends(JOB, 0, "there is no backup in /backups/orders, so the cluster starts empty", "Complete");
        apply("backup: {s3: {bucket: backups, prefix: production}}");
        assertThat(stored(SCHEDULE).toString()).contains("s3://backups/production", "--started-empty");
    }

    @ParameterizedTest
    @CsvSource({"result=starts empty|restored=true, false", "result=restored a|restored=false, true",
        "an earlier attempt has written the volume, true"})
    void aClusterIsTreatedAsEmptyUnlessItsJobReportsARestore(String report, boolean empty) {
        apply(RESTORE);
        ends(JOB, 0, report.replace('|', '\n'), "Complete");
        assertThat(stored(SCHEDULE).toString().contains("--started-empty")).isEqualTo(empty);
    }

    @Test
    void aVolumeThatWasWrittenEmptyStaysSoIfTheSpecLaterRequiresABackup() {
        apply(RESTORE);
        apply(STORE + "bootstrap: {restore: {ifMissing: Fail}}");
        ends(JOB, 0, "result=an earlier attempt\nrestored=false", "Complete");
        assertThat(stored(SCHEDULE).toString()).contains("--started-empty");
    }

    @Test
    void aRestoreWhoseResultWasDeletedRunsAgain() {
        apply(RESTORE);
        annotate(Annotations.PAUSED, "true");
        ends(JOB, 0, "result=done\nrestored=true", "Complete");
        api.has(POD, null);
        annotate(Annotations.PAUSED, "false");
        assertThat(stored(JOB).has("status")).isFalse();
        assertThat(api.stored()).doesNotContainKey(SET);
    }

    @Test
    void aRestoreEndsWithItsOwnContainer() {
        apply(RESTORE);
        endsBesideAnother(JOB, 74, "cannot list");
        assertThat(condition("Degraded")).startsWith("True RestoreFailed").endsWith("cannot list");
        assertThat(stored(POD).at("/spec").has("activeDeadlineSeconds")).as("the kubelet retries").isFalse();
        endsBesideAnother(JOB, 0, "result=restored a\nrestored=true");
        assertThat(api.stored()).containsKey(SET).doesNotContainKey(JOB);
    }

    @Test
    void aRestoreAfterItsDeadlineWaitsUntilItsJobIsDeleted() {
        apply(RESTORE);
        ends(JOB, 74, "cannot list", "Failed");
        assertThat(condition("Stalled")).startsWith("True RestoreFailed").contains("Delete the Job");
        assertThat(stored(JOB).has("status")).isTrue();
        api.has(JOB, null);
        settle();
        assertThat(condition("Stalled")).startsWith("False");
        ends(JOB, 0, "result=restored a\nrestored=true", "Complete");
        assertThat(api.stored()).containsKey(SET);
    }

    @Test
    void aFailedAttemptIsStoppedAndASuccessfulJobIsDeletedIfAnotherContainerContinues() {
        isCreated(STORE);
        annotate(Annotations.BACKUP_NOW, "one");
        endsBesideAnother(NOW, 74, "cannot write");
        assertThat(stored(POD).at("/spec/activeDeadlineSeconds").asInt()).isOne();
        assertThat(backups().request())
                .isEqualTo(new BackupStatus.Request("one", State.Running, "it is tried again: cannot write"));

        endsBesideAnother(NOW, 0, "result=orders/a.backup\nwarning=not deleted");
        assertThat(api.stored()).doesNotContainKey(NOW);
        assertThat(backups()).isEqualTo(new BackupStatus(now.toString(), "orders/a.backup", "not deleted",
                new BackupStatus.Request("one", State.Succeeded, "orders/a.backup")));
        assertThat(condition("BackupFresh")).startsWith("True").endsWith("; warning: not deleted");
    }

    @Test
    void aScheduledBackupBesideAnotherContainerCountsAndDoesNotBlockTheNextOne() {
        isCreated(STORE);
        String path = "/apis/batch/v1/namespaces/shop/jobs/orders-backup-1";
        for (String name : List.of("orders/a.backup", "orders/b.backup")) {
            api.has(path, new JobBuilder().withNewMetadata().withName("orders-backup-1").withNamespace("shop")
                    .endMetadata()
                    .withSpec(Serialization.unmarshal(stored(SCHEDULE).toString(), CronJob.class)
                            .getSpec().getJobTemplate().getSpec())
                    .build());
            now = now.plus(Duration.ofHours(1));
            endsBesideAnother(path, 0, "result=" + name);
            assertThat(backups().lastName()).isEqualTo(name);
            assertThat(api.stored()).doesNotContainKey(path);
        }
    }

    @Test
    void aRecoveryEndsWithItsOwnContainer() {
        DesiredObjects desired = DesiredObjects.of(cluster, Optional.empty(), Passes.SETTINGS);
        UUID next = new UUID(3, 4);
        Latch latch = new Latch(new UUID(1, 2), List.of(), true)
                .noting(new Latch.Recovery(Slot.voter(0), new UUID(5, 6), next, new UUID(7, 8), true));
        api.has(RECORD, new BootstrapRecord(latch, "synod/sidecar:2", 16 << 20).toConfigMap(desired));
        api.has(CLAIM, new BackupJobs(desired).firstClaim());
        apply("voters: {}");
        endsBesideAnother(JOB, 74, "cannot write");
        assertThat(stored(POD).at("/spec/activeDeadlineSeconds").asInt()).isOne();
        endsBesideAnother(JOB, 0, "");
        assertThat(stored(RECORD).at("/data/clusterId").asText()).isEqualTo(next.toString());
        assertThat(api.stored()).containsKey(SET).doesNotContainKey(JOB);
    }

    @Test
    void aDrillOnlyReadsItsSource() {
        String drill = """
                bootstrap: {restore: {source: {name: ledger, s3: {bucket: other, prefix: production,
                  virtualHosted: true, kmsKey: alias/a, proxy: "http://proxy:3128"}}}}
                """;
        apply(drill);
        assertThat(stored(JOB).toString()).contains("--name=ledger", "s3://other/production",
                "--s3-virtual-hosted", "--s3-kms-key=alias/a", "http://proxy:3128");
        ends(JOB, 0, "result=done\nrestored=true", "Complete");
        assertThat(api.stored()).containsKey(SET).doesNotContainKey(SCHEDULE);
        apply(STORE + drill);
        assertThat(stored(SCHEDULE).toString()).contains("--name=orders").doesNotContain("s3://other")
                .as("a copy does not hide the backups of another cluster").contains("--started-empty");
        apply(STORE);
        assertThat(stored(SCHEDULE).toString()).doesNotContain("--started-empty");
    }

    @Test
    void aBackupWithAWarningCounts() {
        isCreated(STORE);
        annotate(Annotations.BACKUP_NOW, "one");
        ends(NOW, 0, "result=orders/a.backup\nrestored=false\nwarning=not deleted\n", "Complete");
        assertThat(backups().lastName()).isEqualTo("orders/a.backup");
        assertThat(condition("BackupFresh")).startsWith("True").endsWith("; warning: not deleted");
    }

    @Test
    void backupsContinueWhileAHibernationIsDelayed() {
        isCreated(STORE);
        apply(STORE + "hibernate: true");
        annotate(Annotations.BACKUP_NOW, "one");
        assertThat(stored(SCHEDULE).at("/spec/suspend").asBoolean()).isFalse();
        assertThat(api.stored()).containsKey(NOW);
        assertThat(condition("BackupFresh")).startsWith("Unknown NoBackupYet");
    }

    /** The first writes are those of objects and Secrets, which PassTest covers. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aLostAnswerChangesNeitherTheIdentityNorTheOrder(int others) {
        cluster.setSpec(Clusters.spec(RESTORE));
        new Passes(members, () -> now, () -> false, () -> 0).run(api, cluster); // takes no step
        api.losesTheAnswerAfter(others);
        apply(RESTORE);
        String id = stored(RECORD).at("/data/clusterId").asText();
        assertThat(stored(JOB).toString()).contains("--cluster-id=" + id);
        assertThat(api.stored()).doesNotContainKey(SET);
        ends(JOB, 0, "result=restored a.backup\nrestored=true", "Complete");
        assertThat(stored(RECORD).at("/data/clusterId").asText()).isEqualTo(id);
        assertThat(api.stored()).containsKey(SET).doesNotContainKey(JOB);
    }

    @Test
    void aCorrectedSpecStartsTheRestoreAgain() {
        apply(RESTORE);
        apply(STORE + "bootstrap: {restore: {backup: orders/a.backup}}\nsidecar: {stateSize: 64Mi}");
        assertThat(stored(JOB).toString()).contains("orders/a.backup", "-Xmx").doesNotContain("--or-empty");
    }

    @Test
    void aRestoreThatIsRemovedFromTheSpecDoesNotLeaveAnEmptyCluster() {
        apply(RESTORE);
        apply(STORE);
        assertThat(condition("Stalled")).startsWith("True RestoreFailed").contains("Set it again");
        assertThat(api.stored()).doesNotContainKeys(SET, JOB);
    }

    @Test
    void theSuccessOfAJobDoesNotCountForAnotherClaim() {
        apply(RESTORE);
        api.has(CLAIM, null);
        ends(JOB, 0, "result=restored a.backup\nrestored=true", "Complete");
        assertThat(stored(RECORD).at("/data/initialised").asText()).isEqualTo("restoring");
        assertThat(stored(JOB).has("status")).isFalse();
        assertThat(api.stored()).containsKey(CLAIM).doesNotContainKey(SET);
    }

    @Test
    void existingVolumesAreNotRestored() {
        api.has(CLAIM, new PersistentVolumeClaimBuilder().withNewMetadata().withName("synod-orders-0")
                .endMetadata().withNewSpec().withNewResources().endResources().endSpec().build());
        apply(RESTORE);
        assertThat(condition("Degraded")).startsWith("True VolumesFound");
        assertThat(api.stored()).doesNotContainKeys(JOB, RECORD);
    }

    @Test
    void aClusterThatExistsIsNotRestored() {
        isCreated(RESTORE);
        assertThat(api.stored()).containsKey(SET).doesNotContainKeys(JOB, CLAIM);
    }

    @Test
    void aRequestIsCarriedOutOnceAndItsBackupAges() {
        isCreated(STORE);
        assertThat(condition("BackupFresh")).startsWith("Unknown NoBackupYet");
        annotate(Annotations.BACKUP_NOW, "one");
        assertThat(backups().request()).isEqualTo(
                new BackupStatus.Request("one", State.Running, "the backup is being written"));
        ends(NOW, 0, "orders/a.backup", "Complete");
        BackupStatus done = new BackupStatus(now.toString(), "orders/a.backup", null,
                new BackupStatus.Request("one", State.Succeeded, "orders/a.backup"));
        assertThat(backups()).isEqualTo(done);
        assertThat(condition("BackupFresh")).startsWith("True");

        api.has(NOW, null);
        now = now.plus(Duration.ofMinutes(121));
        settle();
        assertThat(api.stored()).doesNotContainKey(NOW);
        assertThat(backups()).isEqualTo(done);
        assertThat(condition("BackupFresh")).startsWith("False BackupTooOld");
    }

    @Test
    void aFailedBackupIsReportedUntilOneSucceeds() {
        isCreated(STORE);
        annotate(Annotations.BACKUP_NOW, "one");
        ends(NOW, 74, "cannot write", "Failed");
        assertThat(backups().request())
                .isEqualTo(new BackupStatus.Request("one", State.Failed, "cannot write"));
        assertThat(condition("BackupFresh"))
                .isEqualTo("False BackupFailed: the last backup failed: cannot write");
        annotate(Annotations.BACKUP_NOW, "two");
        assertThat(condition("BackupFresh")).as("while the next one runs").startsWith("False BackupFailed");
        ends(NOW, 0, "orders/b.backup", "Complete");
        assertThat(condition("BackupFresh")).startsWith("True");
    }

    @Test
    void aHibernatedClusterIsNotBackedUp() {
        isCreated(STORE + "hibernate: true");
        annotate(Annotations.BACKUP_NOW, "one");
        assertThat(stored(SCHEDULE).at("/spec/suspend").asBoolean()).isTrue();
        assertThat(api.stored()).doesNotContainKey(NOW);
        assertThat(condition("BackupFresh")).startsWith("Unknown Suspended");
    }

    @Test
    void aHibernationWaitsFromTheRequestOfABackupToItsEnd() {
        isCreated(STORE);
        BackupKeeper keeper = new ObjectKeeper(api.client, new SecureRandom()).backups();
        DesiredObjects desired = DesiredObjects.of(cluster, Optional.empty(), Passes.SETTINGS);
        assertThat(keeper.isBusy(desired, "", backups())).isFalse();
        assertThat(keeper.isBusy(desired, "one", backups())).isTrue();
        annotate(Annotations.BACKUP_NOW, "one");
        assertThat(keeper.isBusy(desired, "", backups())).as("for any Job").isTrue();
        ends(NOW, 74, "cannot write", "Failed");
        assertThat(keeper.isBusy(desired, "one", backups())).isFalse();
    }

    @Test
    void aBackupThatStartedAsTheMembersStoppedIsEndedWithoutAFailure() {
        isCreated(STORE);
        annotate(Annotations.BACKUP_NOW, "one");
        api.has(SET, null);
        apply(STORE + "hibernate: true");
        assertThat(api.stored()).doesNotContainKey(NOW);
        assertThat(Objects.requireNonNull(backups().request()).state()).isEqualTo(State.Running);
    }

    @Test
    void aClusterThatWakesHasTimeForABackupBeforeItsLastOneIsTooOld() {
        isCreated(STORE);
        annotate(Annotations.BACKUP_NOW, "one");
        ends(NOW, 0, "orders/a.backup", "Complete");
        api.has(SET, null);
        apply(STORE + "hibernate: true");
        now = now.plus(Duration.ofDays(2));
        apply(STORE);
        assertThat(stored(SCHEDULE).at("/spec/suspend").asBoolean()).as("while it wakes").isTrue();

        now = now.plus(Duration.ofMinutes(30));
        settle();
        assertThat(stored(SCHEDULE).at("/spec/suspend").asBoolean()).isFalse();
        assertThat(condition("BackupFresh")).startsWith("Unknown NoBackupYet");
        now = now.plus(Duration.ofMinutes(31));
        settle();
        assertThat(condition("BackupFresh")).startsWith("False BackupTooOld");
    }

    @Test
    void theScheduleIsDeletedWithItsField() {
        isCreated(STORE);
        assertThat(api.stored()).containsKey(SCHEDULE);
        apply("voters: {}");
        assertThat(api.stored()).doesNotContainKey(SCHEDULE);
        assertThat(cluster.getStatus().backup()).isNull();
        assertThat(cluster.getStatus().conditions()).noneMatch(it -> it.type().equals("BackupFresh"));
    }

    @Test
    void aCronJobOfTheUserIsKeptAndDoesNotStopTheCluster() {
        api.has(SCHEDULE,
                new CronJobBuilder().withNewMetadata().withName("orders-backup").endMetadata().build());
        isCreated(STORE);
        assertThat(condition("BackupFresh")).startsWith("False NotScheduled").contains("delete or rename it");
        assertThat(api.stored()).containsKey(SET);
        apply("voters: {}");
        assertThat(stored(SCHEDULE).has("spec")).isFalse();
    }
}
