package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HeldRequestsTest {
    /** So small that none of them waits for a turn. */
    private static final PutValueRequest REQUEST =
            PutValueRequest.newBuilder().setKey("a").setValue(ByteString.copyFrom(new byte[16_000])).build();

    @ParameterizedTest
    @EnumSource(Form.class)
    void requestsAreRefusedWhileTooManyWaitAndAcceptedAfterwards(Form form) {
        try (var served = new ServedCoordinator(form)) {
            served.coordinator.fallSilent();
            int fitting = CallLimits.DEFAULT.heldBytesMax() / REQUEST.getSerializedSize();
            List<Received<?>> calls =
                    Stream.<Received<?>>generate(() -> put(served)).limit(fitting + 1).toList();

            List<Object> ended = await().until(
                    () -> calls.stream().map(Received::arrived).filter(Objects::nonNull).toList(),
                    arrived -> !arrived.isEmpty());
            assertThat(ended).map(error -> Shown.of((Throwable) error).reason())
                    .containsExactly("OVERLOADED");

            calls.forEach(Received::cancel);
            served.coordinator.speakAgain();
            await().until(() -> put(served).any() instanceof PutValueResponse);
            assertThat(served.defects()).isEmpty();
        }
    }

    private static Received<?> put(ServedCoordinator served) {
        var received = new Received<PutValueResponse>();
        ValueServiceGrpc.newStub(served.channel).putValue(REQUEST, received);
        return received;
    }
}
