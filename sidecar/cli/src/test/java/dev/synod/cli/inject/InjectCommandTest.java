package dev.synod.cli.inject;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import dev.synod.cli.Run;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

@Tag("slow")
final class InjectCommandTest {
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata: {name: p}
            spec:
              # keep me
              initContainers:
              - {name: first, image: "f:1"}
              containers:
              - name: app
                image: a:1
                env: [{name: DEBUG, value: "yes"}]
              - name: other
                image: b:1
                resources: {requests: {cpu: 100m}}
            """;

    @TempDir private Path folder = Path.of("");

    private Run inject(String manifest, String... more) throws IOException {
        Path file = Files.writeString(folder.resolve("m.yaml"), manifest);
        List<Object> arguments = new ArrayList<>(List.of("inject", "-f", file, "--cluster", "orders"));
        arguments.addAll(List.of(more));
        return Run.of(arguments.toArray());
    }

    @Test
    void anAgentServesClientsOfZooKeeperOnDemand() throws IOException {
        assertThat(inject(POD).out()).doesNotContainIgnoringCase("zookeeper");
        assertThat(inject(POD, "--zookeeper", "2181").out())
                .contains("- --listen-zookeeper=localhost:2181\n")
                .containsPattern("name: SYNOD_ZOOKEEPER\n +value: 127.0.0.1:2181\n");
        assertThat(inject(POD, "--zookeeper", "-1").err()).contains("allowed: 1 to 65535");
    }

    @Test
    void theSecretOfJobsIsDrawnOnceAndNeverIfTheManifestHasOne() throws IOException {
        String withJob = POD.replace("{name: p}",
                "{name: p, annotations: {synod.dev/jobs: '%s'}}"
                        .formatted("a schedule=@daily port=80 path=/ header=A:${secret:jobs/a}"));
        Run first = inject(withJob);
        Run again = inject(first.out());
        assertThat(first.err()).contains("Pod p has got a random SYNOD_JOB_SECRET");
        assertThat(again.out()).isEqualTo(first.out());
        assertThat(again.err()).doesNotContain("SYNOD_JOB_SECRET");

        String own = withJob.replace("{name: DEBUG, value: \"yes\"}",
                "{name: SYNOD_JOB_SECRET, valueFrom: {secretKeyRef: {name: jobs, key: token}}}");
        String rendered = inject(own).out();
        assertThat(inject(own).out()).isEqualTo(rendered);
        assertThat(map(load(rendered), "spec", "initContainers", 0, "env", 0))
                .isEqualTo(map(load(own), "spec", "containers", 0, "env", 0));
    }

    private static Map<?, ?> map(Object tree, Object... path) {
        Object at = tree;
        for (Object step : path) {
            @Nullable
            Object below = at instanceof Map<?, ?> map
                    ? map.get(step)
                    : at instanceof List<?> list && step instanceof Integer place ? list.get(place) : null;
            at = Objects.requireNonNull(below, () -> "nothing at " + step);
        }
        return (Map<?, ?>) at;
    }

    private static Object load(String text) {
        return new Load(LoadSettings.builder().build()).loadFromString(text);
    }

    @Test
    void theAgentIsTheFirstInitContainerAndANativeSidecar() throws IOException {
        Run run = inject(POD);
        assertThat(run.status()).as(run.err()).isZero();
        Map<?, ?> agent = map(load(run.out()), "spec", "initContainers", 0);
        assertThat(agent.get("name")).isEqualTo("synod");
        assertThat(agent.get("restartPolicy")).isEqualTo("Always");
        assertThat(agent.toString()).contains("orders-2.orders-peers:7401")
                .contains("/healthz/ready?or=started");
    }

    @Test
    void everyContainerGetsTheEndpoint() throws IOException {
        Object pod = load(inject(POD).out());
        for (Map<?, ?> container : List.of(map(pod, "spec", "containers", 0),
                map(pod, "spec", "containers", 1),
                map(pod, "spec", "initContainers", 1))) {
            assertThat(container.toString()).contains("name=SYNOD_ENDPOINT, value=127.0.0.1:7400",
                    "name=SYNOD_HTTP_ENDPOINT, value=127.0.0.1:7404");
        }
    }

    @Test
    void stringsThatLookLikeBooleansKeepTheirQuotesAndCommentsRemain() throws IOException {
        assertThat(inject(POD).out()).contains("value: \"yes\"").contains("# keep me");
    }

    @Test
    void containersGetTheNamespaceOfTheClusterUnlessTheyHaveTheirOwn() throws IOException {
        Object pod = load(inject("""
                kind: Pod
                spec:
                  containers:
                  - {name: plain}
                  - {name: sources, envFrom: &sources [{secretRef: {name: mine}}]}
                  - {name: alias, envFrom: *sources}
                  - {name: own, env: [{name: SYNOD_NAMESPACE, value: mine}]}
                """).out());
        Object source = load("configMapRef: {name: orders-synod-namespace}");
        assertThat(map(pod, "spec", "initContainers", 0).get("envFrom")).isEqualTo(List.of(source));
        assertThat(map(pod, "spec", "containers", 0).get("envFrom")).isEqualTo(List.of(source));
        for (int container : List.of(1, 2)) {
            assertThat(map(pod, "spec", "containers", container).get("envFrom")).as("later sources win")
                    .isEqualTo(List.of(source, load("secretRef: {name: mine}")));
        }
        assertThat(map(pod, "spec", "containers", 3).get("envFrom")).isNull();
    }

    @Test
    void aChosenNamespaceNeedsNoConfigMap() throws IOException {
        String out = inject(POD, "--synod-namespace", "no").out();
        assertThat(out).doesNotContain("envFrom").containsPattern("name: SYNOD_NAMESPACE\n +value: \"no\"\n");
        assertThat(inject(POD, "--synod-namespace", "a/b").err()).contains("is a/b; allowed: 1 to 63");
    }

    @Test
    void aWorkloadWithAnAgentOfAnEarlierReleaseKeepsItsNamesAndGetsAWarning() throws IOException {
        String earlier = POD.replace("name: first", "name: synod");
        Run run = inject(earlier);
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("--form=agent").doesNotContain("envFrom");
        assertThat(run.err())
                .contains("warning: Pod p: the pod has an agent, but does not set SYNOD_NAMESPACE");
        String bound = bind(bind(earlier).out()).out();
        assertThat(bound).as("only for the agent").containsOnlyOnce("envFrom");
        assertThat(inject(inject(POD).out(), "--image", "i").err()).doesNotContain("warning");
    }

    private Run bind(String manifest, String... more) throws IOException {
        Path file = Files.writeString(folder.resolve("m.yaml"), manifest);
        List<Object> arguments = new ArrayList<>(List.of("inject", "-f", file, "--binding", "team"));
        arguments.addAll(List.of(more));
        return Run.of(arguments.toArray());
    }

    @Test
    void anExistingAgentBecomesTheOneThatTheOptionsDescribe() throws IOException {
        String earlier = inject(POD, "--zookeeper", "2181", "--api-port", "7500", "--agent", "reports").out();
        Run run = inject(earlier, "--image", "registry.example/sidecar:2");
        assertThat(run.err()).contains("updated the agent of Pod p");
        assertThat(load(run.out()))
                .isEqualTo(load(inject(POD, "--image", "registry.example/sidecar:2").out()));
        assertThat(load(bind(earlier).out())).isEqualTo(load(bind(POD).out()));
        assertThat(load(inject(earlier, "--synod-namespace", "a").out()))
                .isEqualTo(load(inject(POD, "--synod-namespace", "a").out()));
    }

    @Test
    void anUpdateKeepsAChosenNamespaceUnlessAnotherOneIsGiven() throws IOException {
        String earlier = inject(POD, "--synod-namespace", "a").out();
        assertThat(inject(earlier).out()).contains("value: a\n").doesNotContain("envFrom");
        assertThat(inject(earlier, "--synod-namespace", "b").out()).contains("value: b\n")
                .doesNotContain("value: a\n");
    }

    @Test
    void anUpdateKeepsWhatTheUserAddedToTheAgent() throws IOException {
        Run run = inject("""
                kind: Pod
                spec:
                  initContainers:
                  - name: synod
                    args: [--members, old:1, --token-file, /token/t]
                    resources: {limits: {cpu: 2}}
                    volumeMounts: [{name: token, mountPath: /token}]
                  containers: [{name: app}]
                """);
        assertThat(map(load(run.out()), "spec", "initContainers", 0).toString())
                .contains("--token-file, /token/t", "cpu=2", "mountPath=/token").doesNotContain("old:1");
    }

    @Test
    void aBindingProvidesTheClusterAndTheCertificate() throws IOException {
        Object pod = load(bind(POD).out());
        assertThat(map(pod, "spec", "initContainers", 0).toString())
                .contains("configMapRef={name=team-binding}").doesNotContain("--members", "--cluster-name");
        assertThat(map(pod, "spec", "volumes", 0, "secret").get("secretName")).isEqualTo("team-binding");
        assertThat(bind(POD, "--voters", "3").err()).contains("--voters cannot be used with --binding");
        assertThat(bind(POD, "--cluster", "orders").err()).contains("use either");
        assertThat(Run.of("inject", "-f", "-", "--cluster", "platform/orders").err())
                .contains("use --binding");
    }

    private static String annotated(String annotations) {
        return POD.replace("{name: p}", "{name: p, annotations: {" + annotations + "}}");
    }

    private static Object resources(Run run) {
        assertThat(run.status()).as(run.err()).isZero();
        return map(load(run.out()), "spec", "initContainers", 0, "resources");
    }

    @Test
    void annotationsReplaceOptionsAndDefaultsFollowTheGivenResources() throws IOException {
        assertThat(resources(inject(annotated("synod.dev/agent-cpu-limit: 10m"), "--cpu-limit", "1",
                "--memory-request", "512Mi")))
                .isEqualTo(load("{requests: {cpu: 10m, memory: 512Mi}, limits: {cpu: 10m, memory: 512Mi}}"));
        assertThat(resources(inject(POD, "--cpu-limit", "1")))
                .isEqualTo(load("{requests: {cpu: 20m, memory: 64Mi}, limits: {cpu: '1', memory: 256Mi}}"));
        assertThat(inject(POD, "--cpu-limit", "much").err()).contains("--cpu-limit is much; allowed");
    }

    @Test
    void anApplicationMayStartWithoutAMember() throws IOException {
        assertThat(map(load(inject(annotated("synod.dev/wait: none")).out()), "spec", "initContainers", 0,
                "startupProbe", "httpGet").get("path")).isEqualTo("/healthz/live");
    }

    @Test
    void anApplicationMayStartBeforeItsAgentHasConnected() throws IOException {
        String injected = inject(POD, "--wait", "readiness").out();

        assertThat(injected).contains("readinessProbe", "SYNOD_STARTUP_URL").doesNotContain("startupProbe");
        assertThat(inject(injected, "--wait", "readiness").out()).isEqualTo(injected);
        assertThat(load(inject(injected).out())).isEqualTo(load(inject(POD).out()));
        assertThat(inject(POD, "--wait", "all").err()).contains("allowed: member, readiness or none");
    }

    @Test
    void theAgentCanInheritTheSeccompProfileOfItsPod() throws IOException {
        String injected = inject(annotated("synod.dev/agent-seccomp: RuntimeDefault")).out();
        assertThat(injected).contains("seccompProfile");
        assertThat(inject(injected.replace("seccomp: RuntimeDefault", "seccomp: inherit")).out())
                .contains("readOnlyRootFilesystem").doesNotContain("seccompProfile");
    }

    @Test
    void aPodThatCannotHaveAnAgentIsRefusedWithTheReason() throws IOException {
        Map<String, String> reasons = Map.of(
                POD + "  hostNetwork: true\n", "a pod with hostNetwork cannot have an agent",
                POD.replace("name: other", "name: synod"), "rename your container",
                POD + "  volumes: [{name: synod-tls}]\n", "rename your volume",
                annotated("synod.dev/wait: leader"), "is 'leader'; allowed: member, readiness or none",
                annotated("synod.dev/agent-seccomp: none"), "is 'none'; allowed: RuntimeDefault or inherit",
                annotated("synod.dev/agent-cpu: '1'"), "synod.dev/agent-cpu is unknown",
                annotated("synod.dev/agent-memory-limit: 1GB"), "is '1GB'; allowed: a quantity",
                annotated("synod.dev/agent-memory-limit: '256'"), "allowed: 64Mi or more",
                annotated("synod.dev/agent-cpu-limit: '1', synod.dev/agent-cpu-request: '2'"),
                "above its limit");
        for (var reason : reasons.entrySet()) {
            Run run = inject(reason.getKey());
            assertThat(run.status()).isEqualTo(64);
            assertThat(run.out()).isEmpty();
            assertThat(run.err().lines()).singleElement().asString().contains("Pod p: ", reason.getValue());
        }
    }

    @Test
    void theAgentHasItsOwnUserOnlyInAPodThatRunsAsRoot() throws IOException {
        assertThat(map(load(inject(POD + "  securityContext: {runAsUser: 0}\n").out()), "spec",
                "initContainers", 0, "securityContext").get("runAsUser")).isEqualTo(65_532);
        assertThat(inject(POD).out()).doesNotContain("runAsUser");
    }

    @Test
    void eachMissingVariableComesBeforeThoseOfTheContainer() throws IOException {
        Run run = inject("""
                kind: Pod
                spec:
                  containers:
                  - env: [{name: SYNOD_ENDPOINT, value: mine}, {name: ZK, value: $(SYNOD_ZOOKEEPER)/orders}]
                """, "--zookeeper", "2181");
        assertThat(map(load(run.out()), "spec", "containers", 0).get("env")).isEqualTo(load("""
                - {name: SYNOD_HTTP_ENDPOINT, value: "127.0.0.1:7404"}
                - {name: SYNOD_ZOOKEEPER, value: "127.0.0.1:2181"}
                - {name: SYNOD_ENDPOINT, value: mine}
                - {name: ZK, value: $(SYNOD_ZOOKEEPER)/orders}
                """));
    }

    @Test
    void theLabelOfThePodDoesNotChangeASelectorWithTheSameAnchor() throws IOException {
        Object deployment = load(inject("""
                kind: Deployment
                spec:
                  selector: {matchLabels: &labels {app: a}}
                  template: {metadata: {labels: *labels}, spec: {containers: [{name: a}]}}
                """).out());
        assertThat(map(deployment, "spec", "selector", "matchLabels")).isEqualTo(Map.of("app", "a"));
        assertThat(map(deployment, "spec", "template", "metadata", "labels"))
                .isEqualTo(Map.of("app", "a", "synod.dev/agent-of", "orders"));
    }

    @Test
    void anAliasInsideItsAnchorIsInvalid() throws IOException {
        assertThat(inject("kind: Pod\nspec: &spec {containers: [*spec]}\n").status()).isEqualTo(78);
    }

    @Test
    void skippedObjectsAndTheDefaultImageAreNamed() throws IOException {
        String manifest = "kind: Rollout\nmetadata: {name: web}\n---\n" + POD;
        assertThat(inject(manifest).err()).contains("not supported workloads: Rollout web", "use --image");
        assertThat(inject(POD, "--image", "i").err()).isEmpty();
    }

    @Test
    void aSecondInjectionChangesNothing() throws IOException {
        String once = inject(POD).out();
        assertThat(inject(once).out()).isEqualTo(once);
    }

    @Test
    void objectsThatAreNotWorkloadsKeepEveryByte() throws IOException {
        String service = "# mine\nkind:   Service\nmetadata: { name:  x }\n---\n";
        assertThat(inject(service + POD).out()).startsWith(service);
    }

    @Test
    void everyKindOfWorkloadIsSupported() throws IOException {
        for (String kind : List.of("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job")) {
            Run run = inject(
                    "kind: " + kind + "\nspec:\n  template:\n    spec:\n      containers: [{name: a}]\n");
            assertThat(map(load(run.out()), "spec", "template", "spec", "initContainers", 0).get("name"))
                    .as(kind).isEqualTo("synod");
        }
        Run run = inject("""
                kind: CronJob
                spec:
                  jobTemplate:
                    spec:
                      template:
                        spec:
                          containers: [{name: a}]
                """);
        assertThat(run.out()).contains("restartPolicy: Always");
    }

    @Test
    void theAgentUsesThePeerPortOfTheMembers() throws IOException {
        Object agent = map(load(inject(POD, "--peers-port", "7501").out()), "spec", "initContainers", 0);
        assertThat(agent.toString()).contains("orders-0.orders-peers:7501").doesNotContain("7401");
        Run run = inject(POD, "--peers-port", "70000");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("--peers-port is 70000", "1 to 65535");
    }

    @Test
    void anAgentWithANameUsesTheCertificateOfThatName() throws IOException {
        assertThat(inject(POD, "--agent", "reports").out()).contains("orders-client-reports");
        assertThat(inject(POD, "--agent", "default").out()).contains("orders-client")
                .doesNotContain("orders-client-default");
        Run wrong = inject(POD, "--agent", "Reports");
        assertThat(wrong.status()).isEqualTo(64);
        assertThat(wrong.err()).contains("--agent is Reports", "a-z, 0-9");
        assertThat(inject(POD, "--agent", "reports", "--tls-secret", "mine").err()).contains("use only one");
    }

    @Test
    void aContainerKeepsVariablesFromAMergeKeyOrAnAlias() throws IOException {
        Run run = inject("""
                kind: Pod
                x-defaults: &defaults {env: [{name: LEVEL, value: debug}]}
                spec:
                  containers:
                  - &web {name: web, image: shop, env: &variables [{name: DATABASE, value: db-1}]}
                  - {<<: *web, name: worker}
                  - {<<: [*defaults, *web], name: both}
                  - {name: alias, env: *variables}
                """);
        assertThat(run.status()).as(run.err()).isZero();
        Object pod = load(run.out());
        List<String> kept = List.of("DATABASE", "DATABASE", "LEVEL", "DATABASE");
        for (int i = 0; i < kept.size(); i++) {
            String container = map(pod, "spec", "containers", i).toString();
            assertThat(container).contains(kept.get(i)).containsOnlyOnce("SYNOD_ENDPOINT");
        }
        assertThat(map(pod, "spec", "containers", 1).toString()).contains("name=worker", "image=shop");
    }

    @Test
    void podsThatShareTheirSpecificationOrTheirVolumesGetOneAgentEach() throws IOException {
        Run run = inject("""
                kind: List
                items:
                - {kind: Pod, spec: &spec {containers: [{name: a}], volumes: &volumes [{name: v}]}}
                - {kind: Pod, spec: *spec}
                - {kind: Pod, spec: {<<: *spec, hostname: h}}
                - {kind: Pod, spec: {containers: [{name: b}], volumes: *volumes}}
                """);
        assertThat(run.status()).as(run.err()).isZero();
        Object list = load(run.out());
        for (int i = 0; i < 4; i++) {
            String spec = map(list, "items", i, "spec").toString();
            assertThat(spec).containsOnlyOnce("restartPolicy=Always").containsOnlyOnce("secretName")
                    .contains("SYNOD_ENDPOINT").contains("{name=v}");
        }
    }

    @Test
    void jsonStaysJson() throws IOException {
        Run run = inject("""
                {"kind": "Pod", "spec": {"containers": [{"name": "a", "args": ["yes", "1"], "tty": true}]}}
                """);
        JsonReader reader = new JsonReader(new StringReader(run.out()));
        reader.setStrictness(Strictness.STRICT);
        JsonObject pod = JsonParser.parseReader(reader).getAsJsonObject();
        assertThat(pod.getAsJsonObject("spec").getAsJsonArray("containers").get(0).toString())
                .contains("[\"yes\",\"1\"]", "\"tty\":true", "SYNOD_ENDPOINT");
    }

    @Test
    void aManifestWrittenByPowerShellIsRead() throws IOException {
        Path file = Files.write(folder.resolve("m.yaml"),
                ('\uFEFF' + POD.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));
        Run run = Run.of("inject", "-f", file, "--cluster", "orders");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(load(run.out())).isEqualTo(load(inject(POD).out()));
    }

    @Test
    void aManifestWithoutAWorkloadIsRejected() throws IOException {
        Run run = inject("kind: Service\n");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("Deployment");
    }

    @Test
    void theErrorForInvalidYamlNamesTheLine() throws IOException {
        Run run = inject(POD + "---\na:\n  b: [c\n  d: e\n");
        assertThat(run.status()).isEqualTo(78);
        assertThat(run.err().strip().lines()).singleElement().asString()
                .contains("m.yaml:" + (POD.lines().count() + 4) + ": invalid YAML");
    }

    /** A no-break space is invisible in an editor. */
    @Test
    void theErrorForANoBreakSpaceNamesTheLine() throws IOException {
        Run run = inject(POD + "---\nkind:\u00A0Job\nmetadata: {}\n");
        assertThat(run.status()).isEqualTo(78);
        assertThat(run.err()).contains("line " + (POD.lines().count() + 2) + " contains a no-break space");
    }
}
