package dev.synod.node.rpc;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.QuotaFailure;
import com.google.rpc.RetryInfo;
import dev.synod.api.ErrorDetails;
import dev.synod.claim.PodStanding;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.state.Limits;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.SessionKey;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table of all errors: the status, reason and details of every refusal and failure. All statuses are
 * created here, or in {@link WorkErrors}.
 */
public final class Errors {
    /** The domain of every {@link ErrorInfo}. */
    public static final String DOMAIN = "coordination.synod.dev";

    private static final String PREFIX = "ERROR_REASON_";
    private static final int RETRY_MILLIS = 200;
    /**
     * Maximum size of the list of wrong fields. All trailers together are limited to 8 KiB; with more, the
     * client reports a transport error. The list is sent in Base64, and the message is sent twice.
     */
    private static final int VIOLATIONS_BYTES_MAX = 3_000;
    /** Maximum size of a message. In the trailer grpc-message, each byte outside ASCII takes three. */
    private static final int TEXT_BYTES_MAX = 1_500;
    /** How many characters, of up to four bytes each, remain at each end of a longer message. */
    private static final int TEXT_END_LENGTH = 180;

    private Errors() {}

    /**
     * Builds the protobuf descriptors of errors in advance. A member that lacks processor time would need
     * seconds for that, and would renew no session meanwhile.
     */
    public static void prepare() {
        var _ = info(failed(new Answer.Failed(Failure.NO_LEADER, true, null, 0)));
    }

    /**
     * A row of the table.
     *
     * @param code the gRPC status code
     * @param reason the reason in the details of the error
     */
    record Row(Status.Code code, ErrorReason reason) {}

    /** The row of a refusal. */
    static Row row(Refusal refusal) {
        return switch (refusal) {
            case MALFORMED -> new Row(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_MALFORMED);
            case REQUEST_TOO_LARGE -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE);
            case NAME_INVALID -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_NAME_INVALID);
            case VALUE_TOO_LARGE -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_VALUE_TOO_LARGE);
            case ARGUMENT_INVALID -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_ARGUMENT_INVALID);
            case DUPLICATE_KEY -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_DUPLICATE_KEY);
            case STATE_QUOTA -> new Row(
                    Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_STATE_QUOTA);
            case SESSION_NOT_FOUND -> new Row(
                    Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_SESSION_NOT_FOUND);
            case SESSION_ENDED -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_SESSION_EXPIRED);
            case SECRET_WRONG -> new Row(
                    Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_SESSION_SECRET_WRONG);
            case REQUEST_ACKNOWLEDGED -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_REQUEST_ACKNOWLEDGED);
            case TOO_MANY_OUTSTANDING -> new Row(
                    Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_TOO_MANY_OUTSTANDING);
            case REQUEST_ID_REUSED -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_REQUEST_ID_REUSED);
            case LOCK_KIND_MISMATCH -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_LOCK_KIND_MISMATCH);
            case LOCK_MODE_MISMATCH -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_LOCK_MODE_MISMATCH);
            case LOCK_NOT_HELD -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_LOCK_NOT_HELD);
            case FENCING_TOKEN_STALE -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_FENCING_TOKEN_STALE);
            case FENCING_TOKEN_UNKNOWN -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_FENCING_TOKEN_UNKNOWN);
            case NOT_LEADER -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_NOT_LEADER);
            case CANDIDATE_NOT_FOUND -> new Row(
                    Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_CANDIDATE_NOT_FOUND);
            case REVISION_COMPACTED -> new Row(
                    Status.Code.OUT_OF_RANGE, ErrorReason.ERROR_REASON_REVISION_COMPACTED);
            case REVISION_FUTURE -> new Row(
                    Status.Code.OUT_OF_RANGE, ErrorReason.ERROR_REASON_REVISION_FUTURE);
        };
    }

    /** The row of a failure. */
    static Row row(Failure failure) {
        return switch (failure) {
            case NO_LEADER -> new Row(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER);
            case BUSY -> new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED);
            case DISK_FULL -> new Row(
                    Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_DISK_FULL);
            case DIVERGED -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_STATE_DIVERGED);
            case TOO_LARGE -> new Row(
                    Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE);
            case UNAVAILABLE -> new Row(
                    Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE);
            case WAIT_TIMED_OUT -> new Row(
                    Status.Code.DEADLINE_EXCEEDED, ErrorReason.ERROR_REASON_LOCK_WAIT_TIMEOUT);
            case SESSION_NOT_ATTACHED -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_SESSION_NOT_ATTACHED);
            case CLAIM_LOST -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_CLAIM_LOST);
            case COMPACTED -> new Row(
                    Status.Code.OUT_OF_RANGE, ErrorReason.ERROR_REASON_REVISION_COMPACTED);
            case SESSION_OVER -> new Row(
                    Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_SESSION_EXPIRED);
        };
    }

    private static String text(Answer.Failed failed) {
        String text = switch (failed.reason()) {
            case NO_LEADER -> """
                    no leader confirmed the request in time: the cluster has no quorum that this sidecar \
                    can reach, or it is electing a leader; try again""";
            case BUSY -> "too many requests are waiting at this sidecar; wait and try again";
            case DISK_FULL -> """
                    the disk of the leader, or of too many other members, is full; until there is space, \
                    only requests that free memory are accepted""";
            case DIVERGED -> """
                    the states of the members differ and no quorum agrees; nothing is written until an \
                    administrator has repaired the cluster""";
            case TOO_LARGE ->
                    "the request does not fit into one entry of the log; allowed: at most %s bytes"
                            .formatted(Limits.REQUEST_BYTES_MAX);
            case UNAVAILABLE -> """
                    this sidecar is not available: it is starting, stopping, faulty or behind the other \
                    members; try again, or use another sidecar""";
            case WAIT_TIMED_OUT -> failed.maybeApplied()
                    ? """
                            the lock could not be acquired in time, and the client may still be in its \
                            queue: call CancelAcquire"""
                    : "the lock could not be acquired in time; the client has left its queue";
            case SESSION_OVER -> """
                    the session ended before the result of the request was known; open another session and \
                    check whether the request took effect""";
            case SESSION_NOT_ATTACHED -> """
                    the session is not attached to this sidecar; call AttachSession first, and keep its \
                    stream open""";
            case CLAIM_LOST ->
                    "the claim of the call has ended: %s; open a session if it has ended, and try again"
                            .formatted(causeName(failed));
            case COMPACTED -> """
                    the requested history was deleted; the lowest available revision is %s; read the \
                    current state, and watch from its revision"""
                    .formatted(failed.current());
        };
        return failed.maybeApplied()
                ? text + "; the request may have been applied: repeat it only with the same request id"
                : text;
    }

    private static String causeName(Answer.Failed failed) {
        return failed.cause() == null ? "" : failed.cause().name();
    }

    /** The status for a refusal of the state machine. */
    public static StatusRuntimeException refused(Reply.Refused refused) {
        return refused(refused, "");
    }

    /**
     * The status for a refusal of the state machine because of the value of {@code field}; empty if unknown.
     */
    public static StatusRuntimeException refused(Reply.Refused refused, String field) {
        Row row = row(refused.reason());
        var problem = new Problem(row, refused.text());
        if (refused.current() != 0) {
            problem.with("current", Long.toString(refused.current()));
        }
        if (row.code() == Status.Code.INVALID_ARGUMENT) {
            problem.detail(violations(List.of(violation(field, refused.text()))));
        }
        if (refused.reason() == Refusal.STATE_QUOTA) {
            problem.detail(quota("state", refused.text()));
        }
        if (refused.reason() == Refusal.TOO_MANY_OUTSTANDING) {
            problem.detail(quota("session", refused.text()));
        }
        return problem.raise();
    }

    /** The status for a request without a reply. */
    public static StatusRuntimeException failed(Answer.Failed failed) {
        Row row = row(failed.reason());
        var problem = new Problem(row, text(failed));
        if (failed.maybeApplied()) {
            problem.with("maybe_applied", "true");
        }
        if (failed.cause() != null) {
            problem.with("cause", failed.cause().name());
        }
        if (failed.current() != 0) {
            problem.with("current", Long.toString(failed.current()));
        }
        if (row.code() == Status.Code.UNAVAILABLE || failed.reason() == Failure.BUSY) {
            problem.retryable();
        }
        if (row.code() == Status.Code.INVALID_ARGUMENT) {
            problem.detail(violations(List.of(violation("", text(failed)))));
        }
        return problem.raise();
    }

    /** A request has wrong fields. The first one determines the reason. */
    public static StatusRuntimeException invalid(ErrorReason reason, List<BadRequest.FieldViolation> wrong) {
        String text = wrong.getFirst().getDescription();
        if (wrong.size() > 1) {
            text += " (and " + (wrong.size() - 1) + " more)";
        }
        return new Problem(new Row(Status.Code.INVALID_ARGUMENT, reason), text)
                .detail(violations(listed(wrong))).raise();
    }

    /** As many violations as fit. If some are left out, the last one contains their number. */
    private static List<BadRequest.FieldViolation> listed(List<BadRequest.FieldViolation> wrong) {
        List<BadRequest.FieldViolation> listed = new ArrayList<>();
        int bytes = 0;
        for (BadRequest.FieldViolation violation : wrong) {
            bytes += violation.getSerializedSize();
            if (bytes > VIOLATIONS_BYTES_MAX && !listed.isEmpty()) {
                listed.add(violation("",
                        "and %s more fields are wrong; correct those that are named first"
                                .formatted(wrong.size() - listed.size())));
                break;
            }
            listed.add(violation);
        }
        return listed;
    }

    public static BadRequest.FieldViolation violation(String field, String text) {
        return BadRequest.FieldViolation.newBuilder().setField(field).setDescription(text).build();
    }

    /** The key does not have the revision that a put or delete requires. */
    public static StatusRuntimeException revisionMismatch(String key, long wanted, long current) {
        String found = current == 0 ? "does not exist" : "has mod_revision " + current;
        return new Problem(new Row(Status.Code.ABORTED, ErrorReason.ERROR_REASON_REVISION_MISMATCH),
                "key \"%s\" %s, but the request requires %s; nothing was changed; read the key again"
                        .formatted(key, found, wanted))
                .with("current", Long.toString(current)).raise();
    }

    /** The sidecar is about to stop. */
    public static StatusRuntimeException draining() {
        return new Problem(new Row(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_DRAINING), """
                this sidecar is stopping and accepts no new calls; use another sidecar, or wait until this \
                one has restarted""")
                .retryable().raise();
    }

    /** The sidecar is about to stop, and ends a campaign whose candidate may stand. */
    static StatusRuntimeException campaignDrained() {
        return new Problem(new Row(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_DRAINING), """
                this sidecar is stopping, and the candidate may still stand; repeat the campaign at another \
                sidecar, or resign""")
                .with("maybe_applied", "true").retryable().raise();
    }

    static StatusRuntimeException podIsCopy() {
        return new Problem(new Row(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_POD_IS_COPY),
                PodStanding.OF_COPY).retryable().raise();
    }

    /** An agent cannot reach its member, or any member. */
    public static StatusRuntimeException unreachable(String text, boolean maybeApplied) {
        var problem = new Problem(
                new Row(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE), text);
        if (maybeApplied) {
            problem.with("maybe_applied", "true");
        }
        return problem.retryable().raise();
    }

    /** The error of an agent's last attempt, if an earlier attempt of the call may have taken effect. */
    public static StatusRuntimeException afterUnknownAttempt(StatusRuntimeException last) {
        String text = """
                %s; an earlier attempt of the agent may have been applied: repeat the request only with \
                the same request id"""
                .formatted(last.getStatus().getDescription());
        ErrorInfo info = info(last);
        com.google.rpc.Status status = StatusProto.fromThrowable(last);
        if (info == null || status == null) {
            // gRPC itself defines that the outcome is unknown after a deadline.
            return last.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
                    ? last
                    : unreachable(text, true);
        }
        if (info.containsMetadata("maybe_applied")) {
            return last;
        }
        Any marked = Any.pack(info.toBuilder().putMetadata("maybe_applied", "true").build());
        var changed = status.toBuilder().setMessage(text).clearDetails();
        for (Any detail : status.getDetailsList()) {
            changed.addDetails(detail.is(ErrorInfo.class) ? marked : detail);
        }
        return StatusProto.toStatusRuntimeException(changed.build());
    }

    /** The connection has reached one of its limits. */
    public static StatusRuntimeException connectionLimit(String what, int bound) {
        String text =
                "this connection has %s open %s, which is the maximum; close some, or open another connection"
                        .formatted(bound, what);
        return connectionLimit(bound, text);
    }

    /** A member has too many sessions of the HTTP API. */
    static StatusRuntimeException httpSessionsLimit() {
        return connectionLimit(CallLimits.HTTP_SESSIONS_MAX, """
                a member and its agents can have %s sessions of the HTTP API, and all are in use; call \
                CloseSession when the work is done, or use a shorter ttl"""
                .formatted(CallLimits.HTTP_SESSIONS_MAX));
    }

    private static StatusRuntimeException connectionLimit(int bound, String text) {
        return new Problem(
                new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_CONNECTION_LIMIT), text)
                .with("current", Integer.toString(bound)).detail(quota("connection", text)).raise();
    }

    /** The client reads its stream too slowly. */
    static StatusRuntimeException slowConsumer(CallLimits limits, long revision) {
        return new Problem(
                new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_SLOW_CONSUMER), """
                        the stream is more than %s events or %s bytes behind, or all streams of this sidecar \
                        together %s bytes; resume it from revision %s, and read faster"""
                        .formatted(limits.backlogEventsMax(), limits.backlogBytesMax(),
                                limits.backlogSumBytesMax(),
                                revision + 1))
                .with("current", Long.toString(revision)).raise();
    }

    /** The limit of connections with open calls is reached. */
    static StatusRuntimeException tooManyConnections(int bound) {
        return connectionsFull(bound, """
                this sidecar has %s connections with open calls, which is the maximum; use one client or \
                one channel for all calls of a process, and close unused clients and watches"""
                .formatted(bound));
    }

    static StatusRuntimeException tooManyAgents(int bound) {
        return connectionsFull(bound, """
                this member serves %s agents, which is the maximum, and no other team has twice as many as \
                this one; stop agents, or raise spec.agents.max or --max-agents""".formatted(bound));
    }

    static StatusRuntimeException tooManyPeers(int bound) {
        return connectionsFull(bound, """
                this member has %s connections of agents and members, which is the maximum, and no other \
                team has twice as many as this one; close connections""".formatted(bound));
    }

    private static StatusRuntimeException connectionsFull(int bound, String text) {
        return new Problem(
                new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_CONNECTION_LIMIT), text)
                .with("current", Integer.toString(bound)).detail(quota("connections", text)).retryable()
                .raise();
    }

    /** The limit of open calls is reached. */
    static StatusRuntimeException tooManyCalls(String what, long bound) {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED),
                "this sidecar has %s open %s, which is the maximum for all connections; wait and try again"
                        .formatted(bound, what))
                .with("current", Long.toString(bound)).retryable().raise();
    }

    /** An open call ends, because its client uses much more of a shared limit than others. */
    static StatusRuntimeException madeWay(boolean maybeApplied) {
        var problem = new Problem(
                new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED), """
                        this sidecar is at a limit, and has ended the call because this client uses far more \
                        than others; make fewer or smaller calls at a time""");
        return (maybeApplied ? problem.with("maybe_applied", "true") : problem).retryable().raise();
    }

    /** A request to the health or the reflection service is too large. */
    static StatusRuntimeException requestTooLarge(String method, int bound) {
        return invalid(ErrorReason.ERROR_REASON_REQUEST_TOO_LARGE, List.of(violation("",
                "a request of %s may have at most %s bytes; check the name in it"
                        .formatted(method, bound))));
    }

    /** There is no memory for another hold. */
    public static StatusRuntimeException tooManyHolds() {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED), """
                this sidecar has no memory for another hold; release some locks or leaderships, or wait for \
                fewer at a time, and try again""")
                .retryable().raise();
    }

    /** There is no memory for the rest of a partly received request. */
    static StatusRuntimeException tooManyRequests() {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED), """
                this sidecar is receiving too many large requests at the same time; nothing was changed; \
                try again with fewer requests at a time""")
                .retryable().raise();
    }

    /** The same for a stream of requests, whose earlier requests may have taken effect. */
    static StatusRuntimeException tooManyRequestsForStream() {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED), """
                this sidecar is receiving too many large requests at the same time; earlier requests of this \
                stream may have been applied: repeat them only with the same request ids""")
                .with("maybe_applied", "true").retryable().raise();
    }

    /** The answer must wait for unread answers, and too many answers are waiting already. */
    static StatusRuntimeException unreadAnswers() {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED),
                """
                        there is no memory for the answer, because clients have not read many earlier \
                        answers of this sidecar; read answers faster. The request may have been applied: \
                        repeat it only with the same request id""")
                .with("maybe_applied", "true").retryable().raise();
    }

    /** The client has not read earlier answers on this connection, and other clients need the memory. */
    static StatusRuntimeException notRead() {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED), """
                the client has not read earlier answers on this connection for some time, and other clients \
                need the memory; read answers as they arrive, or send fewer requests at a time""")
                .retryable().raise();
    }

    /** The answer is larger than the limit for a connection. */
    static StatusRuntimeException answerTooLarge(int bytes, int bound) {
        return new Problem(new Row(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED),
                "the answer has %s bytes, and %s are allowed; request less data at a time"
                        .formatted(bytes, bound))
                .with("current", Integer.toString(bound)).raise();
    }

    /** The token is missing or wrong. */
    static StatusRuntimeException unauthenticated(String text) {
        return new Problem(
                new Row(Status.Code.UNAUTHENTICATED, ErrorReason.ERROR_REASON_UNAUTHENTICATED), text).raise();
    }

    /** The client does not have a required right, which {@code text} names. */
    public static StatusRuntimeException permissionDenied(String text) {
        return new Problem(
                new Row(Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_PERMISSION_DENIED), text)
                .raise();
    }

    /** The session does not exist. */
    public static StatusRuntimeException sessionNotFound(long session) {
        String which = SessionKey.isKey(session) ? "with that key" : Long.toString(session);
        return new Problem(row(Refusal.SESSION_NOT_FOUND),
                "there is no session %s; open one with CreateSession".formatted(which)).raise();
    }

    /** The session with this key has ended. Messages never contain the key. */
    public static StatusRuntimeException sessionEnded() {
        return new Problem(row(Refusal.SESSION_ENDED), """
                the session was closed or has expired, and its locks, leaderships and bound keys are gone; \
                open another session""")
                .raise();
    }

    /** A call that needs the key of a session contains its number, which every client can see. */
    public static StatusRuntimeException sessionKeyNeeded(String field, long session) {
        return new Problem(
                new Row(Status.Code.PERMISSION_DENIED, ErrorReason.ERROR_REASON_SESSION_KEY_NEEDED),
                """
                        %s is %s, which is the number of a session and does not prove that the session is \
                        yours; send the session_id that CreateSession returned"""
                        .formatted(field, session))
                .raise();
    }

    /** The client of a session has sent no heartbeat for its TTL, or does not read its stream. */
    public static StatusRuntimeException abandoned(String text) {
        return new Problem(row(Failure.SESSION_NOT_ATTACHED), text).raise();
    }

    /** The secret of the session is wrong. */
    public static StatusRuntimeException secretWrong(long session) {
        return new Problem(row(Refusal.SECRET_WRONG),
                "the secret of session %s is wrong; use the secret that CreateSession returned"
                        .formatted(session))
                .raise();
    }

    /** The messages of a stream are invalid. */
    public static StatusRuntimeException malformed(String text) {
        return new Problem(row(Refusal.MALFORMED), text).detail(violations(List.of(violation("", text))))
                .raise();
    }

    /** A bug in this program. */
    public static StatusRuntimeException defect(Throwable cause) {
        return new Problem(new Row(Status.Code.INTERNAL, ErrorReason.ERROR_REASON_DEFECT),
                "a bug in the sidecar: " + cause).raise();
    }

    private static BadRequest violations(List<BadRequest.FieldViolation> wrong) {
        return BadRequest.newBuilder().addAllFieldViolations(wrong).build();
    }

    private static QuotaFailure quota(String subject, String text) {
        return QuotaFailure.newBuilder().addViolations(
                QuotaFailure.Violation.newBuilder().setSubject(subject).setDescription(text)).build();
    }

    /** The {@link ErrorInfo} of an error from this table, which may come from another process. */
    public static @Nullable ErrorInfo info(Throwable error) {
        return ErrorDetails.of(error, ErrorInfo.class).orElse(null);
    }

    /** A status under construction. */
    static final class Problem {
        private final com.google.rpc.Status.Builder status;
        private final ErrorInfo.Builder info;

        Problem(Row row, String text) {
            status = com.google.rpc.Status.newBuilder().setCode(row.code().value())
                    .setMessage(shortened(text));
            info = ErrorInfo.newBuilder().setDomain(DOMAIN)
                    .setReason(row.reason().name().substring(PREFIX.length()));
        }

        /** Removes the middle of a long message, because its end says what to do. */
        private static String shortened(String text) {
            if (text.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX) {
                return text;
            }
            return text.substring(0, text.offsetByCodePoints(0, TEXT_END_LENGTH)) + "…"
                    + text.substring(text.offsetByCodePoints(text.length(), -TEXT_END_LENGTH));
        }

        Problem with(String key, String value) {
            info.putMetadata(key, value);
            return this;
        }

        Problem detail(com.google.protobuf.Message detail) {
            status.addDetails(Any.pack(detail));
            return this;
        }

        /** Adds a delay for a retry, to which clients add their own jitter. */
        Problem retryable() {
            return detail(RetryInfo.newBuilder()
                    .setRetryDelay(Duration.newBuilder().setNanos(RETRY_MILLIS * 1_000_000)).build());
        }

        StatusRuntimeException raise() {
            return StatusProto.toStatusRuntimeException(
                    status.addDetails(0, Any.pack(info.build())).build());
        }
    }
}
