package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Latch.Away;
import dev.synod.operator.plan.Latch.Notes;
import dev.synod.operator.plan.Latch.Recovery;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Observed.JobState;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RecoveryPodTest {
    private static final Recovery RECOVERY =
            new Recovery(Slot.voter(2), new UUID(1, 1), new UUID(2, 2), new UUID(2, 3));

    private static Job job(String spec) {
        return RecoveryPod.of(Clusters.desired(spec), RECOVERY);
    }

    @Test
    void theJobIsAsReviewed() throws IOException {
        Golden.holds("recovery", job(Clusters.COMPACT));
    }

    @Test
    void thePodOfARecoveryIsNotSelectedAsAMember() {
        Map<String, String> labels = job("voters: {}").getSpec().getTemplate().getMetadata().getLabels();
        DesiredObjects desired = Clusters.desired("voters: {}");
        for (PodSet set : PodSet.values()) {
            assertThat(labels).doesNotContainKeys(desired.selector(set).keySet().toArray(String[]::new));
        }
        assertThat(desired.names().slotOfPod(desired.names().recovery() + "-x7x7x")).isNull();
    }

    @Test
    void itsPodReadsWhatMembersWrote() {
        var member = MemberPod.of(Clusters.desired(Clusters.COMPACT), PodSet.VOTERS).getSpec();
        var pod = job(Clusters.COMPACT).getSpec().getTemplate().getSpec();
        assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(member.getSecurityContext().getFsGroup());
        assertThat(pod.getContainers().getFirst().getSecurityContext().getRunAsUser())
                .isEqualTo(SidecarContainer.USER);
    }

    @Test
    void itHasTheKeyOfEncryptedVolumes() {
        var pod = job("storage: {encryptionKeySecret: orders-key}").getSpec().getTemplate().getSpec();
        assertThat(pod.getVolumes()).extracting("name").contains("synod-volume-key");
        assertThat(pod.getContainers().getFirst().getVolumeMounts()).extracting("mountPath")
                .contains("/etc/synod/volume-key");
        assertThat(pod.getContainers().getFirst().getEnv()).extracting("name").contains("SYNOD_VOLUME_KEY");
    }

    @Test
    void itHasTheMemoryThatMembersHave() {
        var tool = job("sidecar: {stateSize: 64Mi}").getSpec().getTemplate().getSpec().getContainers()
                .getFirst();
        assertThat(tool.getEnv()).anyMatch(heap -> heap.getName().equals("_JAVA_OPTIONS")
                && heap.getValue().equals("-Xmx284m"));
        assertThat(tool.getResources().getLimits()).containsEntry("memory", new Quantity("464Mi"));
    }

    @Test
    void theStateOfTheJobIsReadFromItsConditions() {
        Job made = new JobBuilder(job("voters: {}")).editMetadata().withUid("u").endMetadata().build();
        assertThat(ObjectReader.recoveryJob(made, List.of())).isEqualTo(
                new Observed.RecoveryJob("u", RECOVERY.cluster(), JobState.RUNNING, false));
        Job failed = new JobBuilder(made).withNewStatus().addNewCondition().withType("Failed")
                .withStatus("True").endCondition().endStatus().build();
        assertThat(ObjectReader.recoveryJob(failed, List.of()).state()).isEqualTo(JobState.FAILED);
        Job done = new JobBuilder(made).withNewStatus().addNewCondition().withType("Complete")
                .withStatus("True").endCondition().endStatus().build();
        assertThat(ObjectReader.recoveryJob(done, List.of()).state()).isEqualTo(JobState.SUCCEEDED);
    }

    @Test
    void aRecoveryStaysInTheLatchAsItWasDecided() {
        Latch latch = new Latch(new UUID(7, 7), List.of(), true).noting(RECOVERY).writing();
        BootstrapRecord record = new BootstrapRecord(latch, "synod/sidecar:1", 16 << 20);
        assertThat(BootstrapRecord.of(record.toConfigMap(Clusters.desired("voters: {}"))))
                .isEqualTo(record);
    }

    @Test
    void notesAboutARequestedRecoveryAreStored() {
        Instant noon = Instant.parse("2026-11-23T12:00:00Z");
        Latch latch =
                new Latch(new UUID(7, 7), List.of(), true).with(new Notes(new UUID(1, 1), new UUID(1, 2),
                        new Away(noon, noon.plusSeconds(20))));
        BootstrapRecord record = new BootstrapRecord(latch, "synod/sidecar:1", 16 << 20);
        assertThat(BootstrapRecord.of(record.toConfigMap(Clusters.desired("voters: {}"))))
                .isEqualTo(record);
    }

    @Test
    void itsPodsAreFoundWithoutTheJob() {
        assertThat(job("voters: {}").getSpec().getTemplate().getMetadata().getLabels())
                .containsEntry(RecoveryPod.LABEL, "orders");
    }
}
