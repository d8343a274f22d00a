package dev.synod.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A sidecar on loopback that puts one text into every field of every answer, or into the error for every
 * call.
 */
final class HostileSidecar implements AutoCloseable {
    private static final List<ServiceDescriptor> SERVICES = List.of(AdminServiceGrpc.getServiceDescriptor(),
            ElectionServiceGrpc.getServiceDescriptor(), LockServiceGrpc.getServiceDescriptor(),
            SessionServiceGrpc.getServiceDescriptor(), ValueServiceGrpc.getServiceDescriptor(),
            AccessServiceGrpc.getServiceDescriptor(), JobServiceGrpc.getServiceDescriptor(),
            GroupServiceGrpc.getServiceDescriptor(), OverviewServiceGrpc.getServiceDescriptor());

    private final String text;
    private final boolean refuses;
    private final Server server;
    private final AtomicLong numbers = new AtomicLong();

    HostileSidecar(String text, boolean refuses) throws IOException {
        this.text = text;
        this.refuses = refuses;
        NettyServerBuilder builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (ServiceDescriptor service : SERVICES) {
            ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> add(definition, method));
            builder.addService(definition.build());
        }
        server = builder.build().start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    private <Q, R> void add(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
        ServerCallHandler<Q, R> handler = switch (method.getType()) {
            case UNARY -> ServerCalls.asyncUnaryCall((request, answers) -> answer(method, answers));
            case SERVER_STREAMING -> ServerCalls.asyncServerStreamingCall(
                    (request, answers) -> answer(method, answers));
            default -> ServerCalls.asyncBidiStreamingCall(answers -> {
                answer(method, answers);
                return new Ignored<>();
            });
        };
        service.addMethod(method, handler);
    }

    @SuppressWarnings("unchecked") // a prototype and the messages built from it have the same class
    private <R> void answer(MethodDescriptor<?, R> method, StreamObserver<R> answers) {
        if (refuses) {
            answers.onError(Status.FAILED_PRECONDITION.withDescription(text).asRuntimeException());
            return;
        }
        Message prototype = (Message) Objects.requireNonNull(
                ((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype());
        for (int i = 0; i < forms(prototype.getDescriptorForType()); i++) {
            answers.onNext((R) filled(prototype.newBuilderForType(), i));
        }
        answers.onCompleted();
    }

    /** Fills every field of a message. Of a oneof, it fills the field at position {@code choice}. */
    private Message filled(Message.Builder message, int place) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            if (choice != null && choice.getField(place % choice.getFieldCount()) != field) {
                continue;
            }
            if (field.isRepeated()) {
                boolean simple = field.getJavaType() != FieldDescriptor.JavaType.MESSAGE;
                for (int i = 0; i < (simple ? 1 : forms(field.getMessageType())); i++) {
                    message.addRepeatedField(field, value(message, field, i));
                }
            } else {
                message.setField(field, value(message, field, 0));
            }
        }
        return message.build();
    }

    /** How many messages are needed to fill each field of every oneof. */
    private static int forms(Descriptor message) {
        return message.getRealOneofs().stream().mapToInt(OneofDescriptor::getFieldCount).max().orElse(1);
    }

    private Object value(Message.Builder message, FieldDescriptor field, int place) {
        return switch (field.getJavaType()) {
            case STRING -> field.getName().equals("next_page_token") ? "" : text;
            case BYTE_STRING -> ByteString.copyFromUtf8(text);
            case MESSAGE -> filled(message.newBuilderForField(field), place);
            case ENUM -> field.getEnumType().getValues().getLast();
            case BOOLEAN -> true;
            case INT -> 1;
            case LONG -> numbers.incrementAndGet(); // revisions increase
            case FLOAT -> 1f;
            case DOUBLE -> 1d;
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static final class Ignored<Q> implements StreamObserver<Q> {
        @Override
        public void onNext(Q request) {
            // the answer does not depend on it
        }

        @Override
        public void onError(Throwable failure) {
            // the client has disconnected
        }

        @Override
        public void onCompleted() {
            // the answer has been given
        }
    }
}
