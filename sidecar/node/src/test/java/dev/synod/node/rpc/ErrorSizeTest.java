package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Errors travel in trailers. A client that gets more than 8 KiB of them fails the call with INTERNAL, and may
 * close its connection with all sessions. So no error may repeat a long text of the request.
 */
class ErrorSizeTest {
    /** Trailers escape the characters of the shorter texts, which makes them several times as long. */
    private static final List<String> TEXTS =
            List.of("x".repeat(20_000), "\1".repeat(256), "語".repeat(256), "%".repeat(1_000));
    private static final int DEPTH_MAX = 4;

    @ParameterizedTest
    @EnumSource(Form.class)
    void noTextInAnyFieldOfAnyMethodMakesAnErrorTooLargeForTheClient(Form form) {
        List<String> errors = new ArrayList<>();
        try (var served = new ServedCoordinator(form)) {
            served.api.services().stream().flatMap(service -> service.getMethods().stream())
                    .forEach(method -> errors.addAll(errorsOf(served, method.getMethodDescriptor())));
            assertThat(served.defects()).isEmpty();
        }

        assertThat(errors).hasSizeGreaterThan(300).noneMatch(error -> error.startsWith("INTERNAL"))
                .noneMatch(error -> error.startsWith("UNAVAILABLE"));
    }

    private static List<String> errorsOf(ServedCoordinator served, MethodDescriptor<?, ?> method) {
        Descriptor type = ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor()
                .getInputType();
        var anyMessage = ProtoUtils.<Message>marshaller(Empty.getDefaultInstance());
        var untyped = method.toBuilder(anyMessage, anyMessage).build();
        List<String> errors = new ArrayList<>();
        for (String text : TEXTS) {
            for (Message request : withOneField(type, text, DEPTH_MAX).toList()) {
                var received = new Received<Message>();
                ClientCalls.asyncServerStreamingCall(served.channel.newCall(untyped, CallOptions.DEFAULT),
                        request, received);
                if (received.any() instanceof Throwable error) {
                    errors.add("%s %s %s, %s characters".formatted(Status.fromThrowable(error).getCode(),
                            method.getBareMethodName(), request.getAllFields().keySet(), text.length()));
                }
                received.cancel();
            }
        }
        return errors;
    }

    /** A message for each string field of {@code type} and of its parts, with the text in that field. */
    private static Stream<Message> withOneField(Descriptor type, String text, int depth) {
        return type.getFields().stream()
                .flatMap(field -> values(field, text, depth).map(value -> DynamicMessage
                        .newBuilder(type).setField(field, field.isRepeated() ? List.of(value) : value)
                        .build()));
    }

    private static Stream<?> values(FieldDescriptor field, String text, int depth) {
        return switch (field.getJavaType()) {
            case STRING -> Stream.of(text);
            case MESSAGE ->
                    depth > 1 ? withOneField(field.getMessageType(), text, depth - 1) : Stream.empty();
            default -> Stream.empty();
        };
    }
}
