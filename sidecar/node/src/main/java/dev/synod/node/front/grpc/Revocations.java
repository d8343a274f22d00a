package dev.synod.node.front.grpc;

import com.google.protobuf.Message;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.CallCheck;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Rights;
import dev.synod.node.access.RuleLag;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.Methods;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import dev.synod.state.GroupNames;
import dev.synod.state.Holding;
import dev.synod.state.KeyRange;
import dev.synod.state.KeySelection;
import dev.synod.state.KeyValue;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import dev.synod.state.Validity;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the locks, leaderships and bound keys that the client of a session may no longer have. It frees no
 * lock or leadership itself, because their work may still run. On the event loop.
 *
 * <ol>
 *   <li>A session is checked when rights change, and whenever a client attaches it. If it may come from
 *       another member, only rights that were taken away here count at first; see {@link RuleLag}.
 *   <li>Its places in queues are withdrawn. For its grants and keys, the client gets a notice, which is
 *   repeated because it can overtake a grant. The client needs no right to release them.
 *   <li>A key that a plain put or a transaction has bound stays, like a permanent value, until its session
 *       ends. The client does not keep track of it, so it could not learn of a deletion, and may use the key
 *       as a mutex.
 *   <li>If anything else is left after one TTL, the session ends like that of a disconnected client: when
 *       its guarantee has run out. Until then this member refuses to attach it, because that would renew it.
 * </ol>
 */
final class Revocations {
    /** The most tokens in a notice. The next notices have the others. */
    private static final int TOKENS_MAX = 8_192;
    /** The commands of one look, which must leave room for those of other clients. */
    private static final int WITHDRAWALS_MAX = 64;
    private static final int LOOKS_PER_TTL = 4;
    private static final long LOOK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AttachedSessions attachments;
    private final Coordinator coordinator;
    private final Access access;
    private final AuditLog audit;
    private final ScheduledExecutorService eventLoop;
    private final CallCheck ofClaims;
    private final CallCheck ofKeys;
    /** By session. An entry outlasts the attachment, or a client could get more time by attaching again. */
    private final Map<Long, Review> reviews = new HashMap<>();

    /** A session that may have something without the right to it. */
    private static final class Review {
        final long session;
        final long ttlNanos;
        /** The client that has last attached it here. */
        Caller caller;
        /** Until when it waits for rights that this member may not know yet; null if it does not wait. */
        final @Nullable Long lagDeadline;
        /** When a read first showed something that only its client can end; null before that. */
        @Nullable Long foundNanos;
        /** What had to end at the last look. It gets no more time when {@link RuleLag} forgets its right. */
        Set<Holding> due = Set.of();

        Review(Attachment attachment, @Nullable Long lagDeadline) {
            this.lagDeadline = lagDeadline;
            this.session = attachment.session;
            this.ttlNanos = TimeUnit.MILLISECONDS.toNanos(attachment.ttlMillis);
            this.caller = attachment.caller;
        }

        boolean isOverdue() {
            return foundNanos != null && System.nanoTime() - foundNanos >= ttlNanos;
        }
    }

    /** What a look has found; {@code due} has the forbidden holdings that must end now. */
    private record Findings(boolean anyForbidden, List<Holding> due) {}

    Revocations(AttachedSessions attachments, Coordinator coordinator, CommonApi api,
            ScheduledExecutorService eventLoop) {
        this.attachments = attachments;
        this.coordinator = coordinator;
        this.access = api.access();
        this.audit = api.audit();
        this.eventLoop = eventLoop;
        this.ofClaims = access.checkOf(Methods.of(LockServiceGrpc.getAcquireLockMethod()).rights(), false);
        this.ofKeys = access.checkOf(Methods.of(ValueServiceGrpc.getPutValueMethod()).rights(), false);
    }

    /** Checks a session with the state of this member. */
    void check(Attachment attachment) {
        if (!attachment.over && firstDenial(attachment.session, attachment.caller) != null) {
            review(attachment, null);
        }
    }

    /**
     * Checks a session that may come from another member, whose state and rules this one may not have yet.
     *
     * @param wasHere whether its previous attachment is known to have been at this member
     */
    void attached(Attachment attachment, boolean wasHere) {
        if (access.rightsOf(attachment.caller) != Rights.ALL || reviews.containsKey(attachment.session)) {
            review(attachment, wasHere ? null : access.lag().deadline());
        }
    }

    /** The reason why a client may not attach a session; null if it may try. */
    @Nullable
    StatusRuntimeException refusal(Command.AttachSession command, Caller caller) {
        Review review = reviews.get(command.session());
        Member member = coordinator.member();
        if (review == null || !review.isOverdue() || member == null) {
            return null;
        }
        Session session = member.state().session(command.session());
        boolean hasSecret = session != null
                && MessageDigest.isEqual(session.secretHash().array(), command.secretHash().array());
        String denial = hasSecret ? firstDenial(command.session(), caller) : null;
        return denial == null ? null : notRenewed(command.session(), denial);
    }

    /** Whether a request deletes exactly a key that is bound to a session of this client. */
    boolean deletesOwnKey(Caller caller, DeleteValueRequest request) {
        Member member = coordinator.member();
        String key = storedKey(request);
        if (member == null || key == null || request.getFencesCount() > 0) {
            return false;
        }
        for (KeyValue value : member.state().firstValues(KeyRange.of(key), 1, 0)) {
            Attachment owner = attachments.find(value.session());
            // The state may be outdated, but the key of a replica never belongs to another session.
            return owner != null && owner.caller.equals(caller)
                    && (request.getIfModRevision() == value.modRevision() || GroupNames.isOfGroup(key));
        }
        return false;
    }

    /** Null if the request has no valid key. */
    private static @Nullable String storedKey(DeleteValueRequest request) {
        String key = new Namespace(ScopedNames.namespace(request.getNamespace(), request.getKey()))
                .stored(ScopedNames.local(request.getKey()));
        return Validity.name("key", key) == null ? key : null;
    }

    private void review(Attachment attachment, @Nullable Long lagDeadline) {
        Review running = reviews.get(attachment.session);
        if (running != null) {
            running.caller = attachment.caller;
            return;
        }
        var review = new Review(attachment, lagDeadline);
        reviews.put(review.session, review);
        look(review);
    }

    /** An outdated state could show a leader as a waiting candidate, which would then be withdrawn. */
    private void look(Review review) {
        Uncaught.whenDone(coordinator.read(Consistency.linearizable(), TIMEOUT, state -> find(state, review)),
                (found, error) -> {
                    if (found != null && !found.anyForbidden()) {
                        reviews.remove(review.session);
                        return;
                    }
                    if (found != null) {
                        enforce(review, found.due());
                    }
                    var _ = Uncaught.after(eventLoop,
                            Math.min(LOOK_NANOS_MAX, review.ttlNanos / LOOKS_PER_TTL), () -> look(review));
                });
    }

    private Findings find(StateMachine state, Review review) {
        Caller caller = review.caller;
        List<Holding> found = forbidden(state, review.session, caller, TOKENS_MAX);
        if (found.isEmpty() || review.lagDeadline == null || access.lag().hasPassed(review.lagDeadline)) {
            return new Findings(!found.isEmpty(), found);
        }
        return new Findings(true, found.stream().filter(it -> review.due.contains(it)
                || checkOf(it.kind()).wasServed(caller, request(it.kind(), it.name()))).toList());
    }

    private void enforce(Review review, List<Holding> found) {
        Attachment attachment = attachments.find(review.session);
        // At another member, the session may have the right, and gets no notice from this one.
        review.due = found.stream().filter(it -> attachment != null || review.due.contains(it))
                .collect(Collectors.toSet());
        if (found.stream().allMatch(Revocations::mayStay)) {
            review.foundNanos = null;
        } else if (review.foundNanos == null) {
            review.foundNanos = System.nanoTime();
        }
        if (found.isEmpty()) {
            return;
        }
        SessionStream stream = attachment == null ? null : attachment.stream();
        String denial = denial(review.caller, found.getFirst().kind(), found.getFirst().name());
        if (attachment == null || stream == null || denial == null) {
            return;
        }
        // The next look repeats a withdrawal that fails.
        found.stream().filter(it -> it.token() == 0).limit(WITHDRAWALS_MAX).forEach(waiting -> {
            var _ = coordinator.submit(waiting.withdrawal(review.session), TIMEOUT);
        });
        List<Long> tokens = found.stream().map(Holding::token).filter(token -> token != 0).toList();
        if (review.isOverdue()) {
            audit.refused(review.caller.shownName(), "SessionService/AttachSession", found.getFirst().name(),
                    Status.Code.PERMISSION_DENIED.name());
            attachments.disconnected(attachment);
            stream.fail(notRenewed(review.session, denial));
        } else if (!tokens.isEmpty()) {
            stream.revoked(tokens);
        }
    }

    private static boolean mayStay(Holding holding) {
        return holding.kind() == Holding.Kind.KEY && !KeySelection.isRecord(holding.name());
    }

    private static StatusRuntimeException notRenewed(long session, String denial) {
        return Errors.permissionDenied("""
                session %s is no longer renewed, because it has kept a hold for one TTL without the right to \
                it: %s""".formatted(session, denial));
    }

    private @Nullable String firstDenial(long session, Caller caller) {
        Member member = coordinator.member();
        List<Holding> found = member == null ? List.of() : forbidden(member.state(), session, caller, 1);
        return found.isEmpty() ? null : denial(caller, found.getFirst().kind(), found.getFirst().name());
    }

    private List<Holding> forbidden(StateMachine state, long session, Caller caller, int limit) {
        return access.rightsOf(caller) == Rights.ALL
                ? List.of()
                : state.holdings(session, (kind, name) -> denial(caller, kind, name) != null, limit);
    }

    /** A client may keep what it may acquire or store. */
    private @Nullable String denial(Caller caller, Holding.Kind kind, String stored) {
        CallCheck check = checkOf(kind);
        String denial = check.denial(caller, request(kind, stored));
        return check.onlyAudits() ? null : denial;
    }

    private CallCheck checkOf(Holding.Kind kind) {
        return kind == Holding.Kind.KEY ? ofKeys : ofClaims;
    }

    private static Message request(Holding.Kind kind, String stored) {
        String name = '@' + stored;
        return kind == Holding.Kind.KEY
                ? PutValueRequest.newBuilder().setKey(name).build()
                : AcquireLockRequest.newBuilder().setName(name).build();
    }
}
