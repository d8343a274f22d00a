package dev.synod.group;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.claim.ClaimSession;
import java.util.function.Consumer;

/** One request of a replica for one lock, from its beginning until nothing of it is left in the cluster. */
final class LockClaim implements ClaimOwner {
    enum State {
        REQUESTED,
        HELD,
        /** The grant or the request is being withdrawn. */
        WITHDRAWING,
        GONE
    }

    private final GroupOwner owner;
    private final GroupLock lock;
    private final Consumer<Runnable> events;
    private final Consumer<CallError> refused;
    private final Runnable onLoss;
    private final Claim claim;
    private State state = State.REQUESTED;
    private long token;

    /**
     * @param events runs a change as an event of the replica
     * @param refused gets the error with which a request has ended
     * @param onLoss runs in the event that finds the lock lost
     */
    LockClaim(ClaimSession session, GroupOwner owner, GroupLock lock, Consumer<Runnable> events,
            Consumer<CallError> refused, Runnable onLoss) {
        this.owner = owner;
        this.lock = lock;
        this.events = events;
        this.refused = refused;
        this.onLoss = onLoss;
        this.claim = Claim.toLock(session, this);
    }

    /** Asks for the lock, and waits for it without a limit. */
    LockClaim request() {
        claim.request(Claim.UNLIMITED);
        return this;
    }

    State state() {
        return state;
    }

    long token() {
        return token;
    }

    /** Releases the lock, or leaves its queue. */
    void withdraw() {
        if (state == State.REQUESTED || state == State.HELD) {
            state = State.WITHDRAWING;
            claim.withdraw();
        }
    }

    /** The session has reported the loss of a grant, which may not have arrived yet, or be an older one. */
    void noticeLoss(long ofToken) {
        claim.lost(ofToken);
        // As an event, it follows a grant that the claim has already reported.
        events.accept(() -> {
            if (state == State.HELD && token <= ofToken) {
                lose();
            }
        });
    }

    private void lose() {
        withdraw();
        onLoss.run();
    }

    void reattached() {
        claim.reattached();
    }

    void stop() {
        claim.stop();
    }

    @Override
    public Runnable send(Claim.Call call) {
        return owner.send(call, lock);
    }

    @Override
    public void granted(long granted) {
        events.accept(() -> {
            if (state == State.REQUESTED) {
                state = State.HELD;
                token = granted;
            }
        });
    }

    @Override
    public void lost(String cause) {
        events.accept(this::lose);
    }

    @Override
    public void refused(CallError error) {
        events.accept(() -> {
            if (state == State.HELD) {
                owner.unconfirmed(error);
            } else if (state == State.REQUESTED) {
                withdraw();
                refused.accept(error);
            }
        });
    }

    @Override
    public void idle() {
        events.accept(() -> {
            if (state == State.WITHDRAWING) {
                state = State.GONE;
                claim.stop();
            }
        });
    }
}
