package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.cli.Main;
import dev.synod.cli.Run;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member on this machine whose clients have rights of their own. */
@Tag("whole")
@Timeout(120)
final class LocalRightsTest {
    private static final String FILE = """
            apiVersion: synod.dev/v1alpha1
            kind: CoordinationCluster
            metadata: {name: shop}
            spec:
              voters: {replicas: 1}
              access:
                rules:
                - {clients: ["container:web"], verbs: [read], prefixes: [config/]}
                - {clients: ["container:worker"], verbs: [read, write], prefixes: [config/]}
                - {clients: ["agent:default"], verbs: [read], prefixes: [config/]}
              template: {spec: {containers: [{name: web}, {name: worker}]}}
            """;

    @TempDir private Path folder = Path.of("");

    @Test
    void eachClientMayDoWhatTheFileSays() throws Exception {
        Path file = Files.writeString(folder.resolve("shop.yaml"), FILE);
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
        StringWriter said = new StringWriter();
        Console console = new Console(new PrintWriter(said), true, false);
        try (LocalCluster cluster =
                LocalCluster.of(StateFolder.kept(data), ClusterFile.read(file), console)) {
            cluster.start();
            MemberPlan member = cluster.members().getFirst().plan();
            cluster.clients().say(member, console);
            Path web = data.resolve("access/containers/web").toAbsolutePath();
            Path worker = web.resolveSibling("worker");
            assertThat(said.toString()).contains(web.toString(), worker.toString());

            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                    .isEqualTo("rwx------");
            assertRefusesOtherUsers(member.address(), HealthGrpc.getCheckMethod(),
                    HealthCheckRequest.getDefaultInstance());
            assertRefusesOtherUsers(Ports.loopback(member.ports().admin()),
                    AdminServiceGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance());
            assertThat(Run.of("status", "--admin", "localhost:" + member.ports().admin()).status()).isZero();

            Run written = kv(member, "put", "config/color", "blue", "--token-file", worker);
            assertThat(written.status()).as(written.err()).isZero();
            assertThat(kv(member, "get", "config/color", "--token-file", web).out()).isEqualTo("blue");
            assertDenied(kv(member, "put", "config/color", "red", "--token-file", web),
                    "the client container:web may not write default/config/color");
            assertDenied(kv(member, "get", "config/color"),
                    "the call has no token", "SYNOD_TOKEN_FILE",
                    data.resolve("access/containers").toString());
            Run locked = Run.of("lock", "run", "jobs/a", "--endpoint", member.endpoint(), "--token-file", web,
                    "--", "true");
            assertDenied(locked, "the client container:web may not hold default/jobs/a");

            String synodctl = "'%s/bin/java' -cp '%s' %s".formatted(System.getProperty("java.home"),
                    System.getProperty("java.class.path"), Main.class.getName());
            try (var beside = new WaitingApplication(folder, member.address(),
                    synodctl + " kv get config/color --timeout 20s > " + folder.resolve("read"))) {
                assertThat(folder.resolve("read")).hasContent("blue");
                Run put = beside.synodctl("kv", "put", "config/color", "red");
                assertDenied(put, "may not write default/config/color");
                Run stranger = Run.of("kv", "get", "config/color", "--endpoint", beside.endpoint());
                assertThat(stranger.status()).as(stranger.err()).isEqualTo(77);
            }
        }

        Path seen = folder.resolve("seen");
        Run command = Run.of("dev", "-f", file, "--keep-data", data, "--quiet", "--as", "container:web", "--",
                "sh", "-c", "echo $SYNOD_ENDPOINT $SYNOD_TOKEN_FILE > " + seen);
        assertThat(command.status()).as(command.err()).isZero();
        MemberPlan member = Objects.requireNonNull(Plan.read(data.resolve("cluster"))).members().getFirst();
        assertThat(seen).hasContent(member.endpoint() + " " + data.resolve("access/containers/web"));
    }

    /** Another user can send no secret, or a wrong one. */
    private static <Q, R> void assertRefusesOtherUsers(String address, MethodDescriptor<Q, R> method,
            Q request) {
        Metadata guess = new Metadata();
        guess.put(Metadata.Key.of("synod-owner-secret", Metadata.ASCII_STRING_MARSHALLER), "a".repeat(43));
        for (Metadata headers : List.of(new Metadata(), guess)) {
            ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                    .intercept(MetadataUtils.newAttachHeadersInterceptor(headers)).build();
            try {
                assertThatThrownBy(
                        () -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request))
                        .hasMessageContainingAll("PERMISSION_DENIED", "only the user who started");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static Run kv(MemberPlan member, Object... arguments) {
        Object[] all = new Object[arguments.length + 5];
        all[0] = "kv";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[arguments.length + 1] = "--endpoint";
        all[arguments.length + 2] = member.endpoint();
        all[arguments.length + 3] = "--timeout";
        all[arguments.length + 4] = "20s";
        return Run.of(all);
    }

    private static void assertDenied(Run run, String... parts) {
        assertThat(run.status()).as(run.err()).isEqualTo(77);
        assertThat(run.err()).hasLineCount(1).contains(parts);
    }
}
