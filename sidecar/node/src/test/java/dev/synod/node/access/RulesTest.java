package dev.synod.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.job.RestoredJobs;
import dev.synod.node.access.Rules.WrongRuleException;
import dev.synod.node.core.StartException;
import dev.synod.spec.AccessRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RulesTest {
    private static final Caller APP = Caller.container("app");
    private static final Caller WEB = Caller.container("web");

    private static Rights rights(Caller caller, String... lines) throws WrongRuleException {
        return Rules.parse("rules", String.join("\n", lines)).of(caller);
    }

    @Test
    void aClientMayDoWhatItsRulesAllowAndNothingElse() throws Exception {
        Rights app = rights(APP,
                "# who may change the configuration",
                "container:app  read,write  default/config/   # and nothing below flags/",
                "",
                "container:app  hold        default/jobs/",
                "container:web  *           *");

        assertThat(app.allow(Verb.WRITE, "default", "config/level")).isTrue();
        assertThat(app.allow(Verb.WRITE, "default", "config")).isFalse();
        assertThat(app.allow(Verb.WRITE, "default", "configuration")).isFalse();
        assertThat(app.allow(Verb.WRITE, "defaul", "t/config/level")).isFalse();
        assertThat(app.allow(Verb.WRITE, "other", "config/level")).isFalse();
        assertThat(app.allow(Verb.HOLD, "default", "config/level")).isFalse();
        assertThat(app.allow(Verb.HOLD, "default", "jobs/nightly")).isTrue();
        assertThat(app.allowsAll(Verb.READ)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"billing/, READ, true", "default/, WRITE, false", "*, WRITE, true"})
    void everybodyMayReadTheNoteOfARestoreButNoTeamMayChangeIt(String names, Verb verb, boolean isAllowed)
            throws Exception {
        var needs = new Needs();
        needs.begin(rights(APP, "container:app  read,write  " + names));

        needs.name(verb, RestoredJobs.NOTE_NAMESPACE, RestoredJobs.NOTE_KEY);

        assertThat(needs.denied()).isEqualTo(isAllowed ? null : verb);
    }

    @Test
    void rulesOfAClusterHaveTheVerbsThatMembersKnow() {
        List<String> known = Stream.of(Verb.values()).map(Verb::word).toList();

        assertThat(AccessRule.VERBS).containsExactlyElementsOf(
                Stream.concat(known.stream(), Stream.of("*")).toList());
        assertThat(new AccessRule(List.of("*"), List.of("fly"), "default", List.of()).problem())
                .hasValueSatisfying(problem -> assertThat(problem.allowed())
                        .isEqualTo(String.join(", ", known) + " or *"));
    }

    @Test
    void aRuleForEveryoneIsForClientsThatHaveProvedAName() throws Exception {
        String rule = "* read default/";

        assertThat(rights(APP, rule).allow(Verb.READ, "default", "x")).isTrue();
        assertThat(rights(APP, rule, "container:app write default/").allow(Verb.READ, "default", "x"))
                .isTrue();
        assertThat(rights(Caller.UNKNOWN, rule).allow(Verb.READ, "default", "x")).isFalse();
    }

    @Test
    void withoutAnyRuleEverythingIsDenied() throws Exception {
        for (Verb verb : Verb.values()) {
            assertThat(rights(WEB, "# nothing yet").allow(verb, "default", "x")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "default/config/, config/,       config0,       true",
        "default/config/, config/a,      config/b,      true",
        "default/config/, config/a,      config0a,      false",
        "default/config/, config/a,      configa,       false",
        "default/config/, config/a,      '',            false",
        "default/config/, config,        config/b,      false",
        "default/config/, config/a,      d,             false",
        "default/,        '',            '',            true",
        "default/,        config/a,      '',            true",
        "default,         a,             z,             true",
        "def,             a,             '',            true",
    })
    void aRangeMustLieWithinThePrefix(String prefix, String from, String end, boolean allowed)
            throws Exception {
        Rights app = rights(APP, "container:app read " + prefix);

        assertThat(app.allow(Verb.READ, "default", from, end)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "container:app read                      | has 2 columns",
        "container:app read default/ more        | has 4 columns",
        "app read default/                       | the client is \"app\"",
        "container: read default/                | the client is \"container:\"",
        "container:app read,wirte default/       | there is no verb \"wirte\"",
        "container:app read, default/            | there is no verb \"\"",
        "container:app read /config              | the names are \"/config\"",
        "container:app read default/config/*     | the names are \"default/config/*\"",
        "container:app read path:/a/             | the path is \"/a/\"",
        "container:app read path:a               | the path is \"a\"",
        "container:app read path:/a//b           | the path is \"/a//b\"",
        "container:app read,hold path:/a         | allowed for a path: read, write and *",
        "anonymous read default/                 | the client is \"anonymous\"",
        "mode audit                              | mode names MODE",
        "mode paths open                         | enforce or audit",
    })
    void aWrongRuleIsNamedByItsLine(String line, String message) {
        assertThatThrownBy(() -> rights(APP, "# first", line))
                .isInstanceOf(WrongRuleException.class)
                .hasMessageContaining("rules line 2").hasMessageContaining(message);
    }

    @Test
    void rightsForPathsAndForNamesAreSeparate() throws Exception {
        String[] rules = {"container:app * *", "container:web write path:/a", "* read path:/a/b"};

        assertThat(rights(APP, rules).paths().allow(Verb.READ, "/a")).isFalse();
        assertThat(rights(APP, rules).paths().allow(Verb.READ, "/a/b/c")).isTrue();
        assertThat(rights(WEB, rules).paths().allow(Verb.WRITE, "/a")).isTrue();
        assertThat(rights(WEB, rules).paths().allow(Verb.WRITE, "/ab")).isFalse();
        assertThat(rights(WEB, rules).prefixes(Verb.WRITE)).isEmpty();
        assertThat(rights(Caller.ANONYMOUS, rules).paths().allow(Verb.READ, "/a/b")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "* read *,           '',                 ENFORCE, ENFORCE",
        "* read path:/,      '',                 ENFORCE, ENFORCE",
        "mode names audit,   '',                 AUDIT,   AUDIT",
        "mode names audit,   * read path:/,      AUDIT,   AUDIT",
        "mode names audit,   mode paths enforce, AUDIT,   ENFORCE",
        "mode paths audit,   '',                 ENFORCE, AUDIT",
    })
    void pathsHaveTheModeOfNamesUnlessTheyHaveTheirOwn(String first, String second, Mode names, Mode paths)
            throws Exception {
        for (Caller caller : List.of(APP, Caller.ANONYMOUS)) {
            assertThat(rights(caller, first, second).mode()).isEqualTo(names);
            assertThat(rights(caller, first, second).paths().mode()).isEqualTo(paths);
        }
    }

    @Test
    void onlyTheAdministratorKeepsAllPathsInAFileWithoutAny() throws Exception {
        String[] rules = {"application * *", "container:app * *"};

        assertThat(rights(Caller.APPLICATION, rules).paths().allowAll(Verb.WRITE)).isTrue();
        assertThat(rights(APP, rules).paths().allow(Verb.READ, "/a")).isFalse();
        assertThat(rights(Caller.APPLICATION, "application read *").paths().allow(Verb.READ, "/a")).isFalse();
    }

    @Test
    void aUserIsOneClientByNameAndByNumber(@TempDir Path folder) throws Exception {
        Caller owner = Caller.user(Files.getOwner(folder));
        Object uid = Files.getAttribute(folder, "unix:uid");

        assertThat(rights(owner, owner.name() + " read default/").allow(Verb.READ, "default", "x")).isTrue();
        assertThat(rights(owner, "user:" + uid + " read default/").allow(Verb.READ, "default", "x")).isTrue();
        assertThat(rights(owner, "user:54321 read default/").allow(Verb.READ, "default", "x")).isFalse();
        assertThat(rights(owner, "user:no-such-user read default/").allow(Verb.READ, "default", "x"))
                .isFalse();
    }

    @Test
    void aChangedFileIsInForceAndAWrongOneIsNot(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("rules"), "container:app read default/\n");
        Access access = Access.of(null, null, file);
        assertThat(access.rightsOf(APP).prefixes(Verb.READ)).isEqualTo(List.of("default/"));

        Files.writeString(file, "container:app read other/\n");
        access.refresh();
        assertThat(access.rightsOf(APP).prefixes(Verb.READ)).isEqualTo(List.of("other/"));

        Files.writeString(file, "container:app reed third/\n");
        access.refresh();
        assertThat(access.rightsOf(APP).prefixes(Verb.READ)).isEqualTo(List.of("other/"));

        Files.delete(file);
        access.refresh();
        assertThat(access.rightsOf(APP).prefixes(Verb.READ)).isEqualTo(List.of("other/"));
    }

    @Test
    void aWrongFileAtTheStartIsRefusedWithItsLine(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("rules"), "\ncontainer:app reed default/\n");

        assertThatThrownBy(() -> Access.of(null, null, file)).isInstanceOf(StartException.class)
                .hasMessageContaining(file + " line 2").hasMessageContaining("reed");
        assertThatThrownBy(() -> Access.of(null, null, folder.resolve("none")))
                .isInstanceOf(StartException.class).hasMessageContaining("cannot be read");
    }
}
