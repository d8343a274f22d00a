package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.api.Key;
import dev.synod.operator.reconcile.Workloads.Place;
import dev.synod.operator.reconcile.Workloads.Workload;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkloadsTest {
    private static final Workload WEB = new Workload("shop", "shared", "web-*-");
    private static final Key ORPHAN = new Key("shop", "web-5d9c7b6f84-x2x2x");
    private static final Key SECOND = new Key("shop", "web-5d9c7b6f84-z4z4z");
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final Workloads workloads = new Workloads();

    private static @Nullable Place place(String metadata) {
        return Place.of(Serialization.unmarshal("metadata: {%s}".formatted(metadata), Pod.class));
    }

    private boolean handsOverAfter(int seconds, boolean hasReadyPod) {
        workloads.decide(WEB, hasReadyPod, START.plusSeconds(seconds));
        return workloads.handsOver(WEB);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            generateName: web-5d9c7b6f84-                                               | web-*- orphan
            generateName: web-67f9b8cd5-, ownerReferences: [{controller: true}]         | web-*- remains
            generateName: web-67f9b8cd5-, ownerReferences: [{kind: ConfigMap}]          | web-*- orphan
            generateName: web-, labels: {controller-revision-hash: a}                   | web- orphan
            generateName: web-44444-, labels: {controller-revision-hash: a}             | web-44444- orphan
            generateName: web-                                                          | none
            generateName: report-29453760-, ownerReferences: [{controller: true}]       | none
            name: web-debug, labels: {controller-revision-hash: a}                      | none
            generateName: web-5d9c7b6f84-, deletionTimestamp: "2030-01-01T00:00:00Z"    | none
            """)
    void aPodBelongsToTheWorkloadThatGaveItsName(String metadata, String expected) {
        Place place = place(metadata);

        assertThat(place == null ? "none" : place.prefix() + (place.isOrphan() ? " orphan" : " remains"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web-5d9c7b6f84-x2k9q  |                             | web-*-
            web-x2k9q             | controller-revision-hash: a | web-
            db-2 | controller-revision-hash: a, statefulset.kubernetes.io/pod-name: db-2 | db-
            db-3 | controller-revision-hash: a, statefulset.kubernetes.io/pod-name: db-2 |
            web-5d9c7b6f84-debug  |                             |
            report-29453760-x2k9q |                             |
            web-x2k9q             |                             |
            """)
    void aRestoredPodWithoutGenerateNameIsRecognisedByItsName(String name, @Nullable String labels,
            @Nullable String prefix) {
        Place place = place("name: %s, labels: {%s}".formatted(name, labels == null ? "" : labels));

        assertThat(place == null ? null : place.prefix()).isEqualTo(prefix);
    }

    @Test
    void anOrphanHandsOverOnlyToAReadyPod() {
        workloads.add(WEB, ORPHAN, START);

        assertThat(handsOverAfter(1, false)).isFalse();
        assertThat(handsOverAfter(3_600, false)).isFalse();
        assertThat(workloads.decide(WEB, true, START.plusSeconds(3_601))).containsExactly(ORPHAN);
        assertThat(workloads.handsOver(WEB)).isTrue();
    }

    @Test
    void podsThatAreReleasedOneAfterTheOtherKeepWorking() {
        workloads.add(WEB, ORPHAN, START);
        assertThat(handsOverAfter(0, true)).isFalse();
        workloads.add(WEB, SECOND, START.plusMillis(900));
        assertThat(handsOverAfter(1, true)).isFalse();
        workloads.add(WEB, new Key("shop", "third"), START.plusMillis(1_800));

        assertThat(handsOverAfter(3, false)).isFalse();
    }

    @Test
    void anOrphanKeepsWorkingWhileOthersAreAdopted() {
        workloads.add(WEB, ORPHAN, START);
        workloads.add(WEB, SECOND, START);

        workloads.remove(WEB, SECOND, true, START.plusSeconds(100));
        workloads.add(WEB, new Key("shop", "third"), START.plusSeconds(101));

        assertThat(handsOverAfter(129, true)).isFalse();
        assertThat(workloads.isChanging(WEB, START.plusSeconds(129))).isTrue();
        assertThat(handsOverAfter(130, true)).as("an orphan that nobody has adopted").isTrue();
    }

    @Test
    void theEndOfAnOrphanDoesNotDelayAnother() {
        workloads.add(WEB, ORPHAN, START);
        workloads.add(WEB, SECOND, START);

        workloads.remove(WEB, SECOND, false, START);

        assertThat(handsOverAfter(1, true)).isTrue();
    }

    @Test
    void aWorkloadWithoutOrphansIsForgotten() {
        workloads.add(WEB, ORPHAN, START);

        workloads.remove(WEB, ORPHAN, true, START);

        assertThat(workloads.hasOrphans(WEB)).isFalse();
    }
}
