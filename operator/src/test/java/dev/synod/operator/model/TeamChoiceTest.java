package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Agents.Allowed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agents beside the cluster use {@code shared}. */
final class TeamChoiceTest {
    private final Map<String, Optional<String>> known = new HashMap<>();

    private void runs(String team, String own) {
        known.put(team, Optional.of(own));
    }

    private Teams choice(String allow, String rules) {
        String spec = "{sidecar: {namespace: members}, agents: {allow: [%s]}, access: {rules: [%s]}}"
                .formatted(allow, rules);
        return TeamChoice.of(Clusters.spec(spec), "shared", known, Set.of(), TeamChoice.Origin.EMPTY);
    }

    private List<String> lines(String allow, String rules) {
        return choice(allow, rules).accepted().allow().stream()
                .map(it -> it.namespace() + " " + it.synodNamespace()).toList();
    }

    private static String rule(String client, String namespace) {
        return "{clients: ['%s'], verbs: [read], namespace: '%s'}".formatted(client, namespace);
    }

    @Test
    void aNewTeamGetsTheNameOfItsNamespace() {
        assertThat(lines("{namespace: a}, {namespace: b, name: other}",
                rule("agent:a", "a") + "," + rule("*", "*"))).containsExactly("a a", "b b");
    }

    @Test
    void entriesWithTheSameValueShareIt() {
        assertThat(lines("{namespace: a, synodNamespace: x}, {namespace: b, synodNamespace: x}", ""))
                .containsExactly("a x", "b x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "members", "shared", "asked", "left"})
    void aNewTeamDoesNotGetANameThatOthersUse(String name) {
        known.put("removed", Optional.of("left"));

        assertThat(lines("{namespace: %s, name: a}, {namespace: b, synodNamespace: asked}"
                .formatted(name), rule("*", "ruled"))).first().isEqualTo(name + " team." + name);
    }

    @Test
    void theOtherNameIsAlsoUnused() {
        assertThat(lines("{namespace: shared}, {namespace: b, synodNamespace: team.shared}", ""))
                .first().isEqualTo("shared team2.shared");
    }

    @Test
    void longNamesAreShortenedToDifferentOnesInAnyOrder() {
        String first = "n".repeat(62) + "1";
        String second = "n".repeat(62) + "2";
        String allow = "{namespace: %s, name: a}, {namespace: %s, name: a}";
        known.put("a", Optional.of(first));
        known.put("b", Optional.of(second));

        List<Allowed> teams = choice(allow.formatted(first, second), "").accepted().allow();

        assertThat(teams).extracting(Allowed::synodNamespace).doesNotHaveDuplicates()
                .allSatisfy(name -> assertThat(name).hasSize(63).startsWith("team.n"));
        assertThat(choice(allow.formatted(second, first), "").accepted().allow())
                .isEqualTo(teams.reversed());
    }

    @Test
    void aNewTeamWaitsForTheFieldIfARuleGivesOthersTheNamespaceWithItsName() {
        String rules = rule("agent:b", "a");
        assertThat(lines("{namespace: a}, {namespace: b}", rules)).containsExactly("b b");
        assertThat(lines("{namespace: a, synodNamespace: a}, {namespace: b}", rules))
                .containsExactly("a a", "b b");
        assertThat(choice("{namespace: a}, {namespace: b}", rules).undecided().get("a"))
                .contains("use a if", "team.a");
    }

    @ParameterizedTest
    @CsvSource({"agent:b, true", "*, true", "container:app, true", "agent:common, false"})
    void aLaterTeamWaitsUnlessTheRulesForItsNameListOnlyThatTeam(String client, boolean waits) {
        runs("b", "b");

        Teams teams = choice("{namespace: b}, {namespace: common}",
                rule("agent:common", "common") + "," + rule(client, "common"));

        assertThat(teams.undecided().containsKey("common")).isEqualTo(waits);
        assertThat(teams.accepted().allowed("common").isEmpty()).isEqualTo(waits);
    }

    @Test
    void aNewTeamAvoidsItsPlainNameIfARemovedTeamHadNoSynodNamespace() {
        known.put("old", Optional.empty());

        assertThat(lines("{namespace: a}", "")).containsExactly("a team.a");
        assertThat(lines("{namespace: a}", rule("agent:old", "shared"))).containsExactly("a team.a");
        assertThat(choice("{namespace: a}", rule("agent:old", "a")).undecided()).containsOnlyKeys("a");
    }

    @Test
    void aRemovedTeamThatHadNoSynodNamespaceReturnsOnlyWithTheField() {
        known.put("old", Optional.empty());

        assertThat(lines("{namespace: old}", "")).isEmpty();
        assertThat(choice("{namespace: old}", "").undecided().get("old")).contains("usually shared");
        assertThat(lines("{namespace: old, synodNamespace: shared}", "")).containsExactly("old shared");
    }

    @Test
    void newRulesChangeNoTeamButAChoiceThatTheSpecLacksIsReported() {
        runs("a", "a");
        runs("c", "c");
        String allow = "{namespace: a}, {namespace: c}";

        assertThat(lines(allow, rule("agent:c", "a"))).containsExactly("a a", "c c");
        assertThat(choice(allow, rule("agent:c", "a")).notInSpec()).extracting(Allowed::namespace)
                .containsExactly("a");
    }

    @Test
    void aFullRecordForgetsRemovedTeamsAndNoCurrentOne() {
        IntStream.range(0, TeamRecord.TEAMS_MAX).forEach(it -> known.put("t" + it, Optional.of("x")));

        assertThat(TeamRecord.read(TeamRecord.configMap(new Names("orders", "shop"), null,
                choice("{namespace: a}", ""), known, Set.of()))).hasSize(TeamRecord.TEAMS_MAX)
                .containsEntry("a", Optional.of("a"));
    }
}
