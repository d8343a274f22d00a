package dev.synod.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Slot;
import dev.synod.repository.Repository;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses objects as Kubernetes 1.34 writes them in case of an error. */
final class PodProblemsTest {
    private static final Names NAMES = new Names("orders", "shop");
    private static final Slot FIRST = Slot.voter(0);
    private static final String RUNS =
            "{name: synod, ready: true, started: true, state: {running: {startedAt:"
                    + " '2026-11-23T11:00:00Z'}}}";

    private final List<Pod> pods = new ArrayList<>();
    private final List<PersistentVolumeClaim> claims = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final SortedMap<Slot, String> silent = new TreeMap<>();

    private ObservedObjects objects() {
        StatefulSet set =
                Serialization.unmarshal("metadata: {uid: set}\nspec: {replicas: 1}", StatefulSet.class);
        return new ObservedObjects(null, set, null, pods, claims, null, List.of(), events,
                Instant.parse("2026-11-23T12:00:00Z"), Map.of());
    }

    private String problem() {
        return new PodProblems(NAMES, objects(), silent).texts().getOrDefault(FIRST, "");
    }

    /** The pod has a node, unless its conditions say otherwise. */
    private void pod(String status) {
        pods.add(Serialization.unmarshal("""
                metadata: {name: orders-0, uid: pod, creationTimestamp: '2026-11-23T11:00:00Z'}
                spec: {schedulerName: own, initContainers: [{name: migrate}]%s}
                status: {%s}
                """.formatted(status.contains("nowhere") ? "" : ", nodeName: node-3", status), Pod.class));
    }

    private void unscheduled(String reason, String message) {
        pod("reason: nowhere, conditions: [{type: PodScheduled, status: 'False', reason: %s, message: '%s'}]"
                .formatted(reason, message));
    }

    private void sidecar(String state) {
        pod("phase: Running, containerStatuses: [{name: synod, image: 'synod/sidecar:9', %s}]"
                .formatted(state));
    }

    private void claim(String spec, String status) {
        claims.add(Serialization.unmarshal("""
                metadata: {name: synod-orders-0, uid: claim}
                spec: {%s}
                status: {%s}
                """.formatted(spec, status), PersistentVolumeClaim.class));
    }

    private void event(String uid, String type, String reason, String minute, String note) {
        events.add(Serialization.unmarshal("""
                type: %s
                reason: %s
                regarding: {uid: %s}
                deprecatedLastTimestamp: '2026-11-23T11:%s:00Z'
                """.formatted(type, reason, uid, minute), Event.class));
        events.getLast().setNote(note);
    }

    @Test
    void workingPodsHaveNoProblemAndNoEventIsRead() {
        pod("phase: Running, containerStatuses: [" + RUNS + "]");
        assertThat(problem()).isEmpty();
        assertThat(objects().unexplained(NAMES)).isEmpty();
    }

    @Test
    void aPodThatFitsOnNoNodeIsReportedWithTheMessageOfTheScheduler() {
        unscheduled("Unschedulable", "0/3 nodes are available: 3 Insufficient memory. no new claims to"
                + " deallocate, preemption: 0/3 nodes are available: 3 No preemption victims found.");
        claim("storageClassName: late", "phase: Pending"); // it waits for the pod, and is not the cause
        assertThat(problem())
                .startsWith("no node has enough resources for the pod and may run it"
                        + " (0/3 nodes are available: 3"
                        + " Insufficient memory): add nodes");
        assertThat(objects().unexplained(NAMES)).isEmpty();
    }

    @Test
    void aPendingVolumeOnAChosenNodeIsReportedAndNotTheNode() {
        unscheduled("Unschedulable", "0/3 nodes are available: 3 Insufficient memory."); // until one was free
        claim("storageClassName: late", "phase: Pending");
        claims.getFirst().getMetadata().setAnnotations(Map.of("volume.kubernetes.io/selected-node", "b"));
        assertThat(problem()).contains("(storage class late)");
        assertThat(objects().unexplained(NAMES)).contains("claim");
        claims.getFirst().getStatus().setPhase("Bound");
        assertThat(problem()).startsWith("no node has enough");
    }

    @ParameterizedTest
    @ValueSource(strings = {"had volume node affinity conflict",
        "didn''t match PersistentVolume''s node affinity"})
    void aVolumeInAnotherZoneHasItsOwnMessage(String kubernetes) {
        unscheduled("Unschedulable", "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) " + kubernetes);
        claim("storageClassName: fast", "phase: Bound");
        assertThat(problem()).contains("only where its volume is", "replace the member");
    }

    @Test
    void aMissingStorageClassIsNamed() {
        unscheduled("Unschedulable", "0/1 nodes are available: pod has unbound immediate"
                + " PersistentVolumeClaims. not found");
        claim("storageClassName: fast", "phase: Pending");
        assertThat(problem()).contains("has no volume yet (storage class fast)");
        assertThat(objects().unexplained(NAMES)).contains("claim");
        event("claim", "Warning", "ProvisioningFailed", "59",
                "storageclass.storage.k8s.io \"fast\" not found");
        events.getLast().getRegarding().setKind("PersistentVolumeClaim");
        assertThat(problem())
                .contains("has no volume yet (storageclass.storage.k8s.io \"fast\" not found): if this");
    }

    @Test
    void aMissingDefaultStorageClassIsReported() {
        unscheduled("Unschedulable", "pod has unbound immediate PersistentVolumeClaims");
        claim("volumeMode: Filesystem", "phase: Pending");
        assertThat(problem()).contains("it names no storage class, and there is no default one");
    }

    @Test
    void aSchedulerThatDoesNotExistIsNamed() {
        pod("reason: nowhere");
        assertThat(problem()).contains("no scheduler has processed the pod (own)");
    }

    @Test
    void anImageThatCannotBePulledHasTheSameMessageDuringAndBetweenAttempts() {
        String why = "failed to resolve reference \"docker.io/synod/sidecar:9\": not found";
        sidecar("state: {waiting: {reason: ErrImagePull, message: 'rpc error: code = NotFound desc = " + why
                + "'}}");
        String tried = problem();
        pods.clear();
        sidecar("state: {waiting: {reason: ImagePullBackOff, message: 'Back-off pulling image"
                + " \"synod/sidecar:9\": ErrImagePull: rpc error: code = NotFound desc = " + why + "'}}");
        assertThat(problem()).isEqualTo(tried)
                .startsWith("an image cannot be pulled (synod/sidecar:9: " + why + "): correct the image");
    }

    @Test
    void aSecretThatAContainerNeedsIsNamed() {
        sidecar("state: {waiting: {reason: CreateContainerConfigError, message: 'secret \"db\" not found'}}");
        assertThat(problem())
                .contains(
                        "cannot be started (synod, CreateContainerConfigError: secret \"db\" not");
    }

    @Test
    void aMissingSecretOfAVolumeIsReportedFromAnEvent() {
        sidecar("state: {waiting: {reason: ContainerCreating}}");
        assertThat(problem()).isEmpty();
        assertThat(objects().unexplained(NAMES)).contains("pod");
        event("pod", "Warning", "FailedScheduling", "58", "0/1 nodes are available");
        assertThat(problem()).isEmpty();
        event("pod", "Warning", "FailedMount", "57",
                "MountVolume.SetUp failed for volume \"db\" : secret \"db\" not found");
        assertThat(problem()).contains("cannot be attached or mounted (MountVolume.SetUp failed for volume"
                + " \"db\" : secret \"db\" not found): create the missing Secret");
    }

    @Test
    void anEndedContainerIsReportedWithItsExitStatusInWordsAndItsLastMessage() {
        sidecar("""
                restartCount: 4,
                state: {waiting: {reason: CrashLoopBackOff, message: 'back-off 1m20s restarting failed'}},
                lastState: {terminated: {exitCode: 74, reason: Error, message: 'time=2026-11-23T11:59:00Z
                level=error logger=Main thread=disk msg="the disk is full: \\"/var\\"" error="a\\n\\tat b"'}}
                """);
        assertThat(problem())
                .contains("a container has ended and is started again (synod ended with status 74,"
                        + " the disk failed or is full; check the volume, or raise spec.storage.size;"
                        + " last message: the disk is full: \"/var\")");
    }

    @Test
    void anApplicationsLastMessageIsTheLineAboveItsStackTraceWithoutItsTime() {
        pod("""
                containerStatuses: [%s, {name: app, state: {waiting: {reason: CrashLoopBackOff}}, lastState:
                {terminated: {exitCode: 1, message: "a\\n2026-11-23T11:59:00Z no database\\n\\tat Main\\n"}}}]
                """
                .formatted(RUNS));
        assertThat(problem()).contains("(app ended with status 1; last message: no database)");
    }

    @Test
    void theNoticesOfAJvmAboutItsOptionsAreNoLastMessage() {
        pod("""
                containerStatuses: [%s, {name: app, state: {waiting: {reason: CrashLoopBackOff}}, lastState:
                {terminated: {exitCode: 1, message:
                "NOTE: Picked up JDK_JAVA_OPTIONS: -Da\\nPicked up JAVA_TOOL_OPTIONS: -Db\\n"}}}]
                """.formatted(RUNS));
        assertThat(problem()).contains("(app ended with status 1)");
    }

    @Test
    void aSidecarThatEndedLongAgoIsNotBlamedWhileItWaitsForAQuorum() {
        String state = "ready: false, state: {running: {startedAt: '2026-11-23T11:00:00Z'}}, lastState:"
                + " {terminated: {exitCode: 137, finishedAt: '2026-11-23T11:%s:00Z'}}";
        sidecar(state.formatted("55"));
        assertThat(problem()).contains("status 137, it was killed");
        pods.clear();
        sidecar(state.formatted("45"));
        assertThat(problem()).isEmpty();
    }

    @Test
    void aUsedUpQuotaIsReportedUntilThePodIsCreated() {
        assertThat(objects().unexplained(NAMES)).contains("set");
        event("set", "Normal", "SuccessfulCreate", "50",
                "create Claim synod-orders-0 Pod orders-0 in StatefulSet orders success");
        event("set", "Warning", "FailedCreate", "50",
                "create Pod orders-0 in StatefulSet orders failed error:"
                        + " pods \"orders-0\" is forbidden: exceeded quota: small, requested: pods=1,"
                        + " limited: pods=3");
        assertThat(problem()).isEqualTo("the namespace's quota is used up (exceeded quota: small, requested:"
                + " pods=1, limited: pods=3): raise the ResourceQuota, or request less");
        event("set", "Normal", "SuccessfulCreate", "51",
                "create Pod orders-0 in StatefulSet orders successful");
        assertThat(problem()).isEmpty();
    }

    @Test
    void theReasonWhyAPodIsRefusedIsReported() {
        event("set", "Warning", "FailedCreate", "50",
                "create Pod orders-0 in StatefulSet orders failed error:"
                        + " pods \"orders-0\" is forbidden: error looking up service account shop/x: not"
                        + " found");
        assertThat(problem())
                .startsWith("Kubernetes refuses to create the pod (error looking up service account"
                        + " shop/x: not found)");
    }

    @Test
    void aLostNodeIsDistinguishedFromAMemberThatIsNotReady() {
        String conditions = "containerStatuses: [" + RUNS + "], conditions: [{type: ContainersReady, status:"
                + " 'True'}, {type: Ready, status: 'False'%s}]";
        pod(conditions.formatted(""));
        assertThat(problem()).contains("the pod's node does not respond (node-3)");
        pods.clear();
        pod(conditions.formatted(", reason: ReadinessGatesNotReady"));
        assertThat(problem()).isEmpty();
    }

    @Test
    void aPodThatDoesNotEndIsReportedAfterItsGracePeriod() {
        pod("phase: Running");
        pods.getFirst().getMetadata().setDeletionTimestamp("2026-11-23T11:59:45Z");
        assertThat(problem()).isEmpty();
        pods.getFirst().getMetadata().setDeletionTimestamp("2026-11-23T11:59:15Z");
        assertThat(problem()).contains("should have ended");
    }

    @Test
    void aFinalizerIsNamedOnceTheNodeHasEndedThePod() {
        pod("phase: Running");
        pods.getFirst().getMetadata().setDeletionTimestamp("2026-11-23T11:59:15Z");
        pods.getFirst().getMetadata().setFinalizers(List.of("example.com/keep"));
        assertThat(problem()).contains("should have ended");
        pods.getFirst().getMetadata().setDeletionGracePeriodSeconds(0L);
        assertThat(problem()).contains("a finalizer keeps it (example.com/keep)").doesNotContain("node");
    }

    @Test
    void aRuleThatOnlyOlderPodsHaveIsNamed() {
        unscheduled("Unschedulable", "0/3 nodes are available");
        pods.getFirst().getMetadata().getLabels().put("app", "orders");
        pods.add(Serialization.unmarshal("""
                metadata: {name: orders-1}
                spec:
                  nodeName: node-1
                  affinity:
                    podAntiAffinity:
                      requiredDuringSchedulingIgnoredDuringExecution:
                      - topologyKey: rack
                        labelSelector: {matchExpressions: [{key: app, operator: In, values: [orders]}]}
                """, Pod.class));
        assertThat(problem()).contains("an earlier anti-affinity", "(orders-1: 0/3", "add a node");
        pods.getFirst().getSpec().setAffinity(pods.getLast().getSpec().getAffinity());
        assertThat(problem()).contains("change spec.scheduling");
    }

    @Test
    void anInitContainerThatDoesNotEndIsNamed() {
        pod("initContainerStatuses: [{name: migrate, state: {running: {}}}], containerStatuses: [{name: app,"
                + " state: {waiting: {reason: PodInitializing}}}]");
        assertThat(problem()).contains("an init container has not ended", "(migrate)");
    }

    @Test
    void aStartupProbeThatWaitsForTheProxyOfIstioIsNamed() {
        pod("initContainerStatuses: [{name: synod, started: false, state: {running: {}}}]");
        String sidecar = "{name: synod, restartPolicy: Always, startupProbe: {httpGet: {path: %s}}}";
        String redirected = sidecar.formatted("/app-health/synod/startupz");
        String proxy = "{name: istio-proxy, restartPolicy: Always}";
        assertThat(problemWith(redirected, "{name: istio-proxy}")).contains("sidecar.istio.io/nativeSidecar");
        assertThat(problemWith(proxy + ", " + redirected, "{name: app}")).as("a native proxy").isEmpty();
        assertThat(problemWith(sidecar.formatted("/healthz/started"), "{name: istio-proxy}")).isEmpty();
    }

    private String problemWith(String initContainers, String containers) {
        pods.getFirst()
                .setSpec(Serialization.unmarshal("nodeName: node-3\ninitContainers: [%s]\ncontainers: [%s]"
                        .formatted(initContainers, containers), PodSpec.class));
        return problem();
    }

    @Test
    void anEvictedPodIsReportedWithTheReason() {
        pod("phase: Failed, reason: Evicted, message: 'The node was low on resource: memory.'");
        assertThat(problem()).contains("(Evicted: The node was low on resource: memory.)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CallOptions deadline exceeded after 1.499s. [remote_addr=10.0.0.5]",
        "Waited 1500 milliseconds (plus 8 nanoseconds delay) for Call", "Deadline exceeded after 2s"})
    void aSilentMemberIsReportedWithoutNumbersThatChangeInEachPass(String cause) {
        pod("phase: Running, containerStatuses: [" + RUNS + "]");
        silent.put(FIRST, "cannot get the status of the member: pod orders-0 (10.0.0.5:7402) does not"
                + " respond: " + cause + "; check that the pod runs, and that no NetworkPolicy blocks it");
        assertThat(problem()).startsWith("the member's container runs, but does not respond to the"
                + " operator (pod orders-0 (10.0.0.5:7402) does not respond in time): check its log");
    }

    @Test
    void aVolumeThatCannotGrowIsReportedAlthoughItsPodWorks() {
        pod("phase: Running, containerStatuses: [" + RUNS + "]");
        claim("storageClassName: fast",
                "phase: Bound, conditions: [{type: ControllerResizeError, status: 'True',"
                        + " message: out of space}]");
        assertThat(problem()).contains("the volume does not grow (out of space)");
    }

    @Test
    void theReasonWhyThePodOfARecoveryDoesNotRunIsReported() {
        Pod waits = Serialization.unmarshal("""
                metadata: {name: orders-recovery-a, creationTimestamp: '2026-11-23T11:00:00Z'}
                spec: {nodeName: node-3}
                status:
                  phase: Pending
                  containerStatuses:
                  - {name: recover, image: "s:9", state: {waiting: {reason: InvalidImageName}}}
                """, Pod.class);
        Pod ended = Serialization.unmarshal("metadata: {name: b}\nstatus: {phase: Failed}", Pod.class);
        ObservedObjects objects =
                new ObservedObjects(null, null, null, List.of(), List.of(), null, List.of(waits, ended),
                        Instant.parse("2026-11-23T12:00:00Z"));
        assertThat(new PodProblems(NAMES, objects, silent).attempts()).singleElement().satisfies(attempt -> {
            assertThat(attempt.pod()).isEqualTo("orders-recovery-a");
            assertThat(attempt.trouble()).startsWith("an image cannot be pulled (s:9");
        });
    }

    @Test
    void thePageOnTroubleshootingQuotesRealProblems() throws IOException {
        String page = page("docs/operate/troubleshooting.md");
        String table = page.substring(page.indexOf("| The message says |")).split("\n\n", 2)[0];

        assertThat(table.lines().skip(2).map(row -> row.split("\\|", -1)[1].strip())).isNotEmpty()
                .isSubsetOf(Stream.of(PodProblem.values()).map(PodProblem::problem).toList());
    }

    /** The list in docs/operate/configuration.md must have the same exit statuses as the process. */
    @Test
    void everyExitStatusOfTheSidecarIsExplained() throws IOException {
        List<Integer> statuses = Pattern.compile("(?m)^\\| (\\d+) \\|")
                .matcher(page("docs/operate/configuration.md")).results()
                .map(row -> Integer.valueOf(row.group(1))).filter(status -> status != 0).toList();
        assertThat(statuses).isNotEmpty().allSatisfy(status -> {
            pods.clear();
            sidecar("state: {terminated: {exitCode: " + status + "}}");
            assertThat(problem()).contains("ended with status " + status + ", ");
        });
    }

    private static String page(String path) throws IOException {
        return Files.readString(Repository.path(path));
    }
}
