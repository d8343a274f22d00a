package dev.synod.group;

import dev.synod.claim.Backoff;
import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.group.GroupOwner.Ending;
import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.ReplicaFacts.Failure;
import dev.synod.group.ReplicaFacts.Obstacle;
import dev.synod.group.ReplicaFacts.Report;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a group. All methods run on the event loop of the session. Events only change fields, and
 * {@link #advance} then decides everything from these fields and the last view, in the turn of its client.
 *
 * <ol>
 *   <li>It watches the group, and stores its record. It has joined when a view shows that record.
 *   <li>While its number of shards is in force, it holds the shared lock of that number. It takes shards only
 *   after a view from after that grant has shown no lock of another number. Of two numbers, the one with the
 *   later grant sees the other, so their blocks never overlap.
 *   <li>It queues for the shards that the plan assigns to it, and leaves the other queues.
 *   <li>It signals the block of a shard that is no longer its own when the next owner is queued, or when
 *   there is none. It releases the lock when the block ends.
 *   <li>It reports in its record what only it knows, such as the end of a block. The {@link Planner} decides.
 *   <li>To leave, it says so in its record, and hands its shards over in the same way. Then it releases the
 *   shared lock, and deletes its record. In a copy of a pod it does the same, but keeps its record.
 * </ol>
 */
public final class GroupClaim {
    private final ClaimSession session;
    private final GroupOwner owner;
    private final GroupSettings settings;
    private final ReplicaTimes times;
    private final String id;
    private final Alarm alarm;
    private final Registration registration;
    private final Obstacles obstacles;
    private final Shards shards;
    private final Proof proof;
    private final LastingWarning sameAddress;
    private final LastingWarning noPlan;
    private final Backoff watchBackoff = new Backoff();
    /** The events that arrived while another one was being handled. */
    private final ArrayDeque<Runnable> events = new ArrayDeque<>(2);
    private boolean isHandling;
    /** Whether it has asked for a turn, and whether it may decide after the current events. */
    private boolean awaitsTurn;
    private boolean hasTurn;
    private boolean isStopped;

    /** Cancels the watch, or the wait for the next one. */
    private Runnable cancelWatch = () -> {};
    /** Null before the first view. */
    private @Nullable Outlook outlook;
    /** Null before it has joined. */
    private @Nullable Long joinedNanos;
    private ReplicaState state = ReplicaState.STARTING;
    private Standing standing = Standing.READY;
    private int probeSeconds;
    private boolean hasFollowedOthers;
    /** Why it leaves; null while it stays. */
    private @Nullable Ending ending;
    private @Nullable CallError denial;
    private long leavingNanos;

    private @Nullable LockClaim countLock;
    /** Whether no other number of shards has been in use since the current grant of {@link #countLock}. */
    private boolean isCleared;
    /** The number in force about which the client was last warned, or its own. */
    private int reportedCount;
    /** It asks for no lock before this time. */
    private long refusedUntilNanos;

    /**
     * Creates a replica that does nothing until {@link #begin}.
     *
     * @param id see {@link Replica#id(long, String)}
     */
    public GroupClaim(ClaimSession session, GroupOwner owner, GroupSettings settings, ReplicaTimes times,
            String id) {
        this.session = session;
        this.owner = owner;
        this.settings = settings;
        this.times = times;
        this.id = id;
        this.alarm = new Alarm(session, () -> handle(() -> {}));
        this.registration = new Registration(session, owner, this::handle, this::refused);
        this.proof = new Proof(owner);
        this.sameAddress = new LastingWarning(owner, alarm, new Warning.SameAddress());
        this.noPlan = new LastingWarning(owner, alarm, new Warning.NoPlan());
        this.obstacles = new Obstacles(owner, alarm);
        this.shards = new Shards(settings, times, owner, this::request, proof, alarm);
        this.reportedCount = settings.shardCount();
        this.refusedUntilNanos = session.nowNanos();
    }

    // ---- from the owner and the session -------------------------------------------------------------------

    /** Joins the group. */
    public void begin() {
        if (settings.previous().isEmpty()) {
            owner.standing().clientStarted();
        }
        handle(this::watch);
    }

    /** The client has asked for a further shard, or no longer does. */
    public void asked() {
        handle(() -> {});
    }

    /** The client is alive. The replica looks whether the standing of its pod has changed. */
    public void pinged() {
        // The blocks of a frozen process neither fail nor work.
        if (proof.isOpen()) {
            shards.measureBlocks();
        }
        followPod();
    }

    private void followPod() {
        if (outlook != null && reasonAgainstProof().isEmpty()) {
            proof.check(outlook, isSilent());
        }
        if (proof.standing() != standing || proof.probeSeconds() != probeSeconds) {
            handle(() -> {});
        }
    }

    /** See {@link dev.synod.claim.WorkProbe.Work#problem}. */
    public String problem() {
        followPod();
        String problem = reasonAgainstProof();
        return problem.isEmpty() ? proof.problem() : problem;
    }

    private String reasonAgainstProof() {
        if (givesShardsAway()) {
            return ending == null ? PodStanding.OF_COPY : "the replica is leaving";
        }
        // The wait also gives the client the time to join its other groups.
        if (joinedNanos == null || state == ReplicaState.STARTING
                || session.nowNanos() - joinedNanos < Timing.PROOF_NANOS) {
            return "the replica is still joining";
        }
        return obstacles.current() == Obstacle.NO_MEMORY ? "" : obstacles.current().text();
    }

    /** The block that was started with this token has ended. */
    public void ended(int shard, long token, BlockEnd end) {
        handle(() -> shards.ended(shard, token, end));
    }

    /** Gives the shards away, and leaves the group when their blocks have ended. */
    public void leave() {
        handle(() -> leave(new Ending.Dropped()));
    }

    /** The client may no longer be a replica. It leaves, and its blocks get their signals at once. */
    public void revoked(CallError error) {
        handle(() -> refused(error));
    }

    /** The first error that showed that the client lacks a right; null if there was none. */
    public @Nullable CallError denial() {
        return denial;
    }

    /** Whether it has begun to leave, and takes no further shard. */
    public boolean isLeaving() {
        return ending != null;
    }

    /** The session has reported the loss of a grant of one of its locks. */
    public void lost(GroupLock lock, long ofToken) {
        handle(() -> {
            LockClaim claim = lock.isShared() ? countLock : shards.lockOf(lock.shard());
            if (claim != null) {
                claim.noticeLoss(ofToken);
            }
        });
    }

    /** See {@link dev.synod.claim.Claim#reattached}. */
    public void reattached() {
        handle(() -> locks().forEach(LockClaim::reattached));
    }

    /** Stops a replica whose session ends. This releases nothing. */
    public void stop() {
        isStopped = true;
        alarm.stop();
        cancelWatch.run();
        registration.stop();
        locks().forEach(LockClaim::stop);
        owner.reserve(0);
    }

    private List<LockClaim> locks() {
        List<LockClaim> locks = new ArrayList<>(shards.locks());
        if (countLock != null) {
            locks.add(countLock);
        }
        return locks;
    }

    /** Handles one event at a time, because the owner and its calls may answer before they return. */
    private void handle(Runnable event) {
        if (isStopped) {
            return;
        }
        events.add(event);
        if (isHandling) {
            return;
        }
        isHandling = true;
        try {
            while (!events.isEmpty() && !isStopped) {
                events.remove().run();
                if (events.isEmpty() && !isStopped && hasTurn) {
                    advance();
                }
            }
        } finally {
            isHandling = false;
            events.clear();
        }
        boolean hasDecided = hasTurn && !shards.hasMoreToDo();
        hasTurn = false;
        if (isStopped) {
            stop(); // the owner may have ended the session while calls were being started
        } else if (!hasDecided) {
            askForTurn();
        }
    }

    /** A decision visits all shards, so the grants and requests of a thousand shards must share a few. */
    private void askForTurn() {
        if (!awaitsTurn) {
            awaitsTurn = true;
            owner.inTurn(() -> handle(() -> {
                awaitsTurn = false;
                hasTurn = true;
            }));
        }
    }

    // ---- views and errors ---------------------------------------------------------------------------------

    private void watch() {
        cancelWatch =
                owner.watch(view -> handle(() -> seen(view)), error -> handle(() -> watchFailed(error)));
    }

    private void seen(GroupView view) {
        watchBackoff.reset();
        obstacles.watched(true);
        outlook = new Outlook(view, id, settings.shardCount());
        Replica own = view.replica(id);
        registration.seen(view.revision(), own != null);
        if (joinedNanos == null && view.isFullFor(id)) {
            leave(new Ending.Full());
        } else if (joinedNanos == null && own != null && ending == null) {
            joinedNanos = session.nowNanos();
            owner.joined(own.joinRevision());
        }
    }

    private void watchFailed(CallError error) {
        if (!error.isTemporary()) {
            refused(error);
        }
        // Without a leader, no replica can watch, and none could store that.
        obstacles.watched(error.code().equals("UNAVAILABLE"));
        cancelWatch = session.schedule(watchBackoff.nanos(session.random()), () -> handle(this::watch));
    }

    private void refused(CallError error) {
        refusedUntilNanos = session.nowNanos() + Timing.REFUSED_NANOS;
        if (denial == null && error.isDenial()) {
            denial = error;
        }
        if (error.needsRepair()) {
            owner.warn(new Warning.Delayed(error));
            return;
        }
        // An agent and its member do not get a new token at the same moment, which must not cost any shard.
        boolean mayPass = joinedNanos != null && error.code().equals("UNAUTHENTICATED");
        if (!mayPass && !error.isAboutOneClaim()) {
            leave(new Ending.Failed(error));
        }
    }

    private void leave(Ending why) {
        if (ending == null) {
            leavingNanos = givesShardsAway() ? leavingNanos : session.nowNanos();
            ending = why;
        }
    }

    private LockClaim request(GroupLock lock) {
        // A loss does not wait for a turn, because the client must learn of it before the next pong.
        return new LockClaim(session, owner, lock, this::handle, this::refused, () -> hasTurn = true)
                .request();
    }

    // ---- decisions ----------------------------------------------------------------------------------------

    private void advance() {
        followStanding();
        findObstacle();
        if (outlook != null) {
            state = nextState(outlook);
            checkCount(outlook);
            moveShards(outlook);
            keepCountLock(outlook);
            // The record of a dead process can stay for its TTL.
            sameAddress.follow(outlook.hasTwin, session.ttlNanos() + Timing.START_NANOS);
            noPlan.follow(outlook.lacksPlan, Timing.STUCK_NANOS);
            findObstacle();
        }
        // A replica that has never been able to watch stores its record only to show that.
        if (outlook != null || obstacles.current() == Obstacle.NO_WATCH || !registration.isGone()) {
            registration.keep(ending != null && holdsNothing() ? null : record(), alarm);
        }
        if (ending != null && holdsNothing() && registration.isGone() && !isStopped) {
            stop();
            owner.ended(ending);
        }
    }

    private void followStanding() {
        Standing next = proof.standing();
        if (next == Standing.COPY && !givesShardsAway()) {
            leavingNanos = session.nowNanos();
            owner.warn(new Warning.Copy());
        }
        standing = next;
        probeSeconds = proof.probeSeconds();
    }

    private boolean givesShardsAway() {
        return ending != null || standing == Standing.COPY;
    }

    private boolean isSilent() {
        return !owner.isAsking() && joinedNanos != null && ending == null
                && shards.started() < settings.capacity();
    }

    private void findObstacle() {
        obstacles.advance(isSilent(), shards.size());
    }

    private void moveShards(Outlook now) {
        BitSet wanted = mayStart(now) ? now.assigned : new BitSet();
        shards.advance(new CurrentWishes(now, wanted));
        boolean mayAsk = !wanted.isEmpty() && obstacles.current() != Obstacle.NO_MEMORY;
        if (mayAsk && alarm.hasPassed(refusedUntilNanos) && !shards.request(wanted)) {
            obstacles.lacksMemory();
        }
    }

    private boolean holdsNothing() {
        return shards.isEmpty() && countLock == null;
    }

    private ReplicaRecord record() {
        List<Failure> errors = shards.errors();
        ReplicaRecord record = record(errors);
        for (int kept = errors.size() - 1; kept >= 0 && !record.fits(); kept--) {
            record = record(errors.subList(0, kept));
        }
        return record;
    }

    private ReplicaRecord record(List<Failure> errors) {
        // Later, its previous shards would only be in the way of a replica that returns with newer ones.
        boolean isReturning = !settings.previous().isEmpty() && state != ReplicaState.LEAVING
                && !hasBeenInGroup(Timing.SETTLE_NANOS);
        Obstacle obstacle = obstacles.current();
        int limit = switch (obstacle) {
            case NONE -> 0;
            case NO_MEMORY -> shards.size();
            case NOT_ASKING, NO_WATCH -> shards.started();
        };
        PodStanding pod = owner.standing();
        var report = new Report(pod.version().hashCode(), probeSeconds, pod.hasLostReadiness(),
                shards.isLate(), shards.endedAs(BlockEnd.Returned.class), errors);
        var facts = new ReplicaFacts(standing, obstacle, limit,
                standing == Standing.COPY ? 0 : times.returnSeconds(), report);
        return new ReplicaRecord(isReturning ? settings : settings.withoutPrevious(), state,
                shards.endedAs(BlockEnd.Failed.class), "", shards.stuck(), facts.encode());
    }

    private ReplicaState nextState(Outlook now) {
        if (givesShardsAway()) {
            return ReplicaState.LEAVING;
        }
        // After an outage, the other replicas in the view may belong to sessions that are about to end.
        boolean mayFollowOthers = settings.previous().isEmpty() && now.hasGroupStarted;
        // They can also vanish while its first record is on the way, so only a later view counts for good.
        hasFollowedOthers |= mayFollowOthers && joinedNanos != null;
        if (!hasFollowedOthers && !mayFollowOthers && !hasBeenInGroup(Timing.START_NANOS)) {
            return ReplicaState.STARTING;
        }
        return hasBeenInGroup(times.settleNanos()) ? ReplicaState.SETTLED : ReplicaState.NEW;
    }

    private boolean hasBeenInGroup(long nanos) {
        return joinedNanos != null && alarm.hasPassed(joinedNanos + nanos);
    }

    private void checkCount(Outlook now) {
        if (countLock == null || countLock.state() != LockClaim.State.HELD) {
            isCleared = false;
        } else if (now.revision >= countLock.token() && !now.usesOtherCount) {
            isCleared = true;
        }
        int inForce = now.countInForce;
        if (now.hasOwnRecord && !givesShardsAway() && settings.shardCount() != 0 && inForce != 0
                && inForce != reportedCount) {
            reportedCount = inForce;
            if (!now.isInForce) {
                owner.warn(new Warning.OtherCount(inForce));
            }
        }
    }

    private boolean takesShards(Outlook now) {
        return joinedNanos != null && !givesShardsAway() && settings.shardCount() != 0 && now.isInForce;
    }

    private void keepCountLock(Outlook now) {
        if (countLock != null && countLock.state() == LockClaim.State.GONE) {
            countLock = null;
        }
        if (countLock != null && !takesShards(now) && shards.isEmpty()) {
            countLock.withdraw();
        } else if (countLock == null && takesShards(now) && !now.usesOtherCount
                && alarm.hasPassed(refusedUntilNanos)) {
            countLock = request(new GroupLock(settings.shardCount(), GroupLock.NO_SHARD));
        }
    }

    private boolean mayStart(Outlook now) {
        return takesShards(now) && isCleared && obstacles.current() != Obstacle.NOT_ASKING;
    }

    private final class CurrentWishes implements Shards.Wishes {
        private final Outlook now;
        private final BitSet wanted;

        CurrentWishes(Outlook now, BitSet wanted) {
            this.now = now;
            this.wanted = wanted;
        }

        @Override
        public boolean mayStart() {
            return GroupClaim.this.mayStart(now);
        }

        @Override
        public boolean isAssigned(int shard) {
            return now.assigned.get(shard);
        }

        /** A view can show the grant before its answer arrives, and may already plan the next move. */
        @Override
        public boolean isWanted(int shard) {
            return wanted.get(shard) || mayStart() && now.held.get(shard);
        }

        @Override
        public @Nullable Signal reasonToGo(int shard, long token) {
            if (givesShardsAway()) {
                boolean mayGo = denial != null || now.readyToMove.get(shard)
                        || alarm.hasPassed(leavingNanos + Timing.SUCCESSOR_NANOS);
                return mayGo ? Signal.LEAVING : null;
            }
            // Without its own record, a view may not count its vote.
            if (!now.hasOwnRecord || now.revision < token) {
                return null;
            }
            if (!now.isInForce) {
                return Signal.OTHER_COUNT;
            }
            if (now.paused.get(shard)) {
                return Signal.PAUSED;
            }
            return now.readyToMove.get(shard) ? Signal.BALANCE : null;
        }
    }
}
