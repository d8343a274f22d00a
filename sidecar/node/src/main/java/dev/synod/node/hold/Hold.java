package dev.synod.node.hold;

import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One hold of a stream. It makes its calls with the rights of the client. */
abstract sealed class Hold implements ClaimCalls.Transport
        permits ClaimHold, LockSetHold, KeyHold, RegistrationHold, JobHold, GroupHold, ShardHold {
    /** Longer waits have no limit, because their nanoseconds may not fit into a long. */
    private static final long WAIT_SECONDS_MAX = TimeUnit.DAYS.toSeconds(3_650);

    final HoldStream stream;
    final HoldStream.Owner owner;
    final LocalClient client;
    final HoldRequest.Hold request;
    private boolean hasCalled;
    private boolean isSignalled;

    Hold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        this.stream = stream;
        this.client = client;
        this.request = request;
        this.owner = owner;
    }

    static String reason(StatusRuntimeException error) {
        ErrorInfo info = Errors.info(error);
        return info == null ? error.getStatus().getCode().name() : info.getReason();
    }

    static String reason(Cause cause) {
        return cause == Cause.CAUSE_UNSPECIFIED || cause == Cause.UNRECOGNIZED
                ? "CLAIM_LOST"
                : cause.name().substring("CAUSE_".length());
    }

    static HoldResponse.Ended end(long id, Status status, String reason) {
        return HoldResponse.Ended.newBuilder().setId(id).setReason(reason).setCode(status.getCode().name())
                .setMessage(Objects.requireNonNullElse(status.getDescription(), "")).build();
    }

    /** The calls of a hold fail with no other exception. */
    static StatusRuntimeException exception(CallError error) {
        return (StatusRuntimeException) Objects.requireNonNull(error.exception());
    }

    static StatusRuntimeException noLeader() {
        return Errors.failed(new Answer.Failed(Failure.NO_LEADER, false, null, 0));
    }

    // From the stream.

    abstract void begin();

    abstract void drop(HoldRequest.Drop drop);

    abstract void noticed(AttachSessionResponse.ClaimLost notice);

    /** The client may no longer have the grants and keys with these tokens. This may be reported again. */
    abstract void revoked(Set<Long> tokens, CallError denial);

    abstract void reattached();

    /** The stream has ended. This releases nothing. */
    abstract void stop();

    // For the kinds of holds.

    final long waitNanos() {
        Duration wait = request.getWait();
        return request.hasWait() && wait.getSeconds() < WAIT_SECONDS_MAX
                ? TimeUnit.SECONDS.toNanos(wait.getSeconds()) + wait.getNanos()
                : Claim.UNLIMITED;
    }

    /** Asks the client to end its work and then to drop the hold, unless it has been asked before. */
    final void sendStop(String reason, String message) {
        if (!isSignalled) {
            isSignalled = true;
            stream.send(HoldResponse.newBuilder().setStop(HoldResponse.Stop.newBuilder()
                    .setId(request.getId()).setReason(reason).setMessage(message)));
        }
    }

    /**
     * Handles an error about a grant, which must stay: the client may rely on it without having read its end.
     * A missing right ends only the work of this hold, and any other error ends the stream.
     */
    final void stopWork(CallError error) {
        if (error.isDenial()) {
            sendStop(error.reason(), String.valueOf(exception(error).getStatus().getDescription()));
        } else {
            stream.fail(exception(error));
        }
    }

    final void sendEnd(StatusRuntimeException error) {
        stream.ended(request.getId(), error.getStatus(), reason(error));
    }

    final void sendTimeout(String subject) {
        stream.ended(request.getId(), Status.DEADLINE_EXCEEDED.withDescription(
                "%s was not granted within %s ms; wait longer, or try again later"
                        .formatted(subject, TimeUnit.NANOSECONDS.toMillis(waitNanos()))),
                "LOCK_WAIT_TIMEOUT");
    }

    /** Other errors are about request ids and attachments, which the client does not know. */
    final void sendUnanswered(@Nullable CallError last) {
        boolean isShown =
                last != null
                        && (last.code().equals("UNAVAILABLE") || last.code().equals("RESOURCE_EXHAUSTED"));
        sendEnd(last != null && isShown ? exception(last) : noLeader());
    }

    /** {@code text} is the reason that an administrator gave, if any. */
    final void sendLoss(String subject, Cause cause, String text) {
        String reason = reason(cause);
        stream.ended(request.getId(), Status.FAILED_PRECONDITION.withDescription(
                "%s was lost (%s); stop the work that it protects, and ask for it again"
                        .formatted(subject, text.isEmpty() ? reason : reason + ": " + text)),
                reason);
    }

    final ClaimCalls calls(String name) {
        return new ClaimCalls(this, stream.session().namespace(), stream.session().id(), name, owner.id());
    }

    final LocalClient caller() {
        if (!hasCalled) {
            hasCalled = true;
            client.checkNextCall(); // the token may have been replaced since an earlier hold
        }
        return client;
    }

    @Override
    public <Q, R> Runnable call(MethodDescriptor<Q, R> method, Q message, boolean waits, Consumer<R> answered,
            Consumer<Throwable> failed) {
        LocalStream<Q, R> call = caller().unary(method, answered, failed::accept);
        call.start(message);
        return call::cancel;
    }

    /** Makes a short call for a claim. */
    final <Q, R> Runnable send(MethodDescriptor<Q, R> method, Q message, Consumer<R> answered,
            Consumer<CallError> failed) {
        return call(method, message, false, answered, error -> failed.accept(ClaimCalls.error(error)));
    }

    /** Deletes a key if it has this revision. */
    final Runnable deleteKey(String key, long revision, Runnable deleted, Consumer<CallError> failed) {
        var delete = DeleteValueRequest.newBuilder().setNamespace(stream.session().namespace()).setKey(key)
                .setIfModRevision(revision);
        return send(ValueServiceGrpc.getDeleteValueMethod(), delete.build(), response -> deleted.run(),
                failed);
    }

    @Override
    public Runnable campaign(CampaignRequest message, Consumer<CampaignResponse> heard,
            Consumer<@Nullable Throwable> ended) {
        var call = caller().stream(ElectionServiceGrpc.getCampaignMethod(), new LocalStream.Receiver<>() {
            @Override
            public void message(CampaignResponse response) {
                heard.accept(response);
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                ended.accept(error);
            }
        });
        call.start(message);
        return call::cancel;
    }
}
