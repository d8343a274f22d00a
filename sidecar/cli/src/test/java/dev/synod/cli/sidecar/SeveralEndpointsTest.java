package dev.synod.cli.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.Run;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ElectionServiceGrpc.ElectionServiceImplBase;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.testkit.SynodExtension;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --endpoint} takes several sidecars of one cluster. Here, only the last one is ready. */
@Tag("whole")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SeveralEndpointsTest {
    @RegisterExtension static final SynodExtension SYNOD = SynodExtension.members(1);

    private final List<Server> servers = new ArrayList<>();

    private String member() {
        return SYNOD.cluster().member(0).endpoint();
    }

    private static String nobody() {
        return "127.0.0.1:" + Run.freePort();
    }

    /** Starts a sidecar with only these services, and returns its address. */
    private String serving(BindableService... services) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        List.of(services).forEach(builder::addService);
        Server server = builder.build().start();
        servers.add(server);
        return "127.0.0.1:" + server.getPort();
    }

    private static HealthStatusManager health(ServingStatus ready) {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("ready", ready);
        return health;
    }

    @BeforeAll
    void start() {
        assertThat(Run.of("kv", "put", "a", "b", "--endpoint", member()).status()).isZero();
    }

    @AfterAll
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    private static Run run(String line, String... endpoints) {
        List<Object> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of("--endpoint", String.join(", ", endpoints)));
        return Run.of(words.toArray());
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"kv get a", "kv put c d", "lock list", "session list",
        "election watch a --count 1", "whoami", "can read a", "wait --for ready", "wait --for leader"})
    void aCommandUsesTheFirstReadyEndpoint(String line) throws IOException {
        Run run =
                run(line, nobody(), serving(health(ServingStatus.NOT_SERVING).getHealthService()), member());
        assertThat(run.status()).as(run.err()).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"kv watch a --from REVISION --count 1", "demo --rounds 1"})
    void commandsThatUseTheJavaClientAlsoFindTheReadyEndpoint(String line) {
        Run run = run(line.replace("REVISION", Run.put("a", "b", member())), nobody(), member());
        assertThat(run.status()).as(run.err()).isZero();
    }

    /** A sidecar that reports the state of an election, and then shuts down. */
    private static final class Stopping extends ElectionServiceImplBase {
        private final HealthStatusManager health;

        Stopping(HealthStatusManager health) {
            this.health = health;
        }

        @Override
        public void observeElection(
                ObserveElectionRequest request, StreamObserver<ObserveElectionResponse> answers) {
            answers.onNext(ObserveElectionResponse.newBuilder()
                    .setState(Election.newBuilder().setName("a")).build());
            health.setStatus("ready", ServingStatus.NOT_SERVING);
            answers.onError(Status.UNAVAILABLE.withDescription("the sidecar stops").asRuntimeException());
        }
    }

    private Run watchInterrupted(String options) throws IOException {
        HealthStatusManager health = health(ServingStatus.SERVING);
        return run("election watch a " + options, serving(health.getHealthService(), new Stopping(health)),
                member());
    }

    @Test
    void aWatchThatAllowsGapsContinuesAtTheNextEndpoint() throws IOException {
        Run run = watchInterrupted("--count 2 --allow-gaps");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).hasLineCount(2);
    }

    @Test
    void aWatchThatMayHaveMissedEventsFails() throws IOException {
        Run run = watchInterrupted("--count 2");
        assertThat(run.status()).as(run.err()).isEqualTo(1);
        assertThat(run.out()).hasLineCount(1);
        assertThat(run.err()).contains("may be missing", "--allow-gaps");
    }

    @Test
    void ifNoEndpointAnswersTheErrorNamesAllOfThem() {
        String first = nobody();
        String second = nobody();
        Run run = Run.of("kv", "get", "a", "--endpoint", first + "," + second);
        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains("the sidecar at " + first + " or " + second
                + " does not answer", "--endpoint").hasLineCount(1);
    }

    @Test
    void anEmptyEndpointIsRejected() {
        Run run = Run.of("kv", "get", "a", "--endpoint", member() + ",");
        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("the endpoint is ''", "separated by commas").hasLineCount(1);
    }
}
