package dev.synod.node.hold;

import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.LockMode;
import dev.synod.node.rpc.LocalClient;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The hold of a lock or a leadership: passes the client's messages to a {@link Claim}, and answers them. */
final class ClaimHold extends Hold implements ClaimOwner {
    private final Claim claim;
    /** The fencing token that the client has received; 0 before the grant. */
    private long token;
    private boolean isOver;
    private boolean isDropped;

    ClaimHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        this.claim = request.hasLock()
                ? Claim.toLock(stream.session(), this)
                : Claim.toLead(stream.session(), this);
    }

    // From the stream.

    @Override
    void begin() {
        claim.request(waitNanos());
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        end(() -> isDropped = true);
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {
        if (token != 0 && token <= notice.getFencingToken()) {
            lose(notice.getCause(), notice.getReason());
        } else {
            claim.lost(notice.getFencingToken());
        }
    }

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        if (tokens.contains(token) && !isOver) {
            stopWork(denial);
        }
    }

    @Override
    void reattached() {
        claim.reattached();
    }

    @Override
    void stop() {
        claim.stop();
    }

    // From the claim.

    @Override
    public Runnable send(Claim.Call call) {
        if (request.hasElection()) {
            return calls(request.getElection()).sendForElection(call, request.getValue());
        }
        LockMode mode = request.getShared() ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE;
        return calls(request.getLock()).sendForLock(call,
                request.getPermits() > 0 ? LockMode.LOCK_MODE_PERMIT : mode, request.getPermits());
    }

    @Override
    public boolean asksForPermit() {
        return request.getPermits() > 0;
    }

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

    /** The client keeps the leadership until it has ended its work, and drops the hold. */
    @Override
    public void resignRequested() {
        if (!isOver) {
            sendStop("MOVED", subject() + " moves, because this pod has left its workload or lost a label");
        }
    }

    @Override
    public void busy() {
        end(() -> sendTimeout(subject()));
    }

    @Override
    public void unanswered(@Nullable CallError last) {
        end(() -> sendUnanswered(last));
    }

    @Override
    public void refused(CallError error) {
        if (token != 0) {
            stopWork(error);
        } else if (error.reason().equals("LOCK_WAIT_TIMEOUT")) {
            busy();
        } else {
            end(() -> sendEnd(exception(error)));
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

    private void lose(Cause cause, String text) {
        end(() -> sendLoss(subject(), cause, text));
    }

    private void end(Runnable report) {
        if (!isOver) {
            isOver = true;
            report.run();
            claim.withdraw();
        }
    }

    private String subject() {
        return request.hasLock()
                ? "the lock " + request.getLock()
                : "the leadership of " + request.getElection();
    }
}
