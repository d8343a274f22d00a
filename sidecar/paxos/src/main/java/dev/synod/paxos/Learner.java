package dev.synod.paxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Fetches entries that other members decided: observers do so all the time, voters only to reach the end of a
 * sealed epoch. Fetched entries are decided, so an observer appends them at once; a voter stages them until
 * they reach the seal and then enters the epoch in one batch. A voter's log changes in no other way within
 * its epoch.
 */
final class Learner {
    private static final int TELLINGS_MAX = 64;

    private final Core core;
    /**
     * The snapshot that the fetched entries follow, when earlier entries are no longer available; null when
     * they follow {@code core.decided}.
     */
    private @Nullable Snapshot fetchedBase;
    /** Decided entries fetched by a member that has to enter a higher epoch. */
    private List<Entry> fetched = new ArrayList<>();
    private long fetchedAfter;
    private long fetchedNanos = Long.MIN_VALUE;
    /** The member that was asked for entries last: entries from others are ignored. */
    private @Nullable UUID source;
    /**
     * Since when an observer has neither requested nor received entries; after an election timeout it asks
     * any member.
     */
    private long quietSinceNanos;
    /** The highest epoch that this member has heard of and fetches entries for. */
    private int fetchedForEpoch;
    private int nextSource;
    /**
     * The epoch for which a leader that is not one of its voters asked this member to campaign; 0 for none.
     */
    private int takeOverEpoch;
    /**
     * A leader that was removed by the StopSign it decided notifies the new voters until one of them reports
     * that the new epoch is established.
     */
    private boolean telling;
    private int tellings;
    private long tellNanos;
    private @Nullable Envelope held;

    Learner(Core core) {
        this.core = core;
        this.quietSinceNanos = core.nowNanos;
    }

    Learner copy(Core copied) {
        Learner copy = new Learner(copied);
        copy.fetchedBase = fetchedBase;
        copy.fetched = new ArrayList<>(fetched);
        copy.fetchedAfter = fetchedAfter;
        copy.fetchedNanos = fetchedNanos;
        copy.source = source;
        copy.quietSinceNanos = quietSinceNanos;
        copy.fetchedForEpoch = fetchedForEpoch;
        copy.nextSource = nextSource;
        copy.takeOverEpoch = takeOverEpoch;
        copy.telling = telling;
        copy.tellings = tellings;
        copy.tellNanos = tellNanos;
        copy.held = held;
        return copy;
    }

    // ---- other epochs -------------------------------------------------------------------------------------

    /** The sender is in an epoch that this member has not entered. */
    void onHigherEpoch(Envelope envelope) {
        if (envelope.message() instanceof Message.Sealed sealed && sealed.campaign()) {
            takeOverEpoch = Math.max(takeOverEpoch, envelope.epoch());
        }
        if (core.enteringEpoch()) {
            return;
        }
        Seal seal = envelope.seal();
        if (envelope.epoch() == core.epoch() + 1 && holdsSealed(seal)) {
            core.enterEpoch(seal, List.of(), false);
            held = envelope;
            return;
        }
        if (envelope.epoch() > fetchedForEpoch) {
            fetchedForEpoch = envelope.epoch(); // an earlier request does not cover this epoch
            fetchNow(envelope.from());
        } else {
            fetchFrom(envelope.from());
        }
    }

    /**
     * The deduction rule: an accepted ballot at or above the one that decided the StopSign, with a log that
     * reaches it, means that the entry of this member at that index is the decided one.
     */
    private boolean holdsSealed(Seal seal) {
        return !core.blank()
                && core.configuration.isVoter(core.self)
                && seal.ballot().epochIs(core.epoch())
                && seal.ballot().compareTo(core.accepted) <= 0
                && seal.index() > core.decided // the StopSign of an earlier epoch has no effect any more
                && core.log.holds(seal.index())
                && core.log.get(seal.index()).payload() instanceof Payload.StopSign;
    }

    /** A message of an epoch just entered, handled once the EPOCH batch is durable. */
    @Nullable
    Envelope takeHeld() {
        Envelope envelope = held;
        held = null;
        return envelope;
    }

    /**
     * The sender is in an epoch that has ended: the answer names the end of that epoch and the current
     * voters.
     */
    void onLowerEpoch(UUID from, Message message) {
        boolean answersNothing = message instanceof Message.Sealed
                || message instanceof Message.ReadReply
                || message instanceof Message.ProbeReply
                || message instanceof Message.Nack;
        if (!answersNothing && !core.blank()) {
            sendSealed(from, false);
        }
    }

    private void sendSealed(UUID to, boolean campaign) {
        core.sendDurable(to, new Message.Sealed(core.configuration, core.established(), campaign));
    }

    /** Handles a message from a member of the same epoch that reports whether the epoch is established. */
    void onSealed(UUID from, Message.Sealed sealed) {
        if (core.epoch() == 0) {
            return; // the first epoch has no predecessor
        }
        if (sealed.established()) {
            telling = false;
        } else if (core.established()) {
            sendSealed(from, false);
        } else if (sealed.campaign() && core.role() == Role.FOLLOWER && !core.hearsLeader()) {
            core.election.campaign(null);
        }
    }

    boolean takesOver(int epoch) {
        return takeOverEpoch == epoch;
    }

    /**
     * Called when an epoch was entered: a leader of the previous epoch that is no longer a voter notifies the
     * new voters.
     */
    void entered() {
        forgetFetched();
        core.transfer.forgetComplete();
        telling = !core.handover.successors().isEmpty() && !core.configuration.isVoter(core.self);
        tellings = 0;
        tellNanos = core.nowNanos;
    }

    /** Hands over once the EPOCH batch is durable, and again until the epoch is established. */
    private void tell() {
        tellings++;
        tellNanos = core.nowNanos + core.timers.sealedRetryNanos(tellings - 1);
        UUID chosen = successor(tellings - 1);
        for (MemberRef voter : core.configuration.voters()) {
            sendSealed(voter.uuid(), voter.uuid().equals(chosen));
        }
        telling = tellings < TELLINGS_MAX;
    }

    /** Another snapshot is being received, so the store drops the previous one. */
    void forgetBaseUnless(SnapshotRef received) {
        if (fetchedBase != null && !fetchedBase.ref().equals(received)) {
            forgetFetched();
        }
    }

    private void forgetFetched() {
        fetchedBase = null;
        fetched = new ArrayList<>();
    }

    /**
     * The last index of the fetched entries; those that do not continue the log of this member are dropped.
     */
    private long fetchedThrough() {
        Snapshot base = fetchedBase;
        long after = base == null ? core.decided : Math.max(core.decided, base.index());
        if (after != fetchedAfter) {
            fetched = new ArrayList<>();
            fetchedAfter = after;
        }
        return after + fetched.size();
    }

    /**
     * Each notification goes to the next most caught-up voter: choosing a dead one costs a heartbeat
     * interval, not an election timeout.
     */
    private @Nullable UUID successor(int turn) {
        List<UUID> voters = new ArrayList<>();
        for (UUID candidate : core.handover.successors()) {
            if (core.configuration.isVoter(candidate)) {
                voters.add(candidate);
            }
        }
        return voters.isEmpty() ? null : voters.get(turn % voters.size());
    }

    // ---- asking -------------------------------------------------------------------------------------------

    /** Handles a leader's heartbeat at a member that does not vote. */
    void onHeartbeat(UUID from, Message.Heartbeat heartbeat) {
        if (core.configuration.isVoter(core.self)) {
            return;
        }
        core.seeBallot(from, heartbeat.ballot());
        core.hearLeader(from);
        fetchFrom(from); // in an idle cluster too, so that the leader knows how far the observer is
    }

    private void fetchFrom(UUID peer) {
        if (fetchedNanos != Long.MIN_VALUE
                && core.nowNanos - fetchedNanos < core.timers.fetchRetryNanos()
                && !core.options.timersOff()) {
            return;
        }
        fetchNow(peer);
    }

    /** An answer arrived: the next request need not wait. */
    private void toldSomething() {
        fetchedNanos = Long.MIN_VALUE;
        quietSinceNanos = core.nowNanos;
    }

    private void fetchNow(UUID peer) {
        fetchedNanos = core.nowNanos;
        quietSinceNanos = core.nowNanos;
        if (!core.transfer.underWay()) {
            source = peer;
            core.send(peer, new Message.Fetch(fetchedThrough() + 1, core.blank()));
        }
    }

    long nextDeadlineNanos() {
        if (core.options.timersOff() || core.role() == Role.FAULTY) {
            return Long.MAX_VALUE;
        }
        long deadline = telling && !core.enteringEpoch() ? tellNanos : Long.MAX_VALUE;
        if (isObserving()) {
            deadline = Math.min(deadline, quietSinceNanos + core.timers.contactNanos());
        }
        return deadline;
    }

    /**
     * Whether this member requests entries without being asked to. A member that knows of an epoch that it
     * has not reached does so too, even if its own log does not yet contain it as a member: the leader of its
     * epoch is gone, and the member that notified it may have restarted since.
     */
    private boolean isObserving() {
        return core.role() == Role.OBSERVER
                && !core.blank()
                && (core.configuration.isObserver(core.self) || fetchedForEpoch > core.epoch());
    }

    void tick() {
        if (telling && core.nowNanos >= tellNanos && !core.enteringEpoch()) {
            tell();
        }
        boolean due = core.nowNanos - quietSinceNanos >= core.timers.contactNanos();
        if (isObserving() && due && !core.options.timersOff()) {
            core.forgetLeaderIfSilent(); // otherwise it would stay ready, and its agents would stay with it
            List<MemberRef> voters = core.configuration.voters();
            nextSource = (nextSource + 1) % voters.size();
            fetchNow(voters.get(nextSource).uuid()); // any member serves what is decided
        }
    }

    // ---- serving ------------------------------------------------------------------------------------------

    void onFetch(UUID from, Message.Fetch fetch) {
        if (core.blank()) {
            return;
        }
        long base = core.transfer.baseFor(core.seal.index());
        if (fetch.blank() || fetch.from() <= base) {
            Snapshot own = core.transfer.reaching(base);
            if (own != null) {
                core.send(from, new Message.SnapshotOffer(own.ref()));
            }
        } else if (core.role() == Role.LEADER && core.configuration.isObserver(from)) {
            core.leadership.onObserverFetch(from, fetch.from());
        } else if (fetch.from() <= core.decided) {
            sendChunk(from, fetch.from());
        }
    }

    void sendChunk(UUID to, long from) {
        List<Entry> entries = core.log.slice(from, core.decided, core.options.frameBytesMax());
        core.sendDurable(to, new Message.LogChunk(entries, core.decided));
    }

    // ---- receiving ----------------------------------------------------------------------------------------

    void onChunk(Envelope envelope, Message.LogChunk chunk) {
        // With a full disk or log no entry is appended; the next request asks for these entries again.
        boolean full = !core.space.holds(chunk.entries())
                || (core.space.logFull() && envelope.epoch() == core.epoch());
        if (core.blank() || full || envelope.epoch() < core.epoch() || core.enteringEpoch()) {
            return;
        }
        if (!envelope.from().equals(source) || !MessageValidation.fetched(chunk.entries())) {
            return;
        }
        boolean sameEpoch = envelope.epoch() == core.epoch();
        if (sameEpoch && core.configuration.isVoter(core.self)) {
            return;
        }
        long before = fetchedThrough();
        for (Entry entry : chunk.entries()) {
            if (entry.index() == fetchedThrough() + 1) {
                fetched.add(entry);
            }
        }
        if (fetchedThrough() == before) {
            return; // a repeated answer must not cause another request: they would multiply
        }
        toldSomething();
        if (sameEpoch) {
            appendFetched();
        } else if (fetchedThrough() >= envelope.seal().index()) {
            enterByFetched(envelope);
        }
        if (chunk.decided() > fetchedThrough() || core.role() == Role.OBSERVER) {
            fetchNow(envelope.from());
        }
    }

    private void enterByFetched(Envelope envelope) {
        Seal seal = envelope.seal();
        long back = fetchedThrough() - seal.index();
        int position = back < fetched.size() ? fetched.size() - 1 - (int) back : -1;
        boolean sealedThere = position >= 0
                && fetched.get(position).payload() instanceof Payload.StopSign stop
                && stop.next().epoch() == envelope.epoch()
                && !stopsAfter(position);
        if (!sealedThere) {
            forgetFetched(); // no member of that epoch would send this
            return;
        }
        Snapshot base = fetchedBase;
        if (base != null && base.index() > core.decided) {
            core.install(base);
        }
        core.enterEpoch(seal, fetched, false);
    }

    private boolean stopsAfter(int position) {
        for (int i = position + 1; i < fetched.size(); i++) {
            if (fetched.get(i).payload() instanceof Payload.StopSign) {
                return true;
            }
        }
        return false;
    }

    /** An observer of this epoch appends decided entries as they arrive; a StopSign waits for its seal. */
    private void appendFetched() {
        for (Entry entry : fetched) {
            if (entry.payload() instanceof Payload.StopSign) {
                break;
            }
            core.append(entry);
            core.configuration = core.configuration.after(entry.payload());
            core.decided = entry.index();
        }
        forgetFetched();
        core.out.decidedUpTo(core.decided);
    }

    // ---- snapshots ----------------------------------------------------------------------------------------

    void onOffer(Envelope envelope, Message.SnapshotOffer offer) {
        boolean voterOfThisEpoch = core.configuration.isVoter(core.self) && envelope.epoch() <= core.epoch();
        long index = offer.snapshot().index();
        boolean news = (index > core.decided || core.blank()) && index < MessageValidation.NATURAL_MAX;
        if (!voterOfThisEpoch && news && !core.enteringEpoch() && !core.transfer.underWay()) {
            core.transfer.begin(offer.snapshot(), envelope.from());
        }
    }

    /**
     * A snapshot is complete. A member that does not vote in its epoch installs it; a voter may need it for a
     * Sync or for its candidacy.
     */
    void onStaged(Snapshot snapshot) {
        if (core.enteringEpoch() || (snapshot.index() <= core.decided && !core.blank())) {
            return;
        }
        int epoch = snapshot.configuration().epoch();
        if (epoch < core.epoch()) {
            return;
        }
        toldSomething();
        if (epoch == core.epoch() && core.configuration.isVoter(core.self)) {
            // A voter does not install it by itself. If its epoch has ended, the entries up to the seal
            // follow.
            fetchedBase = snapshot;
        } else if (epoch > core.epoch()) {
            core.enterEpochBySnapshot(snapshot);
        } else {
            core.install(snapshot);
            core.seal = snapshot.seal();
            if (core.roles.mayBecomeVoter()) {
                core.roles.becomeVoter();
            }
            forgetFetched();
            core.transfer.forgetComplete();
        }
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(hash, fetched), fetchedAfter);
        h = Fingerprint.add(h, fetchedBase == null ? null : fetchedBase.ref());
        h = Fingerprint.add(Fingerprint.add(h, takeOverEpoch), fetchedForEpoch);
        h = Fingerprint.add(h, source);
        h = Fingerprint.add(Fingerprint.add(h, nextSource), telling ? tellings : -1);
        Envelope envelope = held;
        return envelope == null ? h : Fingerprint.add(h, Arrays.hashCode(Codec.encode(envelope)));
    }
}
