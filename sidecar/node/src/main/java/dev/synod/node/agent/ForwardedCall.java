package dev.synod.node.agent;

import com.google.protobuf.UnsafeByteOperations;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.Opaque;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.rpc.CallDeadline;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Cause;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request that is forwarded to a member, with its deadline and its cancellation. The core
 * decides when it is sent, and what the application receives.
 */
final class ForwardedCall extends ServerCall.Listener<byte[]> {
    private final CoreDriver driver;
    private final ServerCall<byte[], byte[]> call;
    private final ForwardedMethod method;
    private final SessionKeyFilter application;
    private final boolean resumes;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private byte @Nullable [] request;
    private @Nullable WatchRequest watch;
    private long number;
    private @Nullable MemberRequest<byte[]> attempt;
    private boolean answered;

    ForwardedCall(CoreDriver driver, ServerCall<byte[], byte[]> call, ForwardedMethod method,
            SessionKeyFilter application, boolean resumes) {
        this.driver = driver;
        this.call = call;
        this.method = method;
        this.application = application;
        this.resumes = resumes;
    }

    // From the application.

    @Override
    public void onMessage(byte[] message) {
        request = message;
    }

    @Override
    public void onHalfClose() {
        byte[] whole = request;
        if (whole == null) {
            close(Errors.malformed("the call ended without a request"));
            return;
        }
        Duration remaining = CallDeadline.remaining();
        number = driver.add(this);
        long timeoutNanos = remaining == null ? Long.MAX_VALUE : remaining.toNanos();
        if (method.watches()) {
            watch = new WatchRequest(method, UnsafeByteOperations.unsafeWrap(whole),
                    application.nameInWatches());
            driver.happened(watch.called(number, timeoutNanos, resumes));
        } else {
            driver.happened(method.called(number, whole, timeoutNanos, resumes));
        }
    }

    @Override
    public void onCancel() {
        driver.cancelled(number);
    }

    // From the core.

    MemberRequest<byte[]> forward(Link link, long requestNumber) {
        attempt = watch != null
                ? watch.send(driver, link, requestNumber)
                : method.send(driver, link, requestNumber, deadline, application.name(),
                        Objects.requireNonNull(request));
        return attempt;
    }

    void answer(Opaque answer) {
        var message = (MemberRequest.Message) answer;
        attempt = message.source(); // that of another call, if a watch is shared
        if (!answered) {
            answered = true;
            // It is never sent again from here, and the gate no longer counts it.
            request = null;
            watch = null;
            method.noteSession(message.bytes(), application);
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(message.bytes());
        if (!method.watches()) {
            message.source().readOn(1);
        }
    }

    void end(AgentEffect.EndCall end) {
        var last = (MemberRequest.End) end.status();
        if (end.maybeApplied()) {
            close(Errors.afterUnknownAttempt(last.error()));
        } else {
            call.close(last.status(), last.trailers());
        }
    }

    void fail(AgentEffect.FailCall failure) {
        boolean maybeApplied = failure.maybeApplied();
        StatusRuntimeException why = switch (failure.problem()) {
            case MEMBER_LOST -> Errors.unreachable("the member %s was lost while it had this call: %s; %s"
                    .formatted(attempt().member(), attempt().whyLost(), maybeApplied
                            ? "it may have been applied: check the result, or use request ids"
                            : "try again"),
                    maybeApplied);
            case OUTDATED -> Errors.unreachable("""
                    the session was attached to another member while the member %s had this call; it may \
                    have been applied: call again"""
                    .formatted(attempt().member()), maybeApplied);
            case SESSION_EXPIRED -> failed(Failure.CLAIM_LOST, maybeApplied, Cause.SESSION_EXPIRED);
            case SESSION_CLOSED -> failed(Failure.CLAIM_LOST, maybeApplied, Cause.SESSION_CLOSED);
            case NOT_ATTACHED -> failed(Failure.SESSION_NOT_ATTACHED, maybeApplied, null);
            case STOPPED -> failed(Failure.UNAVAILABLE, maybeApplied, null);
            default -> driver.noMember();
        };
        close(maybeApplied ? Errors.afterUnknownAttempt(why) : why);
    }

    private static StatusRuntimeException failed(Failure reason, boolean maybeApplied,
            @Nullable Cause cause) {
        return Errors.failed(new Answer.Failed(reason, maybeApplied, cause, 0));
    }

    private MemberRequest<byte[]> attempt() {
        return Objects.requireNonNull(attempt, "the call was not forwarded");
    }

    private void close(StatusRuntimeException why) {
        call.close(why.getStatus(), Objects.requireNonNullElseGet(why.getTrailers(), Metadata::new));
    }
}
