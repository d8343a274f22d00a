package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.Form;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Form.class)
class PublicCallsTest {
    private final ServedCoordinator served;

    PublicCallsTest(Form form) {
        served = new ServedCoordinator(form);
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private Received<?> watch(String service) {
        var received = new Received<HealthCheckResponse>();
        HealthGrpc.newStub(served.channel).watch(HealthCheckRequest.newBuilder().setService(service).build(),
                received);
        return received;
    }

    private Received<?> reflect(String symbol) {
        var received = new Received<ServerReflectionResponse>();
        ServerReflectionGrpc.newStub(served.channel).serverReflectionInfo(received)
                .onNext(ServerReflectionRequest.newBuilder().setFileContainingSymbol(symbol).build());
        return received;
    }

    @Test
    void aLargeRequestIsRefused() {
        String name = "x".repeat(2_000);

        assertThat(Shown.of(watch(name).error()).reason()).isEqualTo("REQUEST_TOO_LARGE");
        assertThat(Shown.of(reflect(name).error()).reason()).isEqualTo("REQUEST_TOO_LARGE");
    }

    @Test
    void eachMethodHasItsOwnLimitOfOpenCalls() {
        assertLimit(PublicCalls.REFLECTION_CALLS_MAX, () -> reflect(HealthGrpc.SERVICE_NAME));
        assertLimit(PublicCalls.HEALTH_CALLS_MAX, () -> watch("ready"));

        assertThat(HealthGrpc.newBlockingStub(served.channel).check(HealthCheckRequest.getDefaultInstance())
                .getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(served.session("a").received().any()).isNotInstanceOf(Throwable.class);
    }

    /** Leaves the method at its limit. */
    private static void assertLimit(int callsMax, Supplier<Received<?>> start) {
        List<Received<?>> open = Stream.generate(start).limit(callsMax).toList();
        open.forEach(Received::next);

        assertThat(Shown.of(start.get().error()).reason()).isEqualTo("OVERLOADED");
        open.getFirst().cancel();
        await().until(() -> !(start.get().any() instanceof Throwable));
    }
}
