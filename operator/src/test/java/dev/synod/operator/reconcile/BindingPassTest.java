package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingSpec;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.Watched;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.model.Teams;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.queue.Task;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.sources.StoredBinding;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a binding in the namespace billing gets from the cluster shop/orders. */
@Tag("slow")
final class BindingPassTest {
    private static final OperatorSettings SETTINGS = Clusters.desired("voters: {}").settings();
    private static final String OF_BINDING = "/api/v1/namespaces/billing/secrets/locks-binding";
    private static final String SETTINGS_OF_BINDING = "/api/v1/namespaces/billing/configmaps/locks-binding";
    private static final String SEPARATE = "{namespace: billing, synodNamespace: bills}";

    private final ScriptedApi api = new ScriptedApi();
    private final CoordinationBinding binding = Serialization.unmarshal("""
            metadata: {name: locks, namespace: billing, uid: binding-1, generation: 1}
            spec: {cluster: {namespace: shop, name: orders}}""", CoordinationBinding.class);
    private Instant now = Instant.parse("2026-11-23T12:00:00Z");
    private Keepers keepers = Keepers.of(api.client, () -> now);

    @AfterEach
    void stop() {
        api.close();
    }

    private static CoordinationCluster cluster(String allow) {
        return Serialization.unmarshal("""
                metadata: {name: orders, namespace: shop, uid: cluster-1}
                spec: {agents: {allow: [%s]}}
                status:
                  image: synod/sidecar:1
                  agentNamespace: shared
                  members: [{name: orders-0, role: Voter, health: Healthy, version: 0.11.0}]"""
                .formatted(allow), CoordinationCluster.class);
    }

    /** The cluster, after its own pass has written its Secrets. */
    private CoordinationCluster kept(String allow) {
        CoordinationCluster cluster = cluster(allow);
        keepers = Keepers.of(api.client, () -> now);
        keepers.keep(DesiredObjects.of(cluster, Optional.empty(), SETTINGS), "");
        return cluster;
    }

    private BindingPass.Result result(@Nullable CoordinationCluster cluster) {
        Sources sources = new Sources(new Watched.Scope(api.client, Set.of(), new SimpleMeterRegistry()));
        var tools = new BindingPass.Tools(new BindingKeeper(ApiClients.withoutRetries(api.client)),
                keepers.agents(), sources, true);
        // The operator passes only what it has remembered of a binding.
        return new BindingPass(tools, StoredBinding.of(binding).binding(), now)
                .run(cluster == null ? null : ClusterOffer.of(cluster));
    }

    private CoordinationBindingStatus pass(@Nullable CoordinationCluster cluster) {
        return Objects.requireNonNull(result(cluster).status());
    }

    private Secret secret(String namespace, String name) {
        return api.client.secrets().inNamespace(namespace).withName(name).get();
    }

    private Instant endOfCertificate() {
        return ClusterSecrets.material(secret("billing", "locks-binding")).parsed().getNotAfter().toInstant();
    }

    private String listOfMembers() {
        String encoded = secret("shop", "orders-member-tls").getData().getOrDefault("allowed-agents", "");
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII);
    }

    @Test
    void anAllowedNamespaceGetsACertificateWithOnlyItsOwnRoleAndName() throws Exception {
        CoordinationBindingStatus status = pass(kept("{namespace: billing, name: bills}"));

        assertThat(status.agent()).isEqualTo(new CoordinationBindingStatus.Agent("bills", "synod/sidecar:1",
                "orders-peers.shop.svc:7401", "shared",
                new CoordinationBindingStatus.Ports(7400, 7404, 7403, null)));
        assertThat(ClusterSecrets.material(secret("billing", "locks-binding")).parsed()
                .getSubjectAlternativeNames()).extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("urn:synod:role:agent:billing", "urn:synod:client:bills");
        assertThat(listOfMembers()).isEqualTo("billing bills\n");
        assertThat(status.problem()).isEqualTo("pods get an agent with the label synod.dev/inject: locks");
    }

    private Map<String, String> variables() {
        return api.client.configMaps().inNamespace("billing").withName("locks-binding").require().getData();
    }

    /** Stores the status of a pass, and returns the reason of its condition Ready. */
    private String reasonAfterPass(CoordinationCluster cluster) {
        binding.setStatus(pass(cluster));
        return binding.getStatus().conditions().get(1).reason();
    }

    private void asksFor(String synodNamespace) {
        binding.setSpec(new CoordinationBindingSpec(binding.getSpec().cluster(),
                new CoordinationBindingSpec.Agent(synodNamespace, null, null, null)));
    }

    private void hasPod(String phase) {
        hasPod(phase, Map.of());
    }

    private void hasPod(String phase, Map<String, String> annotations) {
        api.has("/api/v1/namespaces/billing/pods/app", new PodBuilder().withNewMetadata().withName("app")
                .withNamespace("billing").addToLabels("synod.dev/agent-of", "locks")
                .withAnnotations(annotations).withCreationTimestamp(now.toString()).endMetadata()
                .withNewStatus().withPhase(phase).endStatus().build());
    }

    @Test
    void aSeparateTeamGetsItsSynodNamespaceAlsoForRequestsThatNameNone() {
        assertThat(pass(kept(SEPARATE)).conditions()).extracting(CoordinationClusterStatus.Condition::type)
                .containsExactly("Allowed", "Ready");
        assertThat(variables()).containsEntry("SYNOD_NAMESPACE", "bills")
                .containsEntry("SYNOD_DEFAULT_NAMESPACE", "bills");
        assertThat(listOfMembers()).isEqualTo("billing billing bills\n");
    }

    @ParameterizedTest
    @CsvSource({"istio-proxy, true, 0, Ready", "synod, false, 0, Ready", "synod, true, 0, NamespaceChanged",
        "synod, false, 1, NamespaceChanged"})
    void aBindingWaitsForAPendingPodOnlyIfItsAgentHasRun(String name, boolean isStarted, int restarts,
            String reason) {
        api.has("/api/v1/namespaces/billing/pods/app", new PodBuilder().withNewMetadata().withName("app")
                .withNamespace("billing").addToLabels("synod.dev/agent-of", "locks").endMetadata()
                .withNewStatus().withPhase("Pending").addNewInitContainerStatus().withName(name)
                .withStarted(isStarted).withRestartCount(restarts).endInitContainerStatus().endStatus()
                .build());

        assertThat(reasonAfterPass(withRuleFor("x"))).isEqualTo(reason);
    }

    @Test
    void anyOtherTeamKeepsItsVariablesAndIsReadyWithACondition() {
        assertThat(reasonAfterPass(kept("{namespace: billing}"))).isEqualTo("Ready");
        assertThat(binding.getStatus().conditions().getLast()).matches(it -> it.isTrue("NamesShared"));
        assertThat(variables()).containsOnlyKeys("SYNOD_CLUSTER_NAME", "SYNOD_MEMBERS", "SYNOD_NAMESPACE");
    }

    @ParameterizedTest
    @CsvSource({"agent:billing, x, Ready", "*, x, Ready", "agent:billing, *, Ready",
        "agent:other, x, NamespaceNotAllowed", "agent:billing, z, NamespaceNotAllowed"})
    void aBindingGetsAnotherSynodNamespaceOnlyWithARule(String client, String namespace, String reason) {
        CoordinationCluster cluster = kept(SEPARATE);
        cluster.setSpec(Clusters.spec("""
                agents: {allow: [%s]}
                access: {rules: [{clients: ['%s'], verbs: [read], namespace: '%s'}]}"""
                .formatted(SEPARATE, client, namespace)));
        asksFor("x");

        assertThat(reasonAfterPass(cluster)).isEqualTo(reason);
        assertThat(api.stored().containsKey(SETTINGS_OF_BINDING)).isEqualTo(reason.equals("Ready"));
    }

    @Test
    void anotherSynodNamespaceAppliesOnlyWhenThePodsHaveEnded() {
        reasonAfterPass(kept("{namespace: billing}"));
        CoordinationCluster changed = kept(SEPARATE);
        assertThat(reasonAfterPass(changed)).as("a pod may just be admitted").isEqualTo("NamespaceChanged");
        hasPod("Running");
        assertThat(reasonAfterPass(changed)).isEqualTo("NamespaceChanged");
        assertThat(variables()).as("for a container that restarts")
                .containsEntry("SYNOD_NAMESPACE", "shared");
        api.has(SETTINGS_OF_BINDING, null);
        assertThat(reasonAfterPass(changed)).isEqualTo("NamespaceChanged");
        assertThat(reasonAfterPass(cluster(""))).isEqualTo("NotAllowed");
        assertThat(reasonAfterPass(changed)).as("after another reason").isEqualTo("NamespaceChanged");

        hasPod("Succeeded");
        assertThat(reasonAfterPass(changed)).isEqualTo("Ready");
        assertThat(variables()).containsEntry("SYNOD_NAMESPACE", "bills");
    }

    @Test
    void aTeamThatGetsTheSynodNamespaceOfItsBindingKeepsRunning() {
        asksFor("bills");
        reasonAfterPass(kept("{namespace: billing}"));
        hasPod("Running");

        assertThat(reasonAfterPass(kept(SEPARATE))).isEqualTo("Ready");
        assertThat(variables()).containsEntry("SYNOD_DEFAULT_NAMESPACE", "bills");
    }

    private CoordinationCluster withRuleFor(String synodNamespace) {
        CoordinationCluster cluster = kept(SEPARATE);
        cluster.setSpec(Clusters.spec("""
                agents: {allow: [%s]}
                access: {rules: [{clients: ['agent:billing'], verbs: [read], namespace: %s}]}"""
                .formatted(SEPARATE, synodNamespace)));
        return cluster;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            Running, x,     60,  NamespaceChanged
            Running, '',    60,  NamespaceChanged
            Running, bills, 60,  NamespaceChanged
            Pending, x,     60,  Ready
            Pending, '',    60,  Ready
            Running, x,     -60, NamespaceChanged
            """)
    void aRecreatedBindingWaitsForPodsWithUnknownNames(String phase, String rule, int age, String reason) {
        hasPod(phase);
        binding.getMetadata().setCreationTimestamp(now.plusSeconds(age).toString());
        CoordinationCluster cluster = rule.isEmpty() ? kept(SEPARATE) : withRuleFor(rule);

        assertThat(reasonAfterPass(cluster)).isEqualTo(reason);
        hasPod("Pending"); // its workload has replaced it, and it cannot start without the ConfigMap
        assertThat(reasonAfterPass(cluster)).isEqualTo("Ready");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            Running, shop/orders/bills,  x,       60,  Ready
            Running, shop/orders/bills,  bills,   60,  Ready
            Running, shop/orders/x,      x,       60,  NamespaceChanged
            Running, shop/orders/x,      x,       -60, NamespaceChanged
            Pending, shop/orders/x,      x,       60,  NamespaceChanged
            Running, shop/orders/x,      bills,   60,  NamespaceChanged
            Running, shop/other/bills,   bills,   60,  NamespaceChanged
            Running, other/orders/bills, x,       60,  NamespaceChanged
            Running, shop/orders/bills,  default, 60,  NamespaceChanged
            Failed,  shop/orders/x,      x,       60,  Ready
            """)
    void aRecreatedBindingServesPodsThatAreKnownToUseItsNames(String phase, String boundTo, String rule,
            int age, String reason) {
        hasPod(phase, Map.of("synod.dev/bound-to", boundTo));
        binding.getMetadata().setCreationTimestamp(now.plusSeconds(age).toString());

        assertThat(reasonAfterPass(withRuleFor(rule))).isEqualTo(reason);
        assertThat(api.stored().containsKey(SETTINGS_OF_BINDING)).isEqualTo(reason.equals("Ready"));
        assertThat(api.stored().containsKey(OF_BINDING)).as("the pod gets the certificate of this cluster")
                .isEqualTo(boundTo.startsWith("shop/orders/"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            orders-peers.shop.svc:7401,  Ready
            orders-peers.shop.svc:9401,  Ready
            other-peers.shop.svc:7401,   NamespaceChanged
            orders-peers.other.svc:7401, NamespaceChanged
            """)
    void aBindingThatAdoptsTheSettingsOfAnotherClusterWaitsForThePods(String members, String reason) {
        kept(SEPARATE);
        CoordinationCluster cluster = cluster("{namespace: billing}"); // has chosen bills itself
        pass(cluster);
        ConfigMap orphan = api.client.configMaps().inNamespace("billing").withName("locks-binding").require();
        orphan.getMetadata().setOwnerReferences(List.of());
        orphan.getData().put("SYNOD_MEMBERS", members);
        api.has(SETTINGS_OF_BINDING, orphan);
        Secret previous =
                new SecretBuilder(secret("billing", "locks-binding")).addToData("ca.crt", "eA==").build();
        api.has(OF_BINDING, previous);
        api.has("/apis/synod.dev/v1alpha1/namespaces/billing/coordinationbindings/locks", binding);
        hasPod("Running");

        assertThat(reasonAfterPass(cluster)).isEqualTo(reason);
        assertThat(reasonAfterPass(cluster)).as("after the adoption").isEqualTo(reason);
        assertThat(variables()).containsEntry("SYNOD_MEMBERS",
                reason.equals("Ready") ? "orders-peers.shop.svc:7401" : members);
        assertThat(secret("billing", "locks-binding").getData().equals(previous.getData()))
                .as("the pod keeps its certificate").isEqualTo(!reason.equals("Ready"));
        hasPod("Succeeded");
        assertThat(reasonAfterPass(cluster)).isEqualTo("Ready");
        assertThat(variables()).containsEntry("SYNOD_MEMBERS", "orders-peers.shop.svc:7401");
        assertThat(secret("billing", "locks-binding").getData()).isNotEqualTo(previous.getData());
    }

    @Test
    void theAnnotationOfAPodGivesNoSynodNamespace() {
        hasPod("Running", Map.of("synod.dev/bound-to", "shop/orders/x"));
        asksFor("x");

        assertThat(reasonAfterPass(kept(SEPARATE))).isEqualTo("NamespaceNotAllowed");
    }

    @Test
    void requestsThatNameNoNamespaceKeepReachingDefaultWhilePodsRunAndARuleAllowsIt() {
        asksFor("bills");
        reasonAfterPass(kept("{namespace: billing}"));
        hasPod("Running");
        CoordinationCluster cluster = withRuleFor("default");

        assertThat(reasonAfterPass(cluster)).isEqualTo("Ready");
        assertThat(variables()).doesNotContainKey("SYNOD_DEFAULT_NAMESPACE");
        hasPod("Succeeded");
        reasonAfterPass(cluster);
        hasPod("Running");
        reasonAfterPass(cluster);
        assertThat(variables()).containsEntry("SYNOD_DEFAULT_NAMESPACE", "bills");
    }

    @Test
    void aRuleThatAllowsEverybodyEverythingDoesNotKeepRequestsInDefault() {
        asksFor("bills");
        reasonAfterPass(kept("{namespace: billing}"));
        hasPod("Running");
        CoordinationCluster cluster = kept(SEPARATE);
        cluster.setSpec(Clusters.spec("""
                agents: {allow: [%s]}
                access: {rules: [{clients: ['*'], verbs: ['*'], namespace: '*'}]}""".formatted(SEPARATE)));

        assertThat(reasonAfterPass(cluster)).isEqualTo("Ready");
        assertThat(variables()).containsEntry("SYNOD_DEFAULT_NAMESPACE", "bills");
    }

    @Test
    void aTeamThatWaitsForTheFieldLearnsTheLikelyValues() {
        CoordinationCluster cluster = cluster("{namespace: billing}");
        keepers.keep(DesiredObjects.of(cluster, Optional.empty(), SETTINGS).allowing(
                new Teams(Agents.DEFAULT, List.of(), Map.of("billing", "x or y"), List.of())), "");

        assertThat(reasonAfterPass(cluster)).isEqualTo("NamespaceUnknown");
        assertThat(binding.getStatus().problem()).contains("spec.agents.allow[].synodNamespace", "x or y");
    }

    @Test
    void aClusterThatHasForgottenATeamDoesNotHideItsValuesSilently() {
        reasonAfterPass(kept("{namespace: billing}"));
        reasonAfterPass(kept(""));
        kept(SEPARATE);

        assertThat(reasonAfterPass(cluster("{namespace: billing}")))
                .isEqualTo("NamespaceNotConfirmed");
        assertThat(variables()).containsEntry("SYNOD_NAMESPACE", "shared");
    }

    @Test
    void aBindingFollowsAChangeOfHowThePodsOfItsClusterWait() {
        CoordinationCluster before = kept("{namespace: billing}");
        CoordinationCluster after = Serialization.unmarshal(
                Serialization.asJson(before).replace("\"allow\":", "\"wait\":\"readiness\",\"allow\":"),
                CoordinationCluster.class);

        assertThat(ClusterOffer.of(before).servesLike(ClusterOffer.of(after))).isFalse();
        assertThat(Objects.requireNonNull(pass(after).agent()).podWait()).isEqualTo("readiness");
    }

    @Test
    void aClusterThatDoesNotAllowTheNamespaceLooksLikeNoCluster() {
        CoordinationCluster cluster = kept("{namespace: other, name: billing}");
        api.requests.clear();

        assertThat(pass(cluster)).isEqualTo(pass(null))
                .satisfies(status -> assertThat(status.agent()).isNull());
        assertThat(api.requests).isEmpty();
    }

    @Test
    void aRenewalReachesTheBindingAndKeepsTheListOfTheMembers() {
        pass(kept("{namespace: billing}"));
        Instant end = endOfCertificate();
        now = now.plus(Duration.ofDays(70));

        pass(kept("{namespace: billing}"));

        assertThat(endOfCertificate()).isAfter(end);
        assertThat(listOfMembers()).isEqualTo("billing billing\n");
    }

    @Test
    void aSecondPassWritesNothingAndKeepsTheStatus() {
        binding.setStatus(pass(kept("{namespace: billing}")));
        api.requests.clear();
        now = now.plusSeconds(60);

        assertThat(pass(kept("{namespace: billing}"))).isEqualTo(binding.getStatus());
        assertThat(api.requests).isEmpty();
    }

    @Test
    void aRemovalReachesTheMembersWithoutANewCertificate() {
        pass(kept("{namespace: billing}"));
        String pod = "/api/v1/namespaces/shop/pods/orders-0";
        api.has(pod, new PodBuilder().withNewMetadata().withName("orders-0").withNamespace("shop")
                .withUid("pod-1").endMetadata().build());
        var certificate = ClusterSecrets.material(secret("shop", "orders-member-tls"));

        assertThat(pass(kept("")).agent()).isNull();

        assertThat(listOfMembers()).isEmpty();
        assertThat(ClusterSecrets.material(secret("shop", "orders-member-tls"))).isEqualTo(certificate);
        assertThat(api.requests).as("a change of the pod, after which its kubelet reads the Secret")
                .anyMatch(request -> request.method().equals("PATCH") && request.path().equals(pod));
    }

    @Test
    void aSecretOfSomebodyElseIsNotChanged() {
        api.has(OF_BINDING, new SecretBuilder().withNewMetadata().withName("locks-binding").endMetadata()
                .addToData("password", "eA==").build());

        assertThat(pass(kept("{namespace: billing}")).problem())
                .startsWith("Secret locks-binding belongs to something else");
        assertThat(secret("billing", "locks-binding").getData()).containsOnlyKeys("password");
    }

    @Test
    void agentsGetTheLastImageThatAllMembersRan() {
        CoordinationCluster cluster = kept("{namespace: billing}");
        DesiredObjects desired = DesiredObjects.of(cluster, Optional.empty(), SETTINGS);
        String path = "/api/v1/namespaces/shop/configmaps/orders-bootstrap";
        var created = new BootstrapRecord(new Latch(UUID.randomUUID(), List.of(UUID.randomUUID()), true),
                "default:1", 1);

        api.has(path, created.toConfigMap(desired));
        assertThat(image(cluster)).as("no member ran the default").isEqualTo("synod/sidecar:1");
        api.has("/api/v1/namespaces/shop/pods/orders-0", new PodBuilder().withNewMetadata()
                .withName("orders-0").withLabels(desired.selector()).endMetadata().withNewSpec()
                .addNewContainer().withName("synod").withImage("default:1").endContainer().endSpec().build());
        assertThat(image(cluster)).isEqualTo("default:1");
        api.has(path, created.pinned("proven:1", 3).toConfigMap(desired));
        assertThat(image(cluster)).isEqualTo("proven:1");
    }

    private String image(CoordinationCluster cluster) {
        return Objects.requireNonNull(pass(cluster).agent()).image();
    }

    @Test
    void aNamespaceThatIsAllowedAgainWaitsForTheListOfTheMembers() {
        CoordinationCluster cluster = kept("{namespace: billing}");
        kept("");

        assertThat(pass(cluster).conditions().getLast().reason()).isEqualTo("ClusterPending");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits: {memory: 32Mi}", "limits: {odd: [1]}",
        "requests: {cpu: 2}, limits: {cpu: 1}"})
    void resourcesThatNoPodCanGetAreReportedAndTheCertificateIsStillWritten(String resources) {
        binding.setSpec(Serialization.unmarshal(
                "cluster: {namespace: shop, name: orders}\nagent: {resources: {" + resources + "}}",
                CoordinationBindingSpec.class));

        CoordinationBindingStatus status = pass(kept("{namespace: billing}"));

        assertThat(status.agent()).isNull();
        assertThat(status.conditions().getLast().reason()).isEqualTo("InvalidSpec");
        assertThat(status.problem()).startsWith("spec.agent.resources: the ");
        assertThat(secret("billing", "locks-binding")).isNotNull();
    }

    @Test
    void aNewBindingWhoseObjectsCannotBeWrittenHasTheReasonInItsStatus() {
        CoordinationCluster cluster = kept("{namespace: billing}");
        api.answers("POST", 500);

        BindingPass.Result result = result(cluster);

        assertThat(result.next()).isInstanceOf(Task.Outcome.Failed.class);
        assertThat(result.status()).extracting(CoordinationBindingStatus::problem)
                .isEqualTo("the API server refused the request: scripted");
    }

    @Test
    void aReadyBindingWhoseRenewalFailsStaysReadyAndIsDegradedUntilItSucceeds() {
        CoordinationBindingStatus ready = pass(kept("{namespace: billing}"));
        binding.setStatus(ready);
        now = now.plus(Duration.ofDays(70));
        CoordinationCluster cluster = kept("{namespace: billing}");
        api.answers("PUT", 500);

        binding.setStatus(pass(cluster));

        assertThat(binding.getStatus().agent()).isEqualTo(ready.agent());
        assertThat(binding.getStatus().conditions().getLast()).matches(it -> it.isTrue("Degraded"))
                .extracting(CoordinationClusterStatus.Condition::message).asString().endsWith("scripted");
        assertThat(pass(cluster)).isEqualTo(ready);
    }

    @Test
    void theObjectsOfABindingAreExemptFromFlagger() {
        pass(kept("{namespace: billing}"));

        assertThat(api.annotated("flagger.app/config-tracking", "disabled"))
                .contains(OF_BINDING, SETTINGS_OF_BINDING);
    }

    @Test
    void anOverloadedApiServerGetsNoStatus() {
        CoordinationCluster cluster = kept("{namespace: billing}");
        api.answers("POST", 429);

        assertThatExceptionOfType(KubernetesClientException.class).isThrownBy(() -> pass(cluster));
    }

    @Test
    void aNewOperatorLeavesAReadyBindingAloneUntilItHasReadTheSecretOfItsTeam() {
        CoordinationCluster cluster = kept("{namespace: billing}");
        binding.setStatus(pass(cluster));
        keepers = Keepers.of(api.client, () -> now);

        assertThat(result(cluster).status()).isNull();
    }

    @Test
    void aRestoredSecretGetsItsOwnerBackAndIsRenewed() {
        pass(kept("{namespace: billing}"));
        Instant end = endOfCertificate();
        Secret restored = secret("billing", "locks-binding");
        restored.getMetadata().setOwnerReferences(List.of());
        api.has(OF_BINDING, restored);
        api.has("/apis/synod.dev/v1alpha1/namespaces/billing/coordinationbindings/locks", binding);
        now = now.plus(Duration.ofDays(70));

        pass(kept("{namespace: billing}"));

        assertThat(secret("billing", "locks-binding").hasOwnerReferenceFor(binding)).isTrue();
        assertThat(endOfCertificate()).isAfter(end);
    }
}
