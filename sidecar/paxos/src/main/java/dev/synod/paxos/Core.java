package dev.synod.paxos;

import dev.synod.bytes.SeededRandom;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state that all parts of a {@link Replica} share: the durable state, including records that are still
 * being written, the leader, and the current step. Its fields are changed only during a step; the invariants
 * beside them hold between steps.
 */
final class Core {
    final UUID cluster;
    final UUID self;
    final long incarnation;
    final long nonce;
    final Options options;
    final Timers timers;
    final SeededRandom random;
    final Peers peers;
    /** Highest promise on the volume when this process started; compared with the one that peers remember. */
    final Ballot startPromised;
    /** Accepted ballot on the volume when this process started. */
    final Ballot startAccepted;
    /** End of the log on the volume when this process started. */
    final long startLast;

    final Log log;
    final LogSpace space;
    boolean activated;
    /** I1: accepted <= promised; neither decreases. */
    Ballot promised;
    /** The ballot of the whole log: equal accepted ballots mean prefix-comparable logs (I7). */
    Ballot accepted;
    /** Where the previous epoch ended. */
    Seal seal;
    /** After entry {@code decided}; its voters govern the whole epoch. */
    Configuration configuration;
    @Nullable Snapshot snapshot;
    /** I2: base <= decided <= last. Entries up to here never change again. */
    long decided;

    /** Sequence of the newest batch that was given to the volume. */
    long appendedSequence;
    /** Every batch up to this sequence is durable. */
    long durableSequence;
    /** Since when the oldest batch that is not durable has been under way. */
    long pendingSinceNanos;
    /**
     * The batch that holds this epoch's EPOCH record; until it is durable, messages of this epoch are not
     * answered.
     */
    long epochSequence;
    /** The batch that holds the newest promise. */
    long promiseSequence;
    private long hintedDecided;

    final RoleState roles;
    @Nullable UUID leader;
    final LeaderContact contact;
    /** Highest round seen in this epoch, from any member. */
    long roundSeen;

    final RunningTime time;
    /** The time of the current step, by {@link #time}. */
    long nowNanos;
    Effects out;
    /** Values at the beginning of the current step. */
    private Ballot promisedBefore = Ballot.BOTTOM;
    private Ballot acceptedBefore = Ballot.BOTTOM;
    private long decidedBefore;

    final LeaderElection election;
    final Candidacy candidacy;
    final Acceptor acceptor;
    final Leadership leadership;
    final Handover handover;
    final ReadIndex reads;
    final Learner learner;
    final SnapshotTransfer transfer;

    Core(Recovered recovered, Options options, SeededRandom random, long nowNanos) {
        this.cluster = recovered.cluster();
        this.self = recovered.member();
        this.incarnation = recovered.incarnation();
        this.nonce = recovered.nonce();
        this.options = options;
        this.timers = new Timers(options);
        this.random = random;
        this.peers = new Peers();
        this.log = new Log(recovered.base(), recovered.log(), options);
        this.space = new LogSpace(log, options, null);
        this.activated = recovered.activated();
        this.promised = recovered.promised();
        this.accepted = recovered.accepted();
        this.startPromised = promised;
        this.startAccepted = accepted;
        this.startLast = log.last();
        this.seal = recovered.seal();
        this.configuration = recovered.configuration();
        this.snapshot = recovered.snapshot();
        this.nowNanos = nowNanos;
        this.out = new Effects();
        this.time = new RunningTime(timers);
        this.contact = new LeaderContact(this, new AdaptiveTimeout(timers, nowNanos));
        this.election = new LeaderElection(this);
        this.candidacy = new Candidacy(this);
        this.acceptor = new Acceptor(this);
        this.leadership = new Leadership(this);
        this.handover = new Handover(this);
        this.reads = new ReadIndex(this);
        this.learner = new Learner(this);
        this.transfer = new SnapshotTransfer(this, recovered.staged());
        restoreDecided(recovered);
        roundSeen = promised.round();
        roles = new RoleState(this, recovered.fault() != null);
        checkInvariants();
        election.startUp();
    }

    /** The configuration after {@code decided} follows from the anchor and the decided entries above it. */
    private void restoreDecided(Recovered recovered) {
        // A member that is not a voter of its epoch has appended only decided entries in it.
        boolean allDecided = !configuration.isVoter(self) && !configuration.voters().isEmpty();
        decided = allDecided ? log.last() : recovered.decided();
        if (decided < log.base() || decided > log.last()) {
            throw new InvariantViolation(
                    "I2", "decided " + decided + " recovered with log " + log.base() + ".." + log.last());
        }
        for (long index = Math.max(recovered.configurationIndex(), log.base()) + 1; index <= decided;
                index++) {
            Payload payload = log.get(index).payload();
            if (!(payload instanceof Payload.StopSign)) {
                configuration = configuration.after(payload);
            }
        }
        hintedDecided = decided;
    }

    private Core(Core other) {
        cluster = other.cluster;
        self = other.self;
        incarnation = other.incarnation;
        nonce = other.nonce;
        options = other.options;
        timers = other.timers;
        random = other.random.copy();
        peers = other.peers.copy();
        startPromised = other.startPromised;
        startAccepted = other.startAccepted;
        startLast = other.startLast;
        log = other.log.copy();
        activated = other.activated;
        promised = other.promised;
        accepted = other.accepted;
        seal = other.seal;
        configuration = other.configuration;
        snapshot = other.snapshot;
        decided = other.decided;
        appendedSequence = other.appendedSequence;
        durableSequence = other.durableSequence;
        pendingSinceNanos = other.pendingSinceNanos;
        epochSequence = other.epochSequence;
        promiseSequence = other.promiseSequence;
        hintedDecided = other.hintedDecided;
        space = new LogSpace(log, options, other.space);
        roles = other.roles.copy(this);
        leader = other.leader;
        contact = other.contact.copy(this);
        time = other.time.copy();
        roundSeen = other.roundSeen;
        nowNanos = other.nowNanos;
        out = other.out;
        election = other.election.copy(this);
        candidacy = other.candidacy.copy(this);
        acceptor = other.acceptor.copy(this);
        leadership = other.leadership.copy(this);
        handover = other.handover.copy(this);
        reads = other.reads.copy(this);
        learner = other.learner.copy(this);
        transfer = other.transfer.copy(this);
    }

    Core copy() {
        return new Core(this);
    }

    // ---- the step under way -------------------------------------------------------------------------------

    void begin(long now, Effects effects) {
        nowNanos = now;
        out = effects;
        promisedBefore = promised;
        acceptedBefore = accepted;
        decidedBefore = decided;
        log.packUpTo(decided); // only now: the caller has applied them since the step that decided them
    }

    /** Ends a step: the decided hint is added to a batch only if one is written anyway. */
    void end() {
        if (out.batchSequence() != 0 && decided > hintedDecided) {
            hintedDecided = decided;
            write(new WalRecord.Decided(decided));
        }
        contact.stepped(decided > decidedBefore || promisedBefore.isBelow(promised));
        checkInvariants();
    }

    /** Checks the invariants before any effect of the step leaves this member. */
    private void checkInvariants() {
        boolean regressed = promised.isBelow(promisedBefore)
                || accepted.isBelow(acceptedBefore)
                || decided < decidedBefore;
        if (regressed) {
            throw new InvariantViolation("I1", "promised " + promisedBefore + " became " + promised
                    + ", accepted " + acceptedBefore + " became " + accepted + ", decided " + decidedBefore
                    + " became " + decided);
        }
        if (promised.isBelow(accepted)) {
            throw new InvariantViolation("I1", "accepted " + accepted + " above promised " + promised);
        }
        if (decided < log.base() || decided > log.last()) {
            throw new InvariantViolation(
                    "I2", "decided " + decided + " outside the log " + log.base() + ".." + log.last());
        }
        if (role() == Role.LEADER) {
            leadership.followers().checkInvariants();
        }
    }

    /** Adds a record to this step's batch, which becomes durable whole or not at all. */
    void write(WalRecord record) {
        if (out.batchSequence() == 0) {
            if (durableSequence == appendedSequence) {
                pendingSinceNanos = nowNanos;
            }
            appendedSequence++;
        }
        out.write(record, appendedSequence);
    }

    void append(Entry entry) {
        log.append(entry);
        write(new WalRecord.Appended(entry));
        space.appended(entry, appendedSequence);
    }

    void durable(long sequence) {
        durableSequence = Math.max(durableSequence, sequence);
        pendingSinceNanos = nowNanos;
        space.durable(durableSequence);
    }

    /** Whether the disk has not finished a batch for a whole election timeout. */
    boolean diskStuck() {
        return diskStuckFor(timers.stuckNanos());
    }

    boolean diskStuckFor(long nanos) {
        return durableSequence < appendedSequence && !options.timersOff()
                && nowNanos - pendingSinceNanos >= nanos;
    }

    /** Whether the newest promise waits for the disk. The timers of the election stand still meanwhile. */
    boolean promising() {
        return durableSequence < promiseSequence && !options.timersOff();
    }

    /** See {@link Timers#patienceNanos}. */
    long patienceNanos() {
        return timers.patienceNanos(time.isStarved(nowNanos));
    }

    /** The member waits for its EPOCH batch. */
    boolean enteringEpoch() {
        return durableSequence < epochSequence;
    }

    // ---- sending ------------------------------------------------------------------------------------------

    /** Sends at once: for messages that do not promise or acknowledge anything durable. */
    void send(UUID to, Message message) {
        enqueue(to, message, 0);
    }

    /** Sends when everything written so far, including this step, is durable. */
    void sendDurable(UUID to, Message message) {
        enqueue(to, message, durableSequence < appendedSequence ? appendedSequence : 0);
    }

    private void enqueue(UUID to, Message message, long afterSequence) {
        if (to.equals(self)) {
            return;
        }
        Envelope envelope = new Envelope(
                cluster,
                self,
                to,
                incarnation,
                nonce,
                message.isAnswer() ? peers.nonceOf(to) : 0,
                configuration.epoch(),
                seal,
                promised,
                accepted,
                log.last(),
                message);
        boolean bulk = message instanceof Message.Chunk;
        out.send(new Effects.Outgoing(to, Codec.encode(envelope), afterSequence, bulk));
    }

    // ---- who counts ---------------------------------------------------------------------------------------

    int epoch() {
        return configuration.epoch();
    }

    /** Before its first snapshot, a new member knows no configuration and belongs to no cluster. */
    boolean blank() {
        return configuration.voters().isEmpty();
    }

    /** Whether this member answers Prepare, Sync and Accept and may campaign. */
    boolean mayVote() {
        return configuration.isVoter(self) && activated;
    }

    /** The members whose votes count in this epoch: only its voters. */
    List<MemberRef> electorate() {
        return configuration.voters();
    }

    boolean isElector(UUID uuid) {
        return configuration.isVoter(uuid);
    }

    int prepareQuorum() {
        return configuration.quorums().prepare();
    }

    int acceptQuorum() {
        return configuration.quorums().accept();
    }

    int readQuorum() {
        return configuration.quorums().read();
    }

    // ---- who leads ----------------------------------------------------------------------------------------

    Role role() {
        return roles.current();
    }

    /** A sign of life of the leader of the promised ballot. */
    void hearLeader(UUID from) {
        contact.hear(from);
        leader = from;
        if (role() == Role.PROBING) {
            roles.becomeFollower();
        }
        election.follow();
    }

    /** The leader closed its connection: it counts as silent at once. */
    void forgetLeader() {
        leader = null;
        contact.forget();
    }

    /** Whether this member leads, or has heard a leader so recently that it probably runs. */
    boolean hearsLeader() {
        return role() == Role.LEADER ? !options.timersOff() : contact.isHeard();
    }

    /** Whether this voter grants no probe, and promises no other candidate (stickiness). */
    boolean sticksToLeader() {
        return hearsLeader() && (role() == Role.LEADER || !contact.isStalled());
    }

    void forgetLeaderIfSilent() {
        if (!hearsLeader()) {
            forgetLeader();
        }
    }

    /** This member's number in the epoch, or 0 when it has none there. */
    int ownNumber() {
        for (MemberRef voter : electorate()) {
            if (voter.uuid().equals(self)) {
                return voter.number();
            }
        }
        return 0;
    }

    /**
     * Counts only plausible rounds of voters: after a higher one, no round would be left for the next ballot.
     */
    void seeBallot(UUID from, Ballot ballot) {
        if (ballot.epoch() == epoch()
                && ballot.round() > roundSeen
                && ballot.round() < MessageValidation.NATURAL_MAX
                && isElector(from)) {
            roundSeen = ballot.round();
        }
    }

    // ---- deciding -----------------------------------------------------------------------------------------

    /**
     * Entries up to {@code index} are decided at {@code ballot}'s leader. Decided StopSign: the member enters
     * the next epoch, and the rest of this step in the old one is skipped.
     */
    void decide(long index, Ballot ballot) {
        long to = Math.min(index, log.last());
        if (to <= decided) {
            return;
        }
        for (long i = decided + 1; i <= to; i++) {
            Payload payload = log.get(i).payload();
            if (payload instanceof Payload.StopSign) {
                if (i != log.last()) {
                    throw new InvariantViolation("I12",
                            "entries after StopSign " + i + " up to " + log.last());
                }
                enterEpoch(new Seal(i, ballot), List.of(), role() == Role.LEADER);
                return;
            }
            configuration = configuration.after(payload);
            decided = i;
        }
        out.decidedUpTo(decided);
    }

    /**
     * Enters a higher epoch in one batch; see {@code docs/internals/protocol.md}.
     *
     * @param newSeal where the last epoch before it ended; decided
     * @param fetched decided entries after {@code decided} that reach at least the seal; empty when the own
     *     log does
     * @param asDecider this member decided the StopSign as its leader: it campaigns at once
     */
    void enterEpoch(Seal newSeal, List<Entry> fetched, boolean asDecider) {
        if (!asDecider) {
            roles.stepDown(); // it neither campaigns nor hands leadership over
        }
        handover.rememberSuccessors();
        long keep = fetched.isEmpty() ? newSeal.index() : decided;
        Configuration next = configurationAfterSeal(newSeal, fetched);
        write(new WalRecord.EpochEntered(next, newSeal, keep));
        log.truncate(keep);
        for (Entry entry : fetched) {
            append(entry);
        }
        configuration = next;
        for (long i = newSeal.index() + 1; i <= log.last(); i++) {
            configuration = configuration.after(log.get(i).payload());
        }
        decided = log.last();
        arriveInEpoch(newSeal, asDecider);
    }

    /** The configuration right after the StopSign at the seal. */
    private Configuration configurationAfterSeal(Seal newSeal, List<Entry> fetched) {
        Configuration next = configuration;
        for (long i = decided + 1; i <= newSeal.index(); i++) {
            Entry entry = fetched.isEmpty() ? log.get(i) : fetched.get((int) (i - decided - 1));
            next = next.after(entry.payload());
        }
        return next;
    }

    /** Enters a higher epoch by a snapshot that lies within it, in one batch. */
    void enterEpochBySnapshot(Snapshot installed) {
        install(installed);
        write(new WalRecord.EpochEntered(installed.configuration(), installed.seal(), installed.index()));
        arriveInEpoch(installed.seal(), false);
    }

    /** Replaces log and state by a snapshot; the caller's batch says at which ballots. */
    void install(Snapshot installed) {
        boolean news = installed.index() > decided || blank();
        if (!news) {
            throw new InvariantViolation("I6",
                    "snapshot " + installed.index() + " would undo decided " + decided);
        }
        write(new WalRecord.SnapshotInstalled(installed));
        snapshot = installed;
        space.snapshotFailed(false);
        log.restartAfter(installed.index());
        decided = installed.index();
        configuration = installed.configuration();
        out.act(new SnapshotAction.Restore(installed));
        out.decidedUpTo(decided);
    }

    private void arriveInEpoch(Seal newSeal, boolean asDecider) {
        Ballot bottom = Ballot.bottomOf(configuration.epoch());
        roles.stepDown();
        seal = newSeal;
        promised = Ballot.max(promised, bottom);
        accepted = bottom;
        roundSeen = 0;
        epochSequence = appendedSequence;
        forgetLeader();
        learner.entered();
        acceptor.clear();
        out.decidedUpTo(decided);
        election.entered(asDecider);
    }

    /** Whether the first entry of this epoch is decided: only then may removed members' volumes go. */
    boolean established() {
        return decided > seal.index() || epoch() == 0;
    }

    /** See {@link Replica#fingerprint()}. */
    long fingerprint() {
        long h = Fingerprint.add(Fingerprint.add(Fingerprint.add(0, self), incarnation), nonce);
        h = Fingerprint.add(h, role().ordinal());
        h = Fingerprint.add(Fingerprint.add(h, promised), accepted);
        h = Fingerprint.add(Fingerprint.add(h, seal.index()), seal.ballot());
        h = Fingerprint.add(h, Fingerprint.configuration(configuration));
        h = Fingerprint.add(Fingerprint.add(h, snapshot == null ? null : snapshot.ref()), decided);
        h = Fingerprint.add(h,
                (activated ? 1 : 0) + (space.diskFull() ? 2 : 0) + (contact.wasHeard() ? 4 : 0));
        h = Fingerprint.add(Fingerprint.add(h, unfinished(appendedSequence)), unfinished(epochSequence));
        h = Fingerprint.add(h, Math.max(roundSeen, promised.round())); // as a campaign takes it
        h = Fingerprint.add(h, leader);
        h = log.fingerprint(h);
        h = peers.fingerprint(h);
        h = election.fingerprint(h);
        h = candidacy.fingerprint(h);
        h = acceptor.fingerprint(h);
        h = leadership.fingerprint(h);
        h = handover.fingerprint(h);
        h = reads.fingerprint(h);
        h = learner.fingerprint(h);
        return transfer.fingerprint(h);
    }

    /**
     * How many batches must become durable before {@code sequence} is; fingerprints use this distance instead
     * of the number itself.
     */
    long unfinished(long sequence) {
        return Math.max(0, sequence - durableSequence);
    }
}
