package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.v1.ActivateRequest;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.InitialState;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Phase;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.testing.PortBlock;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program as a separate process. */
@Tag("whole")
@Timeout(180)
final class ProgramTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir Path folder;

    private final List<Process> processes = new ArrayList<>();
    private final PortBlock block = PortBlock.reserve();

    ProgramTest() throws IOException {}

    @AfterEach
    void endAll() {
        processes.forEach(Process::destroyForcibly);
        block.close();
    }

    private int port(int index) {
        return block.ports().get(index);
    }

    private Process start(String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-Xmx120m", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"),
                Main.class.getName(),
                "--insecure-peers",
                "--volume", folder.resolve("volume").toString(),
                "--listen-native", "127.0.0.1:" + port(0),
                "--listen-peers", "127.0.0.1:" + port(1),
                "--listen-admin", "127.0.0.1:" + port(2),
                "--listen-probes", "127.0.0.1:" + port(3),
                "--listen-http", "127.0.0.1:" + port(4)));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(folder.resolve("log-" + processes.size()).toFile()).start();
        processes.add(process);
        return process;
    }

    private Node startInThisJvm() throws StartException {
        return Node.start(Cluster.settings(folder.resolve("volume"), "m"), (code, message, cause) -> {});
    }

    private String log(int process) throws IOException {
        return Files.readString(folder.resolve("log-" + process));
    }

    private int probe(String path) throws InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(3) + path)).build();
            return client.send(request, BodyHandlers.ofString()).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    private void awaitProbe(String path) {
        await().atMost(PATIENCE).until(() -> probe(path) == 200);
    }

    private void assertRefused(Process process, ExitCode code, String... said) throws Exception {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String log = log(processes.indexOf(process));
        assertThat(process.exitValue()).as(log).isEqualTo(code.status());
        assertThat(log).doesNotContain("\tat ");
        assertThat(log.lines()).last().asString().startsWith("synod: ").contains(said);
    }

    @Test
    void aMemberIsFormattedServesAndExitsWithStatusZeroWhenStopped() throws Exception {
        Process process = start();
        awaitProbe("/healthz/started");
        assertThat(probe("/healthz/live")).isEqualTo(200);
        assertThat(probe("/healthz/ready")).isEqualTo(503);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port(2)).usePlaintext().build();
        var admin = AdminServiceGrpc.newBlockingStub(channel);
        String cluster = UUID.randomUUID().toString();
        String member = UUID.randomUUID().toString();
        admin.format(FormatRequest.newBuilder().setClusterId(cluster).setMemberId(member)
                .addVoters(InitialMember.newBuilder().setMemberId(member)
                        .setAddress("127.0.0.1:" + port(1)))
                .setInitialState(InitialState.newBuilder().setLevel(1).setRevision(1)).build());
        admin.activate(ActivateRequest.newBuilder().setClusterId(cluster).build());
        awaitProbe("/healthz/ready");
        MemberStatus status = admin.getStatus(GetStatusRequest.getDefaultInstance()).getStatus();
        assertThat(status.getPhase()).isEqualTo(Phase.PHASE_RUNNING);
        assertThat(status.getLeader()).isEqualTo(member);
        assertThat(probe("/metrics")).isEqualTo(200);
        channel.shutdownNow();
        process.destroy();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(log(0)).isZero();
        assertThat(log(0)).contains("level=info").doesNotContain("level=error");
    }

    @Test
    void aSecondProcessOnTheSameVolumeIsRefused() throws Exception {
        try (Node _ = startInThisJvm()) {
            assertRefused(start(), ExitCode.FOLDER_REFUSED, "is in use by process");
        }
    }

    @Test
    void aFolderWithOtherFilesIsRefused() throws Exception {
        Files.createDirectories(folder.resolve("volume"));
        Files.writeString(folder.resolve("volume").resolve("thesis.txt"), "mine");
        assertThatThrownBy(this::startInThisJvm).hasMessageContainingAll("thesis.txt", "name an empty folder")
                .isInstanceOfSatisfying(StartException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(ExitCode.FOLDER_REFUSED));
    }

    @Test
    void aVolumeThatLostItsIdentityIsRefused() throws Exception {
        Files.createDirectories(folder.resolve("volume"));
        Files.writeString(folder.resolve("volume").resolve("0000000000000001.wal"), "?");
        assertRefused(start(), ExitCode.DAMAGED, "identity file is missing", "new UUID");
    }

    @Test
    void aPortInUseIsNamedWithWhatToDo() throws Exception {
        try (var taken = new ServerSocket(port(2), 1, InetAddress.getLoopbackAddress())) {
            assertRefused(start(), ExitCode.UNAVAILABLE, String.valueOf(taken.getLocalPort()),
                    "--listen-admin", "already in use", "ss -ltnp");
        }
    }

    @Test
    void anInvalidSettingIsReportedWithoutAStackTrace() throws Exception {
        assertRefused(start("--heartbeat", "never"), ExitCode.USAGE, "--heartbeat", "never", "10ms");
    }

    @Test
    void tokensAndRulesWithoutEffectAreInTheLog() throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("tokens"));
        Files.writeString(tokens.resolve("app"), "secret");
        Files.writeString(tokens.resolve("web"), "secret\n");
        Files.writeString(tokens.resolve("cron"), "two\nlines");
        Path rules = Files.writeString(folder.resolve("rules"), "user:nobody-has-this-name read default/");
        start("--client-tokens", tokens.toString(), "--access-file", rules.toString());
        awaitProbe("/healthz/started");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(log(0)).contains(
                "cron cannot be read or is not one line",
                "app and web have the same token, so both have the rights of web",
                "line 1: this machine has no user:nobody-has-this-name").doesNotContain("secret"));
    }

    @Test
    void anAgentThatCanUseNoMemberSaysWhy() throws Exception {
        String member = "127.0.0.1:" + port(5);
        start("--form", "agent", "--members", member);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(log(0)).contains(
                "this agent reaches no member", member, "the connection was refused"));
    }

    @Test
    void helpAndVersionNeedNothingElse() throws Exception {
        Process help = start("--help");
        assertThat(help.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(help.exitValue()).isZero();
        assertThat(log(0)).contains("--election-timeout");
        Process version = start("--version");
        assertThat(version.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(log(1)).startsWith("synod ").doesNotContain("${");
    }
}
