package dev.synod.node.hold;

import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.LockMode;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One hold of a stream: turns the messages of the client into a {@link Claim}, and its events into answers.
 */
final class Hold implements ClaimOwner, ClaimCalls.Transport {
    /** Longer waits have no limit, because their nanoseconds may not fit into a long. */
    private static final long WAIT_SECONDS_MAX = TimeUnit.DAYS.toSeconds(3_650);

    final HoldStream.Owner owner;
    final LocalClient client;
    final HoldRequest.Hold request;
    final Claim claim;
    private final HoldStream stream;
    /** The fencing token that the client has received; 0 before the grant. */
    private long token;
    private boolean hasCalled;
    private boolean isOver;
    private boolean isDropped;

    Hold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        this.stream = stream;
        this.client = client;
        this.request = request;
        this.owner = owner;
        this.claim = request.hasLock()
                ? Claim.toLock(stream.session(), this)
                : Claim.toLead(stream.session(), this);
    }

    static String reason(StatusRuntimeException error) {
        ErrorInfo info = Errors.info(error);
        return info == null ? error.getStatus().getCode().name() : info.getReason();
    }

    /** The calls of a hold fail with no other exception. */
    static StatusRuntimeException exception(CallError error) {
        return (StatusRuntimeException) Objects.requireNonNull(error.exception());
    }

    // From the stream.

    void begin() {
        claim.request(waitNanos());
    }

    void drop() {
        if (!isOver) {
            isOver = true;
            isDropped = true;
            claim.withdraw();
        }
    }

    void noticed(AttachSessionResponse.ClaimLost notice) {
        if (token != 0 && token <= notice.getFencingToken()) {
            lose(notice.getCause(), notice.getReason());
        } else {
            claim.lost(notice.getFencingToken());
        }
    }

    // From the claim.

    @Override
    public void granted(long fencingToken) {
        if (token == 0 && !isOver) {
            token = fencingToken;
            HoldResponse.Builder response = HoldResponse.newBuilder();
            response.getGrantedBuilder().setId(request.getId()).setFencingToken(token);
            stream.send(response);
        }
    }

    @Override
    public void lost(String cause) {
        lose(ClaimCalls.cause(cause), "");
    }

    @Override
    public void busy() {
        end(Status.DEADLINE_EXCEEDED.withDescription(
                "%s was not granted within %s ms; wait longer, or try again later"
                        .formatted(subject(), TimeUnit.NANOSECONDS.toMillis(waitNanos()))),
                "LOCK_WAIT_TIMEOUT");
    }

    /** Other errors are about request ids and attachments, which the client does not know. */
    @Override
    public void unanswered(@Nullable CallError last) {
        end(last != null && (last.code().equals("UNAVAILABLE") || last.code().equals("RESOURCE_EXHAUSTED"))
                ? exception(last)
                : Errors.failed(new Answer.Failed(Failure.NO_LEADER, false, null, 0)));
    }

    @Override
    public void refused(CallError error) {
        if (token != 0) {
            stream.fail(exception(error)); // the client may rely on the grant without having read its end
        } else if (error.reason().equals("LOCK_WAIT_TIMEOUT")) {
            busy();
        } else {
            end(exception(error));
        }
    }

    @Override
    public void idle() {
        claim.stop();
        stream.forget(this);
        if (isDropped) {
            stream.ended(request.getId(), Status.OK, "DROPPED");
        }
    }

    /** {@code text} is the reason that an administrator gave, if any. */
    private void lose(Cause cause, String text) {
        String reason = cause == Cause.CAUSE_UNSPECIFIED || cause == Cause.UNRECOGNIZED
                ? "CLAIM_LOST"
                : cause.name().substring("CAUSE_".length());
        end(Status.FAILED_PRECONDITION.withDescription(
                "%s was lost (%s); stop the work that it protects, and ask for it again"
                        .formatted(subject(), text.isEmpty() ? reason : reason + ": " + text)),
                reason);
    }

    private void end(StatusRuntimeException error) {
        end(error.getStatus(), reason(error));
    }

    private void end(Status status, String reason) {
        if (!isOver) {
            isOver = true;
            stream.ended(request.getId(), status, reason);
            claim.withdraw();
        }
    }

    private String subject() {
        return request.hasLock()
                ? "the lock " + request.getLock()
                : "the leadership of " + request.getElection();
    }

    private long waitNanos() {
        Duration wait = request.getWait();
        return request.hasWait() && wait.getSeconds() < WAIT_SECONDS_MAX
                ? TimeUnit.SECONDS.toNanos(wait.getSeconds()) + wait.getNanos()
                : Claim.UNLIMITED;
    }

    // Calls.

    @Override
    public Runnable send(Claim.Call call) {
        if (!hasCalled) {
            hasCalled = true;
            client.checkNextCall(); // the token may have been replaced since an earlier hold
        }
        var calls = new ClaimCalls(this, stream.session().namespace(), stream.session().id(),
                request.hasLock() ? request.getLock() : request.getElection(), owner.id());
        if (request.hasElection()) {
            return calls.sendForElection(call, request.getValue());
        }
        LockMode mode = request.getShared() ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE;
        return calls.sendForLock(call, request.getPermits() > 0 ? LockMode.LOCK_MODE_PERMIT : mode,
                request.getPermits());
    }

    @Override
    public <Q, R> Runnable call(MethodDescriptor<Q, R> method, Q message, boolean waits, Consumer<R> answered,
            Consumer<Throwable> failed) {
        LocalStream<Q, R> call = client.unary(method, answered, failed::accept);
        call.start(message);
        return call::cancel;
    }

    @Override
    public Runnable campaign(CampaignRequest message, Consumer<CampaignResponse> heard,
            Consumer<@Nullable Throwable> ended) {
        var call = client.stream(ElectionServiceGrpc.getCampaignMethod(), new LocalStream.Receiver<>() {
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
