package dev.synod.node.hold;

import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.Request;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import dev.synod.node.rpc.Uncaught;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A claim to a lock or a leadership, with an owner of its own and at most one call at a time.
 *
 * <ol>
 *   <li>It claims until it is granted, the wait is over, or an error is final. A repeated claim of an owner
 *   keeps its place or its grant.
 *   <li>When it ends for any reason, it withdraws what may be left in the cluster, until that is confirmed.
 *   <li>A claim with an unknown outcome could take effect after that withdrawal, and then block others for as
 *   long as the session lives. So each command has a new request id, which acknowledges all abandoned ones.
 *   The cluster refuses those from then on.
 * </ol>
 */
abstract sealed class Hold permits LockHold, ElectionHold {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Longer waits have no limit, because their nanoseconds may not fit into a long. */
    private static final long WAIT_SECONDS_MAX = TimeUnit.DAYS.toSeconds(3_650);
    private static final Set<Status.Code> PASSING = Set.of(Status.Code.UNAVAILABLE, Status.Code.CANCELLED,
            Status.Code.UNKNOWN, Status.Code.INTERNAL, Status.Code.DEADLINE_EXCEEDED);

    final HoldStream.Owner owner;
    final HoldSession session;
    final LocalClient client;
    final HoldRequest.Hold request;
    /** {@link Long#MAX_VALUE} for no limit. */
    final long waitNanos;
    /** The fencing token; 0 before the grant. */
    long token;
    /** Whether the cluster has reported a place in the queue or a grant. */
    boolean isConfirmed;
    private final HoldStream stream;
    private final long begunNanos = System.nanoTime();
    private @Nullable LocalStream<?, ?> call;
    /** The request id of the command in progress; 0 for none. */
    private long command;
    private @Nullable Future<?> timer;
    private boolean hasUnknownOutcome;
    private boolean isDropped;
    private boolean isWithdrawing;

    Hold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        this.stream = stream;
        this.session = stream.session();
        this.client = client;
        this.request = request;
        this.owner = owner;
        Duration wait = request.getWait();
        this.waitNanos = request.hasWait() && wait.getSeconds() < WAIT_SECONDS_MAX
                ? TimeUnit.SECONDS.toNanos(wait.getSeconds()) + wait.getNanos()
                : Long.MAX_VALUE;
    }

    /** Asks for the grant. It may be repeated. */
    abstract void claim();

    /** Leaves the queue and gives up the grant, and then calls {@link #withdrawn}. It may be repeated. */
    abstract void withdraw();

    /** Finds out whether the grant was taken away without a notice. */
    abstract void verify();

    /** What is claimed, for messages. */
    abstract String subject();

    /** The rest of the wait; negative when it is over. */
    long leftNanos() {
        return waitNanos - (System.nanoTime() - begunNanos);
    }

    /** An agent has attached the session to another member, so a notice may be missing. */
    void reattached() {
        if (token != 0 && !isWithdrawing) {
            stop();
            verify();
        }
    }

    // Claiming.

    void grant(long fencingToken) {
        token = fencingToken;
        isConfirmed = true;
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(request.getId()).setFencingToken(token);
        stream.send(response);
    }

    void claimFailed(StatusRuntimeException error) {
        ErrorInfo info = Errors.info(error);
        boolean isPassing = isPassing(error);
        hasUnknownOutcome |= isPassing || info == null || info.containsMetadata("maybe_applied");
        boolean hasTime =
                leftNanos() > 0 || System.nanoTime() - begunNanos < stream.service().patienceNanos();
        if (reason(error).equals("LOCK_WAIT_TIMEOUT")) {
            timeOut();
        } else if (isPassing && hasTime || reason(error).equals("REQUEST_ACKNOWLEDGED")) {
            repeat(this::claim);
        } else {
            end(error.getStatus(), reason(error));
        }
    }

    /** The client may rely on the grant without having read its end, so an error must not release it. */
    void verificationFailed(StatusRuntimeException error) {
        if (isWorthRepeating(error)) {
            repeat(this::verify);
        } else {
            stream.fail(error);
        }
    }

    private static boolean isWorthRepeating(StatusRuntimeException error) {
        return isPassing(error) || error.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    /** Whether the error comes from a change of the leader, or of the member of an agent. */
    private static boolean isPassing(StatusRuntimeException error) {
        ErrorInfo info = Errors.info(error);
        return switch (reason(error)) {
            case "REQUEST_ACKNOWLEDGED", "SESSION_NOT_ATTACHED" -> true;
            case "LOCK_WAIT_TIMEOUT" -> false;
            // The previous member of an agent withdraws the claims whose calls it has lost.
            case "CLAIM_LOST" -> info != null && info.getMetadataOrDefault("cause", "").equals("CANCELLED");
            default -> PASSING.contains(error.getStatus().getCode());
        };
    }

    static String reason(StatusRuntimeException error) {
        ErrorInfo info = Errors.info(error);
        return info == null ? error.getStatus().getCode().name() : info.getReason();
    }

    // Ending.

    void timeOut() {
        end(Status.DEADLINE_EXCEEDED.withDescription(
                "%s was not granted within %s ms; wait longer, or try again later"
                        .formatted(subject(), TimeUnit.NANOSECONDS.toMillis(waitNanos))),
                "LOCK_WAIT_TIMEOUT");
    }

    /** The claim was taken away. {@code text} is the reason that an administrator gave, if any. */
    void lose(Cause cause, String text) {
        String reason = cause == Cause.CAUSE_UNSPECIFIED || cause == Cause.UNRECOGNIZED
                ? "CLAIM_LOST"
                : cause.name().substring("CAUSE_".length());
        isConfirmed = true;
        end(Status.FAILED_PRECONDITION.withDescription(
                "%s was lost (%s); stop the work that it protects, and ask for it again"
                        .formatted(subject(), text.isEmpty() ? reason : reason + ": " + text)),
                reason);
    }

    private void end(Status status, String reason) {
        if (!isWithdrawing) {
            stream.ended(request.getId(), status, reason);
            beginWithdrawal();
        }
    }

    void drop() {
        if (!isWithdrawing) {
            isDropped = true;
            beginWithdrawal();
        }
    }

    private void beginWithdrawal() {
        isWithdrawing = true;
        hasUnknownOutcome |= command != 0;
        stop();
        if (isConfirmed || hasUnknownOutcome) {
            withdraw();
        } else {
            withdrawn();
        }
    }

    void withdrawalFailed(StatusRuntimeException error) {
        if (isWorthRepeating(error)) {
            repeat(this::withdraw);
        } else if (reason(error).equals("LOCK_NOT_HELD") || !isConfirmed && isInvalidOrDenied(error)) {
            withdrawn(); // it has gone, or the claim was refused for the same reason
        } else {
            stream.fail(error); // only the end of the session can free the claim now
        }
    }

    private static boolean isInvalidOrDenied(StatusRuntimeException error) {
        return switch (error.getStatus().getCode()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED -> true;
            default -> false;
        };
    }

    void withdrawn() {
        stream.forget(this);
        if (isDropped) {
            stream.ended(request.getId(), Status.OK, "DROPPED");
        }
    }

    // Calls and timers.

    /** Makes a unary call with a new request id. */
    <Q, R> void command(MethodDescriptor<Q, R> method, Function<Request, Q> message, Consumer<R> succeeded,
            Consumer<StatusRuntimeException> failed) {
        command(client.unary(method, response -> {
            command = 0;
            succeeded.accept(response);
        }, error -> {
            abandon();
            failed.accept(error);
        }), message);
    }

    <Q> void command(LocalStream<Q, ?> next, Function<Request, Q> message) {
        Request id = session.nextRequest();
        command = id.getRequestId();
        start(next, message.apply(id));
    }

    <Q> void start(LocalStream<Q, ?> next, Q message) {
        call = next;
        next.start(message);
    }

    /** Gives up the command in progress. */
    void abandon() {
        session.abandon(command);
        command = 0;
    }

    private void repeat(Runnable step) {
        later(step, RETRY_NANOS);
    }

    /** Runs {@code step} after a delay, instead of any step that was planned before. */
    void later(Runnable step, long nanos) {
        cancelTimer();
        timer = stream.service().eventLoop().schedule(() -> {
            try {
                step.run();
            } catch (RuntimeException e) {
                Uncaught.report(e);
            }
        }, nanos, TimeUnit.NANOSECONDS);
    }

    void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /** Cancels the call and the timer. */
    void stop() {
        cancelTimer();
        abandon();
        if (call != null) {
            call.cancel();
            call = null;
        }
    }
}
