package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@ParameterizedClass
@EnumSource(Form.class)
final class ReadableRequestsTest {
    private final ServedCoordinator served;

    ReadableRequestsTest(Form form) {
        served = new ServedCoordinator(form);
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    /** Passes bytes on unchanged. */
    private static final Marshaller<byte[]> RAW = new Marshaller<>() {
        @Override
        public InputStream stream(byte[] bytes) {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public byte[] parse(InputStream bytes) {
            return new byte[0];
        }
    };

    private Shown junk(MethodDescriptor<?, ?> method) {
        MethodDescriptor<byte[], byte[]> raw = method.toBuilder(RAW, RAW).build();
        var received = new Received<byte[]>();
        var requests = ClientCalls.asyncBidiStreamingCall(
                served.channel.newCall(raw, CallOptions.DEFAULT), received);
        requests.onNext(new byte[] {(byte) 0xff, (byte) 0xff});
        requests.onCompleted();
        return Shown.of(received.error());
    }

    @Test
    void aMalformedRequestIsRefusedWithAReason() {
        for (MethodDescriptor<?, ?> method : List.of(ValueServiceGrpc.getPutValueMethod(),
                ValueServiceGrpc.getWatchValuesMethod(), SessionServiceGrpc.getAttachSessionMethod())) {
            Shown shown = junk(method);
            assertThat(shown.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(shown.reason()).isEqualTo("MALFORMED");
            assertThat(shown.text()).contains(method.getFullMethodName());
        }
    }
}
