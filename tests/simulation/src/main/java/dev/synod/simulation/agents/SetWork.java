package dev.synod.simulation.agents;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.LockOrder;
import dev.synod.claim.SetClaim;
import dev.synod.state.Claimant;
import dev.synod.state.Domain;
import java.util.List;
import java.util.stream.Stream;

/** Makes the calls of one production {@link SetClaim}, and works for a moment under its locks. */
final class SetWork implements HoldWork, SetClaim.Owner {
    static final String GRANTED = "holds: a set is granted";
    static final String LOSES = "holds: a set loses a lock";

    private static final long SECOND_NANOS = 1_000_000_000;

    final List<String> names;
    final boolean isShared;

    private final HoldPods holds;
    private final Pods pods;
    private final HoldClient client;
    private final Claimant claimant;
    private final SetClaim claim;
    private final boolean isOfFirstPhase;
    /** Empty unless it works. */
    private List<Long> tokens = List.of();
    private boolean isWaiting = true;
    private boolean isStopped;

    SetWork(HoldPods holds, HoldClient client, String owner) {
        this.holds = holds;
        this.pods = holds.pods;
        this.client = client;
        this.claimant = new Claimant(client.session().session(), owner);
        this.names = LockOrder.of(
                Stream.generate(() -> pods.any(holds.locks)).limit(1 + pods.random().below(3)).toList(),
                name -> name);
        this.isShared = pods.random().chance(0.15);
        this.isOfFirstPhase = !pods.outside().isHealed();
        long limitNanos = pods.random().chance(0.3) ? 0 : pods.random().below(2 * SECOND_NANOS);
        this.claim = new SetClaim(client.session(), client.sets(), names,
                pods.random().chance(0.85) ? Claim.UNLIMITED : limitNanos, this);
    }

    Claimant claimant() {
        return claimant;
    }

    /** The token with which it works under this lock now; 0 if it does not. */
    long heldToken(String name) {
        boolean works = !tokens.isEmpty() && names.contains(name) && client.session().reliesForNanos() > 0;
        return works ? tokens.get(names.indexOf(name)) : 0;
    }

    boolean isAlive() {
        return client.session().pod().isAlive();
    }

    boolean waitsSinceFaults() {
        return isOfFirstPhase && isWaiting && !isStopped;
    }

    @Override
    public void begin() {
        if (isOfFirstPhase && pods.random().chance(0.1)) {
            client.after(pods.random().below(1_000), this::drop);
        }
        claim.begin();
    }

    @Override
    public void stop() {
        isStopped = true;
        claim.stop();
    }

    void reattached() {
        claim.reattached();
    }

    void noticed(Frame.Loss loss) {
        if (loss.owner().equals(claimant.owner())) {
            claim.lost(new SetClaim.Loss(loss.name(), "", ""), loss.token());
        }
    }

    private void drop() {
        if (!isStopped) {
            tokens = List.of();
            isWaiting = false;
            claim.drop();
        }
    }

    @Override
    public Runnable send(Claim.Call call, String name) {
        return isShared
                ? Worker.sendShared(client.session(), call, name, claimant)
                : Worker.send(client.session(), call, Domain.LOCK, name, claimant);
    }

    @Override
    public void granted(List<Long> granted) {
        pods.count(GRANTED);
        isWaiting = false;
        tokens = granted;
        holds.oracle.granted(this);
        client.after(pods.random().below(pods.random().chance(0.9) ? 100 : 1_500), this::drop);
    }

    @Override
    public void lost(SetClaim.Loss loss) {
        pods.count(LOSES); // it goes on working under its other locks
    }

    @Override
    public void unconfirmed(CallError error) {
        client.after(0, client::sessionEnded);
    }

    @Override
    public void ended(SetClaim.Ending ending) {
        isWaiting = false;
    }

    @Override
    public void idle() {
        holds.oracle.idle(this);
        client.ended(this);
    }

    @Override
    public String toString() {
        return "the set " + names + " of " + client + " (" + claimant.owner() + ")";
    }
}
