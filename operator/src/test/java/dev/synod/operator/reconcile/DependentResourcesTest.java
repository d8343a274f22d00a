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
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.tls.MemberCertificates;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the members get a change of {@code spec.agents.allow}. */
final class DependentResourcesTest {
    private static final OperatorSettings SETTINGS = Clusters.desired("voters: {}").settings();
    private static final String SECRETS = "/api/v1/namespaces/shop/secrets/";
    private static final String RECORD = "/api/v1/namespaces/shop/configmaps/orders-synod-teams";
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
    void aReturningTeamThatIsNotSeparateWaitsUntilEveryMemberReadsTheRules() {
        listedByTheLastRelease("c");
        CoordinationCluster open = teams("", "a", "b");
        allowedAfterPass(open);
        runs(0, open);
        runs(1, open);
        api.has(SECRETS + "orders-client.c", null);
        CoordinationCluster limited = teams(RULES, "a", "c", "d");

        assertThat(allowedAfterPass(limited)).containsOnlyKeys("a", "d");
        runs(1, limited);
        now = now.plus(Duration.ofDays(70)); // a renewal writes the list too
        assertThat(allowedAfterPass(limited)).containsOnlyKeys("a", "d");
        assertThat(api.stored()).doesNotContainKey(SECRETS + "orders-client.c");

        runs(0, limited);
        assertThat(allowedAfterPass(limited)).containsOnlyKeys("a", "c", "d", "-");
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTeamOfTheLastReleaseKeepsItsLineUntilItsEntryHasTheField(boolean isListLost) {
        listedByTheLastRelease();
        if (isListLost) {
            api.has(SECRETS + "orders-member-tls", null);
        }
        assertThat(allowedAfterPass(teams("", "a", "b"))).isEqualTo(Map.of("a", "a", "b", "b team.b"));
        allowedAfterPass(teams("", "b"));
        assertThat(allowedAfterPass(teams("", "a", "b"))).as("allowed again").containsEntry("a", "a");

        CoordinationCluster asked = teams("", "a, synodNamespace: x");
        for (String version : List.of("0.10.0-SNAPSHOT", "null")) {
            asked.setStatus(status("members: [{name: o-0, version: 0.11.0}, {name: o-1, version: %s}]"
                    .formatted(version)));
            assertThat(allowedAfterPass(asked)).isEqualTo(Map.of("a", "a", "-", "- team.b"));
        }
        asked.setStatus(status("members: [{name: o-0, version: 0.11.0}]"));
        assertThat(allowedAfterPass(asked)).isEqualTo(Map.of("a", "a x"));
        assertThat(allowedAfterPass(teams("", "a"))).as("without the field").isEqualTo(Map.of("a", "a x"));
    }

    @Test
    void aRestoredClusterNeedsOnlyTheRecordWhichTheSelectorOfTheManualIncludes() {
        listedByTheLastRelease();
        Map<String, String> before = allowedAfterPass(teams("", "a", "b, synodNamespace: x"));
        api.stored().keySet().stream().filter(path -> !path.equals(RECORD))
                .forEach(path -> api.has(path, null));

        assertThat(allowedAfterPass(teams("", "a", "b"))).isEqualTo(before);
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

        assertThat(undecided(cluster).get("a")).contains("usually default", "or else a");
    }

    private Map<String, String> undecided(CoordinationCluster cluster) {
        return Objects.requireNonNull(pass(cluster).teams()).undecided();
    }

    @Test
    void theNamesOfARemovedTeamStayReservedWhileOthersAreNotSeparate() {
        listedByTheLastRelease();
        allowedAfterPass(teams("", "a", "b, synodNamespace: x"));
        assertThat(allowedAfterPass(teams("", "a"))).isEqualTo(Map.of("a", "a", "-", "- x"));
        assertThat(allowedAfterPass(teams("", "a", "b"))).isEqualTo(Map.of("a", "a", "b", "b x"));
        assertThat(allowedAfterPass(teams("", "c, synodNamespace: y"))).containsOnlyKeys("c");

        allowedAfterPass(teams("", "a", "c"));
        api.has(RECORD, new ConfigMapBuilder().withNewMetadata().withName("orders-synod-teams").endMetadata()
                .build());
        pass(teams("", "a", "c"));
        assertThat(allowed()).as("without the record").containsEntry("-", "- x");
    }

    @Test
    void theNamesThatATeamHasLeftStayClosedAndGoToNoNewTeam() {
        listedByTheLastRelease();
        allowedAfterPass(teams(RULES, "a", "b, synodNamespace: x"));
        allowedAfterPass(teams(RULES, "a", "b, synodNamespace: z"));

        assertThat(allowedAfterPass(teams(RULES, "a", "b", "x")))
                .isEqualTo(Map.of("a", "a", "b", "b z", "x", "x team.x", "-", "- x"));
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

    /** That release has written the line {@code a a}, and no record. */
    private void listedByTheLastRelease() {
        listedByTheLastRelease("a");
    }

    private void listedByTheLastRelease(String team) {
        CoordinationCluster cluster = teams("", team);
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

    private void runs(int ordinal, CoordinationCluster cluster) {
        var template = DesiredObjects.of(cluster, Optional.empty(), SETTINGS).set(PodSet.VOTERS, 3, "1Gi")
                .getSpec().getTemplate();
        api.has("/api/v1/namespaces/shop/pods/orders-" + ordinal, new PodBuilder()
                .withNewMetadataLike(template.getMetadata()).withName("orders-" + ordinal)
                .withNamespace("shop").withUid("pod-" + ordinal).withCreationTimestamp(now.toString())
                .endMetadata().withSpec(template.getSpec()).withNewStatus().endStatus().build());
    }

    private Map<String, String> allowedAfterPass(CoordinationCluster cluster) {
        assertThat(pass(cluster).failures()).isEmpty();
        return allowed();
    }

    /** The other columns of each line in the list of the members, by the first one. */
    private Map<String, String> allowed() {
        String encoded = api.client.secrets().inNamespace("shop").withName("orders-member-tls").require()
                .getData().get("allowed-agents");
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
