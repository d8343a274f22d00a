package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.BreakLockResponse;
import dev.synod.coordination.v1.CancelAcquireRequest;
import dev.synod.coordination.v1.CancelAcquireResponse;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.CheckFencingTokenResponse;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetLockResponse;
import dev.synod.coordination.v1.ListLocksRequest;
import dev.synod.coordination.v1.ListLocksResponse;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ReleaseLockResponse;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.CallDeadline;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Command;
import dev.synod.state.Fence;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.LockMode;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.TokenCheck;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The service for locks. */
final class LockService extends LockServiceGrpc.LockServiceImplBase {
    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final Backlog backlog;

    LockService(Coordinator coordinator, UnaryCalls calls, Backlog backlog) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.backlog = backlog;
    }

    @Override
    public void acquireLock(AcquireLockRequest request, StreamObserver<AcquireLockResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String owner = fields.name("owner_id", request.getOwnerId());
            LockMode mode = mode(fields, request);
            Duration wait = waitOf(fields, request);
            Request of = fields.request(request.getSessionId(), request.getRequest());
            boolean queue = wait == null || wait.isPositive();
            var command = fields.checked(new Command.AcquireLock(of, name, owner, mode,
                    holders(mode, request.getMaxHolders()), queue));
            return acquire(command, wait, fields.keyFilter(), fields.scoped());
        });
    }

    /**
     * Acquires a lock. Cancelling the call must cancel the future of the coordinator, which then withdraws
     * the claim.
     */
    private CompletableFuture<AcquireLockResponse> acquire(Command.AcquireLock command,
            @Nullable Duration wait, SessionKeyFilter keyFilter, Set<String> scoped) {
        CompletableFuture<Answer> claim =
                coordinator.acquire(command, wait, calls.firstTimeout(), keyFilter.connection()::hasEnded);
        CompletableFuture<AcquireLockResponse> response = claim
                .thenCompose(answer -> withPermitsInForce(answer, command.name()))
                .thenApply(answer -> acquired(UnaryCalls.replied(answer, command, scoped), keyFilter));
        response.whenComplete((r, error) -> {
            if (response.isCancelled()) {
                claim.cancel(false);
            }
        });
        return response;
    }

    /**
     * Adds the number of permits to a refusal for the wrong kind of lock. The state machine cannot do that:
     * its reply is stored, so it must be the same in all releases.
     */
    private CompletableFuture<Answer> withPermitsInForce(Answer answer, String name) {
        if (!(answer instanceof Answer.Replied(long revision, Reply.Refused refused))
                || refused.reason() != Refusal.LOCK_KIND_MISMATCH) {
            return CompletableFuture.completedFuture(answer);
        }
        return coordinator.<Answer>read(new Consistency.AtLeast(revision), calls.firstTimeout(),
                state -> new Answer.Replied(revision, otherKind(state, name)))
                .exceptionally(unread -> answer); // the refusal is valid without the number
    }

    private static Reply.Refused otherKind(StateMachine state, String name) {
        int permits = state.permits(name);
        String text;
        if (permits == 0) {
            text = "lock %s was in use as another kind, mutex or semaphore; ask again when it is free"
                    .formatted(name);
        } else {
            text = "lock %s is in use as a semaphore with %s permits; ask for a permit, or use another name"
                    .formatted(name, permits);
        }
        return new Reply.Refused(Refusal.LOCK_KIND_MISMATCH, text, permits);
    }

    private static AcquireLockResponse acquired(Answer.Replied replied, SessionKeyFilter keyFilter) {
        var response = AcquireLockResponse.newBuilder().setRevision(replied.revision());
        switch (replied.reply()) {
            case Reply.Granted granted -> response.setAcquired(true).setFencingToken(granted.token());
            case Reply.Busy busy -> {
                response.setQueuePosition(busy.position());
                for (Holder holder : busy.holders()) {
                    response.addHolders(Views.holder(holder, null, keyFilter));
                }
            }
            default -> throw UnaryCalls.unexpected(replied.reply());
        }
        return response.build();
    }

    private static LockMode mode(RequestFields fields, AcquireLockRequest request) {
        LockMode mode = switch (request.getMode()) {
            case LOCK_MODE_UNSPECIFIED, LOCK_MODE_EXCLUSIVE -> LockMode.EXCLUSIVE;
            case LOCK_MODE_SHARED -> LockMode.SHARED;
            case LOCK_MODE_PERMIT -> LockMode.PERMIT;
            case UNRECOGNIZED -> {
                fields.invalid("mode",
                        "is %s; allowed: LOCK_MODE_EXCLUSIVE, LOCK_MODE_SHARED and LOCK_MODE_PERMIT"
                                .formatted(request.getModeValue()));
                yield LockMode.EXCLUSIVE;
            }
        };
        int holders = request.getMaxHolders();
        int most = dev.synod.state.Limits.HOLDERS_MAX;
        if (mode == LockMode.PERMIT && (holders < 1 || holders > most)) {
            fields.invalid("max_holders",
                    "is %s; allowed: 1 to %s with LOCK_MODE_PERMIT".formatted(holders, most));
        }
        if (mode != LockMode.PERMIT && holders != 0) {
            fields.invalid("max_holders", "is " + holders + " without LOCK_MODE_PERMIT; remove it");
        }
        return mode;
    }

    private static int holders(LockMode mode, int permits) {
        return switch (mode) {
            case EXCLUSIVE -> 1;
            case SHARED -> 0;
            case PERMIT -> permits;
        };
    }

    /** How long to wait, within the deadline of the call; zero for no wait, null for no limit. */
    private @Nullable Duration waitOf(RequestFields fields, AcquireLockRequest request) {
        Duration asked = switch (request.getWaitCase()) {
            case NO_WAIT, WAIT_NOT_SET -> Duration.ZERO;
            case WAIT_FOR -> fields.duration("wait_for", request.getWaitFor());
            case WAIT_FOREVER -> null;
        };
        if (request.hasWaitFor() && asked != null && asked.isZero()) {
            fields.invalid("wait_for", "is 0 s; use a longer time, or no_wait");
        }
        Duration left = CallDeadline.remaining();
        boolean waits = asked == null || asked.isPositive();
        return waits && left != null && (asked == null || left.compareTo(asked) < 0)
                ? left.plusNanos(1)
                : asked;
    }

    @Override
    public void cancelAcquire(CancelAcquireRequest request, StreamObserver<CancelAcquireResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String owner = fields.name("owner_id", request.getOwnerId());
            Request of = fields.request(request.getSessionId(), request.getRequest());
            return calls.submit(fields, new Command.CancelLock(of, name, owner),
                    LockService::cancelled);
        });
    }

    private static CancelAcquireResponse cancelled(Answer.Replied replied) {
        var response = CancelAcquireResponse.newBuilder().setRevision(replied.revision());
        switch (replied.reply()) {
            case Reply.Granted granted -> response.setFencingToken(granted.token());
            case Reply.Done done -> response.setCancelled(done.changed());
            default -> throw UnaryCalls.unexpected(replied.reply());
        }
        return response.build();
    }

    @Override
    public void releaseLock(ReleaseLockRequest request, StreamObserver<ReleaseLockResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String owner = fields.name("owner_id", request.getOwnerId());
            long token = fields.natural("fencing_token", request.getFencingToken());
            Request of = fields.request(request.getSessionId(), request.getRequest());
            return calls.submit(fields, new Command.ReleaseLock(of, name, owner, token),
                    replied -> ReleaseLockResponse.newBuilder().setRevision(replied.revision()).build());
        });
    }

    @Override
    public void breakLock(BreakLockRequest request, StreamObserver<BreakLockResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            long token = fields.natural("fencing_token", request.getFencingToken());
            Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
            return calls.submit(
                    fields, new Command.BreakLock(of, name, token, request.getReason()),
                    replied -> BreakLockResponse.newBuilder().setRevision(replied.revision()).build());
        });
    }

    @Override
    public void getLock(GetLockRequest request, StreamObserver<GetLockResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getName());
            String name = fields.name(namespace, "name", request.getName());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> GetLockResponse.newBuilder()
                    .setLock(Views.lock(namespace, state.lock(name), state, fields.keyFilter()))
                    .setRevision(state.revision())
                    .build());
        });
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            KeyRange range = fields.prefix(namespace, "prefix", request.getPrefix());
            int size = fields.pageSize(request.getPageSize());
            String listed = "locks " + range;
            KeyRange rest = fields.rest(range, fields.page(request.getPageToken(), listed));
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency,
                    state -> locks(state, namespace, rest, size, listed, fields.keyFilter()));
        });
    }

    private static ListLocksResponse locks(StateMachine state, Namespace namespace, KeyRange range, int size,
            String listed, SessionKeyFilter keyFilter) {
        var response = ListLocksResponse.newBuilder().setRevision(state.revision());
        var limit = new PageLimit(size);
        for (String name : state.locks(range, size + 1)) {
            Lock lock = Views.lock(namespace, state.lock(name), state, keyFilter);
            if (!limit.takes(name, lock)) {
                response.setNextPageToken(new Page(0, limit.last()).token(listed));
                break;
            }
            response.addLocks(lock);
        }
        return response.build();
    }

    @Override
    public void checkFencingToken(CheckFencingTokenRequest request,
            StreamObserver<CheckFencingTokenResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            Fence fence = fields.fence(namespace, "fence", request.getFence());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(consistency, state -> {
                TokenCheck check = state.check(fence);
                return CheckFencingTokenResponse.newBuilder()
                        .setState(tokenState(check.state()))
                        .setCurrentFencingToken(check.current())
                        .setRevision(state.revision())
                        .build();
            });
        });
    }

    private static FencingTokenState tokenState(TokenCheck.State state) {
        return switch (state) {
            case VALID -> FencingTokenState.FENCING_TOKEN_STATE_VALID;
            case STALE -> FencingTokenState.FENCING_TOKEN_STATE_STALE;
            case UNKNOWN -> FencingTokenState.FENCING_TOKEN_STATE_UNKNOWN;
        };
    }

    @Override
    public void watchLock(WatchLockRequest request, StreamObserver<WatchLockResponse> out) {
        Watch.open((ServerCallStreamObserver<WatchLockResponse>) out, backlog, coordinator, () -> {
            var fields = calls.fields();
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getName());
            String name = fields.name(namespace, "name", request.getName());
            Duration bookmarks = fields.duration("bookmark_interval", request.getBookmarkInterval());
            fields.check();
            return new Watch.Plan<>(new WatchTarget.OfLock(name), new LockWords(namespace, name),
                    fields, bookmarks);
        });
    }

    /** The messages of a watch of one lock. */
    private record LockWords(Namespace namespace, String name) implements Watch.Words<WatchLockResponse> {
        @Override
        public WatchLockResponse started(StateMachine state, long revision, SessionKeyFilter keyFilter) {
            return WatchLockResponse.newBuilder().setRevision(revision)
                    .setState(Views.lock(namespace, state.lock(name), state, keyFilter)).build();
        }

        @Override
        public WatchLockResponse changes(StateMachine state, long revision, Iterable<StateEvent> events,
                SessionKeyFilter keyFilter) {
            var response = WatchLockResponse.newBuilder().setRevision(revision);
            for (StateEvent event : events) {
                if (event instanceof StateEvent.OfLock of) {
                    response.addEvents(Views.lockEvent(of, state, keyFilter));
                }
            }
            return response.build();
        }

        @Override
        public WatchLockResponse bookmark(long revision) {
            return WatchLockResponse.newBuilder().setRevision(revision).build();
        }
    }
}
