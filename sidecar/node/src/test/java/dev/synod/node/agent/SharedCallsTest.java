package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.rpc.LocalCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream in which an agent passes short calls to its member. */
@Timeout(120)
final class SharedCallsTest {
    private static final String STREAM = "ExchangeCalls";
    private static final Metadata.Key<String> APPLICATION =
            Metadata.Key.of("synod-application", Metadata.ASCII_STRING_MARSHALLER);
    /** Fits into one write of Netty. The end of such a write can also delay one of several separate calls. */
    private static final int BURST = 50;
    private static final PutValueRequest SHORT = PutValueRequest.newBuilder().setKey("short").build();
    private static final PutValueRequest LARGE = PutValueRequest.newBuilder().setKey("large")
            .setValue(ByteString.copyFrom(new byte[SharedCalls.REQUEST_BYTES_MAX])).build();

    private final Check check = new Check();
    private final ServedCoordinator served = new ServedCoordinator(check);

    /** Stands where a member checks the certificate of an agent. */
    private static final class Check implements ServerInterceptor {
        final List<String> calls = new CopyOnWriteArrayList<>();
        final List<String> applications = new CopyOnWriteArrayList<>();
        volatile String refused = "";
        volatile Status refusal = Status.PERMISSION_DENIED;
        volatile @Nullable ServerCall<?, ?> stream;
        volatile boolean isStreamComplete;

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
                ServerCallHandler<Q, R> next) {
            String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
            if (!method.equals("Check")) {
                calls.add(call instanceof LocalCall ? "shared " + method : method);
                applications.add(String.valueOf(headers.get(APPLICATION)));
            }
            if (method.equals(refused)) {
                call.close(refusal, new Metadata());
                return new ServerCall.Listener<>() {};
            }
            if (!method.equals(STREAM)) {
                return next.startCall(call, headers);
            }
            stream = call;
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onComplete() {
                    isStreamComplete = true;
                    super.onComplete();
                }
            };
        }
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private void awaitStream() {
        await().pollInterval(Duration.ofMillis(2)).until(() -> {
            check.calls.clear();
            served.values().putValue(SHORT);
            return check.calls.equals(List.of("shared PutValue"));
        });
        check.calls.clear();
    }

    private Received<PutValueResponse> put(PutValueRequest request) {
        int before = check.calls.size();
        var answer = new Received<PutValueResponse>();
        ValueServiceGrpc.newStub(served.channel).putValue(request, answer);
        await().pollInterval(Duration.ofMillis(2)).until(() -> check.calls.size() > before);
        return answer;
    }

    private void awaitCallsAtMember(int number) {
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> served.loop().submit(served.api.common()::openCalls).get() == number);
    }

    @Test
    void theLongestMessageIsOneThatAMemberNeverRefuses() {
        var longest = ExchangeCallsRequest.newBuilder().setCallId(-1).setApplication(-1)
                .setMethod("m".repeat(64))
                .setTimeout(
                        com.google.protobuf.Duration.newBuilder().setSeconds(1L << 40).setNanos(999_999_999))
                .setRequest(ByteString.copyFrom(new byte[SharedCalls.REQUEST_BYTES_MAX]));

        assertThat(longest.build().getSerializedSize()).isLessThanOrEqualTo(1_024);
    }

    @Test
    void theStreamItselfIsNoOpenCall() {
        awaitStream();

        awaitCallsAtMember(0);
        assertThat(served.loop().submit(() -> served.api.drain(Duration.ZERO).isDone()))
                .succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
    }

    @Test
    void callsThatCanWaitOrHaveLongResponsesAreNotShared() {
        AttachedSession holder = served.session("holder");
        holder.received().next();
        awaitStream();

        served.values().commit(CommitRequest.getDefaultInstance());
        served.locks().acquireLock(AcquireLockRequest.newBuilder().setName("report")
                .setSessionId(holder.id()).setOwnerId("first").build());

        assertThat(check.calls).containsExactly("Commit", "AcquireLock");
    }

    @Test
    void theStreamHasOnlyAFewOpenCalls() {
        awaitStream();
        served.coordinator.fallSilent();

        for (int i = 0; i <= SharedCalls.OPEN_MAX; i++) {
            put(SHORT);
        }

        assertThat(check.calls).containsOnlyOnce("PutValue").endsWith("PutValue");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, BURST})
    void aBurstOfWritesKeepsItsOrderIfSomeAreNotShared(int period) throws Exception {
        awaitStream();
        var fits = SHORT.toBuilder().setValue(ByteString.copyFrom(new byte[800])).build();
        var responses = new Received<ExchangeCallsResponse>();
        // Separate calls of the application could already change their order on the way to the agent.
        var requests = CallServiceGrpc.newStub(served.channel).exchangeCalls(responses);

        // On the event loop, so that the agent gets many calls before it can send any.
        served.loop().execute(() -> IntStream.range(0, BURST).forEach(i -> requests.onNext(
                ExchangeCallsRequest.newBuilder().setCallId(i).setMethod("ValueService/PutValue")
                        .setRequest((i % period == period - 1 ? LARGE : fits).toByteString()).build())));

        long[] revisions = new long[BURST];
        for (int i = 0; i < BURST; i++) {
            ExchangeCallsResponse response = responses.next();
            revisions[(int) response.getCallId()] =
                    PutValueResponse.parseFrom(response.getResponse()).getRevision();
        }
        assertThat(revisions).doesNotHaveDuplicates().isSorted();
        assertThat(check.calls).contains("shared PutValue", "PutValue");
        awaitStream();
    }

    @Test
    void afterGoAwayTheStreamEndsWithItsLastCall() {
        awaitStream();
        served.coordinator.fallSilent();
        Received<PutValueResponse> open = put(SHORT);

        served.portOfAgents().shutdown();
        open.cancel();

        await().until(() -> check.isStreamComplete);
    }

    @Test
    void theMemberChecksTheAgentForEachCall() {
        awaitStream();

        check.refused = "PutValue";

        assertThat(Shown.of(() -> served.values().putValue(SHORT)).code())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(check.calls).containsExactly("shared PutValue");
    }

    @Test
    void anErrorIsTheSameAsInACallOfItsOwn() {
        PutValueRequest wrong = PutValueRequest.newBuilder().setKey("no name!").build();
        Shown alone = Shown.of(() -> served.values().putValue(wrong));
        awaitStream();

        assertThat(Shown.of(() -> served.values().putValue(wrong))).isEqualTo(alone);
        assertThat(check.calls).containsExactly("shared PutValue");
    }

    @Test
    void aCancellationAndADeadlineReachTheMember() {
        awaitStream();
        served.coordinator.fallSilent();

        Received<PutValueResponse> cancelled = put(SHORT);
        awaitCallsAtMember(1);
        cancelled.cancel();
        awaitCallsAtMember(0);

        var hurried = served.values().withDeadlineAfter(200, TimeUnit.MILLISECONDS);
        assertThat(Shown.of(() -> hurried.putValue(SHORT)).code()).isIn(Status.Code.DEADLINE_EXCEEDED,
                Status.Code.UNAVAILABLE);
        awaitCallsAtMember(0);
    }

    @Test
    void aWriteMayHaveBeenAppliedIfTheStreamEndsAndTheNextOnesGetANewStream() {
        awaitStream();
        served.coordinator.fallSilent();
        Received<PutValueResponse> open = put(SHORT);

        ServerCall<?, ?> stream = check.stream;
        served.loop().execute(() -> stream.close(Status.RESOURCE_EXHAUSTED, new Metadata()));

        Shown error = Shown.of(open.error());
        assertThat(error.code()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(error.metadata()).containsEntry("maybe_applied", "true");
        served.coordinator.speakAgain();
        awaitStream();
    }

    @Test
    void aMemberOfAnEarlierReleaseIsAskedForTheStreamOnce() {
        check.refused = STREAM;
        check.refusal = Status.UNIMPLEMENTED;

        for (int i = 0; i < 10; i++) {
            served.values().putValue(SHORT);
        }

        assertThat(check.calls).containsOnlyOnce(STREAM).doesNotContain("shared PutValue");
    }

    @Test
    void theMemberLearnsTheApplicationOfEachCall() {
        awaitStream();
        check.applications.clear();

        served.values().putValue(SHORT);
        served.values().putValue(LARGE);
        ValueServiceGrpc.newBlockingStub(served.connect()).putValue(SHORT);

        assertThat(check.calls).containsExactly("shared PutValue", "PutValue", "shared PutValue");
        assertThat(check.applications.get(0)).isEqualTo(check.applications.get(1))
                .isNotEqualTo(check.applications.get(2));
    }
}
