package dev.synod.cli.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.Resolver;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The jobs of a team with few rights, in a real cluster that is restored from a backup. */
@Tag("whole")
@Timeout(180)
final class RestoredClusterTest {
    /** With {@code --once}, one time of this schedule is due, and the next one is months away. */
    private static final String RARELY = "@every 8000h";

    @TempDir private Path folder = Path.of("");

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final Halt halt = (code, message, cause) -> halts.add(message);
    private String endpoint = "";

    @AfterEach
    void noMemberHasHalted() {
        assertThat(halts).isEmpty();
    }

    private Settings settings(String name) throws Exception {
        return LoopbackMember.settings(folder.resolve(name), name, "127.0.0.1");
    }

    private Run ask(String... words) {
        return Run.of(Stream.concat(Stream.of(words[0], words[1], "--endpoint", endpoint, "--timeout", "60s"),
                Stream.of(words).skip(2)).toArray());
    }

    /** Each run appends its planned time to a file. */
    private void runOnce(int status) {
        Run run = ask("job", "run", "report", "--namespace", "billing", "--schedule", RARELY, "--once", "--",
                "sh", "-c", "echo $SYNOD_PLANNED_TIME >>" + folder.resolve("runs"));
        assertThat(run.status()).as(run.err()).isEqualTo(status);
    }

    private List<String> runs() throws Exception {
        return Files.readAllLines(folder.resolve("runs"));
    }

    @Test
    void aNewClusterRunsATimeFromBeforeItsCreationOnlyAfterATrigger() throws Exception {
        Settings settings = settings("new").with(Setting.RUN_EARLIER_TIMES, "false");
        try (LoopbackMember member = LoopbackMember.alone(settings, halt)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> member.node().status().ready());
            endpoint = member.address(Setting.LISTEN_NATIVE);

            runOnce(1);

            assertThat(folder.resolve("runs")).doesNotExist();
            Matcher advice = Pattern.compile("--for (\\S+)")
                    .matcher(ask("job", "show", "report", "--namespace", "billing").out());
            assertThat(advice.find()).isTrue();
            assertThat(ask("job", "trigger", "report", "--namespace", "billing", "--for", advice.group(1))
                    .status()).isZero();
            runOnce(0);
            assertThat(runs()).hasSize(1);

            Run later = ask("job", "run", "soon", "--schedule", "@every 2s", "--once", "--", "true");
            assertThat(later.status()).as(later.err()).isZero();
        }
    }

    @Test
    void aJobThatWasCreatedAfterTheBackupRepeatsItsTimeOnlyAfterATrigger() throws Exception {
        Path backup = folder.resolve("backup");
        try (LoopbackMember old = LoopbackMember.alone(settings("old"), halt)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> old.node().status().ready());
            endpoint = old.address(Setting.LISTEN_NATIVE);
            assertThat(ask("kv", "put", "a", "b").status()).isZero();
            Run saved = Run.of("backup", "--admin", old.address(Setting.LISTEN_ADMIN), "--file", backup);
            assertThat(saved.status()).as(saved.err()).isZero();
            runOnce(0);
        }
        String planned = Instant.parse(runs().getFirst()).toString();
        Run restore = Run.of("volume", "restore", backup, "--into", folder.resolve("new"), "--yes",
                "--address", "127.0.0.1:1");
        assertThat(restore.status()).as(restore.err()).isZero();

        Path rules = Files.writeString(folder.resolve("rules"), """
                mode names enforce
                agent:default  read,write,hold  billing/report
                """);
        try (var member = new LoopbackMember(settings("new").with(Setting.ACCESS_FILE, rules.toString()),
                halt, Resolver.SYSTEM);
                AgentNode agent = AgentNode.start(settings("agent").with(Setting.FORM, "agent")
                        .with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                        .with(Setting.NATIVE_SOCKET, folder.resolve("socket").toString()), halt)) {
            await().atMost(Duration.ofMinutes(1)).until(agent::connected);
            endpoint = "unix://" + folder.resolve("socket");

            runOnce(1);
            assertThat(runs()).hasSize(1);
            assertThat(ask("job", "show", "report", "--namespace", "billing").out())
                    .contains("missed", "before the cluster was restored", "--for " + planned);

            Run trigger = ask("job", "trigger", "report", "--namespace", "billing", "--for", planned);
            assertThat(trigger.status()).as(trigger.err()).isZero();
            runOnce(0);
            assertThat(runs()).hasSize(2).containsOnly(runs().getFirst());
        }
    }
}
