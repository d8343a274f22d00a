package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.AttachedSession;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member must serve whatever clients send: each kind of request, with content that is nearly valid. */
@Tag("whole")
@Timeout(120)
final class UnusualRequestsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int REQUESTS = Integer.getInteger("requests", 500);
    private static final int AT_ONCE = 32;
    private static final List<ServiceDescriptor> SERVICES = List.of(SessionServiceGrpc.getServiceDescriptor(),
            LockServiceGrpc.getServiceDescriptor(), ElectionServiceGrpc.getServiceDescriptor(),
            ValueServiceGrpc.getServiceDescriptor(), AccessServiceGrpc.getServiceDescriptor(),
            OverviewServiceGrpc.getServiceDescriptor(), HoldServiceGrpc.getServiceDescriptor());
    private static final Marshaller<byte[]> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    @TempDir Path folder;
    private final Random random = new Random(SEED);
    private final List<Long> sessions = new ArrayList<>();
    private final Semaphore open = new Semaphore(AT_ONCE);
    private final ConcurrentLinkedQueue<String> defects = new ConcurrentLinkedQueue<>();
    private WholeMember member;
    private UnusualMessages messages;
    /** The connection of the sessions that requests name. */
    private ManagedChannel owners;

    @BeforeEach
    void start() throws StartException {
        member = new WholeMember(folder);
        owners = connect(member.node.ports().ofNative());
        messages = new UnusualMessages(random, sessions, List.of(
                String.valueOf(member.node.status().self()), String.valueOf(member.node.status().cluster())));
    }

    private static ManagedChannel connect(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    @AfterEach
    void close() {
        owners.shutdownNow();
        member.close();
    }

    @Test
    void aMemberServesAfterUnusualRequests() throws Exception {
        send(member.channel, SERVICES);
        assertServes(member.channel);
    }

    @Test
    void aMemberServesAfterUnusualRequestsOfOneStream() throws Exception {
        send(member.channel, List.of(CallServiceGrpc.getServiceDescriptor()));
        assertServes(member.channel);
    }

    @Test
    void anAgentAndItsMemberServeAfterUnusualRequests() throws Exception {
        try (AgentNode agent = member.agent()) {
            ManagedChannel channel = connect(agent.ports().ofNative());
            send(channel, SERVICES);
            assertServes(channel);
            channel.shutdownNow();
        }
    }

    @Test
    void aMemberServesAfterUnusualAdministration() throws Exception {
        ManagedChannel channel = connect(member.node.ports().ofAdmin());
        send(channel, List.of(AdminServiceGrpc.getServiceDescriptor()));
        channel.shutdownNow();
        assertServes(member.channel);
    }

    @Test
    void aMemberStopsNormallyWhileRequestsArrive() throws Exception {
        sessions.add(WholeMember.session(owners).id());
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        for (int i = 0; i < REQUESTS / 4; i++) {
            if (i == REQUESTS / 8) {
                stopped = CompletableFuture.runAsync(member.node::close);
            }
            send(member.channel, anyOf(SERVICES));
        }
        stopped.get(60, TimeUnit.SECONDS);
        assertThat(open.tryAcquire(AT_ONCE, 60, TimeUnit.SECONDS)).as("all calls end").isTrue();
        assertThat(defects).as("seed %s", SEED).isEmpty();
    }

    @Test
    void aMemberServesAfterUnusualRequestsInJson() throws Exception {
        AttachedSession session = WholeMember.session(owners);
        sessions.add(session.id());
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < REQUESTS / 10; i++) {
                io.grpc.MethodDescriptor<?, ?> method = anyOf(SERVICES);
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:%s/v1/%s".formatted(
                        member.node.ports().ofHttp(), shortName(method))))
                        .timeout(java.time.Duration.ofSeconds(20))
                        .POST(BodyPublishers.ofString(json(schema(method)))).build();
                var answer = http.sendAsync(request, BodyHandlers.ofString());
                if (shortName(method).endsWith("/AcquireLock")) {
                    answer.cancel(true); // it may wait forever
                } else {
                    assertThat(answer.join().statusCode()).as(answer.join().body()).isNotEqualTo(500);
                }
            }
        }
        assertServes(member.channel);
    }

    /** A request in JSON, in which one character may be replaced. */
    private String json(MethodDescriptor schema) {
        String json;
        try {
            json = JsonFormat.printer().print(messages.message(schema.getInputType(), 0));
        } catch (IOException | IllegalArgumentException e) {
            json = "{\"name\":\"a\",\"ttl\":\"9223372036854775807.999999999s\"}"; // it has no form in JSON
        }
        int at = random.nextInt(json.length());
        return random.nextBoolean()
                ? json
                : json.substring(0, at)
                        + List.of("\\ud800", "\0", "[", "9", "1e9", "\"").get(random.nextInt(6))
                        + json.substring(at + 1);
    }

    private io.grpc.MethodDescriptor<?, ?> anyOf(List<ServiceDescriptor> services) {
        var methods = List.copyOf(services.get(random.nextInt(services.size())).getMethods());
        return methods.get(random.nextInt(methods.size()));
    }

    private static MethodDescriptor schema(io.grpc.MethodDescriptor<?, ?> method) {
        var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
        return schema.getMethodDescriptor();
    }

    /** Such as {@code LockService/AcquireLock}. */
    private static String shortName(io.grpc.MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().substring(method.getFullMethodName().lastIndexOf('.') + 1);
    }

    private void assertServes(ManagedChannel channel) {
        owners.shutdownNow();
        await().atMost(Cluster.PATIENCE).until(() -> member.node.api().status().join().calls() == 0);
        assertThat(defects).as("seed %s", SEED).isEmpty();
        var values = ValueServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        ByteString value = ByteString.copyFromUtf8("served");
        values.putValue(PutValueRequest.newBuilder().setKey("after").setValue(value).build());
        assertThat(values.getValue(GetValueRequest.newBuilder().setKey("after").build())
                .getValue().getValue()).isEqualTo(value);
    }

    private void send(ManagedChannel channel, List<ServiceDescriptor> services) throws Exception {
        for (int i = 0; i < REQUESTS && defects.isEmpty(); i++) {
            if (i % 200 == 0) {
                sessions.clear();
                owners.shutdownNow();
                owners = connect(member.node.ports().ofNative());
                for (int j = 0; j < 4; j++) {
                    AttachedSession session = WholeMember.session(owners);
                    sessions.add(session.id());
                    if (j == 0) {
                        sessions.add(session.created().getSessionNumber());
                    }
                }
            }
            send(channel, anyOf(services));
        }
        assertThat(open.tryAcquire(AT_ONCE, 60, TimeUnit.SECONDS)).as("all calls end").isTrue();
    }

    private void send(ManagedChannel channel, io.grpc.MethodDescriptor<?, ?> method) throws Exception {
        assertThat(open.tryAcquire(60, TimeUnit.SECONDS)).as("calls end").isTrue();
        MethodDescriptor schema = schema(method);
        int count = method.getType().clientSendsOneMessage() ? 1 : random.nextInt(5);
        List<byte[]> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            requests.add(shortName(method).startsWith("CallService/")
                    ? streamed()
                    : messages.bytes(schema.getInputType()));
        }
        ClientCall<byte[], byte[]> call = channel.newCall(method.toBuilder(BYTES, BYTES).build(),
                CallOptions.DEFAULT.withDeadlineAfter(random.nextInt(1, 300), TimeUnit.MILLISECONDS));
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.INTERNAL || status.getCode() == Status.Code.UNKNOWN) {
                    defects.add(schema.getFullName() + ": " + status + " " + shown(schema, requests));
                }
                open.release();
            }
        }, new Metadata());
        call.request(100);
        requests.forEach(call::sendMessage);
        if (random.nextInt(8) == 0) {
            call.cancel("the client has changed its mind", null);
        } else if (method.getType().clientSendsOneMessage() || random.nextBoolean()) {
            call.halfClose();
        }
    }

    private static String shown(MethodDescriptor schema, List<byte[]> requests) {
        StringBuilder text = new StringBuilder();
        for (byte[] request : requests) {
            try {
                String one = DynamicMessage.parseFrom(schema.getInputType(), request)
                        .toString();
                text.append(one, 0, Math.min(one.length(), 2_000)).append('\n');
            } catch (IOException e) {
                text.append(e.getMessage());
            }
        }
        return text.toString();
    }

    /** A call to any method, in a message of a stream of calls. */
    private byte[] streamed() {
        io.grpc.MethodDescriptor<?, ?> method = anyOf(SERVICES);
        var message = ExchangeCallsRequest.newBuilder().setCallId(random.nextInt(-2, 3))
                .setMethod(random.nextInt(8) == 0 ? "" : shortName(method))
                .setRequest(ByteString.copyFrom(messages.bytes(schema(method).getInputType())));
        if (random.nextBoolean()) {
            message.setTimeout(duration());
        }
        return message.build().toByteArray();
    }

    private Duration duration() {
        try {
            return Duration.parseFrom(messages.message(Duration.getDescriptor(), 0).toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
