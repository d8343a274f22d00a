package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.api.Key;
import dev.synod.operator.reconcile.Workloads.Place;
import dev.synod.operator.reconcile.Workloads.Verdict;
import dev.synod.operator.reconcile.Workloads.Workload;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkloadsTest {
    private static final Workload WEB = new Workload("shop", "shared", "web-*-");
    private static final Key ORPHAN = new Key("shop", "web-5d9c7b6f84-x2x2x");
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Place READY = remaining("conditions: [{type: Ready, status: 'True'}]");
    private static final Place RUNNING = remaining("phase: Running, startTime: '%s'".formatted(START));
    private static final Place PENDING = remaining("phase: Pending, startTime: '%s'".formatted(START));

    private final Workloads workloads = new Workloads();

    private static @Nullable Place place(String metadata, String status) {
        return Place.of(
                Serialization.unmarshal("metadata: {%s}\nstatus: {%s}".formatted(metadata, status),
                        Pod.class));
    }

    private static Place remaining(String status) {
        return Objects.requireNonNull(
                place("generateName: web-5d9c7b6f84-, ownerReferences: [{controller: true}]", status));
    }

    private Verdict after(int seconds, Place... remaining) {
        workloads.decide(WEB, List.of(remaining), true, START.plusSeconds(seconds));
        return workloads.verdict(WEB);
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
        Place place = place(metadata, "");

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
        Place place = place("name: %s, labels: {%s}".formatted(name, labels == null ? "" : labels), "");

        assertThat(place == null ? null : place.prefix()).isEqualTo(prefix);
    }

    @Test
    void anOrphanHandsOverToAReadyPodAndTakesWorkAgainOnlyWhenNoneRemains() {
        workloads.add(WEB, ORPHAN, START);

        assertThat(after(1, PENDING)).isEqualTo(Verdict.AS_BEFORE);
        assertThat(after(2, PENDING, READY)).isEqualTo(Verdict.HAND_OVER);
        assertThat(after(3, PENDING)).isEqualTo(Verdict.HAND_OVER);
        assertThat(after(4)).isEqualTo(Verdict.WORK);
        assertThat(after(500, PENDING)).isEqualTo(Verdict.WORK);
    }

    @Test
    void aPodWhoseReadinessMayWaitForWorkGetsItAfterAMinute() {
        workloads.add(WEB, ORPHAN, START);

        assertThat(workloads.decide(WEB, List.of(RUNNING), true, START.plusSeconds(20)))
                .isEqualTo(new Workloads.Decision(List.of(), Duration.ofSeconds(40)));
        assertThat(workloads.decide(WEB, List.of(RUNNING), true, START.plusSeconds(60)))
                .isEqualTo(new Workloads.Decision(List.of(ORPHAN), null));
    }

    @Test
    void podsThatAreReleasedOneAfterTheOtherKeepWorking() {
        workloads.add(WEB, ORPHAN, START);
        assertThat(after(0, READY, READY)).isEqualTo(Verdict.AS_BEFORE);
        workloads.add(WEB, new Key("shop", "second"), START.plusMillis(900));
        assertThat(after(1, READY)).isEqualTo(Verdict.AS_BEFORE);
        workloads.add(WEB, new Key("shop", "third"), START.plusMillis(1_800));

        assertThat(after(3)).isEqualTo(Verdict.WORK);
    }

    @Test
    void anIncompleteCacheDoesNotShowThatNoPodRemains() {
        workloads.add(WEB, ORPHAN, START);

        assertThat(workloads.decide(WEB, List.of(), false, START.plusSeconds(9)).again()).isNotNull();
        assertThat(workloads.verdict(WEB)).isEqualTo(Verdict.AS_BEFORE);
    }

    @Test
    void aWorkloadWithoutOrphansIsForgotten() {
        workloads.add(WEB, ORPHAN, START);

        workloads.remove(WEB, ORPHAN);

        assertThat(workloads.hasOrphans(WEB)).isFalse();
    }
}
