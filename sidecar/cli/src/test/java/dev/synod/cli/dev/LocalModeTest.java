package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.port.AdminPort;
import dev.synod.cli.Main;
import dev.synod.cli.Run;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import dev.synod.client.Coordination;
import dev.synod.client.Value;
import dev.synod.paxos.Configuration;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A voter and an observer on this machine, an application beside an agent, and data that do not fit. */
@Tag("whole")
@Timeout(180)
final class LocalModeTest {
    @TempDir private Path folder = Path.of("");

    private Path file = Path.of("");
    private Path data = Path.of("");

    @BeforeEach
    void write() throws IOException {
        file = Files.writeString(folder.resolve("local.yaml"), withObservers(0));
        data = folder.resolve("data");
    }

    private static String withObservers(int count) {
        return """
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: local}
                spec: {voters: {replicas: 1}, observers: {replicas: %s}}
                """.formatted(count);
    }

    private LocalCluster started() throws Exception {
        Console console = new Console(new PrintWriter(Writer.nullWriter()), true, false);
        LocalCluster cluster = LocalCluster.of(StateFolder.kept(data), ClusterFile.read(file), console);
        cluster.start();
        return cluster;
    }

    private Run dev() {
        return Run.of("dev", "-f", file, "--keep-data", data, "--quiet");
    }

    private static void assertSaid(Run run, int status, String... parts) {
        assertThat(run.status()).as(run.err()).isEqualTo(status);
        assertThat(run.err()).startsWith("synodctl: ").hasLineCount(1).contains(parts);
    }

    @Test
    void anObserverAndAnAgentServeApplications() throws Exception {
        Files.writeString(file, withObservers(1));
        try (LocalCluster cluster = started()) {
            LocalMember voter = cluster.members().getFirst();
            LocalMember observer = cluster.members().getLast();
            Run members = Run.of("members", "--admin", observer.admin().address());
            assertThat(members.out()).as(members.err()).contains("leader").containsPattern("observer .* yes");
            String endpoint = observer.plan().endpoint();
            assertThat(Run.of("kv", "put", "a", "1", "--endpoint", endpoint, "--timeout", "20s").status())
                    .isZero();
            assertThat(Run.of("kv", "get", "a", "--endpoint", voter.plan().endpoint()).out())
                    .isEqualTo("1");

            try (var beside = new WaitingApplication(folder, observer.plan().address(), "true")) {
                assertThat(beside.endpoint()).startsWith("127.0.0.1:").isNotEqualTo(endpoint);
                Run put = beside.synodctl("kv", "put", "b", "2");
                assertThat(put.status()).as(put.err()).isZero();
            }
            assertThat(Run.of("kv", "get", "b", "--endpoint", endpoint).out()).isEqualTo("2");

            assertSaid(dev(), 73, data.toString(), "in use by another synodctl dev", "use another folder");
        }
        int taken = Plan.read(data.resolve("cluster")).members().getFirst().ports().admin();
        try (var socket = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            assertSaid(dev(), 69, "port " + socket.getLocalPort() + " of member-0 is used", "stop it");
        }
    }

    @Test
    void anotherCommandAvoidsTheUsualPortsBeforeAMemberListensOnThem() throws Exception {
        // If this process does not get them, another one has claimed them, or uses them.
        Plan starting = Plan.of(ClusterFile.read(file));

        assertThat(devInAnotherProcess()).startsWith("0:");
        Plan kept = Plan.read(data.resolve("cluster"));
        assertThat(kept.members()).extracting(member -> member.ports().api())
                .doesNotContainAnyElementsOf(
                        starting.members().stream().map(it -> it.ports().api()).toList());

        if (starting.members().getFirst().ports().api() == 7_400) {
            String usual = "7400 7401 7402 7403 7404";
            String own = kept.members().getFirst().ports().all().stream().map(String::valueOf)
                    .collect(Collectors.joining(" "));
            Files.writeString(data.resolve("cluster"),
                    Files.readString(data.resolve("cluster")).replace(own, usual));
            assertThat(devInAnotherProcess()).startsWith("69:").contains("port 7400 of member-0 is used");
        }
    }

    /** Returns the exit status and the output. */
    private String devInAnotherProcess() throws Exception {
        Process dev = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp", System.getProperty("java.class.path"), Main.class.getName(), "dev", "-f",
                file.toString(), "--keep-data", data.toString(), "--quiet", "--", "true")
                .redirectErrorStream(true).redirectOutput(folder.resolve("said").toFile()).start();
        try {
            return dev.waitFor() + ": " + Files.readString(folder.resolve("said"));
        } finally {
            dev.destroy();
        }
    }

    @Test
    void aClusterWhoseOutputCannotBeWrittenEndsWith74() {
        Run run = Run.to(Run.failing("No space left on device"), "dev", "-f", file, "--keep-data", data);
        assertSaid(run, 74, "standard output cannot be written: No space left on device");
    }

    /** Writes a value when it is asked to end. All that this takes is loaded before. */
    static final class HandingOver {
        private HandingOver() {}

        public static void main(String[] arguments) throws Exception {
            Duration patience = Duration.ofSeconds(60);
            Coordination coordination =
                    Coordination.builder().callTimeout(patience).connectTimeout(patience).connect();
            coordination.values().put("last", Value.of("none"));
            Path report = Files.writeString(Path.of(arguments[1]), "");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try {
                    long revision = coordination.values().put("last", Value.of("word"));
                    Files.writeString(report, "revision " + revision);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }));
            Files.createFile(Path.of(arguments[0]));
            Thread.currentThread().join();
        }
    }

    @Test
    void theApplicationEndsFirstAndCanStillReleaseItsLocks() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String path = System.getProperty("java.class.path");
        Path report = folder.resolve("report");
        Path up = folder.resolve("up");
        // The shell ends at once, and leaves a program that still has something to write.
        String application = "'%s' -cp '%s' '%s' '%s' '%s'; exit 0"
                .formatted(java, path, HandingOver.class.getName(), up, report);
        Path said = folder.resolve("said");
        Process dev = new ProcessBuilder(java, "-cp", path, Main.class.getName(), "dev", "-f",
                file.toString(), "--keep-data", data.toString(), "--", "sh", "-c", application)
                .redirectErrorStream(true).redirectOutput(said.toFile()).start();
        List<ProcessHandle> members;
        try {
            await().atMost(Duration.ofSeconds(150))
                    .untilAsserted(() -> assertThat(up).as(Files.readString(said)).exists());
            members = dev.children().filter(LocalModeTest::isMember).toList();
            assertThat(members).hasSize(2).allMatch(LocalModeTest::ignoresTheKeyboard);
        } finally {
            dev.destroy();
        }

        assertThat(dev.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(report).as(Files.readString(said)).content().startsWith("revision ");
        assertThat(said).content().contains("stopping: the leader hands over, and the members stop")
                .doesNotContain("Exception", "is killed");
        assertThat(members).noneMatch(ProcessHandle::isAlive);
    }

    private static boolean isMember(ProcessHandle child) {
        return child.info().command().orElse("").endsWith("java");
    }

    /** SIGINT is the second bit. */
    private static boolean ignoresTheKeyboard(ProcessHandle process) {
        try {
            String mask = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("SigIgn:")).findFirst().orElseThrow();
            return (Long.parseUnsignedLong(mask.substring(7).strip(), 16) & 2) != 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theSuggestedCommandLineIsAccepted() {
        String[] words = DevCommand.hint("127.0.0.1:7400").split(" ", 10);
        assertThat(words[0]).isEqualTo("synodctl");
        CommandLine.ParseResult run = Main.commandLine()
                .parseArgs(Arrays.copyOfRange(words, 1, words.length)).subcommand().subcommand();
        assertThat(run.matchedOptionValue("--endpoint", "")).isEqualTo("127.0.0.1:7400");
        assertThat(run.matchedPositionalValue(1, List.of())).hasSize(3);
    }

    @Test
    void aCancelledStatusRequestGetsNoAnswer() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                AdminPort port = new AdminPort(Ports.loopback(silent.getLocalPort()))) {
            Thread.currentThread().interrupt();
            assertThat(port.statusIfAny()).isNull();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void anEmptyOrForeignVolumeOfAnExistingClusterIsRefused() throws Exception {
        try (StateFolder state = StateFolder.kept(data)) {
            Plan plan = Plan.of(ClusterFile.read(file));
            state.store(plan);
            state.initialise(plan.cluster());
        }
        Path volume = data.resolve("member-0");
        assertSaid(dev(), 65, "1 of the volumes of its 1 voters are empty", "no quorum",
                "Restore the volumes", "synodctl volume recover");

        delete(volume);
        UUID stranger = new UUID(8, 8);
        UUID elsewhere = new UUID(9, 9);
        try (FileDisk disk = FileDisk.open(volume);
                Volume other = Volume.open(disk, VolumeLimits.withSegments(256 << 10))) {
            other.format(elsewhere, stranger,
                    Configuration.initial(List.of(stranger), List.of("127.0.0.1:1")), true);
        }
        assertSaid(dev(), 65, volume.toString(), "belongs to member " + stranger + " of cluster " + elsewhere,
                "not to member-0", "restore the right volume");
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
