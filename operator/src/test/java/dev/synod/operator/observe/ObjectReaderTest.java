package dev.synod.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Observed.SidecarState;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ObjectReaderTest {
    private static final ObjectReader READER = new ObjectReader(new Names("orders", "shop"));
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    private static final Duration LATER = Duration.ofMinutes(10);

    private static final String POD = """
            metadata: {name: orders-1, uid: u1, annotations: {synod.dev/pod-hash: abc}}
            spec: {containers: [{name: app, image: "app:2"}], initContainers: [{name: synod, image: s}]}
            status:
              initContainerStatuses: [{name: synod, state: {running: {}}}]
              containerStatuses: [{name: app, state: {waiting: {reason: ImagePullBackOff}}}]
            """;

    private static Observed.Pod pod(String yaml) {
        var pods = READER.pods(List.of(Serialization.unmarshal(yaml, Pod.class)));
        return pods.values().iterator().next();
    }

    private static CoordinationCluster cluster(Map<String, String> annotations) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.getMetadata().setName("orders");
        cluster.getMetadata().setNamespace("shop");
        cluster.getMetadata().setUid("u");
        cluster.getMetadata().setAnnotations(annotations);
        return cluster;
    }

    private static DesiredObjects desiredObjects(CoordinationCluster cluster) {
        return DesiredObjects.of(cluster, Optional.empty(),
                new OperatorSettings("s:1", "synod-system", Map.of()));
    }

    private static Desired desired(Map<String, String> annotations) {
        return DesiredReader.of(cluster(annotations), desiredObjects(cluster(annotations)));
    }

    @Test
    void aSidecarRunsWhateverItsApplicationDoes() {
        assertThat(pod(POD))
                .isEqualTo(
                        new Observed.Pod("u1", "abc", "app=app:2", SidecarState.RUNNING, false, false, null));
        assertThat(pod(POD.replace("waiting: {reason: ImagePullBackOff}", "running:"
                + " {}")).appRunning()).isTrue();
    }

    @Test
    void theStartOfASidecarIsReadFromItsPodSoThatEveryOperatorKnowsIt() {
        assertThat(pod(POD.replace("running: {}", "running: {startedAt: '" + NOON + "'}")).started())
                .isEqualTo(NOON);
    }

    @Test
    void containersThatOthersAddToAPodAreNotPartOfTheApplication() {
        Pod injected = Serialization.unmarshal(POD
                .replace("containers: [", "containers: [{name: istio-proxy, image: 'proxy:1'}, ")
                .replace("waiting: {reason: ImagePullBackOff}", "running: {}"), Pod.class);
        StatefulSet set = Serialization.unmarshal("""
                spec: {template: {spec: {containers: [{name: app, image: "app:3"}]}}}
                """, StatefulSet.class);
        assertThat(READER.pods(List.of(injected), of -> set).get(Slot.voter(1)))
                .isEqualTo(
                        new Observed.Pod("u1", "abc", "app=app:2", SidecarState.RUNNING, true, false, null));
    }

    @Test
    void aContainerWithThePreviousImageIsNotWaitedFor() {
        String pod = """
                metadata:
                  name: orders-1
                  annotations: {synod.dev/replaced-containers: "app=c1=app:1"}
                spec: {containers: [{name: app, image: "%s"}]}
                status: {containerStatuses: [{name: app, containerID: %s, state: {running: {}}}]}
                """;
        assertThat(pod(pod.formatted("app:2", "c1")).appRunning()).isFalse();
        assertThat(pod(pod.formatted("app:2", "c2")).appRunning()).isTrue();
        assertThat(pod(pod.formatted("app:1", "c1")).appRunning()).isTrue();
    }

    @Test
    void aPodThatWasNeverStartedRunsNothing() {
        Observed.Pod fresh = pod("""
                metadata: {name: orders-observers-11, uid: u2}
                spec: {containers: [{name: synod, image: s}]}
                """);
        assertThat(fresh).isEqualTo(new Observed.Pod("u2", "", "", SidecarState.NOT_YET, true, false, null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "NOT_YET | state: {waiting: {reason: ImagePullBackOff}}, restartCount: 0",
        "NOT_YET | state: {waiting: {reason: PodInitializing}}",
        "ENDED   | state: {terminated: {exitCode: 137}}, restartCount: 0",
        "ENDED   | state: {waiting: {reason: PodInitializing}}, lastState: {terminated: {exitCode: 1}}",
        "FAILING | state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}",
        "FAILING | state: {waiting: {reason: ErrImagePull}}, restartCount: 1",
        "TOO_OLD | state: {terminated: {exitCode: 76}}, restartCount: 0",
        "TOO_OLD | state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 76}}",
        "RUNNING | state: {running: {}}, restartCount: 7, lastState: {terminated: {exitCode: 1}}"})
    void aSidecarThatHasRunInItsPodIsDistinguishedFromOneThatHasNot(SidecarState expected, String status) {
        assertThat(pod("""
                metadata: {name: orders-1, uid: u1}
                spec: {containers: [{name: app, image: a}]}
                status: {initContainerStatuses: [{name: synod, %s}]}
                """.formatted(status)).sidecar()).isEqualTo(expected);
    }

    @Test
    void aTerminatingPodIsRecognized() {
        assertThat(pod(POD.replace("uid: u1", "uid: u1, deletionTimestamp:"
                + " '2026-11-23T12:00:00Z'")).terminating())
                .isTrue();
    }

    @Test
    void podsAndClaimsOfOthersAreLeftOut() {
        assertThat(
                READER.pods(List.of(Serialization.unmarshal(POD.replace("orders-1", "stock-1"), Pod.class))))
                .isEmpty();
        assertThat(READER.claims(List.of(Serialization.unmarshal("""
                metadata: {name: data-orders-0, uid: c}
                spec: {resources: {requests: {storage: 1Gi}}}
                """, PersistentVolumeClaim.class)), List.of(), NOON)).isEmpty();
    }

    private static Observed.Claim claimBeside(String pods, Duration later) {
        var claims = READER.claims(List.of(Serialization.unmarshal(
                """
                        metadata: {name: synod-orders-observers-11, uid: c}
                        spec: {resources: {requests: {storage: 2Gi}}}
                        status:
                          conditions:
                          - type: FileSystemResizePending
                            status: "True"
                            lastTransitionTime: "2026-11-23T12:00:00Z"
                        """,
                PersistentVolumeClaim.class)), pods.isEmpty()
                        ? List.of()
                        : List.of(Serialization.unmarshal(pods, Pod.class)),
                NOON.plus(later));
        return Objects.requireNonNull(claims.get(Slot.observer(11)));
    }

    @Test
    void aClaimShowsItsSizeAndWhetherItWaitsForARestart() {
        assertThat(claimBeside(
                "metadata: {name: orders-observers-11, creationTimestamp: '2026-11-23T11:00:00Z'}",
                LATER))
                .isEqualTo(new Observed.Claim("c", 2L << 30, true, false));
    }

    @Test
    void aPodThatStartedAfterTheResizeNeedsNoRestart() {
        assertThat(claimBeside(
                "metadata: {name: orders-observers-11, creationTimestamp: '2026-11-23T12:00:01Z'}", LATER)
                .restartToGrow()).isFalse();
        assertThat(claimBeside("", LATER).restartToGrow()).isFalse();
    }

    @Test
    void aFileSystemThatMayStillGrowUnderItsPodNeedsNoRestart() {
        String pod = "metadata: {name: orders-observers-11, creationTimestamp: '2026-11-23T11:00:00Z'}";
        assertThat(claimBeside(pod, Duration.ofSeconds(119)).restartToGrow()).isFalse();
        assertThat(claimBeside(pod, Duration.ofMinutes(2)).restartToGrow()).isTrue();
    }

    @Test
    void objectsFromTheModelCanBeRead() {
        DesiredObjects desiredObjects = desiredObjects(cluster(Map.of()));
        assertThat(ObjectReader.replicas(desiredObjects.set(PodSet.VOTERS, 5, "3Gi")))
                .isEqualTo(new Observed.Replicas(5, 3L << 30));
        Desired desired = desired(Map.of());
        assertThat(
                desiredObjects.set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate().getMetadata()
                        .getAnnotations())
                .containsValue(desired.voterHash());
        assertThat(desired.volumeBytes()).isEqualTo(1L << 30);
        assertThat(desired.voterHash()).isNotEqualTo(desired.observerHash());
    }

    @Test
    void requestsAreReadFromAnnotations() {
        UUID member = new UUID(3, 4);
        Desired desired =
                desired(Map.of(Annotations.PAUSED, "true", Annotations.REPLACE_MEMBER, member.toString()));
        assertThat(desired.paused()).isTrue();
        assertThat(desired.replace()).isEqualTo(member);
        assertThat(desired.recoverFrom()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"synod.dev/paused,yes,true or false", "synod.dev/replace-member,orders-1,UUID",
        "synod.dev/recover-from,first,status.members"})
    void anInvalidRequestIsRefusedWithWhatIsAllowed(String annotation, String value, String allowed) {
        assertThatThrownBy(() -> desired(Map.of(annotation, value)))
                .hasMessageContainingAll(annotation, "'" + value + "'", allowed);
    }
}
