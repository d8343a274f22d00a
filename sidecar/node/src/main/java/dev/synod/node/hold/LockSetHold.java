package dev.synod.node.hold;

import dev.synod.api.ClaimCalls;
import dev.synod.api.ScopedNames;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.LockOrder;
import dev.synod.claim.SetClaim;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.LockMode;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.NameCheck;
import dev.synod.state.Reply;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The hold of a set of locks. It makes the calls of a {@link SetClaim}, and reports its events. */
final class LockSetHold extends Hold implements SetClaim.Owner {
    private final List<String> names;
    private final SetClaim claim;

    LockSetHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        this.names = LockOrder.of(request.getLocks().getNamesList(), stream.session()::stored);
        this.claim = new SetClaim(stream.session(), stream.session().sets(), names, waitNanos(), this);
    }

    /** Checks all names first, so that an invalid request does not wait for other locks. */
    static @Nullable StatusRuntimeException refusal(HoldRequest.Hold request, HoldSession session) {
        if (request.getPermits() > 0 || !request.getValue().isEmpty()) {
            return HoldRequests.invalid("locks", "can have shared, but no permits and no value");
        }
        try {
            for (String name : LockOrder.of(request.getLocks().getNamesList(), session::stored)) {
                Reply.Refused refused = NameCheck.refusal("lock", name);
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
        claim.begin();
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        claim.drop();
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {
        Cause cause = notice.getCause() == Cause.UNRECOGNIZED ? Cause.CAUSE_UNSPECIFIED : notice.getCause();
        String stored = ScopedNames.stored(notice.getNamespace(), notice.getName());
        for (String name : names) {
            if (stream.session().stored(name).equals(stored)) {
                claim.lost(new SetClaim.Loss(name, cause.name().substring("CAUSE_".length()),
                        notice.getReason()), notice.getFencingToken());
            }
        }
    }

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        claim.revoked(tokens, denial);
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
    public Runnable send(Claim.Call call, String name) {
        return calls(name).sendForLock(call,
                request.getShared() ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE, 0);
    }

    @Override
    public void granted(List<Long> tokens) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        HoldResponse.Granted.Builder granted =
                response.getGrantedBuilder().setId(request.getId()).setFencingToken(tokens.getLast());
        for (int i = 0; i < names.size(); i++) {
            granted.putFencingTokens(names.get(i), tokens.get(i));
        }
        stream.send(response);
    }

    @Override
    public void lost(SetClaim.Loss loss) {
        String reason = reason(ClaimCalls.cause(loss.cause()));
        sendStop(reason, "the lock %s was lost (%s)".formatted(loss.name(),
                loss.text().isEmpty() ? reason : reason + ": " + loss.text()));
    }

    @Override
    public void unconfirmed(CallError error) {
        stopWork(error);
    }

    @Override
    public void ended(SetClaim.Ending ending) {
        switch (ending) {
            case SetClaim.Ending.Dropped _ -> stream.ended(request.getId(), Status.OK, "DROPPED");
            case SetClaim.Ending.Busy busy -> sendTimeout("the lock " + busy.name());
            case SetClaim.Ending.Unanswered unanswered -> sendUnanswered(unanswered.last());
            case SetClaim.Ending.Refused refused -> sendEnd(exception(refused.error()));
            // Clients ask again after CLAIM_LOST.
            case SetClaim.Loss loss ->
                    sendLoss("the lock " + loss.name(), Cause.CAUSE_UNSPECIFIED, loss.text());
        }
    }

    @Override
    public void idle() {
        stream.forget(this);
    }
}
