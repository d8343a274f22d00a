package dev.synod.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.rpc.ErrorInfo;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CancelAcquireRequest;
import dev.synod.coordination.v1.CancelAcquireResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.LockMode;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ResignRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of a {@link Claim} with the native API, and reports their results to it.
 *
 * @param transport sends the calls
 * @param namespace the namespace of the claim
 * @param session the key of the session
 * @param name the name of the lock or the election
 * @param owner the name of the owner or the candidate within the session
 */
public record ClaimCalls(Transport transport, String namespace, long session, String name, String owner) {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final String CAUSE = "CAUSE_";

    /** Sends calls, and reports their results on the event loop of the claim. */
    public interface Transport {
        /**
         * Sends a unary call, and returns an action that cancels it.
         *
         * @param waits whether the call waits for other clients; the claim then limits its time
         */
        <Q, R> Runnable call(MethodDescriptor<Q, R> method, Q request, boolean waits, Consumer<R> answered,
                Consumer<Throwable> failed);

        /**
         * Opens a campaign, and returns an action that cancels it.
         *
         * @param ended receives the error; null if the sidecar has completed the stream
         */
        Runnable campaign(CampaignRequest request, Consumer<CampaignResponse> heard,
                Consumer<@Nullable Throwable> ended);
    }

    /** Sends a call for a lock. {@code permits} is 0 unless the lock is a semaphore. */
    public Runnable sendForLock(Claim.Call call, LockMode mode, int permits) {
        return switch (call.step()) {
            case ACQUIRE -> unary(call, LockServiceGrpc.getAcquireLockMethod(),
                    acquisition(call).setMode(mode).setMaxHolders(permits).build(),
                    AcquireLockResponse::getFencingToken);
            case CHECK -> check(call, call.token());
            case CANCEL -> unary(call, LockServiceGrpc.getCancelAcquireMethod(),
                    CancelAcquireRequest.newBuilder().setNamespace(namespace).setSessionId(session)
                            .setRequest(id(call)).setName(name).setOwnerId(owner).build(),
                    CancelAcquireResponse::getFencingToken);
            case RELEASE -> unary(call, LockServiceGrpc.getReleaseLockMethod(),
                    ReleaseLockRequest.newBuilder().setNamespace(namespace).setSessionId(session)
                            .setRequest(id(call)).setName(name).setOwnerId(owner)
                            .setFencingToken(call.token()).build(),
                    released -> 0);
            case CAMPAIGN, RESIGN -> throw new IllegalArgumentException(call.step() + " is not for locks");
        };
    }

    /** Sends a call for an election, whose candidate proclaims {@code value}. */
    public Runnable sendForElection(Claim.Call call, ByteString value) {
        if (call.step() == Claim.Step.RESIGN) {
            return unary(call, ElectionServiceGrpc.getResignMethod(),
                    ResignRequest.newBuilder().setNamespace(namespace).setSessionId(session)
                            .setRequest(id(call)).setName(name).setCandidateId(owner).build(),
                    resigned -> 0);
        }
        return transport.campaign(
                CampaignRequest.newBuilder().setNamespace(namespace).setSessionId(session)
                        .setRequest(id(call)).setName(name).setCandidateId(owner).setValue(value).build(),
                message -> heard(call, message),
                failure -> call.failed(error(failure != null
                        ? failure
                        : Status.UNAVAILABLE.withDescription("the campaign has ended")
                                .asRuntimeException())));
    }

    /** Returns the cause that a claim has reported by its name. */
    public static Cause cause(String name) {
        return name.isEmpty() ? Cause.CAUSE_UNSPECIFIED : Cause.valueOf(CAUSE + name);
    }

    /** Leaves out the key of the session, which is secret. */
    @Override
    public String toString() {
        return "calls of " + owner + " for " + name;
    }

    private static void heard(Claim.Call call, CampaignResponse message) {
        switch (message.getMessageCase()) {
            case QUEUED, ELECTED -> call.answered(message.getElected().getFencingToken());
            case DEPOSED -> {
                Cause cause = message.getDeposed().getCause();
                Cause known = cause == Cause.UNRECOGNIZED ? Cause.CAUSE_UNSPECIFIED : cause;
                call.deposed(message.getDeposed().getFencingToken(), known.name().substring(CAUSE.length()));
            }
            case RESIGN_REQUESTED -> call.resignRequested();
            case MESSAGE_NOT_SET -> {} // from a newer sidecar
        }
    }

    private AcquireLockRequest.Builder acquisition(Claim.Call call) {
        var request = AcquireLockRequest.newBuilder().setNamespace(namespace).setSessionId(session)
                .setRequest(id(call)).setName(name).setOwnerId(owner);
        long nanos = call.waitNanos();
        if (nanos == 0) {
            return request.setNoWait(Empty.getDefaultInstance());
        }
        return nanos == Claim.UNLIMITED
                ? request.setWaitForever(Empty.getDefaultInstance())
                : request.setWaitFor(Duration.newBuilder().setSeconds(nanos / SECOND_NANOS)
                        .setNanos((int) (nanos % SECOND_NANOS)));
    }

    private Runnable check(Claim.Call call, long token) {
        var request = CheckFencingTokenRequest.newBuilder().setNamespace(namespace);
        request.getFenceBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(name).setFencingToken(token);
        return unary(call, LockServiceGrpc.getCheckFencingTokenMethod(), request.build(),
                response -> response.getState() == FencingTokenState.FENCING_TOKEN_STATE_VALID ? token : 0);
    }

    private <Q, R> Runnable unary(Claim.Call call, MethodDescriptor<Q, R> method, Q request,
            ToLongFunction<R> token) {
        return transport.call(method, request, call.waitNanos() != 0,
                response -> call.answered(token.applyAsLong(response)),
                failure -> call.failed(error(failure)));
    }

    private static Request id(Claim.Call call) {
        return Request.newBuilder().setRequestId(call.requestId()).setAckedBelow(call.ackedBelow()).build();
    }

    /** Returns the error of a call that has failed. */
    public static CallError error(Throwable failure) {
        ErrorInfo info = ErrorDetails.of(failure, ErrorInfo.class).orElse(ErrorInfo.getDefaultInstance());
        return new CallError(Status.fromThrowable(failure).getCode().name(), info.getReason(),
                info.getMetadataOrDefault("cause", ""),
                Boolean.parseBoolean(info.getMetadataOrDefault("maybe_applied", "false")), failure);
    }
}
