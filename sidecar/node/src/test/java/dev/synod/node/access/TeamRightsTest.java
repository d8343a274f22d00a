package dev.synod.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.node.tls.Teams;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TeamRightsTest {
    private static final Caller BILLING = agent("billing");
    private static final Caller SHIPPING = agent("shipping");
    private static final String OPEN = "* * *\n* read,write path:/";

    @TempDir private Path folder;

    private static Caller agent(String team) {
        return new Caller("agent:" + team, Proof.CERTIFICATE, "agent:" + team, team);
    }

    private static Teams teams(String... lines) {
        return Teams.parse(List.of(lines), _ -> {});
    }

    /** Without rules, there is no access file. */
    private Access access(String rules) throws Exception {
        Access access =
                Access.of(null, null, rules.isEmpty() ? null : Files.writeString(folder.resolve("r"), rules));
        access.admit(teams("billing billing bills", "shipping shipping ships"));
        return access;
    }

    private static boolean isServed(Access access, Caller caller, String namespace) {
        CallCheck check = access.checkOf(
                new CallRule("Get", "", (_, needs) -> needs.name(Verb.READ, namespace, "key")), true);
        return check.denial(caller, GetValueRequest.getDefaultInstance()) == null || check.onlyAudits();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", OPEN, "mode names audit", "agent:other read default/"})
    void aTeamHasItsNamespaceAndItsNodesAndNothingElse(String rules) throws Exception {
        Access access = access(rules);
        Rights rights = access.rightsOf(BILLING).enforced();
        PathRights paths = access.rightsOf(BILLING).paths().enforced();

        for (Verb verb : Verb.values()) {
            assertThat(rights.prefixes(verb))
                    .isEqualTo(verb == Verb.ADMINISTER ? List.of() : List.of("bills/"));
        }
        assertThat(List.of("bills", "bills2", "ships", "default"))
                .filteredOn(namespace -> isServed(access, BILLING, namespace)).containsExactly("bills");
        assertThat(List.of("/teams/bills/a", "/teams/bills2", "/teams/ships", "/teams", "/", "/a"))
                .filteredOn(path -> paths.allow(Verb.READ, path)).containsExactly("/teams/bills/a");
    }

    @Test
    void rulesCrossTheBorderAndARefusalSaysHowToNameWhatTheyShare() throws Exception {
        Access access = access("agent:shipping read bills/\n* read common/");

        assertThat(isServed(access, SHIPPING, "bills")).isTrue();
        assertThat(isServed(access, SHIPPING, "default")).isFalse();
        assertThat(isServed(access, BILLING, "common")).isTrue();
        assertThat(access.denial(BILLING, Verb.READ, "default", "stock"))
                .contains("may read bills/ and common/", "own Synod namespace is bills", "@common/NAME");
        assertThat(access.denial(BILLING, Verb.ADMINISTER, "bills", "stock")).contains("may not administer")
                .doesNotContain("SYNOD_NAMESPACE");
    }

    @Test
    void newTeamsAndNewRulesApplyAtOnceAndAreReported() throws Exception {
        Access access = access("");
        var changes = new AtomicInteger();
        access.onChange(Runnable::run, changes::incrementAndGet);

        access.admit(teams("billing billing new"));
        access.admit(teams("billing billing new"));
        assertThat(changes).hasValue(1);
        assertThat(access.rightsOf(BILLING).prefixes(Verb.READ)).containsExactly("new/");
        assertThat(access.rightsOf(SHIPPING)).isSameAs(Rights.NONE);

        Access ruled = access("* read common/");
        assertThat(isServed(ruled, BILLING, "common")).isTrue();
        Files.writeString(folder.resolve("r"), "");
        ruled.refresh();
        assertThat(isServed(ruled, BILLING, "common")).isFalse();
    }

    @Test
    void invalidAndContradictingLinesAdmitNobody() {
        List<String> reasons = new ArrayList<>();
        Teams teams = Teams.parse(List.of("a", "b b b/c", "c c c c", "d d *", "e e e", "e e x", "", " f f f ",
                "g g", "- - h"), reasons::add);

        assertThat(teams.agents().keySet()).containsExactly(new Teams.Agent("f", "f"));
        assertThat(reasons).hasSize(7);
    }
}
