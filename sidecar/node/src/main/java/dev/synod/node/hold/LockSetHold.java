package dev.synod.node.hold;

import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.claim.LockOrder;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.LockMode;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.state.Reply;
import dev.synod.state.Validity;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hold of a set of locks.
 *
 * <ol>
 *   <li>It acquires one lock after the other in the {@link LockOrder}, within one wait.
 *   <li>If the wait ends or a lock is lost meanwhile, it releases all, and then reports the end.
 *   <li>If a lock is lost after the grant, it only asks the client to stop. The work still relies on the
 *   other locks, so they stay held until the drop.
 * </ol>
 */
final class LockSetHold extends Hold {
    private final List<String> names;
    /** The locks that were requested so far. */
    private final List<Part> parts = new ArrayList<>();
    private long beganNanos;
    private boolean isGranted;
    private boolean isSignalled;
    private boolean isOver;
    /** Runs when nothing is left in the cluster. */
    private Runnable lastReport = () -> {};

    LockSetHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        this.names = LockOrder.of(request.getLocks().getNamesList());
    }

    /** Checks all names first, so that an invalid request does not wait for other locks. */
    static @Nullable StatusRuntimeException refusal(HoldRequest.Hold request) {
        if (request.getPermits() > 0 || !request.getValue().isEmpty()) {
            return HoldStream.invalid("locks", "can have shared, but no permits and no value");
        }
        try {
            for (String name : LockOrder.of(request.getLocks().getNamesList())) {
                Reply.Refused refused = Validity.name("lock", name);
                if (refused != null) {
                    return Errors.refused(refused);
                }
            }
            return null;
        } catch (IllegalArgumentException e) {
            return Errors.invalid(ErrorReason.ERROR_REASON_ARGUMENT_INVALID,
                    List.of(Errors.violation("locks", String.valueOf(e.getMessage()))));
        }
    }

    // From the stream.

    @Override
    void begin() {
        beganNanos = stream.session().nowNanos();
        acquireNext();
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        end(() -> stream.ended(request.getId(), Status.OK, "DROPPED"));
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {
        for (Part part : List.copyOf(parts)) {
            if (part.name.equals(notice.getName())) {
                if (part.token != 0 && part.token <= notice.getFencingToken()) {
                    lose(part.name, notice.getCause(), notice.getReason());
                }
                part.claim.lost(notice.getFencingToken());
            }
        }
    }

    @Override
    void reattached() {
        List.copyOf(parts).forEach(part -> part.claim.reattached());
    }

    @Override
    void stop() {
        isOver = true;
        lastReport = () -> {};
        List.copyOf(parts).forEach(part -> part.claim.stop());
    }

    // From the parts.

    private void acquireNext() {
        var part = new Part(names.get(parts.size()));
        parts.add(part);
        long waitedNanos = stream.session().nowNanos() - beganNanos;
        part.claim.request(
                waitNanos() == Claim.UNLIMITED ? Claim.UNLIMITED : Math.max(0, waitNanos() - waitedNanos));
    }

    private void grant() {
        isGranted = true;
        HoldResponse.Builder response = HoldResponse.newBuilder();
        HoldResponse.Granted.Builder granted =
                response.getGrantedBuilder().setId(request.getId()).setFencingToken(parts.getLast().token);
        parts.forEach(part -> granted.putFencingTokens(part.name, part.token));
        stream.send(response);
    }

    private void lose(String name, Cause cause, String text) {
        if (!isGranted) {
            // Clients ask again after CLAIM_LOST.
            end(() -> sendLoss("the lock " + name, Cause.CAUSE_UNSPECIFIED, text));
        } else if (!isSignalled && !isOver) {
            isSignalled = true;
            String reason = reason(cause);
            HoldResponse.Builder response = HoldResponse.newBuilder();
            response.getStopBuilder().setId(request.getId()).setReason(reason).setMessage(
                    "the lock %s was lost (%s)".formatted(name,
                            text.isEmpty() ? reason : reason + ": " + text));
            stream.send(response);
        }
    }

    private void end(Runnable report) {
        if (!isOver) {
            isOver = true;
            lastReport = report;
            List.copyOf(parts).forEach(part -> part.claim.withdraw());
            finishIfIdle();
        }
    }

    private void finishIfIdle() {
        if (isOver && parts.stream().allMatch(part -> part.isIdle)) {
            Runnable report = lastReport;
            lastReport = () -> {};
            stream.forget(this);
            report.run();
        }
    }

    /** One lock of the set. */
    private final class Part implements ClaimOwner {
        private final String name;
        private final Claim claim;
        private long token;
        private boolean isIdle;

        Part(String name) {
            this.name = name;
            this.claim = Claim.toLock(stream.session(), this);
        }

        @Override
        public Runnable send(Claim.Call call) {
            return calls(name).sendForLock(call,
                    request.getShared() ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE, 0);
        }

        @Override
        public void granted(long fencingToken) {
            if (token != 0 || isOver) {
                return;
            }
            token = fencingToken;
            if (parts.size() < names.size()) {
                acquireNext();
            } else {
                grant();
            }
        }

        @Override
        public void lost(String cause) {
            lose(name, ClaimCalls.cause(cause), "");
        }

        @Override
        public void busy() {
            end(() -> sendTimeout("the lock " + name));
        }

        /** The releases may take as long as the outage, so the client does not wait for them. */
        @Override
        public void unanswered(@Nullable CallError last) {
            if (!isOver) {
                sendUnanswered(last);
                end(() -> {});
            }
        }

        @Override
        public void refused(CallError error) {
            if (isGranted) {
                stream.fail(exception(error)); // the client may rely on the grant without having read its end
            } else if (error.reason().equals("LOCK_WAIT_TIMEOUT")) {
                busy();
            } else {
                end(() -> sendEnd(exception(error)));
            }
        }

        @Override
        public void idle() {
            claim.stop();
            isIdle = true;
            finishIfIdle();
        }
    }
}
