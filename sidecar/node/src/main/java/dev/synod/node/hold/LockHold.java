package dev.synod.node.hold;

import com.google.protobuf.Empty;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CancelAcquireRequest;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.LockMode;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.node.rpc.LocalClient;

/** A hold of a lock. */
final class LockHold extends Hold {
    LockHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
    }

    @Override
    String subject() {
        return "the lock " + request.getLock();
    }

    @Override
    void claim() {
        command(LockServiceGrpc.getAcquireLockMethod(), this::acquisition, this::answered, this::claimFailed);
    }

    private AcquireLockRequest acquisition(Request id) {
        var acquire = AcquireLockRequest.newBuilder().setNamespace(session.namespace())
                .setSessionId(session.id()).setRequest(id).setName(request.getLock()).setOwnerId(owner.id());
        if (request.getShared()) {
            acquire.setMode(LockMode.LOCK_MODE_SHARED);
        } else if (request.getPermits() > 0) {
            acquire.setMode(LockMode.LOCK_MODE_PERMIT).setMaxHolders(request.getPermits());
        }
        if (waitNanos == Long.MAX_VALUE) {
            acquire.setWaitForever(Empty.getDefaultInstance());
        } else if (waitNanos > 0) {
            acquire.setWaitFor(Durations.fromNanos(Math.max(1, leftNanos())));
        }
        return acquire.build();
    }

    private void answered(AcquireLockResponse response) {
        if (response.getAcquired()) {
            grant(response.getFencingToken());
        } else {
            timeOut();
        }
    }

    @Override
    void verify() {
        var check = CheckFencingTokenRequest.newBuilder().setNamespace(session.namespace());
        check.getFenceBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(request.getLock())
                .setFencingToken(token);
        start(client.unary(LockServiceGrpc.getCheckFencingTokenMethod(), response -> {
            if (response.getState() != FencingTokenState.FENCING_TOKEN_STATE_VALID) {
                lose(Cause.CAUSE_UNSPECIFIED, "");
            }
        }, this::verificationFailed), check.build());
    }

    @Override
    void withdraw() {
        if (token != 0) {
            release();
            return;
        }
        command(LockServiceGrpc.getCancelAcquireMethod(),
                id -> CancelAcquireRequest.newBuilder().setNamespace(session.namespace())
                        .setSessionId(session.id()).setRequest(id).setName(request.getLock())
                        .setOwnerId(owner.id()).build(),
                response -> {
                    if (response.getFencingToken() == 0) {
                        withdrawn();
                    } else {
                        release();
                    }
                }, this::withdrawalFailed);
    }

    private void release() {
        command(LockServiceGrpc.getReleaseLockMethod(),
                id -> ReleaseLockRequest.newBuilder().setNamespace(session.namespace())
                        .setSessionId(session.id()).setRequest(id).setName(request.getLock())
                        .setOwnerId(owner.id()).build(),
                response -> withdrawn(), this::withdrawalFailed);
    }
}
