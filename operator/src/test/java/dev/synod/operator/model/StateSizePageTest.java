package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Sidecar;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.operator.plan.PodSet;
import dev.synod.repository.Repository;
import dev.synod.spec.SidecarMemory;
import dev.synod.storage.VolumeLimits;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables in docs/operate/scale.md with the resources for each size of the state and number of agents. */
final class StateSizePageTest {
    private static final long VOLUME_BYTES_MIN = 256 << 20;

    @ParameterizedTest
    @ValueSource(longs = {16, 64, 128, 256, 512, 1_024})
    void theDocumentedTableMatchesTheResourcesOfMembers(long mebibytes) throws IOException {
        long state = mebibytes << 20;
        ResourceRequirements resources = Clusters.desired("sidecar: {stateSize: " + mebibytes + "Mi}")
                .set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate().getSpec().getContainers().getFirst()
                .getResources();
        String page = Files.readString(Repository.path("docs/operate/scale.md"));
        assertThat(page).contains("| `%sMi` | %s MiB | `%s` | `%s` | `%s` | `%s` |".formatted(mebibytes,
                Mebibytes.of(SidecarMemory.heapBytes(state)), resources.getRequests().get("memory"),
                resources.getLimits().get("memory"), Mebibytes.text(SidecarMemory.containerBytes(state)),
                Mebibytes.text(Math.max(VOLUME_BYTES_MIN, Desired.volumeBytesFor(state)))));
    }

    @ParameterizedTest
    @CsvSource({"3000, 16", "5000, 16", "10000, 32", "20000, 64"})
    void theDocumentedTableMatchesTheResourcesForAgents(int agents, long stateMib) throws IOException {
        DesiredObjects desired =
                Clusters.desired(
                        "{agents: {max: %s}, sidecar: {stateSize: %sMi}}".formatted(agents, stateMib));
        Container sidecar =
                desired.set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate().getSpec().getContainers()
                        .getFirst();
        int each = MemberAgents.max(desired.spec());
        long heapMib = Mebibytes.of(SidecarMemory.heapBytes(stateMib << 20, each, false));
        assertThat(sidecar.getEnv()).filteredOn(variable -> variable.getName().equals("_JAVA_OPTIONS"))
                .extracting(EnvVar::getValue)
                .isEqualTo(each > SidecarMemory.AGENTS_DEFAULT ? List.of("-Xmx" + heapMib + "m") : List.of());
        assertThat(Files.readString(Repository.path("docs/operate/scale.md")))
                .contains("| `%s` | `%sMi` | %s | %s MiB | `%s` | `%s` | `%s` |".formatted(agents, stateMib,
                        each,
                        heapMib, sidecar.getResources().getRequests().get("memory"),
                        sidecar.getResources().getLimits().get("memory"),
                        Mebibytes.text(SidecarMemory.containerBytes(stateMib << 20, each, false))));
    }

    @Test
    void theDefinitionHasTheBoundsOfTheSidecar() {
        assertThat(Mebibytes.text(SidecarMemory.STATE_BYTES_MIN)).isEqualTo(Sidecar.STATE_SIZE_MIN);
        assertThat(Mebibytes.text(SidecarMemory.STATE_BYTES_MAX)).isEqualTo(Sidecar.STATE_SIZE_MAX);
        assertThat(Mebibytes.text(SidecarMemory.containerBytes(SidecarMemory.STATE_BYTES_MIN)))
                .isEqualTo(Sidecar.Resources.MEMORY_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(longs = {16, 256, 1_024})
    void aVolumeHoldsTheSnapshotsThatAreKeptAndTheLog(long mebibytes) {
        VolumeLimits limits = VolumeLimits.DEFAULT;
        long snapshots = limits.snapshotsKept() * (mebibytes << 20);
        long log = (mebibytes << 20) / 4 + 5L * limits.segmentBytes()
                + (long) limits.reserves() * limits.reserveBytes();
        assertThat(Desired.volumeBytesFor(mebibytes << 20)).isGreaterThan(snapshots + log);
        assertThat(limits.snapshotBytesMax()).as("what a newcomer may be sent")
                .isGreaterThan((int) ((mebibytes << 20) * 9 / 8));
    }
}
