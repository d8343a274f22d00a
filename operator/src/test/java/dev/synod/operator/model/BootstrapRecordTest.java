package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.NotedLevels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the record says about data formats. */
final class BootstrapRecordTest {
    private static final BootstrapRecord BEGUN =
            new BootstrapRecord(new Latch(new UUID(1, 2), List.of(), true), "synod/sidecar:1",
                    16 << 20);

    private static ConfigMap stored(BootstrapRecord record) {
        return record.toConfigMap(Clusters.desired("voters: {}"));
    }

    @Test
    void levelsOfImagesAreReadAsTheyWereWritten() {
        BootstrapRecord upgraded =
                BEGUN.raisedTo(1, "synod/sidecar:1", 1, "").pinned("registry:5000/sidecar@sha256:0f", 2)
                        .raisedTo(2, "another:image", 1, "");
        assertThat(upgraded.levels().byImage()).containsOnlyKeys("synod/sidecar:1", upgraded.image());
        assertThat(BootstrapRecord.of(stored(upgraded))).isEqualTo(upgraded);
        assertThat(BootstrapRecord.of(stored(BEGUN)).levels()).isEqualTo(NotedLevels.NONE);
    }

    /** Older operators refuse any value but true and false, and so format no volume without the state. */
    @Test
    void anInitialStateIsReadAsItWasWrittenAndStopsOlderOperatorsUntilTheLatchIsSet() {
        BootstrapRecord chosen = BEGUN.with(new Latch(new UUID(1, 2), List.of(new UUID(1, 3)), false)
                .starting(new Latch.Start(4, 1_795_000_000_000_000L)));
        assertThat(BootstrapRecord.of(stored(chosen))).isEqualTo(chosen);
        assertThat(stored(chosen).getData()).containsEntry("initialised", "formatting");
        assertThat(stored(chosen.initialisedWith("image")).getData()).containsEntry("initialised", "true")
                .containsEntry("firstRevision", "1795000000000000");
    }

    @Test
    void aRecordOfTheFirstReleaseKnowsItsImageAtLevelOne() {
        ConfigMap old = stored(BEGUN);
        old.getData().keySet().removeAll(List.of("level", "levelsOfImages"));
        assertThat(BootstrapRecord.of(old).raisedTo(2, "", 2, "new").levels().isTooOld("synod/sidecar:1"))
                .isTrue();
    }

    /** The level was raised in the middle of an upgrade, before the new image was recorded. */
    @Test
    void aClusterIsNeverPinnedToAnImageThatCannotReadItsVolumes() {
        BootstrapRecord first = BEGUN.pinned("synod/sidecar:1", 1);
        BootstrapRecord raised = first.raisedTo(2, "synod/sidecar:2", 2, "synod/sidecar:2");
        assertThat(raised.image()).isEqualTo("synod/sidecar:2");
        assertThat(raised.levels().isTooOld(raised.image())).isFalse();
        assertThat(raised.levels().isTooOld("synod/sidecar:1")).isTrue();
        assertThat(first.raisedTo(2, "synod/sidecar:1", 1, "synod/sidecar:2").image())
                .as("the spec names no image any more, and a member is silent").isEqualTo("synod/sidecar:2");
        BootstrapRecord open = first.raisedTo(1, "synod/sidecar:2", 2, "synod/sidecar:2");
        assertThat(open.image()).as("there is a way back").isEqualTo("synod/sidecar:1");
    }

    @Test
    void aChangedLevelIsRefusedWithTheAllowedValues() {
        ConfigMap wrong = stored(BEGUN);
        wrong.getData().put("level", "two");
        assertThatThrownBy(() -> BootstrapRecord.of(wrong)).hasMessageContainingAll("level", "'two'",
                "1 to 9999");
    }
}
