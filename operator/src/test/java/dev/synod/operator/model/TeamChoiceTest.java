package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Agents.Allowed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The teams without their own Synod namespace use {@code shared}. */
final class TeamChoiceTest {
    private final Map<String, Allowed> listed = new HashMap<>();
    private final Map<String, Optional<String>> known = new HashMap<>();
    private @Nullable Map<String, Set<String>> bound = Map.of();
    private boolean allSeparate = true;
    private boolean allReadRules = true;

    private void runs(String team, @Nullable String own) {
        listed.put(team, new Allowed(team, team, own));
        known.put(team, Optional.ofNullable(own));
    }

    private Teams choice(String allow, String rules) {
        String spec = "{sidecar: {namespace: members}, agents: {allow: [%s]}, access: {rules: [%s]}}"
                .formatted(allow, rules);
        return TeamChoice.of(Clusters.spec(spec),
                new TeamChoice.Situation("shared", bound, allSeparate, allReadRules), listed, known,
                Set.of(), TeamChoice.Origin.EMPTY);
    }

    private List<String> lines(String allow, String rules) {
        return choice(allow, rules).accepted().allow().stream()
                .map(it -> it.namespace() + (it.synodNamespace() == null ? "" : " " + it.synodNamespace()))
                .toList();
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
    @ValueSource(strings = {"default", "members", "shared", "asked", "bound", "left"})
    void aNewTeamDoesNotGetANameThatOthersUse(String name) {
        runs("old", null);
        bound = Map.of("old", Set.of("bound"));
        known.put("removed", Optional.of("left"));

        assertThat(lines("{namespace: %s, name: a}, {namespace: old}, {namespace: b, synodNamespace: asked}"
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
    void aNewTeamThatARuleNamesForTheSharedNamespaceWaitsForTheField() {
        String rules = rule("agent:a", "shared") + "," + rule("*", "shared");
        assertThat(lines("{namespace: a}, {namespace: b}", rules)).containsExactly("b b");
        assertThat(choice("{namespace: a}", rules).undecided().get("a")).contains("use shared", "or a ");
        assertThat(lines("{namespace: a, synodNamespace: shared}", rules)).containsExactly("a shared");

        runs("old", null);
        assertThat(choice("{namespace: old}, {namespace: b}", rules).undecided()).containsOnlyKeys("b");
    }

    @Test
    void aNewTeamWaitsForTheFieldIfARuleGivesOthersTheNamespaceWithItsName() {
        String rules = rule("agent:b", "a");
        assertThat(lines("{namespace: a}, {namespace: b}", rules)).containsExactly("b b");
        assertThat(lines("{namespace: a, synodNamespace: a}, {namespace: b}", rules))
                .containsExactly("a a", "b b");

        runs("b", null);
        assertThat(lines("{namespace: a}, {namespace: b}", rules)).containsExactly("b");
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
    void aNewTeamAvoidsItsPlainNameWhileOldTeamsMayUseAnyName() {
        runs("old", null);
        String allow = "{namespace: a}, {namespace: old}";

        assertThat(lines(allow, "")).containsExactly("a team.a", "old");
        assertThat(lines(allow, rule("agent:old", "shared"))).containsExactly("a a", "old");
    }

    @ParameterizedTest
    @CsvSource({"*, team.a", "agent:old, team.a", "container:admin, a"})
    void aNewTeamAvoidsItsPlainNameIfARuleGivesOldTeamsAllNames(String client, String name) {
        runs("old", null);

        assertThat(lines("{namespace: a}, {namespace: old}", rule(client, "*"))).first()
                .isEqualTo("a " + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'*'", "read, write, hold, break, administer"})
    void aRuleThatAllowsEverybodyEverythingKeepsNoAccessToAReservedName(String verbs) {
        runs("old", null);
        bound = Map.of("old", Set.of("x"));

        assertThat(lines("{namespace: a, synodNamespace: x}, {namespace: old}",
                "{clients: ['*'], verbs: [%s], namespace: '*'}".formatted(verbs))).containsExactly("old");
    }

    @Test
    void aNewTeamDoesNotGetTheNamesOfAnOldTeamThatWasRemoved() {
        known.put("old", Optional.empty());
        assertThat(lines("{namespace: a}", "")).containsExactly("a team.a");
        assertThat(choice("{namespace: a}", rule("agent:old", "a")).undecided()).containsOnlyKeys("a");
        assertThat(lines("{namespace: a}", rule("agent:old", "shared"))).containsExactly("a a");

        bound = Map.of("old", Set.of("a"));
        assertThat(lines("{namespace: a}", rule("agent:old", "shared"))).containsExactly("a team.a");
    }

    @Test
    void newRulesChangeNoTeamButAChoiceThatTheSpecLacksIsReported() {
        runs("a", "a");
        runs("b", null);
        runs("c", "c");
        String allow = "{namespace: a}, {namespace: b}, {namespace: c}";

        assertThat(lines(allow, rule("agent:a", "shared"))).containsExactly("a a", "b", "c c");
        assertThat(lines(allow, rule("agent:c", "a"))).containsExactly("a a", "b", "c c");
        assertThat(choice(allow, rule("agent:a", "shared")).notInSpec()).extracting(Allowed::namespace)
                .containsExactly("a");
    }

    @Test
    void aRunningTeamIsSeparatedOnlyWhenAllMembersAcceptThat() {
        runs("a", null);
        String allow = "{namespace: a, synodNamespace: x}";
        allSeparate = false;
        assertThat(lines(allow, "")).containsExactly("a");
        assertThat(choice(allow, "").delays()).singleElement().asString().contains("0.11.0");

        allSeparate = true;
        assertThat(lines(allow, "")).containsExactly("a x");
    }

    @Test
    void noTeamLosesItsNamesBecauseAnotherOneReservesThem() {
        runs("a", null);
        runs("b", null);
        runs("c", null);
        bound = Map.of("b", Set.of("y"), "c", Set.of("x"));
        String allow = "{namespace: a, synodNamespace: y}, {namespace: b, synodNamespace: x}, {namespace: c";

        assertThat(lines(allow + "}", "")).containsExactly("a", "b", "c");
        assertThat(lines(allow + "}", rule("agent:c", "x"))).containsExactly("a y", "b x", "c");
        assertThat(lines(allow + ", synodNamespace: x}", "")).containsExactly("a y", "b x", "c x");
    }

    @Test
    void anyTeamCanAskForTheNamespaceDefault() {
        runs("a", null);
        runs("b", null);
        bound = Map.of("b", Set.of("default"));

        assertThat(lines("{namespace: a, synodNamespace: default}, {namespace: b}", ""))
                .containsExactly("a default", "b");
    }

    @Test
    void noNameIsChosenWhileTheBindingsOfSharingTeamsAreUnknown() {
        bound = null;
        assertThat(lines("{namespace: a}", "")).containsExactly("a a");

        runs("old", null);
        assertThat(lines("{namespace: a}, {namespace: b, synodNamespace: x}, {namespace: old}", ""))
                .containsExactly("old");
    }

    @Test
    void onlyATeamThatIsNotSeparateWaitsForTheRules() {
        allReadRules = false;
        known.put("a", Optional.empty());

        assertThat(lines("{namespace: a}, {namespace: b}", rule("agent:a", "shared"))).containsExactly("b b");
    }

    @Test
    void aFullRecordForgetsRemovedTeamsAndNoCurrentOne() {
        IntStream.range(0, TeamRecord.TEAMS_MAX).forEach(it -> known.put("t" + it, Optional.of("x")));

        assertThat(TeamRecord.read(TeamRecord.configMap(new Names("orders", "shop"), null,
                choice("{namespace: a}", ""), known, Set.of()))).hasSize(TeamRecord.TEAMS_MAX)
                .containsEntry("a", Optional.of("a"));
    }
}
