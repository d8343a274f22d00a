package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.ObjectStore;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.Workloads;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs operator, members, agents and Jobs on three nodes where kube-router enforces NetworkPolicies, and
 * where an injector adds a container that never ends to the pods of all Jobs.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OtherSoftwareScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String PROBE = System.getProperty("synod.e2e.probe", "");
    private static final Map<String, String> WRONG =
            Map.of("AWS_ACCESS_KEY_ID", "synod", "AWS_SECRET_ACCESS_KEY", "wrong");
    private static final String SYNODCTL = "kubectl -n platform exec shared-0 -c synod -- synodctl ";
    private static final String PODS_OF_JOBS =
            "kubectl -n platform get pods -l job-name -o name --field-selector=status.phase=";
    private static final String INJECTOR = """
            apiVersion: admissionregistration.k8s.io/v1beta1
            kind: MutatingAdmissionPolicy
            metadata: {name: synod-e2e-injector}
            spec:
              reinvocationPolicy: Never
              matchConstraints:
                objectSelector: {matchExpressions: [{key: batch.kubernetes.io/job-name, operator: Exists}]}
                resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
              mutations:
                - patchType: JSONPatch
                  jsonPatch:
                    expression: >
                      [JSONPatch{op: "add", path: "/spec/containers/-", value: Object.spec.containers{
                      name: "injected", image: "%s", imagePullPolicy: "Never", args: ["sleep"]}}]
            ---
            apiVersion: admissionregistration.k8s.io/v1beta1
            kind: MutatingAdmissionPolicyBinding
            metadata: {name: synod-e2e-injector}
            spec: {policyName: synod-e2e-injector}
            """.formatted(PROBE);

    private AddedNodes nodes;
    private ObjectStore store;
    private String spec;

    @BeforeAll
    void install() throws IOException {
        nodes = new AddedNodes(client(), "--policies");
        store = new ObjectStore(stage());
        nodes.add("sidecar", "workload", "operator", "probe");
        type(withInput("kubectl apply -f -", INJECTOR));
        type(withInput(INSTALL + " --values -", AddedNodes.PLACEMENT));
        spec = "scheduling:\n" + AddedNodes.PLACEMENT.indent(2) + """
                backup:
                  schedule: "0 0 29 2 *"
                  s3: {bucket: backups, endpoint: "%s", credentialsSecret: s3}
                """.formatted(store.endpoint());
        // The workloads of the team and of the members compete for the same locks.
        createCluster("{namespace: billing, synodNamespace: default}", spec);
        bind("billing");
        credentials(store.credentials());
    }

    private void credentials(Map<String, String> content) {
        client().resource(new SecretBuilder().withNewMetadata().withName("s3").endMetadata()
                .withStringData(content).build()).inNamespace(PLATFORM).serverSideApply();
    }

    @AfterAll
    void removeTheOtherSoftware() {
        type(withInput("kubectl delete --ignore-not-found -f -", INJECTOR));
        store.close();
        nodes.close();
    }

    @Test
    @Order(1)
    void thePoliciesOpenEachPortOnlyToThoseWhoNeedIt() {
        shared().applyWorkload("billing", Workloads.keepers(1, "shared", AddedNodes.PLACEMENT));
        shared().awaitKeeperAfter(0);
        type("kubectl create namespace shipping");

        awaitOpenPorts("shipping", List.of(7_403));
        awaitOpenPorts("billing", List.of(7_401, 7_403));
        awaitOpenPorts(PLATFORM, List.of(7_401, 7_403));
        judge(shared());
    }

    /** The controller learns of a new pod a moment after its start. */
    private void awaitOpenPorts(String namespace, List<Integer> expected) {
        createPod(namespace, "probe", "", "");
        Waiting.until("the ports " + expected + " alone to be open to " + namespace, PATIENCE,
                () -> shared().pods().stream().allMatch(
                        member -> openPorts(namespace, member.getStatus().getPodIP()).equals(expected)),
                () -> openPorts(namespace, shared().pods().getFirst().getStatus().getPodIP()).toString());
    }

    private List<Integer> openPorts(String namespace, String member) {
        return IntStream.rangeClosed(7_401, 7_403).filter(port -> run(
                "kubectl -n %s exec probe -- /probe reach %s:%d".formatted(namespace, member, port))
                .status() == 0).boxed().toList();
    }

    @Test
    @Order(2)
    void theAgentStartsAfterTheProxyOfAMesh() {
        createPod("billing", "meshed", "synod.dev/inject: shared", """
                initContainers:
                  - name: linkerd-proxy
                    restartPolicy: Always
                    image: %s
                    imagePullPolicy: Never
                    args: [sleep]
                """.formatted(PROBE));
        assertThat(type("kubectl -n billing get pod meshed -o jsonpath={.spec.initContainers[*].name}"))
                .isEqualTo("linkerd-proxy synod");
    }

    @Test
    @Order(3)
    void backupsFailAndSucceedAlthoughTheirPodsHaveAnInjectedContainer() {
        type(SYNODCTL + "kv put saved yes");
        credentials(WRONG);
        shared().annotate(Annotations.BACKUP_NOW, "first");
        Waiting.until("a failed attempt", PATIENCE, () -> !type(PODS_OF_JOBS + "Failed").isEmpty(),
                () -> type("kubectl -n platform get pods"));
        credentials(store.credentials());
        type("""
                kubectl -n platform wait --for=jsonpath={.status.backup.lastName} coordinationcluster/shared \
                --timeout=3m""");

        long began = System.nanoTime();
        type("kubectl synod backup -n platform --timeout 3m");
        figure("the next backup", Duration.ofNanos(System.nanoTime() - began));
        awaitNoRunningJob();
        judge(shared());
    }

    /** Needs the backup of the previous scenario. */
    @Test
    @Order(4)
    void aRestoreStallsAtItsDeadlineAndTheNextOneEndsAlthoughItsPodHasAnInjectedContainer() {
        shared().deleteObject();
        type("kubectl -n platform delete pvc --all");
        credentials(WRONG);
        shared().createAlone(3, spec + "bootstrap: {restore: {backup: Latest}}");
        Waiting.until("a failed restore", PATIENCE,
                () -> shared().why("Degraded").startsWith("RestoreFailed"),
                shared()::described);
        type("""
                kubectl -n platform patch job shared-recovery -p '{"spec": {"activeDeadlineSeconds": 1}}'""");
        Waiting.until("the status to name a step", PATIENCE,
                () -> shared().is("Stalled", Truth.True)
                        && shared().why("Stalled").contains("Delete the Job"),
                () -> shared().why("Stalled"));
        figure("the status", shared().why("Stalled"));

        credentials(store.credentials());
        type("kubectl -n platform delete job shared-recovery");
        figure("to ready from a backup", shared().awaitMembers(3));
        assertThat(type(SYNODCTL + "kv get saved")).startsWith("yes");
        awaitNoRunningJob();
        assertNoFaultOfTheOperator();
    }

    private void awaitNoRunningJob() {
        Waiting.until("the end of all pods of Jobs", PATIENCE, () -> type(PODS_OF_JOBS + "Running").isEmpty(),
                () -> type("kubectl -n platform get pods"));
    }

    private void createPod(String namespace, String name, String labels, String more) {
        type("kubectl -n " + namespace + " wait --for=create serviceaccount/default");
        type(withInput("kubectl create -f -", """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, namespace: %s, labels: {%s}}
                spec:
                  containers: [{name: probe, image: "%s", imagePullPolicy: Never, args: [serve]}]
                """.formatted(name, namespace, labels, PROBE) + (AddedNodes.PLACEMENT + more).indent(2)));
        type("kubectl -n " + namespace + " wait --for=condition=Ready pod/" + name + " --timeout=3m");
    }
}
