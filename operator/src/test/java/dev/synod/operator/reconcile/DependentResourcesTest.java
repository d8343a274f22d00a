package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Labels;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.act.MemberRequests;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.act.Steps;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.tls.MemberCertificates;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the members get a change of {@code spec.agents.allow}, and what holds back their upgrade. */
final class DependentResourcesTest {
    private static final OperatorSettings SETTINGS = Clusters.desired("voters: {}").settings();
    private static final String SECRETS = "/api/v1/namespaces/shop/secrets/";
    private static final String RECORD = "/api/v1/namespaces/shop/configmaps/orders-synod-teams";
    private static final String ACCESS = "/api/v1/namespaces/shop/configmaps/orders-access";
    private static final String NEXT = "image: next:1\n";
    private static final String RULES =
            "access: {rules: [{clients: ['agent:a', 'agent:c'], verbs: [read], namespace: common}]}\n";
    private static final String RESTORE =
            "bootstrap: {restore: {ifMissing: Empty}}\nbackup: {persistentVolumeClaim: b}\n";

    private final ScriptedApi api = new ScriptedApi();
    private final MemberAdmin members = new MemberAdmin();
    private Instant now = Instant.parse("2026-11-23T12:00:00Z");

    @AfterEach
    void stop() {
        members.close();
        api.close();
    }

    @Test
    void aNewClusterWithRulesAllowsItsTeamsAtOnce() {
        assertThat(allowedAfterPass(teams(RULES, "a", "b"))).containsOnlyKeys("a", "b");
    }

    @Test
    void duringAPauseTeamsAreRemovedButNotAddedOrRenamed() {
        CoordinationCluster running = teams("", "a", "b");
        allowedAfterPass(running);
        isCreated(running);
        CoordinationCluster paused = teams("", "a, name: other", "c");
        paused.getMetadata().setAnnotations(Map.of(Annotations.PAUSED, "true"));
        assertThat(allowedAfterPass(paused)).isEqualTo(Map.of("a", "a a"));

        api.has(SECRETS + "orders-member-tls", null);
        assertThat(allowedAfterPass(paused)).as("after the loss of the list").containsOnlyKeys("a")
                .extractingByKey("a").asString().endsWith(" a");
    }

    @Test
    void teamsWithoutASynodNamespaceSwitchTogetherAndOnlyThenTheImageChanges() {
        listedByTheLastRelease("a", "b", "c, synodNamespace: c");
        CoordinationCluster partly = teams(NEXT, "a, synodNamespace: x", "b", "c, synodNamespace: y", "d");
        assertThat(allowedAfterPass(partly)).isEqualTo(Map.of("a", "a", "b", "b", "c", "c c"));
        assertThat(hold(partly)).contains("own: b. Set synodNamespace");

        CoordinationCluster all = teams(NEXT, "a, synodNamespace: x", "b, synodNamespace: default", "c", "d");
        assertThat(hold(all)).as("before the members have the list").contains("own: a, b.");
        assertThat(allowedAfterPass(all))
                .isEqualTo(Map.of("a", "a x", "b", "b default", "c", "c c", "d", "d team.d"));
        assertThat(hold(all)).isEmpty();
        assertThat(allowedAfterPass(teams(NEXT, "a"))).as("without the field").isEqualTo(Map.of("a", "a x"));
    }

    @Test
    void aHoldStopsNeitherNewRulesNorRenewalsAndOutlastsTheLossOfTheList() {
        listedByTheLastRelease("a");
        CoordinationCluster cluster = teams(NEXT + RULES, "a");
        String certificate = ofMembers().get("tls.crt");
        now = now.plus(Duration.ofDays(70));
        assertThat(allowedAfterPass(cluster)).isEqualTo(Map.of("a", "a"));
        assertThat(ofMembers().get("tls.crt")).isNotEqualTo(certificate);
        assertThat(rules()).contains("agent:a read common/");

        api.has(SECRETS + "orders-member-tls", null);
        cluster.setStatus(status("teams: [{namespace: a}]"));
        assertThat(hold(cluster)).contains("own: a.");
        assertThat(allowedAfterPass(cluster)).isEqualTo(Map.of("a", "a"));
    }

    @Test
    void aRemovedTeamWithoutASynodNamespaceHoldsNothingAndWaitsWhenItReturns() {
        listedByTheLastRelease("a", "b, synodNamespace: b");
        assertThat(allowedAfterPass(teams(NEXT, "b", "c"))).isEqualTo(Map.of("b", "b b", "c", "c team.c"));

        CoordinationCluster returned = teams(NEXT, "a", "b");
        assertThat(undecided(returned)).containsOnlyKeys("a");
        api.has(SECRETS + "orders-member-tls", null);
        assertThat(allowedAfterPass(returned)).as("after the loss of the list").containsOnlyKeys("b");
        assertThat(hold(returned)).isEmpty();
    }

    /** The files are those of release 0.11.0, with a semicolon for the end of a line. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            zookeeper: {}             | * * *;mode paths enforce;application * path:/;  | spec.access.rules
            zookeeper: {mode: Audit}  | * * *;mode paths audit;application * path:/;    | spec.access.rules
            rules: [{clients: ['*'], verbs: [read]}] \
                | application * *;* read default/;* * path:/;anonymous * path:/; | spec.access.zookeeper.rules
            """)
    void anOpenPortStaysOpenAndHoldsTheImageUntilTheRulesChange(String access, String lines, String field) {
        String more = NEXT + "sidecar: {ports: {zookeeper: 2181}}\n";
        CoordinationCluster cluster = teams(more + "access: {" + access + "}\n", "a");
        isCreated(cluster);
        allowedAfterPass(cluster);
        String closed = rules();
        assertThat(hold(cluster)).isEmpty();
        String open = "# Written from spec.access\n" + lines.replace(';', '\n');
        api.has(ACCESS, new ConfigMapBuilder(access()).addToData("rules", open).build());

        allowedAfterPass(cluster);
        assertThat(rules()).isEqualTo(open);
        assertThat(hold(cluster)).contains("Set " + field);

        CoordinationCluster changed = teams(more + RULES, "a");
        assertThat(hold(changed)).isEmpty();
        allowedAfterPass(changed);
        allowedAfterPass(cluster);
        assertThat(rules()).as("with the previous spec").isEqualTo(closed);
    }

    @Test
    void anOpenPortIsNamedBeforeTheTeamsWhoseRulesWouldCloseIt() {
        listedByTheLastRelease("a");
        CoordinationCluster cluster =
                teams(NEXT + "sidecar: {ports: {zookeeper: 2181}}\naccess: {zookeeper: {}}\n", "a");
        allowedAfterPass(cluster);
        String open = "# Written from spec.access\n* * *\nmode paths enforce\napplication * path:/\n";
        api.has(ACCESS, new ConfigMapBuilder(access()).addToData("rules", open).build());

        assertThat(hold(cluster)).containsSubsequence("Set spec.access.rules", "first", "Set synodNamespace");
    }

    /** Why the members keep their image; empty if they get that of the spec. */
    private String hold(CoordinationCluster cluster) {
        Reading read = Reading.of(cluster, new ApiReader(api.client, () -> now), SETTINGS);
        String hold = Objects.requireNonNull(read.goal()).upgrade().hold();
        assertThat(read.desiredObjects().image())
                .isEqualTo(hold.isEmpty() ? "next:1" : SETTINGS.sidecarImage());
        return hold;
    }

    private ConfigMap access() {
        return api.client.configMaps().inNamespace("shop").withName("orders-access").require();
    }

    private @Nullable String rules() {
        return access().getData().get("rules");
    }

    @Test
    void aRestoredClusterNeedsOnlyTheRecordWhichTheSelectorOfTheManualIncludes() {
        listedByTheLastRelease("a", "b, synodNamespace: x");
        allowedAfterPass(teams("", "a", "b"));
        api.stored().keySet().stream().filter(path -> !path.equals(RECORD))
                .forEach(path -> api.has(path, null));

        assertThat(undecided(teams("", "a", "b"))).containsOnlyKeys("a");
        assertThat(allowed()).isEqualTo(Map.of("b", "b x"));
        ObjectMeta record = api.client.configMaps().inNamespace("shop").withName("orders-synod-teams")
                .require().getMetadata();
        assertThat(record.getOwnerReferences()).isEmpty();
        assertThat(record.getLabels()).containsOnlyKeys(Labels.TEAMS_OF);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void teamsWithoutARecordWaitForTheFieldOnlyIfABackupWasRestored(boolean isEmpty) {
        CoordinationCluster cluster = teams(RESTORE, "a, synodNamespace: x", "b");
        Latch restoring = Latch.toRestore(UUID.randomUUID(), UUID.randomUUID());
        assertThat(allowedAfterPass(cluster)).containsOnlyKeys("a");
        has(cluster, restoring);
        assertThat(undecided(cluster)).isEmpty();
        assertThat(allowed()).containsOnlyKeys("a");

        has(cluster, restoring.restored(isEmpty));
        assertThat(undecided(cluster).containsKey("b")).isEqualTo(!isEmpty);
        assertThat(allowed().containsKey("b")).isEqualTo(isEmpty);
        assertThat(allowedAfterPass(teams(RESTORE, "a", "b, synodNamespace: default", "c")))
                .isEqualTo(Map.of("a", "a x", "b", "b default", "c", "c c"));
    }

    @Test
    void teamsWithoutARecordWaitAfterARecovery() {
        CoordinationCluster cluster = teams("", "a");
        has(cluster, new Latch(UUID.randomUUID(), List.of(), true));

        assertThat(undecided(cluster).get("a")).contains("usually a", "or default if");
    }

    private Map<String, String> undecided(CoordinationCluster cluster) {
        return Objects.requireNonNull(pass(cluster).teams()).undecided();
    }

    @Test
    void duringAHoldATeamIsRemovedAndItsNamesStayClosed() {
        listedByTheLastRelease("a", "b, synodNamespace: x", "c, synodNamespace: default");
        allowedAfterPass(teams("", "a", "b", "c"));
        assertThat(allowedAfterPass(teams("", "a"))).isEqualTo(Map.of("a", "a", "-", "- x"));

        ConfigMap record = api.client.configMaps().inNamespace("shop").withName("orders-synod-teams").get();
        api.has(RECORD, new ConfigMapBuilder().withNewMetadata().withName("orders-synod-teams").endMetadata()
                .build());
        pass(teams("", "a"));
        assertThat(allowed()).as("without the record").containsEntry("-", "- x");

        api.has(RECORD, record);
        assertThat(allowedAfterPass(teams("", "a, synodNamespace: y"))).isEqualTo(Map.of("a", "a y"));
    }

    @Test
    void theNamesThatATeamHasLeftGoToNoNewTeam() {
        allowedAfterPass(teams("", "b, synodNamespace: x"));
        allowedAfterPass(teams("", "b, synodNamespace: z"));

        assertThat(allowedAfterPass(teams("", "b", "x"))).isEqualTo(Map.of("b", "b z", "x", "x team.x"));
    }

    @Test
    void aLostRecordReturnsFromTheListOrFromTheStatus() {
        isCreated(teams("", "a"));
        allowedAfterPass(teams("", "a, synodNamespace: x"));
        CoordinationCluster cluster = teams("", "a");
        api.has(RECORD, null);
        assertThat(allowedAfterPass(cluster)).isEqualTo(Map.of("a", "a x"));

        api.has(RECORD, null);
        api.has(SECRETS + "orders-member-tls", null);
        cluster.setStatus(status("teams: [{namespace: a, synodNamespace: x}]"));
        assertThat(allowedAfterPass(cluster)).isEqualTo(Map.of("a", "a x"));
    }

    @Test
    void withoutARecordTeamsAreRemovedButNotAdded() {
        allowedAfterPass(teams("", "a", "b"));
        api.has(RECORD, new ConfigMapBuilder().withNewMetadata().withName("orders-synod-teams").endMetadata()
                .build());

        assertThat(pass(teams("", "a", "c")).failure()).hasMessageContaining("belongs to something else");
        assertThat(allowed()).isEqualTo(Map.of("a", "a a"));
    }

    @Test
    void theRecordIsReadOnlyAfterAChangeOrAMinute() {
        isCreated(teams("", "a"));
        Keepers keepers = Keepers.of(api.client, () -> now);
        pass(teams("", "a"), keepers);
        api.reads.clear();
        pass(teams("", "a"), keepers);
        assertThat(api.reads).doesNotContain(RECORD, SECRETS + "orders-member-tls");

        CoordinationCluster changed = teams("", "b");
        changed.getMetadata().setGeneration(2L);
        pass(changed, keepers);
        assertThat(allowed()).containsOnlyKeys("b");

        api.has(RECORD, null);
        now = now.plus(Duration.ofMinutes(1));
        pass(changed, keepers);
        assertThat(api.stored()).containsKey(RECORD);
    }

    /** An entry without the field gets a line without a Synod namespace, such as {@code a a}. */
    private void listedByTheLastRelease(String... entries) {
        CoordinationCluster cluster = teams("", entries);
        Keepers.of(api.client, () -> now).keep(DesiredObjects.of(cluster, Optional.empty(), SETTINGS), "");
        isCreated(cluster);
    }

    private void isCreated(CoordinationCluster cluster) {
        has(cluster, new Latch(UUID.randomUUID(), List.of(UUID.randomUUID()), true));
    }

    private void has(CoordinationCluster cluster, Latch latch) {
        api.has("/api/v1/namespaces/shop/configmaps/orders-bootstrap",
                new BootstrapRecord(latch, SETTINGS.sidecarImage(), 1)
                        .toConfigMap(DesiredObjects.of(cluster, Optional.empty(), SETTINGS)));
    }

    private static CoordinationClusterStatus status(String yaml) {
        return Serialization.unmarshal(yaml, CoordinationClusterStatus.class);
    }

    private static CoordinationCluster teams(String access, String... namespaces) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName("orders").withNamespace("shop")
                .withUid("cluster-1").build());
        String entries = String.join("}, {namespace: ", namespaces);
        cluster.setSpec(Clusters.spec(access + "agents: {allow: [{namespace: " + entries + "}]}"));
        return cluster;
    }

    private Map<String, String> allowedAfterPass(CoordinationCluster cluster) {
        assertThat(pass(cluster).failures()).isEmpty();
        return allowed();
    }

    private Map<String, String> ofMembers() {
        return api.client.secrets().inNamespace("shop").withName("orders-member-tls").require().getData();
    }

    /** The other columns of each line in the list of the members, by the first one. */
    private Map<String, String> allowed() {
        String encoded = ofMembers().get("allowed-agents");
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII).lines()
                .map(line -> line.split(" ", 2)).collect(Collectors.toMap(it -> it[0], it -> it[1]));
    }

    private DependentResources.Kept pass(CoordinationCluster cluster) {
        return pass(cluster, Keepers.of(api.client, () -> now));
    }

    private DependentResources.Kept pass(CoordinationCluster cluster, Keepers keepers) {
        ApiReader reader = new ApiReader(api.client, () -> now);
        CertificateProblems problems = keepers.problems();
        SecureRandom random = new SecureRandom();
        Pass.Tools tools = new Pass.Tools(reader, new Recheck(reader),
                keepers.secrets(), problems,
                new MemberIssuer(members, new MemberCertificates(random), problems, () -> now),
                new MemberRequests(members, keepers.requests(), problems, () -> now),
                new ObjectKeeper(api.client, random), new Steps(api.client, members, UUID::randomUUID),
                members, SETTINGS, () -> true, () -> 0);
        var kept = DependentResources.keep(tools, cluster, Reading.of(cluster, reader, SETTINGS));
        keepers.turns().runDue();
        return kept;
    }
}
