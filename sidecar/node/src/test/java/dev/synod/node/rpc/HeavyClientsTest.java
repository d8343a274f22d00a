package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.Form;
import dev.synod.node.access.Access;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** At a limit of a sidecar, the client that uses the most makes way. Small limits keep the tests short. */
@Timeout(120)
@ParameterizedClass
@EnumSource(Form.class)
class HeavyClientsTest {
    private static final int CONNECTIONS_MAX = 16;
    private static final int CALLS_MAX = 32;
    private static final int BYTES_MAX = 1 << 20;
    private static final int VALUE_BYTES = 100_000;
    private static final CallLimits LIMITS =
            new CallLimits(CONNECTIONS_MAX, 2 * CONNECTIONS_MAX, 32, 256, 4_096, CALLS_MAX, 1_000,
                    4 << 20, BYTES_MAX, BYTES_MAX / 2, BYTES_MAX, 12 << 20, Duration.ofDays(1));

    private final Form form;
    private ServedCoordinator served;

    HeavyClientsTest(Form form) {
        this.form = form;
        served = new ServedCoordinator(form, ApiSettings.of("c", "m", null).with(LIMITS));
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private static PutValueRequest value(String key, int bytes) {
        return PutValueRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private long put(String key) {
        return served.values().putValue(value(key, VALUE_BYTES)).getRevision();
    }

    private int openCalls() throws Exception {
        return served.loop().submit(served.sidecar.common()::openCalls).get();
    }

    /** Sends these bytes on each of several streams, and returns when the sidecar has read them. */
    private void send(RawCalls client, int streams, String method, byte[] bytes) throws Exception {
        for (int i = 0; i < streams; i++) {
            client.call(method, bytes, false);
        }
        client.call(ValueServiceGrpc.getPutValueMethod().getFullMethodName(),
                RawCalls.framed(value("sent", 1)), true);
        await().until(
                () -> served.values().getValue(GetValueRequest.newBuilder().setKey("sent").build())
                        .getFound());
    }

    @Test
    void streamsWithUnfinishedMessagesEndAndAnotherClientStoresALargeValue() throws Exception {
        try (var greedy = new RawCalls(served.port())) {
            send(greedy, 30, HoldServiceGrpc.getHoldMethod().getFullMethodName(),
                    Arrays.copyOf(RawCalls.framed(value("never", 64_000)), 60_000));
            await().until(() -> openCalls() <= BYTES_MAX / 60_000 + 1);

            assertThat(put("other")).isPositive();
        }
    }

    @Test
    void requestsThatAreNotReadBecauseTheirClientReadsNoAnswersCountToo() throws Exception {
        var requests = new ByteArrayOutputStream();
        while (requests.size() < 400_000) { // their errors are enough to stop the stream
            requests.writeBytes(
                    RawCalls.framed(ExchangeCallsRequest.newBuilder().setMethod("x".repeat(100)).build()));
        }
        try (var greedy = new RawCalls(served.port())) {
            send(greedy, 10, CallServiceGrpc.getExchangeCallsMethod().getFullMethodName(),
                    requests.toByteArray());

            await().until(() -> openCalls() <= BYTES_MAX / 300_000 + 1);
            assertThat(put("other")).isPositive();
        }
    }

    /** Starts large writes. None of them is sent completely, so the first one keeps its turn. */
    private void stall(RawCalls client, int writes) throws Exception {
        send(client, writes, ValueServiceGrpc.getPutValueMethod().getFullMethodName(),
                Arrays.copyOf(RawCalls.framed(value("never", BYTES_MAX)), RequestFrames.FIRST_WINDOW_BYTES));
    }

    @Test
    void largeRequestsBeyondTheQueueAreRefusedAndTheOthersWaitForTheirTurn() throws Exception {
        int queueMax = 8;
        served.close();
        served = new ServedCoordinator(form, ApiSettings.of("c", "m", null).with(new CallLimits(
                CONNECTIONS_MAX, 2 * CONNECTIONS_MAX, 32, 256, 4_096, CALLS_MAX, 1_000, 4 << 20, BYTES_MAX,
                queueMax * RequestFrames.FIRST_WINDOW_BYTES, BYTES_MAX, 12 << 20, Duration.ofDays(1))));
        List<Received<PutValueResponse>> writes =
                Stream.generate(Received<PutValueResponse>::new).limit(queueMax + 1).toList();
        try (var stalled = new RawCalls(served.port())) {
            stall(stalled, 1);
            writes.forEach(write -> ValueServiceGrpc.newStub(served.channel)
                    .putValue(value("large", VALUE_BYTES), write));

            Shown refused = Shown.of(writes.getLast().error());
            assertThat(refused.reason()).isEqualTo("OVERLOADED");
            assertThat(refused.text()).contains("too many large requests", "nothing was changed");
            assertThat(served.values().putValue(value("small", 16_000)).getRevision()).isPositive();
            assertThat(writes).map(Received::arrived).containsOnlyNulls();
        }

        assertThat(writes.subList(0, queueMax)).map(Received::any)
                .hasOnlyElementsOfType(PutValueResponse.class);
    }

    @Test
    void aStreamOfCallsNeverWaitsForATurn() throws Exception {
        var responses = new Received<ExchangeCallsResponse>();
        try (var stalled = new RawCalls(served.port())) {
            stall(stalled, 2);

            CallServiceGrpc.newStub(served.channel).exchangeCalls(responses)
                    .onNext(ExchangeCallsRequest.newBuilder().setMethod("ValueService/PutValue")
                            .setRequest(value("a", VALUE_BYTES).toByteString()).build());

            assertThat(responses.next().hasResponse()).isTrue();
        }
    }

    private static Received<WatchValuesResponse> watch(Channel over, String key) {
        var watch = new Received<WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(over).watchValues(
                WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setKey(key)).build(), watch);
        watch.read(1);
        return watch;
    }

    @Test
    void theWatchThatIsFurthestBehindEndsAndNotTheOneThatNeedsMemoryNext() {
        Received<WatchValuesResponse> stalled = watch(served.connect(), "a");
        Received<WatchValuesResponse> slow = watch(served.connect(), "b");
        List.of(stalled, slow).forEach(Received::next);
        for (int i = 0; i <= BYTES_MAX / VALUE_BYTES; i++) { // the first one does not wait
            put("a");
        }

        List<Long> revisions = List.of(put("b"), put("b"), put("b"));

        slow.read(3);
        revisions.forEach(revision -> assertThat(slow.next().getRevision()).isEqualTo(revision));
        stalled.read(100);
        Object end = Stream.generate(stalled::any).filter(Throwable.class::isInstance).findFirst().get();
        assertThat(Shown.of((Throwable) end).reason()).isEqualTo("SLOW_CONSUMER");
    }

    @Test
    void theNewestWaitsOfAClientEndWhenAnotherNeedsMoreThanTheReserve() {
        AttachedSession session = served.session("greedy");
        var request = AcquireLockRequest.newBuilder().setSessionId(session.id()).setName("orders")
                .setWaitForever(Empty.getDefaultInstance());
        served.locks().acquireLock(request.setOwnerId("holder").build());
        List<Received<AcquireLockResponse>> waits = new ArrayList<>();
        for (int i = 0; i < CALLS_MAX; i++) {
            waits.add(new Received<>());
            LockServiceGrpc.newStub(served.channel).acquireLock(request.setOwnerId("o" + i).build(),
                    waits.getLast());
        }
        await().until(() -> queue() == CALLS_MAX);

        Channel other = served.connect();
        for (int i = 0; i < CALLS_MAX / 4; i++) {
            watch(other, "a").next();
        }

        Shown ended = Shown.of(waits.getLast().error());
        assertThat(ended.reason()).isEqualTo("OVERLOADED");
        assertThat(ended.retryable()).isTrue();
        await().until(() -> queue() < CALLS_MAX);
        assertThat(waits.getFirst().arrived()).isNull();
    }

    @Test
    void aStreamOfHoldsKeepsItsLockWhileItsWaitsMakeWay() {
        var answers = new Received<HoldResponse>();
        var requests = HoldServiceGrpc.newStub(served.channel).hold(answers);
        requests.onNext(HoldRequest.newBuilder()
                .setOpen(HoldRequest.Open.newBuilder().setTtl(Durations.fromSeconds(3_600))).build());
        answers.next();
        for (int id = 1; id <= 1 + CALLS_MAX; id++) {
            requests.onNext(HoldRequest.newBuilder()
                    .setHold(HoldRequest.Hold.newBuilder().setId(id).setLock("orders")).build());
        }
        await().until(() -> queue() == CALLS_MAX);
        var holders = served.coordinator.look(state -> state.lock("default/orders")).holders();

        Channel other = served.connect();
        for (int i = 0; i < CALLS_MAX / 4; i++) {
            watch(other, "a").next();
        }

        await().until(() -> queue() < CALLS_MAX);
        assertThat(served.coordinator.look(state -> state.lock("default/orders")).holders()).hasSize(1)
                .isEqualTo(holders);
    }

    private int queue() {
        return served.coordinator.look(state -> state.lock("default/orders")).queue().size();
    }

    @Test
    void writesThatWaitForTheClusterLeavePlacesForOthers() {
        served.coordinator.fallSilent();
        Channel greedy = served.connect();
        List<Received<PutValueResponse>> writes =
                Stream.generate(Received<PutValueResponse>::new).limit(CALLS_MAX + 1).toList();
        writes.forEach(write -> ValueServiceGrpc.newStub(greedy).withDeadlineAfter(Duration.ofDays(1))
                .putValue(value("a", 1), write));
        await().until(() -> writes.stream().anyMatch(write -> write.arrived() instanceof Throwable));

        served.coordinator.speakAgain(); // the earlier writes get no answer

        for (int i = 0; i < CALLS_MAX / 4; i++) {
            watch(served.channel, "a").next();
        }
        assertThat(put("other")).isPositive();
    }

    private Channel connect(String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(served.connect(),
                MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void theConnectionsOfOneNameLeavePlacesForAnother(@TempDir Path tokens) throws Exception {
        Files.writeString(tokens.resolve("greedy"), "first");
        Files.writeString(tokens.resolve("other"), "second");
        served.close();
        served = new ServedCoordinator(form,
                ApiSettings.withAccess("c", "m", Access.of(null, tokens, null)).with(LIMITS));
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            watch(connect("first"), "a").next();
        }

        assertThat(Shown.of(watch(connect("first"), "a").error()).reason()).isEqualTo("CONNECTION_LIMIT");
        assertThat(watch(connect("second"), "a").next().hasCreated()).isTrue();
    }

    @Test
    void theWatchingConnectionsOfOneNameLeaveAPlaceForItsOtherCalls() {
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            watch(served.connect(), "a").next();
        }
        assertThat(Shown.of(watch(served.connect(), "a").error()).reason()).isEqualTo("CONNECTION_LIMIT");

        assertThat(served.values().putValue(PutValueRequest.newBuilder().setKey("a").build()).getRevision())
                .isPositive();
    }

    private static Received<ServerReflectionResponse> reflect(Channel over) {
        var answers = new Received<ServerReflectionResponse>();
        ServerReflectionGrpc.newStub(over).serverReflectionInfo(answers)
                .onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        answers.next();
        return answers;
    }

    @Test
    void publicCallsOfOneClientMakeWayForThoseOfAnother() {
        List<Received<ServerReflectionResponse>> greedy =
                Stream.generate(() -> reflect(served.channel)).limit(PublicCalls.REFLECTION_CALLS_MAX)
                        .toList();
        Channel other = served.connect();

        for (int i = 0; i < PublicCalls.REFLECTION_CALLS_MAX / 4; i++) {
            reflect(other);
        }

        assertThat(greedy.getLast().any()).isInstanceOf(Throwable.class);
    }
}
