package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an agent passes calls to its member. */
@Timeout(120)
final class ForwardedCallTest {
    private static final Metadata.Key<String> APPLICATION =
            Metadata.Key.of("synod-application", Metadata.ASCII_STRING_MARSHALLER);
    /** Fits into one write of Netty. The end of such a write can delay one of several calls. */
    private static final int BURST = 50;
    private static final PutValueRequest PUT = PutValueRequest.newBuilder().setKey("key").build();

    private final Check check = new Check();
    private final ServedCoordinator served = new ServedCoordinator(check);

    /** Stands where a member checks the certificate of an agent. */
    private static final class Check implements ServerInterceptor {
        final List<String> applications = new CopyOnWriteArrayList<>();
        volatile boolean refusesPuts;

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
                ServerCallHandler<Q, R> next) {
            if ("PutValue".equals(call.getMethodDescriptor().getBareMethodName())) {
                applications.add(String.valueOf(headers.get(APPLICATION)));
                if (refusesPuts) {
                    call.close(Status.PERMISSION_DENIED, new Metadata());
                    return new ServerCall.Listener<>() {};
                }
            }
            return next.startCall(call, headers);
        }
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private void awaitCallsAtMember(int number) {
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> served.loop().submit(served.api.common()::openCalls).get() == number);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, BURST})
    void aBurstOfFencedWritesKeepsItsOrderAndTheReleaseComesLast(int period) throws Exception {
        AttachedSession holder = served.session("holder");
        holder.received().next();
        long token = served.locks().acquireLock(AcquireLockRequest.newBuilder().setName("report")
                .setSessionId(holder.id()).setOwnerId("first").build()).getFencingToken();
        var fenced = PUT.toBuilder().addFences(
                Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName("report")
                        .setFencingToken(token));
        var release = ReleaseLockRequest.newBuilder().setName("report").setSessionId(holder.id())
                .setOwnerId("first").setFencingToken(token).build();
        var responses = new Received<ExchangeCallsResponse>();
        // Separate calls of the application could already change their order on the way to the agent.
        var requests = CallServiceGrpc.newStub(served.channel).exchangeCalls(responses);

        // On the event loop, so that the agent gets many calls before it can send any.
        served.loop().execute(() -> {
            for (int i = 0; i < BURST; i++) {
                fenced.setValue(ByteString.copyFrom(new byte[i % period == period - 1 ? 900 : 100]));
                requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(i)
                        .setMethod("ValueService/PutValue").setRequest(fenced.build().toByteString())
                        .build());
            }
            requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(BURST)
                    .setMethod("LockService/ReleaseLock").setRequest(release.toByteString()).build());
        });

        long[] revisions = new long[BURST];
        for (int i = 0; i <= BURST; i++) {
            ExchangeCallsResponse response = responses.next();
            assertThat(response.hasError()).as("call %d has failed", response.getCallId()).isFalse();
            if (response.getCallId() < BURST) {
                revisions[(int) response.getCallId()] =
                        PutValueResponse.parseFrom(response.getResponse()).getRevision();
            }
        }
        assertThat(revisions).doesNotHaveDuplicates().isSorted();
        assertThat(Shown.of(() -> served.values().putValue(fenced.build())).code())
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
    }

    @Test
    void theMemberChecksTheAgentForEachCall() {
        served.values().putValue(PUT);

        check.refusesPuts = true;

        assertThat(Shown.of(() -> served.values().putValue(PUT)).code())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void aCancellationAndADeadlineReachTheMember() {
        served.coordinator.fallSilent();

        var cancelled = new Received<PutValueResponse>();
        ValueServiceGrpc.newStub(served.channel).putValue(PUT, cancelled);
        awaitCallsAtMember(1);
        cancelled.cancel();
        awaitCallsAtMember(0);

        var hurried = served.values().withDeadlineAfter(200, TimeUnit.MILLISECONDS);
        assertThat(Shown.of(() -> hurried.putValue(PUT)).code()).isIn(Status.Code.DEADLINE_EXCEEDED,
                Status.Code.UNAVAILABLE);
        awaitCallsAtMember(0);
    }

    @Test
    void theMemberLearnsTheApplicationOfEachCall() {
        served.values().putValue(PUT);
        served.values().putValue(PUT);
        ValueServiceGrpc.newBlockingStub(served.connect()).putValue(PUT);

        assertThat(check.applications.get(0)).isEqualTo(check.applications.get(1))
                .isNotEqualTo(check.applications.get(2));
    }
}
