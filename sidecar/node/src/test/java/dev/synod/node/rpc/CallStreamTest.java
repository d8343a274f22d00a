package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.node.Form;
import dev.synod.node.access.Access;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.DefaultEventLoop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Form.class)
class CallStreamTest {
    private static final int LARGE = 600_000;

    private final Form form;
    private ServedCoordinator served;
    private final Received<ExchangeCallsResponse> responses = new Received<>();

    CallStreamTest(Form form) {
        this.form = form;
        served = new ServedCoordinator(form);
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private StreamObserver<ExchangeCallsRequest> open() {
        return CallServiceGrpc.newStub(served.channel).exchangeCalls(responses);
    }

    private static ExchangeCallsRequest call(long id, String method, Message request) {
        return ExchangeCallsRequest.newBuilder().setCallId(id).setMethod(method)
                .setRequest(request.toByteString()).build();
    }

    private static AcquireLockRequest waitFor(AttachedSession session, String name) {
        return AcquireLockRequest.newBuilder().setSessionId(session.id()).setName(name).setOwnerId("worker")
                .setWaitForever(Empty.getDefaultInstance()).build();
    }

    private static Shown error(ExchangeCallsResponse response) throws InvalidProtocolBufferException {
        return Shown.of(StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.parseFrom(response.getError())));
    }

    private int openCalls() throws Exception {
        return served.loop().submit(served.sidecar::status).get().get().calls();
    }

    private int queue(String lock) {
        return served.coordinator.look(state -> state.lock("default/" + lock).queue().size());
    }

    @Test
    void acquiresAndReleasesALock() throws Exception {
        AttachedSession session = served.session("a");
        var requests = open();

        requests.onNext(call(7, "LockService/AcquireLock", waitFor(session, "orders")));
        ExchangeCallsResponse granted = responses.next();
        long token = AcquireLockResponse.parseFrom(granted.getResponse()).getFencingToken();
        requests.onNext(call(8, "LockService/ReleaseLock", ReleaseLockRequest.newBuilder()
                .setSessionId(session.id()).setName("orders").setOwnerId("worker").setFencingToken(token)
                .build()));

        assertThat(granted.getCallId()).isEqualTo(7);
        assertThat(responses.next().getCallId()).isEqualTo(8);
        int holders = served.coordinator.look(state -> state.lock("default/orders").holders().size());
        assertThat(holders).isZero();
        requests.onCompleted();
        responses.end();
    }

    @Test
    void aCallThatWaitsDoesNotDelayTheNextOne() {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();

        requests.onNext(call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")));
        requests.onNext(call(3, "LockService/AcquireLock", waitFor(served.session("c"), "invoices")));

        assertThat(responses.next().getCallId()).isEqualTo(3);
    }

    @Test
    void aCancelledCallLeavesTheQueue() {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();
        requests.onNext(call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")));
        await().until(() -> queue("orders") == 1);

        requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(2).build());

        await().until(() -> queue("orders") == 0);
        assertThat(responses.arrived()).isNull();
    }

    @Test
    void theEndOfTheStreamCancelsItsCalls() {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();
        requests.onNext(call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")));
        await().until(() -> queue("orders") == 1);

        responses.cancel();

        await().until(() -> queue("orders") == 0);
    }

    /** The client repeats the call when the sidecar has restarted, or at another one. */
    @Test
    void aWaitingCallKeepsItsPlaceWhenTheSidecarStops() throws Exception {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();
        requests.onNext(call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")));
        await().until(() -> queue("orders") == 1);

        served.loop().submit(served.sidecar.common()::ending).sync();

        Shown ended = error(responses.next());
        assertThat(ended.code()).isEqualTo(Status.Code.UNAVAILABLE);
        int before = openCalls();
        responses.cancel();
        await().until(() -> openCalls() < before);
        assertThat(queue("orders")).isEqualTo(1);
    }

    /** Repeated, because a busy machine may notice the end of the wait only after that of the call. */
    @Test
    void aCallEndsAtItsTimeout() {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();
        ExchangeCallsRequest waits =
                call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")).toBuilder()
                        .setTimeout(Duration.newBuilder().setNanos(200_000_000)).build();

        await().until(() -> {
            requests.onNext(waits);
            Shown ended = error(responses.next());
            assertThat(ended.code()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            return ended.reason().equals("LOCK_WAIT_TIMEOUT");
        });
    }

    @Test
    void aCallWithTheLongestTimeoutWaits() throws Exception {
        var requests = open();
        AttachedSession holder = served.session("a");
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(holder, "orders")));
        long token = AcquireLockResponse.parseFrom(responses.next().getResponse()).getFencingToken();
        requests.onNext(call(2, "LockService/AcquireLock", waitFor(served.session("b"), "orders")).toBuilder()
                .setTimeout(Durations.MAX_VALUE).build());
        await().until(() -> queue("orders") == 1);

        requests.onNext(call(3, "LockService/ReleaseLock", ReleaseLockRequest.newBuilder()
                .setSessionId(holder.id()).setName("orders").setOwnerId("worker").setFencingToken(token)
                .build()));

        assertThat(List.of(responses.next(), responses.next())).allMatch(ExchangeCallsResponse::hasResponse);
    }

    @Test
    void anErrorHasTheSameDetailsAsThatOfAGrpcCall() throws Exception {
        var requests = open();

        requests.onNext(call(1, "ValueService/GetValue", GetValueRequest.getDefaultInstance()));
        assertThat(error(responses.next())).isEqualTo(
                Shown.of(() -> served.values().getValue(GetValueRequest.getDefaultInstance())));

        requests.onNext(call(2, "ValueService/WatchValues", GetValueRequest.getDefaultInstance()));
        assertThat(error(responses.next()).code()).isEqualTo(Status.Code.UNIMPLEMENTED);

        requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(3).setMethod("ValueService/GetValue")
                .setRequest(ByteString.copyFromUtf8("no message")).build());
        assertThat(error(responses.next()).code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void theErrorForAnUnknownMethodRepeatsOnlyTheBeginningOfALongName() throws Exception {
        open().onNext(call(1, "x".repeat(100_000), Empty.getDefaultInstance()));

        assertThat(com.google.rpc.Status.parseFrom(responses.next().getError()).getMessage())
                .startsWith("there is no unary method xxx")
                .endsWith("use a name such as LockService/AcquireLock")
                .hasSizeLessThan(300);
    }

    @Test
    void aNumberThatIsInUseEndsTheStream() {
        var requests = open();
        requests.onNext(call(1, "LockService/AcquireLock", waitFor(served.session("a"), "orders")));
        responses.next();
        AttachedSession other = served.session("b");
        requests.onNext(call(2, "LockService/AcquireLock", waitFor(other, "orders")));

        requests.onNext(call(2, "LockService/AcquireLock", waitFor(other, "orders")));

        assertThat(Shown.of(responses.error()).code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        await().until(() -> queue("orders") == 0);
    }

    @Test
    void eachCallNeedsTheTokenAndTheRightsOfItsMethod(@TempDir Path folder) throws Exception {
        served.close();
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Path token = Files.writeString(clients.resolve("app"), "first");
        Path rules = Files.writeString(folder.resolve("rules"),
                "container:app write default/config/\nagent:default write default/config/\n");
        served = new ServedCoordinator(form,
                ApiSettings.withAccess("orders", "orders-0", Access.of(null, clients, rules)));
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer first");
        var requests = CallServiceGrpc.newStub(served.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .exchangeCalls(responses);

        requests.onNext(call(1, "ValueService/PutValue",
                PutValueRequest.newBuilder().setKey("config/a").build()));
        assertThat(responses.next().hasResponse()).isTrue();
        requests.onNext(call(2, "ValueService/PutValue", PutValueRequest.newBuilder().setKey("b").build()));
        assertThat(error(responses.next()).code()).isEqualTo(Status.Code.PERMISSION_DENIED);

        Files.writeString(token, "second");
        await().until(() -> {
            requests.onNext(call(3, "ValueService/PutValue",
                    PutValueRequest.newBuilder().setKey("config/a").build()));
            ExchangeCallsResponse response = responses.next();
            return response.hasError() && error(response).code() == Status.Code.UNAUTHENTICATED;
        });
    }

    @Test
    void readsNoFurtherCallsWhileTheClientReadsNoResponses() {
        var client = new SlowClient();
        ServerCall.Listener<ExchangeCallsRequest> stream = client.open();
        assertThat(client.requested).isEqualTo(1);

        client.reads = false;
        stream.onMessage(call(1, "NoService/NoMethod", Empty.getDefaultInstance()));
        assertThat(client.responses).hasSize(1);
        assertThat(client.requested).isEqualTo(1);

        client.reads = true;
        stream.onReady();
        assertThat(client.requested).isEqualTo(2);
    }

    /** The transport to a client that reads its responses only at times. */
    private static final class SlowClient extends ServerCall<ExchangeCallsRequest, ExchangeCallsResponse> {
        private final List<ExchangeCallsResponse> responses = new ArrayList<>();
        private boolean reads = true;
        private int requested;

        @SuppressWarnings("unchecked") // the service has only this method
        private ServerCall.Listener<ExchangeCallsRequest> open() {
            var method = (ServerMethodDefinition<ExchangeCallsRequest, ExchangeCallsResponse>) CallStreams
                    .of(List.of(), CallLimits.DEFAULT, new DefaultEventLoop())
                    .getMethod(getMethodDescriptor().getFullMethodName());
            return method.getServerCallHandler().startCall(this, new Metadata());
        }

        @Override
        public void request(int messages) {
            requested += messages;
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(ExchangeCallsResponse message) {
            responses.add(message);
        }

        @Override
        public boolean isReady() {
            return reads;
        }

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<ExchangeCallsRequest, ExchangeCallsResponse> getMethodDescriptor() {
            return CallServiceGrpc.getExchangeCallsMethod();
        }
    }

    /** Has memory for only a few large responses. */
    private void serveLargeValue(java.time.Duration unreadMax) {
        served.close();
        served = new ServedCoordinator(form,
                ApiSettings.of("c", "m", null)
                        .with(new CallLimits(1_024, 2_048, 32, 256, 100, 1_000, 1_000, 4 << 20,
                                8 << 20, 4 << 20, 8 << 20, 4 * LARGE, unreadMax)));
        served.values().putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build());
    }

    @Test
    void aCallWhoseResponseWaitsForMemoryEndsAtItsTimeout() throws Exception {
        serveLargeValue(java.time.Duration.ofHours(1));
        GetValueRequest get = GetValueRequest.newBuilder().setKey("large").build();
        for (int connection = 0; connection < 4; connection++) {
            var unread = CallServiceGrpc.newStub(served.connect())
                    .exchangeCalls(new Received<ExchangeCallsResponse>(false));
            for (int i = 0; i < 6; i++) {
                unread.onNext(call(i, "ValueService/GetValue", get));
            }
        }
        await().until(() -> served.sidecar.unsentBytes() > 5 * LARGE / 2);

        open().onNext(call(1, "ValueService/GetValue", get).toBuilder()
                .setTimeout(Duration.newBuilder().setNanos(200_000_000)).build());

        assertThat(error(responses.next()).code()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void aClientThatReadsNothingGivesItsMemoryToOthers() throws Exception {
        serveLargeValue(java.time.Duration.ofMillis(500));
        GetValueRequest get = GetValueRequest.newBuilder().setKey("large").build();
        List<Received<ExchangeCallsResponse>> unread = new ArrayList<>();
        for (int connection = 0; connection < 4; connection++) {
            ManagedChannel greedy = served.connect();
            var received = new Received<ExchangeCallsResponse>(false);
            var requests = CallServiceGrpc.newStub(greedy).exchangeCalls(received);
            for (int i = 0; i < 6; i++) {
                requests.onNext(call(i, "ValueService/GetValue", get));
            }
            unread.add(received);
        }
        await().until(() -> served.sidecar.unsentBytes() > 3 * LARGE / 2);
        assertThat(served.sidecar.unsentBytes()).isLessThanOrEqualTo(4 * LARGE);

        var requests = open();
        for (int i = 0; i < 5; i++) {
            requests.onNext(call(i, "ValueService/GetValue", get));
            assertThat(GetValueResponse.parseFrom(responses.next().getResponse()).getValue().getValue()
                    .size()).isEqualTo(LARGE);
        }
        unread.forEach(one -> one.read(100)); // gRPC reports the end of a stream after its messages
        await().until(() -> unread.stream().anyMatch(one -> one.arrived() instanceof Throwable));
    }
}
