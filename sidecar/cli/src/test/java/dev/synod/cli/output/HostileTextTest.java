package dev.synod.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.output.Output;
import dev.synod.cli.Main;
import dev.synod.cli.Run;
import dev.synod.repository.Repository;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/** Text from a server or another client cannot control the terminal, in names, values or messages. */
@Timeout(60)
@Tag("slow")
final class HostileTextTest {
    /**
     * Clears the screen with 7-bit and 8-bit sequences, overwrites the line, changes the text direction, and
     * begins new lines.
     */
    private static final String HOSTILE =
            "evil\033[2J\u009B2J\rdone\b\u007F\u202E\u2066\u200F\u2028\u2029\u0085\u061C\nroot grüße";
    private static final Pattern STEERS =
            Pattern.compile("[\\p{Cc}\\u2028\\u2029\u061C\u200F\u202E\u2066&&[^\\n\\t]]");

    /** Commands that print the answers of a server. */
    static final List<String> ASKING = List.of("lock list", "lock show a",
            "lock watch a --count 5 --allow-gaps", "election list", "election show a",
            "election watch a --count 5 --allow-gaps",
            "election transfer a --to b", "election resign a", "lock break a --reason b",
            "kv get a --prefix", "kv get a --keys-only", "kv put a b", "kv delete a",
            "kv txn --get a",
            "kv watch a --count 2", "session list", "whoami", "can read a",
            "session close 1", "status", "members", "upgrade",
            "upgrade --finish", "wait --for leader", "backup -f -", "job list", "job show a",
            "job delete a", "job trigger a", "job pause a", "job resume a", "job stop a",
            "job prune --idle 1h", "group list", "group show a", "group pause a", "group resume a",
            "group retry a");

    /** Commands that need a session, which this server does not support: they print its error. */
    private static final List<String> HOLDING =
            List.of("lock run a -- true", "election run a -- true",
                    "demo --rounds 1", "job run a --schedule @daily --zone UTC -- true",
                    "group run a --shards 2 -- true");

    static final List<String> REFUSED = Stream.concat(ASKING.stream(), HOLDING.stream()).toList();

    /**
     * Commands that do not call this server, but read files, start members, ask for nodes, or print no names.
     * They print in the same way.
     */
    private static final Set<String> OTHERS = Set.of("completion", "dev", "inject", "quickstart",
            "volume inspect", "volume recover", "volume restore", "volume verify", "zk ls", "zk get",
            "zk stat", "zk acl", "zk create", "zk set", "zk delete", "zookeeper import",
            "zookeeper export", "zookeeper set-acl", "zk list", "ui", "overview-feed");

    private static final Set<String> ADMINISTRATION = Set.of("status", "members", "upgrade", "backup");

    /** The output on a terminal, from standard output and standard error. */
    private static String shown(HostileSidecar sidecar, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        boolean administers = ADMINISTRATION.contains(words.getFirst());
        words.addAll(words.contains("--") ? words.indexOf("--") : words.size(),
                List.of(administers ? "--admin" : "--endpoint", sidecar.address()));
        Run run = Run.to(new Output(out, StandardCharsets.UTF_8, true), words.toArray());
        return out.toString(StandardCharsets.UTF_8) + run.err();
    }

    @ParameterizedTest
    @FieldSource("ASKING")
    void anAnswerCannotControlTheTerminal(String line) throws IOException {
        try (HostileSidecar sidecar = new HostileSidecar(HOSTILE, false)) {
            assertThat(shown(sidecar, line)).doesNotContainPattern(STEERS).doesNotContainPattern("(?m)^root");
        }
    }

    @ParameterizedTest
    @FieldSource("REFUSED")
    void anErrorCannotControlTheTerminal(String line) throws IOException {
        try (HostileSidecar sidecar = new HostileSidecar(HOSTILE, true)) {
            assertThat(shown(sidecar, line)).doesNotContainPattern(STEERS).doesNotContainPattern("(?m)^root");
        }
    }

    @Test
    void aSingleValueKeepsItsLinesOnATerminalAndEveryByteElsewhere() throws IOException {
        try (HostileSidecar sidecar = new HostileSidecar(HOSTILE, false)) {
            assertThat(shown(sidecar, "kv get a")).doesNotContainPattern(STEERS).endsWith("\nroot grüße\n");
            assertThat(Run.of("kv", "get", "a", "--endpoint", sidecar.address()).out()).isEqualTo(HOSTILE);
        }
    }

    @Test
    void theSettingsAndRunsOfAJobCannotControlTheTerminal() throws IOException {
        try (HostileSidecar sidecar = new HostileSidecar(HOSTILE, false)) {
            assertThat(Run.of("job", "show", HOSTILE, "--endpoint", sidecar.address()).out())
                    .contains("PLANNED").doesNotContainPattern(STEERS).doesNotContainPattern("(?m)^root");
        }
    }

    @Test
    void aServerWithoutTheServiceIsReportedAsUnavailable() throws Exception {
        Server bare = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).build().start();
        try {
            for (String line : List.of("group list E", "group show a E", "group run a E -- true",
                    "group run a --shards 2 E -- true", "job pause a E",
                    "job run a --schedule @daily E -- true")) {
                Run run = Run.of((Object[]) line
                        .replace("E", "--endpoint=127.0.0.1:" + bare.getPort()).split(" ", -1));
                assertThat(run.status()).as(line).isEqualTo(69);
                assertThat(run.err()).as(line).contains("does not support this request");
            }
        } finally {
            bare.shutdownNow();
        }
    }

    /** A command that used System.out directly would not replace control characters. */
    @Test
    void onlyTheClassesOutputAndConsolePrint() throws IOException {
        Path sidecar = Repository.path("sidecar");
        Pattern prints = Pattern.compile("getOut\\(\\)|getErr\\(\\)|System\\.(out|err)|printStackTrace");
        try (Stream<Path> cli = Files.walk(sidecar.resolve("cli/src/main/java"));
                Stream<Path> admin = Files.walk(sidecar.resolve("admin/src/main/java"))) {
            List<String> printing = new ArrayList<>();
            for (Path file : Stream.concat(cli, admin).filter(Files::isRegularFile).toList()) {
                if (prints.matcher(Files.readString(file)).find()) {
                    printing.add(file.getFileName().toString());
                }
            }
            assertThat(printing).containsExactlyInAnyOrder("Main.java", "Console.java", "Notices.java",
                    "Output.java", "OutputOption.java");
        }
    }

    @Test
    void everyCommandIsTested() {
        Set<String> tried = new TreeSet<>(OTHERS);
        CommandLine synodctl = Main.commandLine();
        for (String line : REFUSED) {
            CommandLine.ParseResult parsed = synodctl.parseArgs(line.split(" "));
            tried.add(name(parsed.asCommandLineList().getLast()));
        }
        assertThat(tried).containsAll(runnable(synodctl));
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName().replaceFirst("synodctl ?", "");
    }

    private static List<String> runnable(CommandLine line) {
        List<String> names = new ArrayList<>();
        for (CommandLine below : line.getSubcommands().values()) {
            if (below.getSubcommands().isEmpty()
                    || !below.getCommandSpec().positionalParameters().isEmpty()) {
                names.add(name(below));
            }
            names.addAll(runnable(below));
        }
        return names;
    }
}
