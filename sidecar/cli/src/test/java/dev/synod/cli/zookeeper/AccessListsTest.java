package dev.synod.cli.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.Run;
import dev.synod.state.tree.Acl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import locks nobody out, and an administrator can repair a list that does. */
@Timeout(120)
final class AccessListsTest {
    private final List<String> warnings = new ArrayList<>();
    private final ImportedLists lists = new ImportedLists(warnings::add);

    private static List<Acl> list(String... entries) {
        return List.of(entries).stream().map(ZkAcl::parse).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl:kafka:cdrwa", "x509:CN=app:w"})
    void aPermissionThatOnlyAnUnknownSchemeGivesIsRefused(String entry) {
        assertThatThrownBy(() -> lists.check("/app", list("world:anyone:r", entry)))
                .isInstanceOf(CommandException.class).hasMessageContainingAll(entry, "/app");
    }

    @Test
    void anUnknownSchemeBesideAKnownOneIsCopiedWithOneWarning() {
        lists.check("/a", list("sasl:kafka:cdrwa", "digest:kafka:hash:cdrwa"));
        lists.check("/b", list("sasl:kafka:r", "world:anyone:r"));
        assertThat(warnings).singleElement().asString().contains("sasl:kafka:cdrwa", "/a");
    }

    @Test
    void aListThatWasTooLongToReadIsRefused() {
        for (List<Acl> cut : List.of(list(), list("digest::r", "world:anyone:r"))) {
            assertThatThrownBy(() -> lists.check("/app", cut)).hasMessageContaining("too long");
        }
    }

    @Tag("whole")
    @Test
    void aHiddenPasswordStopsTheImportBeforeItsFirstWrite(@TempDir Path folder) throws Exception {
        String auth = "--auth-file=" + Files.writeString(folder.resolve("auth"), "digest:app:secret\n");
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/app");
            for (String large : List.of("/app/a", "/app/b")) { // more than one piece
                from.zk("create", large, "x".repeat(400_000));
            }
            from.zk("create", "/app/state", "1");
            from.zk("acl", "/app/state", "world:anyone:r", "auth::cdrwa", auth);

            Run run = Run.of("zookeeper", "import", from.server() + "/app", "--admin", to.admin());
            assertThat(run.status()).isEqualTo(ExitStatus.DENIED.status());
            assertThat(run.err()).contains("digest:app:x", "/app/state", "--auth-file");
            assertThat(to.zk("get", "/app").status()).isEqualTo(ExitStatus.NO.status());

            run = Run.of("zookeeper", "import", from.server() + "/app", "--admin", to.admin(), auth);
            assertThat(run.status()).as(run.err()).isZero();
            assertThat(to.zk("set", "/app/state", "2", auth).status()).isZero();
        }
    }

    @Tag("whole")
    @Test
    void anAdministratorReplacesListsThatLockEverybodyOut() throws Exception {
        try (TreeMember member = new TreeMember()) {
            List<String> paths = List.of("/app", "/app/a", "/app/b", "/apple");
            paths.forEach(path -> member.zk("create", path, "x".repeat(400_000)));
            String before = member.zk("stat", "/app/a").out();
            paths.forEach(path -> member.zk("acl", path, "digest:app:x:cdrwa"));

            assertThat(setAcl(member, "/app", "world:anyone:cdrwa").out()).isEqualTo("lists replaced: 1\n");
            assertThat(member.zk("get", "/app/a").status()).isEqualTo(ExitStatus.DENIED.status());
            assertThat(setAcl(member, "/app", "world:anyone:cdrwa", "-R").out())
                    .isEqualTo("lists replaced: 2\n");
            assertThat(member.zk("stat", "/app/a").out().replaceAll("(aclVersion\\W+)2", "$10"))
                    .isEqualTo(before);
            assertThat(member.zk("set", "/app/b", "new").status()).isZero();
            assertThat(member.zk("get", "/apple").status()).isEqualTo(ExitStatus.DENIED.status());

            assertThat(setAcl(member, "/none", "world:anyone:r").status()).isEqualTo(ExitStatus.NO.status());
            assertThat(setAcl(member, "/app", "sasl:app:r").status()).isEqualTo(ExitStatus.USAGE.status());
        }
    }

    private static Run setAcl(TreeMember member, String... arguments) {
        List<String> words = new ArrayList<>(List.of("zookeeper", "set-acl", "--admin", member.admin()));
        words.addAll(List.of(arguments));
        return Run.of(words.toArray());
    }

    @Test
    void aRefusalForSizeNamesASizeWithSpaceToGrow() {
        assertThat(ClusterCopy.tooLarge(30 << 20, 2 << 20, 16 << 20))
                .hasMessageContainingAll("spec.sidecar.stateSize to 40Mi", "--state-size to 40MiB");
        assertThat(ClusterCopy.tooLarge(1_000 << 20, 0, 16 << 20)).hasMessageContaining("to 1024Mi");
        assertThat(ClusterCopy.tooLarge(1_100 << 20, 0, 16 << 20)).hasMessageContaining("at most 1024 MiB");
    }
}
