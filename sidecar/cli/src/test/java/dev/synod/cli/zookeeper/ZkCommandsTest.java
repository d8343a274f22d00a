package dev.synod.cli.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.cli.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands for nodes, with a member that serves ZooKeeper's protocol. */
@Tag("whole")
@Timeout(120)
final class ZkCommandsTest {
    private static TreeMember member;

    @TempDir private Path folder = Path.of("");

    @BeforeAll
    static void start() {
        member = new TreeMember();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private String auth(String line) {
        try {
            return "--auth-file=" + Files.writeString(folder.resolve("auth"), line + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aPasswordInTheArgumentsIsRefusedAndNotShown() {
        String password = "digest:anna:correct-horse";
        for (Run run : List.of(member.zk("get", "/", "--auth", password),
                member.zk("get", "/", "--auth-file", password),
                Run.of("zookeeper", "import", member.server(), "--admin", member.admin(), "--auth", password),
                Run.of("zookeeper", "export", member.server(), "--admin", member.admin(), "--auth",
                        password))) {
            assertRefused(run, ExitStatus.USAGE, "--auth-file");
            assertThat(run.err()).doesNotContain("correct-horse");
        }
    }

    @Test
    void theCredentialsCanBeInAVariable() throws Exception {
        assertDone(member.zk("create", "/private"), "/private\n");
        assertDone(member.zk("acl", "/private", "auth::cdrwa", auth("digest:anna:secret")), "");
        Process get = Run.inOwnProcess(
                List.of("zk", "get", "/private", "--timeout", "60s", "--server", member.server()),
                Map.of("SYNOD_ZOOKEEPER_AUTH", "digest:anna:secret"));
        assertThat(get.waitFor()).isZero();
        assertDone(member.zk("delete", "/private"), "");
    }

    private static void assertDone(Run run, String out) {
        assertThat(run.err()).isEmpty();
        assertThat(run.status()).isZero();
        assertThat(run.out()).isEqualTo(out);
    }

    private static void assertRefused(Run run, ExitStatus status, String... parts) {
        assertThat(run.status()).as(run.err()).isEqualTo(status.status());
        assertThat(run.err()).startsWith("synodctl: ").hasLineCount(1).contains(parts);
    }

    @Test
    void aNodeIsCreatedChangedListedAndDeleted() {
        assertDone(member.zk("create", "/a", "one"), "/a\n");
        assertDone(member.zk("get", "/a"), "one");
        assertDone(member.zk("set", "/a", "two"), "version 1\n");
        assertDone(member.zk("create", "/a/b"), "/a/b\n");
        assertDone(member.zk("create", "/a/b/job-", "--sequential"), "/a/b/job-0000000000\n");
        assertDone(member.zk("ls", "/a"), "b\n");
        assertDone(member.zk("list", "/a"), "b\n");
        assertDone(member.zk("ls", "/a", "--recursive"), "/a\n/a/b\n/a/b/job-0000000000\n");
        assertThat(member.zk("stat", "/a").out()).contains("dataVersion = 1\n", "numChildren = 1\n");
        assertThat(member.zk("get", "/a", "-o", "json").out()).contains("\"value\": \"two\"",
                "\"dataVersion\": 1");
        assertRefused(member.zk("delete", "/a"), ExitStatus.NO, "/a has children", "--recursive");
        assertDone(member.zk("delete", "/a", "--recursive"), "");
        assertDone(member.zk("ls", "/"), "zookeeper\n");
    }

    @Test
    void aRefusedRequestSaysWhatIsWrong() {
        assertRefused(member.zk("get", "/none"), ExitStatus.NO, "no node /none");
        assertRefused(member.zk("create", "/zookeeper"), ExitStatus.NO, "exists already");
        assertRefused(member.zk("set", "/zookeeper/quota", "x", "--version", "7"), ExitStatus.NO,
                "another version");
        assertRefused(member.zk("create", "none"), ExitStatus.USAGE, "must begin with /");
        assertRefused(member.zk("set", "/zookeeper/config", "x"), ExitStatus.DENIED, "--auth-file");
        assertRefused(member.zk("get", "/", auth("anna")), ExitStatus.USAGE, "digest:anna:secret");
        assertRefused(member.zk("get", "/", auth("sasl:anna")), ExitStatus.DENIED, "--auth-file");
    }

    @Test
    void anAccessControlListIsPrintedInTheFormInWhichItIsSet() {
        String anna = auth("digest:anna:secret");
        assertDone(member.zk("create", "/acl"), "/acl\n");
        assertDone(member.zk("acl", "/acl"), "world:anyone:cdrwa\n");
        assertDone(member.zk("acl", "/acl", "world:anyone:r", "auth::wa", "ip:10.0.0.0/8:cd", anna),
                "");
        assertThat(member.zk("acl", "/acl", anna).out())
                .matches("world:anyone:r\ndigest:anna:[^:]+=:wa\nip:10.0.0.0/8:cd\n");
        assertRefused(member.zk("acl", "/acl", "world:anyone:cdrwa"), ExitStatus.DENIED, "--auth-file");
        assertRefused(member.zk("acl", "/acl", "auth::a"), ExitStatus.USAGE, "/acl", "auth together with");
        for (String wrong : List.of("world:anyone", "world:anyone:x", "world:anyone:", "r")) {
            assertRefused(member.zk("acl", "/acl", wrong), ExitStatus.USAGE, "'" + wrong + "'",
                    "such as world:anyone:r");
        }
        assertDone(member.zk("acl", "/acl", "world:anyone:cdrwa", anna), "");
        assertDone(member.zk("delete", "/acl"), "");
    }

    @Test
    void aConnectionStringMayHaveSeveralServersAndANodeForAllPaths() {
        assertThat(member.zk("create", "/app").status()).isZero();
        String address = "127.0.0.1:" + Run.freePort() + "," + member.server() + "/app";
        assertDone(Run.of("zk", "create", "/x", "1", "--server", address), "/x\n");
        assertDone(Run.of("zk", "ls", "/", "--server", address), "x\n");
        assertDone(Run.of("zk", "ls", "/", "-R", "--server", address), "/\n/x\n");
        assertDone(member.zk("get", "/app/x"), "1");
        assertDone(member.zk("delete", "/app", "-r"), "");
    }

    @Test
    void dataOfOthersCannotControlTheTerminal() {
        assertThat(member.zk("create", "/evil", "a\033[2J\rb").status()).isZero();
        for (String line : List.of("zk get /evil", "zk get /evil -o table", "zk get /evil -o yaml")) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            List<String> words = new ArrayList<>(List.of(line.split(" ")));
            words.addAll(List.of("--server", member.server()));
            assertThat(Run.to(new Output(out, UTF_8, true), words.toArray()).status()).isZero();
            assertThat(out.toString(UTF_8)).contains("[2J").doesNotContain("\033", "\r");
        }
        assertDone(member.zk("delete", "/evil"), "");
    }

    @Test
    void aServerThatDoesNotAnswerIsNamed() {
        int port = Run.freePort();
        assertRefused(Run.of("zk", "ls", "/", "--server", "127.0.0.1:" + port), ExitStatus.UNAVAILABLE,
                "127.0.0.1:" + port, "--zookeeper", "SYNOD_ZOOKEEPER");
        assertRefused(Run.of("zk", "ls", "/", "--server", "127.0.0.1:x"), ExitStatus.USAGE, "HOST:PORT");
    }

    @Test
    void aPathWithoutASlashIsNotTreatedAsANodeBesideTheChroot() {
        assertDone(member.zk("create", "/shop"), "/shop\n");
        assertDone(member.zk("create", "/shopping", "of others"), "/shopping\n");
        String shop = member.server() + "/shop";
        assertRefused(Run.of("zk", "delete", "ping", "--server", shop), ExitStatus.USAGE,
                "'ping' is not a valid path", "begin with /");
        assertDone(member.zk("get", "/shopping"), "of others");
        for (String wrong : new String[] {"//shop", "/shop//a", "/../shop", "//"}) {
            assertRefused(Run.of("zk", "ls", "/", "--server", member.server() + wrong), ExitStatus.USAGE,
                    "'" + wrong + "'", "such as /app");
        }
        assertDone(Run.of("zk", "ls", "/", "--server", shop + "/"), "");
        assertRefused(member.zk("delete", "/", "--recursive"), ExitStatus.USAGE, "add --all");
        assertDone(member.zk("delete", "/", "--recursive", "--all"), "");
        assertDone(member.zk("ls", "/"), "zookeeper\n");
    }
}
