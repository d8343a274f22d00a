package dev.synod.operator.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiConnection;
import dev.synod.crd.ApiServer;
import dev.synod.operator.api.Watched;
import dev.synod.operator.model.Pulling;
import dev.synod.operator.observe.Typos;
import dev.synod.operator.sources.Sources;
import dev.synod.repository.Repository;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A real API server calls the webhook, with the configuration and the permissions that the chart renders. The
 * Service is an alias of localhost, and its port selects the process.
 */
@Tag("apiserver")
final class WebhookOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final Path TREE = Repository.root();
    private static final String NAMESPACE = "inject-" + UUID.randomUUID().toString().substring(0, 8);
    private static final String NAME = "synod-inject-" + NAMESPACE;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String DRY_RUN = "dryRun=All&fieldValidation=Ignore";

    private static ApiConnection connection;
    private static String installed;
    private static KubernetesClient client;
    private static Watched.Scope scope;
    private static Sources sources;
    private static Webhook webhook;
    private static Job example;
    /** Whether the configuration has the port of {@link #webhook}. */
    private static boolean callsTheFirst;

    @BeforeAll
    static void install() throws IOException, GeneralSecurityException {
        connection = new ApiConnection(api.kubeconfig());
        api.kubectlSucceeds("", "apply", "--server-side", "--force-conflicts",
                "-f", TREE + "/crds/coordinationclusters.synod.dev-v1.yml",
                "-f", TREE + "/crds/coordinationbindings.synod.dev-v1.yml");
        api.awaitDefinition("crd/coordinationclusters.synod.dev");
        api.awaitDefinition("crd/coordinationbindings.synod.dev");
        api.kubectlSucceeds("", "create", "namespace", NAMESPACE);
        installed = Stream.of(Files.readString(TREE.resolve("deploy/synod.yaml")).split("(?m)^---$", -1))
                .filter(object -> object.matches("(?s).*\n  name: (0-)?synod-inject-synod-system\n.*")
                        || object.matches("(?s).*\nkind: ClusterRole(Binding)?\n[^-]*synod-operator\n.*"))
                .collect(Collectors.joining("---"))
                .replace("synod-system", NAMESPACE)
                .replace("name: synod-operator\n", "name: " + NAMESPACE + "\n")
                .replace("operator: NotIn\n", "operator: In\n")
                .replace("[kube-system]", "[" + NAMESPACE + "]");
        kubectl(installed, "apply", "-f", "-");
        kubectl("", "create", "service", "externalname", "synod-operator-webhook",
                "--external-name=localhost");
        client = new KubernetesClientBuilder().withConfig(new ConfigBuilder()
                .withImpersonateUsername("system:serviceaccount:" + NAMESPACE + ":" + NAMESPACE).build())
                .build();
        scope = new Watched.Scope(client, Set.of(NAMESPACE), new SimpleMeterRegistry());
        sources = new Sources(scope);
        sources.start();
        webhook = start(InstantSource.system());

        example = Serialization.unmarshal(Files.readString(TREE.resolve("deploy/examples/agent-job.yaml")),
                Job.class);
        create("CoordinationCluster", "minimal", "{}", Map.of("clusterId", UUID.randomUUID(), "image",
                example.getSpec().getTemplate().getSpec().getInitContainers().getFirst().getImage()));
        create("CoordinationCluster", "unseen", "{}", Map.of("image", "sidecar:1"));
        String spec = "{cluster: {namespace: platform, name: orders}, agent: {logLevel: debug}}";
        create("CoordinationBinding", "refused", spec, Map.of("conditions", List.of(Map.of("type", "Ready",
                "status", "False", "reason", "NotAllowed", "message", "ask the platform team",
                "lastTransitionTime", "2030-01-01T00:00:00Z"))));
        create("CoordinationCluster", "both", "{}", Map.of("image", "sidecar:1"));
        create("CoordinationBinding", "both", spec, Map.of());
        create("CoordinationCluster", "same", "{}", Map.of("image", "sidecar:1"));
        create("CoordinationBinding", "same", "{cluster: {namespace: " + NAMESPACE + ", name: same}}",
                Map.of());
        create("CoordinationBinding", "team", spec,
                Map.of("agent", Map.of("name", "team", "image", "shared:1",
                        "members", "orders-peers.platform.svc:7401", "synodNamespace", "team",
                        "ports", Map.of("api", 7400, "http", 7404, "probes", 7403))));
    }

    private static void create(String kind, String name, String spec, Map<String, Object> status) {
        String manifest = "apiVersion: synod.dev/v1alpha1\nkind: %s\nmetadata: {name: %s}\nspec: %s"
                .formatted(kind, name, spec);
        ApiServer.Answer answer = connection.create(NAMESPACE, manifest, "fieldValidation=Strict");
        assertThat(answer.code()).as(answer.err()).isZero();
        kubectl("", "patch", kind, name, "--subresource=status", "--type=merge", "-p",
                Serialization.asJson(Map.of("status", status)));
    }

    @AfterAll
    static void uninstall() {
        webhook.close();
        sources.close();
        client.close();
        connection.close();
        kubectl(installed, "delete", "-f", "-");
        api.kubectlSucceeds("", "delete", "namespace", NAMESPACE, "--wait=false");
    }

    @BeforeEach
    void useTheFirstProcess() {
        if (!callsTheFirst) {
            callOnly(webhook);
        }
        awaitAnswers();
    }

    private static Webhook start(InstantSource clock) throws IOException {
        Webhook started = Webhook.start(scope, sources,
                new Webhook.Settings(NAME, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                Pulling.NOT_WITHOUT_REGISTRY, "test", clock);
        await().atMost(SOON).untilAsserted(() -> assertThat(started.problem()).isEmpty());
        return started;
    }

    private static void callOnly(Webhook process) {
        callsTheFirst = process == webhook;
        String port = """
                {"op": "add", "path": "/webhooks/%d/clientConfig/service/port", "value": %d}""";
        kubectl("", "patch", "mutatingwebhookconfiguration", NAME, "--type=json", "-p",
                "[" + port.formatted(0, process.port()) + "," + port.formatted(1, process.port()) + "]");
        kubectl("", "patch", "mutatingwebhookconfiguration", "0-" + NAME, "--type=json", "-p",
                "[" + port.formatted(0, process.port()) + "]");
    }

    private static void awaitAnswers() {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(tried(pod("minimal")).out()).contains("--form=agent"));
    }

    private static void awaitFailure(String reason) {
        await().atMost(SOON).untilAsserted(() -> assertThat(tried(pod("minimal")).err())
                .contains("failed calling webhook \"inject.synod.dev\"", reason));
    }

    private static void kubectl(String input, String... arguments) {
        api.kubectlSucceeds(input, Stream.concat(Stream.of("-n", NAMESPACE), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static ApiServer.Answer tried(String manifest) {
        return connection.create(NAMESPACE, manifest, DRY_RUN);
    }

    private static String template(String label) {
        return """
                metadata: {name: p, labels: {app: a, synod.dev/inject: "%s"}}
                spec:
                  containers: [{name: app, image: app, resources: {requests: {cpu: 100m}}}]
                """.formatted(label);
    }

    private static String pod(String label) {
        return "apiVersion: v1\nkind: Pod\n" + template(label);
    }

    private static String deployment(String label) {
        return """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: d}
                spec:
                  selector: {matchLabels: {app: a}}
                  template:
                """ + template(label).indent(4);
    }

    private static PodSpec admitted(PodSpec spec, Map<String, String> labels) {
        ApiServer.Answer answer = tried(Serialization.asJson(Map.of("apiVersion", "v1", "kind", "Pod",
                "metadata", Map.of("name", "p", "labels", labels), "spec", spec)));
        assertThat(answer.err()).isEmpty();
        return Serialization.unmarshal(answer.out(), Pod.class).getSpec();
    }

    /** A test of synodctl keeps the example equal to what inject writes. */
    @Test
    void theLabelGivesThePodOfTheExample() {
        // Only the webhook sets this policy, because the image names no registry.
        PodSpec piped = example.getSpec().getTemplate().getSpec().edit().editFirstInitContainer()
                .withImagePullPolicy("Never").endInitContainer().build();
        PodSpec plain = piped.edit().withInitContainers().withVolumes()
                .editFirstContainer().withEnv().withEnvFrom().endContainer().build();
        Map<String, String> label = Map.of("synod.dev/inject", "minimal");
        assertThat(admitted(plain, label)).isEqualTo(admitted(piped, Map.of()))
                .as("a copy of the pod gets no second agent").isEqualTo(admitted(piped, label));
    }

    /** The names sort as those of real webhooks: Istio's before that of Synod, and the other one after it. */
    @Test
    void aMeshSeesTheAgentAndTheChangesOfALaterWebhookAreCompleted() throws Exception {
        try (OtherWebhook _ = new OtherWebhook(api, "istio-" + NAMESPACE,
                """
                        [{"op": "replace", "path": "/spec/initContainers/0/livenessProbe/httpGet/port",
                          "value": 15020},
                         {"op": "add", "path": "/spec/initContainers/0",
                          "value": {"name": "istio-proxy", "image": "proxy", "restartPolicy": "Always"}}]""");
                OtherWebhook _ = new OtherWebhook(api, "vault-" + NAMESPACE, """
                        [{"op": "remove", "path": "/spec/initContainers/1/restartPolicy"},
                         {"op": "replace", "path": "/spec/initContainers/1/image", "value": "mirror"},
                         {"op": "add", "path": "/spec/containers/-",
                          "value": {"name": "added", "image": "added"}}]""")) {
            PodSpec plain = new PodSpec().edit().addNewContainer().withName("app").withImage("app")
                    .withNewResources().addToRequests("cpu", new Quantity("100m")).endResources()
                    .endContainer().build();
            await().atMost(SOON).untilAsserted(() -> {
                PodSpec pod = admitted(plain, Map.of("synod.dev/inject", "team", OtherWebhook.LABEL, "true"));
                assertThat(pod.getInitContainers()).map(Container::getName)
                        .containsExactly("istio-proxy", "synod");
                Container agent = pod.getInitContainers().getLast();
                assertThat(agent.getLivenessProbe().getHttpGet().getPort().getIntVal()).isEqualTo(15_020);
                assertThat(agent.getRestartPolicy()).isEqualTo("Always");
                assertThat(agent.getImage()).isEqualTo("mirror");
                assertThat(pod.getContainers().getLast()).asString().contains("added", "SYNOD_ENDPOINT",
                        "team-binding");
            });
        }
    }

    @Test
    void aPodWithoutACpuRequestIsAcceptedWithAWarning() {
        ApiServer.Answer answer = tried(pod("team").replace("cpu: 100m", ""));

        assertThat(answer.out()).contains("--form=agent");
        assertThat(answer.err()).contains("Warning: the pod has no CPU request");
    }

    @Test
    void aBindingProvidesTheImageTheSettingsAndTheCertificate() {
        assertThat(tried(pod("team")).out()).contains("\"image\":\"shared:1\"", "--log-level=debug",
                "\"secretName\":\"team-binding\"", "\"synod.dev/agent-of\":\"team\"",
                "\"synod.dev/bound-to\":\"platform/orders/team\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "containers: [{name: app, image: app, resources: {limits: %1$s}}]",
        "containers: [{name: app, image: app}], resources: %2$s",
        "containers: [{name: app, image: app, resources: {limits: %1$s}}], resources: {limits: %1$s}",
        "containers: [{name: app, image: app, resources: {limits: %1$s}}], resources: %2$s"})
    void aGuaranteedPodIsAcceptedWithItsAgentAndKeepsItsClass(String fields) {
        String core = "{cpu: 1, memory: 1Gi}";
        String spec = fields.formatted(core, "{requests: %1$s, limits: %1$s}".formatted(core));
        ApiServer.Answer answer = tried("""
                apiVersion: v1
                kind: Pod
                metadata: {name: p, labels: {synod.dev/inject: minimal}}
                spec: {%s}""".formatted(spec));

        assertThat(answer.out()).as(answer.err()).contains("--form=agent", "\"qosClass\":\"Guaranteed\"");
    }

    @Test
    void aCandidateGetsItsGateAndOneWithAWrongAnnotationIsRefused() {
        String candidate = "name: p, annotations: {synod.dev/election: web, synod.dev/leader-port: \"%s\"},";
        ApiServer.Answer accepted = tried(pod("team").replace("name: p,", candidate.formatted("8080")));
        assertThat(accepted.err()).isEmpty();
        assertThat(accepted.out()).containsOnlyOnce("--leader-port=8080").containsOnlyOnce("synod-leader")
                .contains("synod.dev/candidate", "synod-resign");

        String reason = "the annotation synod.dev/leader-port is 'http'; allowed: the number";
        ApiServer.Answer refused = tried(pod("team").replace("name: p,", candidate.formatted("http")));
        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains(reason);
        assertThat(tried(deployment("team").replace("name: p,", candidate.formatted("http"))).err())
                .contains("Warning", reason);
    }

    @Test
    void anAgentGetsTheLastImageThatAllMembersRan() {
        kubectl("""
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: rolling-bootstrap}
                data: {clusterId: %s, initialVoters: "", initialised: "true", image: "proven:1"}
                """.formatted(UUID.randomUUID()), "create", "-f", "-");
        create("CoordinationCluster", "rolling", "{}",
                Map.of("clusterId", UUID.randomUUID(), "image", "wrong:1"));
        assertThat(tried(pod("rolling")).out()).contains("proven:1").doesNotContain("wrong:1");
    }

    @Test
    void theMembersAndNotTheTagShowTheReleaseOfAnAgent() {
        Map.of("old", List.of("sidecar:latest", "0.5.0"), "new", List.of("sidecar:0.5.9", "0.11.0"))
                .forEach((name, it) -> create("CoordinationCluster", name, "{}",
                        Map.of("clusterId", UUID.randomUUID(), "image", it.getFirst(), "members",
                                List.of(Map.of("name", name + "-0", "role", "Voter", "health", "Healthy",
                                        "version", it.getLast())))));
        create("CoordinationBinding", "to-old", "{cluster: {namespace: " + NAMESPACE + ", name: old}}",
                Map.of("agent", Map.of("name", "team", "image", "sidecar:latest", "members", "old:7401",
                        "synodNamespace", "a", "ports", Map.of("api", 7400, "http", 7404, "probes", 7403))));
        String job = "name: p, annotations: {synod.dev/jobs: a schedule=@daily port=80 path=/ signal=none},";
        assertThat(tried(pod("new").replace("name: p,", job)).err()).isEmpty();
        for (String source : List.of("old", "to-old")) {
            assertThat(tried(pod(source).replace("name: p,", job)).err()).contains("0.11.0 or later");
        }
    }

    @Test
    void stalledConnectionsDoNotDelayAPod() throws Exception {
        SSLContext tls = trustingTheWebhook();
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                stalled.add(tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(),
                        webhook.port()));
                stalled.getLast().getOutputStream().write(post(secretPath(), 100, "{"));
            }
            assertThat(tried(pod("minimal")).out()).contains("--form=agent");
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void aReviewHasAtMostTwoMebibytesWhichAreFreeAgainAfterIt() throws Exception {
        for (int extra : List.of(1, 0, 0, 0, 0, 0)) {
            assertThat(statusOfReview(secretPath(), Admission.REVIEW_BYTES_MAX + extra))
                    .isEqualTo(extra == 0 ? "HTTP/1.1 200" : "HTTP/1.1 400");
        }
    }

    @Test
    void onlyTheSecretPathIsAnsweredAndARemovedOneIsReplaced() throws Exception {
        String first = secretPath();
        assertThat(statusOfReview(first, 100)).isEqualTo("HTTP/1.1 200");
        for (String guess : List.of("/", first.substring(0, first.length() - 1), first + "0")) {
            assertThat(statusOfReview(guess, 100)).isEqualTo("HTTP/1.1 404");
        }

        String remove = "{\"op\": \"remove\", \"path\": \"/webhooks/%d/clientConfig/service/path\"}";
        kubectl("", "patch", "mutatingwebhookconfiguration", NAME, "--type=json", "-p",
                "[" + remove.formatted(0) + "," + remove.formatted(1) + "]");

        await().atMost(SOON).until(() -> secretPath() != null);
        awaitAnswers();
        assertThat(statusOfReview(first, 100)).isEqualTo("HTTP/1.1 404");
    }

    private static byte[] post(String path, int length, String body) {
        return "POST %s HTTP/1.1\r\nContent-Length: %s\r\n\r\n%s".formatted(path, length, body)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String statusOfReview(String path, int length) throws Exception {
        String review = "{\"request\": {\"uid\": \"1\", \"object\": {}}}";
        try (Socket socket = trustingTheWebhook().getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), webhook.port())) {
            socket.getOutputStream().write(post(path, length, " ".repeat(length - review.length()) + review));
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
        }
    }

    private static WebhookClientConfig target() {
        return client.admissionRegistration().v1().mutatingWebhookConfigurations().withName(NAME).require()
                .getWebhooks().getFirst().getClientConfig();
    }

    private static String secretPath() {
        return target().getService().getPath();
    }

    private static SSLContext trustingTheWebhook() throws GeneralSecurityException, IOException {
        String bundle = target().getCaBundle();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (var authority : CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Base64.getDecoder().decode(bundle)))) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls;
    }

    @Test
    void aRestoredPodIsAdmittedBeforeItsClusterOrBindingAndGainsNothing() {
        Pod saved = Serialization.unmarshal(tried(pod("team").replace("name: p,",
                "name: p, annotations: {synod.dev/election: web},")).out(), Pod.class);
        for (String source : List.of("missing", "unseen", "refused")) {
            ApiServer.Answer answer = restored(saved, source, source);
            assertThat(answer.err()).contains("Warning: the pod keeps its agent");
            Pod admitted = Serialization.unmarshal(answer.out(), Pod.class);
            assertThat(admitted.getSpec()).isEqualTo(saved.getSpec());
            assertThat(admitted.getMetadata().getLabels()).doesNotContainKey("synod.dev/leader");
        }
        assertThat(restored(saved, "missing", "team").err()).contains("denied the request");
        assertThat(restored(saved, "both", "both").err()).contains("denied the request", "ambiguous");
        saved.getSpec().setHostNetwork(true);
        assertThat(restored(saved, "missing", "missing").err()).contains("denied the request", "hostNetwork");
    }

    private static ApiServer.Answer restored(Pod saved, String inject, String agentOf) {
        saved.getMetadata().getLabels().putAll(Map.of("synod.dev/inject", inject,
                "synod.dev/agent-of", agentOf, "synod.dev/leader", "true"));
        return tried(Serialization.asJson(saved));
    }

    @Test
    void aPodIsRefusedWithOneSentence() {
        Map.of(pod("order"), "is 'order', but namespace " + NAMESPACE + " has no CoordinationBinding",
                pod(""), "is '', but namespace",
                pod("unseen"), "CoordinationCluster unseen is not set up yet",
                pod("refused"), "CoordinationBinding refused is not ready: ask the platform team",
                pod("both"), "both a CoordinationCluster and a CoordinationBinding for the cluster platform/",
                pod("same"), "CoordinationBinding same is not ready",
                pod("minimal") + "  hostNetwork: true", "a pod with hostNetwork cannot have an agent",
                pod("minimal").replace("name: p,", "name: p, annotations: {synod.dev/wait: leader},"),
                "the annotation synod.dev/wait is 'leader'; allowed: member, readiness or none")
                .forEach((pod, reason) -> assertThat(tried(pod).err().lines()).singleElement().asString()
                        .contains("denied the request", reason));
    }

    @Test
    void aWorkloadIsAcceptedUnchangedWithAWarningIfItsPodsWouldBeRefused() {
        ApiServer.Answer wrong = tried(deployment("order"));
        assertThat(wrong.code()).isZero();
        assertThat(wrong.err()).contains("Warning: Synod refuses the pods of this Deployment", "is 'order'");
        ApiServer.Answer right = tried(deployment("minimal"));
        assertThat(right.err()).isEmpty();
        assertThat(right.out()).doesNotContain("--form=agent");
        assertThat(tried("""
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: c}
                spec:
                  schedule: "@daily"
                  jobTemplate:
                    spec:
                      template:
                """ + (template("order") + "  restartPolicy: Never").indent(8)).err())
                .contains("Warning: Synod refuses the pods of this CronJob");
    }

    @Test
    void eachMisplacedOrUnknownKeyGetsItsWarning() {
        for (Typos.Typo typo : Typos.all(NAMESPACE)) {
            // The namespace exists, so this is an update of it, and the creation of the other objects.
            ApiServer.Answer answer = connection.apply(NAMESPACE, typo.manifest(), DRY_RUN);
            assertThat(answer.code()).as(answer.err()).isZero();
            assertThat(answer.err().lines().filter(line -> !line.contains("Synod refuses the pods")))
                    .as(typo.manifest())
                    .containsExactlyElementsOf(typo.warnings().stream().map("Warning: "::concat).toList());
        }
    }

    /** With the policy Fail and no operator, each call of the API server shows as a refusal. */
    @Test
    void onlyAnObjectWithAKeyOfSynodWaitsForTheOperator() throws IOException {
        String policy = """
                [{"op": "replace", "path": "/webhooks/1/failurePolicy", "value": "%s"}]""";
        try (Webhook stopped = start(InstantSource.system())) {
            callOnly(stopped);
        }
        kubectl("", "patch", "mutatingwebhookconfiguration", NAME, "--type=json", "-p",
                policy.formatted("Fail"));
        try {
            await().atMost(SOON).untilAsserted(() -> assertThat(tried(deployment("minimal")).err())
                    .contains("failed calling webhook \"workloads.inject.synod.dev\""));
            String unrelated = Typos.all(NAMESPACE).stream().map(Typos.Typo::manifest)
                    .map(it -> it.replaceAll("(?i)synod\\.(dev|io)/(?!v1alpha1)", "mysynod.dev/"))
                    .collect(Collectors.joining("\n---\n"));
            String ofOperator = deployment("minimal").replace("{name: d}",
                    "{name: d, labels: {app.kubernetes.io/managed-by: synod-operator}}");
            String ofWorkload = pod("minimal").replace("synod.dev/inject", "synod.dev/agent-of").replace(
                    "name: p,", "name: p, ownerReferences: [{apiVersion: v1, kind: A, name: a, uid: a}],");
            ApiServer.Answer answer = api.kubectl(String.join("\n---\n", unrelated, ofOperator, ofWorkload),
                    "-n", NAMESPACE, "apply", "--server-side", "--dry-run=server", "--validate=false", "-f",
                    "-");
            assertThat(answer.err()).isEmpty();
            assertThat(answer.code()).isZero();
        } finally {
            kubectl("", "patch", "mutatingwebhookconfiguration", NAME, "--type=json", "-p",
                    policy.formatted("Ignore"));
        }
    }

    @Test
    void withoutAnOperatorOnlyPodsWithTheLabelAreRefused() throws IOException {
        try (Webhook stopped = start(InstantSource.system())) {
            callOnly(stopped);
        }
        awaitFailure("connection refused");
        for (String other : List.of(pod("minimal").replace("synod.dev/inject", "other"),
                pod("minimal").replace("app: a", "synod.dev/set: voter"), deployment("minimal"))) {
            ApiServer.Answer answer = tried(other);
            assertThat(answer.code()).as(answer.err()).isZero();
            assertThat(answer.out()).doesNotContain("--form=agent");
        }
    }

    @Test
    void aSecondProcessRenewsItsCertificateAndTheFirstOneStaysTrusted() throws IOException {
        var now = new AtomicReference<>(Instant.now().minus(Duration.ofDays(100)));
        try (Webhook second = start(() -> Objects.requireNonNull(now.get()))) {
            callOnly(second);
            awaitFailure("certificate has expired");
            now.set(Instant.now());
            awaitAnswers();
        }
        awaitFailure("connection refused");
        callOnly(webhook);
        awaitAnswers();
    }

    @Test
    void aConfigurationThatIsCreatedAgainGetsTheAuthorityAgain() {
        callsTheFirst = false;
        kubectl("", "delete", "mutatingwebhookconfiguration", NAME);
        kubectl(installed, "apply", "-f", "-");
        awaitFailure(":443");
        callOnly(webhook);
        awaitAnswers();
    }
}
