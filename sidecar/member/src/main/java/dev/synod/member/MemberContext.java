package dev.synod.member;

import dev.synod.paxos.Effects;
import dev.synod.paxos.Event;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.state.StateMachine;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What all parts of a member share: the protocol, the state, and the time and effects of the current step. It
 * leads to no part, so the constructor of a part names all the neighbours that it uses.
 */
final class MemberContext {
    final UUID self;
    final long nonce;
    final MemberOptions options;
    final MemberTimers timers;
    final Replica replica;
    final StepWork work;
    /** See {@link Member#separateTeams}. */
    final TeamShares shares = new TeamShares(this);

    private final UUID cluster;
    private final Consumer<Effects> afterProtocol;
    private final Runnable onFault;
    private final Effects effects = new Effects();
    private StateMachine state;
    private @Nullable Snapshot restoring;
    private long restoringNanos;
    private @Nullable String fault;
    private MemberEffects out = new MemberEffects();
    private long nowNanos;
    /** A ready member stays ready if it is behind only because its steps are limited. */
    private boolean wasReady;

    /** @param afterProtocol receives the effects of each event of the protocol, for the parts */
    MemberContext(Recovered recovered, StateMachine state, Replica replica, MemberOptions options,
            long nowNanos, Consumer<Effects> afterProtocol, Runnable onFault) {
        this.cluster = recovered.cluster();
        this.self = recovered.member();
        this.nonce = recovered.nonce();
        this.fault = recovered.fault();
        this.state = state;
        this.replica = replica;
        this.options = options;
        this.work = new StepWork(options.paxos());
        this.timers = new MemberTimers(options.paxos());
        this.nowNanos = nowNanos;
        this.afterProtocol = afterProtocol;
        this.onFault = onFault;
    }

    void beginStep(long now, MemberEffects effectsOut) {
        nowNanos = now;
        out = effectsOut;
        work.begin();
    }

    void endStep() {
        wasReady = ready();
    }

    /** Passes an event to the protocol and carries out its effects, which are valid until the next call. */
    Effects paxos(Event event) {
        effects.clear();
        if (fault != null) {
            return effects; // it never sends again
        }
        replica.step(nowNanos, event, effects);
        if (effects.batchSequence() != 0) {
            out.write(new MemberEffects.Batch(effects.batchSequence(), List.copyOf(effects.records())));
        }
        for (int i = 0; i < effects.outgoing().size(); i++) {
            out.send(effects.outgoing().get(i));
        }
        if (!effects.isUsual()) {
            carryOutRest();
        }
        return effects;
    }

    private void carryOutRest() {
        for (SnapshotAction action : effects.snapshotActions()) {
            if (action instanceof SnapshotAction.Restore restore) {
                restoringNanos = restoring == null ? nowNanos : restoringNanos;
                restoring = restore.snapshot();
                state.trimMemory(); // the second state needs it
            }
            if (!(action instanceof SnapshotAction.Take)) { // the schedule of snapshots decides when
                out.act(action);
            }
        }
        afterProtocol.accept(effects);
        if (effects.fault() != null) {
            becomeFaulty(effects.fault());
        }
    }

    void becomeFaulty(String why) {
        if (fault == null) {
            fault = why;
            out.faulty(why);
            onFault.run();
        }
    }

    /** Sends a frame, unless this member is silent. */
    void send(UUID to, PeerMessage message) {
        if (fault == null) {
            byte[] frame = PeerCodec.encode(new PeerCodec.Framed(cluster, self, to, message));
            out.send(new Effects.Outgoing(to, frame, 0, false));
        }
    }

    /** Whether the frame is for this member, and comes from a member of its cluster. */
    boolean accepts(PeerCodec.Framed framed) {
        return fault == null && framed.cluster().equals(cluster) && framed.to().equals(self)
                && replica.configuration().member(framed.from()) != null;
    }

    /** Ends the wait for a snapshot. Returns false if the member waits for a later one, or for none. */
    boolean endRestoring(Snapshot snapshot) {
        if (restoring == null || !restoring.ref().equals(snapshot.ref())) {
            return false;
        }
        restoring = null;
        return true;
    }

    void replaceState(StateMachine restored) {
        state = restored;
    }

    boolean belongs() {
        return replica.configuration().member(self) != null;
    }

    /** Whether the state does not follow the decided entries, so that clients would learn of no change. */
    boolean lags() {
        return replica.lags() || restoring != null && nowNanos - restoringNanos > options.silenceNanos();
    }

    boolean ready() {
        return fault == null && restoring == null && belongs() && replica.leader() != null && !lags()
                && state.appliedIndex() > 0
                && (wasReady && work.isEnough() || state.appliedIndex() >= replica.decided());
    }

    boolean restoring() {
        return restoring != null;
    }

    @Nullable
    String fault() {
        return fault;
    }

    StateMachine state() {
        return state;
    }

    long nowNanos() {
        return nowNanos;
    }

    MemberEffects out() {
        return out;
    }
}
