package dev.synod.group;

import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.ReplicaFacts.Failure;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The shards that one replica holds or waits for, and their blocks. A lock is released only when no block
 * runs under it, and each block has a grant of its own.
 */
final class Shards {
    /** What the replica wants of its shards at one moment. */
    interface Wishes {
        /** Whether further blocks may start. */
        boolean mayStart();

        /** Whether a request for this shard is still useful. */
        boolean isWanted(int shard);

        /** Why the replica gives up the grant of a shard now; null if it keeps it. */
        @Nullable
        Signal reasonToGo(int shard, long token);

        /** Whether the plan lets this replica run the shard. */
        boolean isAssigned(int shard);
    }

    private enum Phase {
        /** The lock is requested. */
        QUEUED,
        /** The lock is held. The block waits for the client to ask. */
        READY,
        RUNNING,
        SIGNALLED,
        /** The block has ended by itself. The lock stays until the plan has counted that, if it does. */
        ENDED,
        RELEASING
    }

    private static final class Shard {
        final int number;
        final LockClaim lock;
        Phase phase = Phase.QUEUED;
        long sinceNanos;
        /** Not null if its block has ended by itself. */
        @Nullable BlockEnd end;

        Shard(int number, LockClaim lock) {
            this.number = number;
            this.lock = lock;
        }

        boolean hasBlock() {
            return phase == Phase.RUNNING || phase == Phase.SIGNALLED;
        }
    }

    /** A few shards need not wait longer for each other than a move takes. */
    private static final int SIGNAL_TURNS_MIN = 64;

    private static final long LATE_NANOS = Timing.SECOND_NANOS;

    /** Each change is a call or a message. Further ones wait for the next turn. */
    static final int CHANGES_PER_TURN = 64;

    private final GroupSettings settings;
    private final long finishNanos;
    private final GroupOwner owner;
    private final Function<GroupLock, LockClaim> requests;
    private final Proof proof;
    private final Alarm alarm;
    private final TreeMap<Integer, Shard> shards = new TreeMap<>();
    private final BitSet stuck = new BitSet();
    private int changes;
    private long nextSignalNanos;
    private int signalTurns = SIGNAL_TURNS_MIN;

    Shards(GroupSettings settings, ReplicaTimes times, GroupOwner owner,
            Function<GroupLock, LockClaim> requests, Proof proof, Alarm alarm) {
        this.settings = settings;
        this.finishNanos = times.finishNanos();
        this.owner = owner;
        this.requests = requests;
        this.proof = proof;
        this.alarm = alarm;
        this.nextSignalNanos = alarm.nowNanos() - Timing.SIGNALS_NANOS;
    }

    boolean isEmpty() {
        return shards.isEmpty();
    }

    int size() {
        return shards.size();
    }

    /** The number of shards whose blocks have started, and that it still holds. */
    int started() {
        return (int) shards.values().stream().filter(shard -> shard.hasBlock() || shard.phase == Phase.ENDED)
                .count();
    }

    /** See {@link ReplicaFacts.Report#isLate}. */
    boolean isLate() {
        return shards.values().stream().anyMatch(
                shard -> shard.phase == Phase.READY && alarm.hasPassed(shard.sinceNanos + LATE_NANOS));
    }

    /** Tells the proof how long the blocks have been running. */
    void measureBlocks() {
        for (Shard shard : shards.values()) {
            if (shard.phase == Phase.RUNNING) {
                proof.hasRun(shard.number, alarm.nowNanos() - shard.sinceNanos);
            }
        }
    }

    /** The shards whose blocks have ended by themselves in this way. */
    BitSet endedAs(Class<? extends BlockEnd> kind) {
        var numbers = new BitSet();
        shards.values().stream().filter(shard -> kind.isInstance(shard.end))
                .forEach(shard -> numbers.set(shard.number));
        return numbers;
    }

    /** The different errors of the blocks that have failed, as many as a record can have. */
    List<Failure> errors() {
        var byError = new TreeMap<String, BitSet>();
        for (Shard shard : shards.values()) {
            if (shard.end instanceof BlockEnd.Failed failed) {
                byError.computeIfAbsent(failed.error(), _ -> new BitSet()).set(shard.number);
            }
        }
        return byError.entrySet().stream().limit(ReplicaFacts.ERRORS_MAX)
                .map(entry -> new Failure(entry.getValue(), entry.getKey())).toList();
    }

    BitSet stuck() {
        return (BitSet) stuck.clone();
    }

    List<LockClaim> locks() {
        return shards.values().stream().map(shard -> shard.lock).toList();
    }

    @Nullable
    LockClaim lockOf(int number) {
        Shard shard = shards.get(number);
        return shard == null ? null : shard.lock;
    }

    /**
     * Asks for these shards, and returns false if the memory does not suffice. The limit is checked here too,
     * because the plan may be stale.
     */
    boolean request(BitSet wanted) {
        for (int number = wanted.nextSetBit(0); number >= 0; number = wanted.nextSetBit(number + 1)) {
            if (hasMoreToDo()) {
                break;
            }
            if (shards.size() < settings.capacity() && !shards.containsKey(number)) {
                if (!owner.reserve(shards.size() + 1)) {
                    return false;
                }
                changes++;
                shards.put(number,
                        new Shard(number, requests.apply(new GroupLock(settings.shardCount(), number))));
            }
        }
        return true;
    }

    /** Whether the last {@link #advance} and {@link #request} may have left changes for a further turn. */
    boolean hasMoreToDo() {
        return changes >= CHANGES_PER_TURN;
    }

    /** Takes each shard as far as it can go now. */
    void advance(Wishes wishes) {
        shards.values().forEach(this::followLock);
        changes = 0; // the limit must not delay a loss
        for (Shard shard : shards.values()) {
            if (hasMoreToDo()) {
                break;
            }
            switch (shard.phase) {
                case QUEUED -> {
                    if (!wishes.isWanted(shard.number)) {
                        release(shard);
                    }
                }
                case READY -> startIfAsked(shard, wishes);
                case RUNNING -> keepRunning(shard, wishes);
                case SIGNALLED -> reportIfStuck(shard);
                case ENDED -> {
                    if (!wishes.isAssigned(shard.number)
                            || wishes.reasonToGo(shard.number, shard.lock.token()) != null
                            || alarm.hasPassed(shard.sinceNanos + Timing.STUCK_NANOS)) {
                        release(shard);
                    }
                }
                case RELEASING -> {}
            }
        }
        shards.values().removeIf(shard -> shard.phase == Phase.RELEASING
                && shard.lock.state() == LockClaim.State.GONE);
        owner.reserve(shards.size());
    }

    private void followLock(Shard shard) {
        LockClaim.State state = shard.lock.state();
        if (state == LockClaim.State.HELD && shard.phase == Phase.QUEUED) {
            enter(shard, Phase.READY);
        } else if (state == LockClaim.State.WITHDRAWING || state == LockClaim.State.GONE) {
            boolean hadBlock = shard.hasBlock();
            release(shard);
            if (hadBlock) {
                owner.lost(shard.number);
            }
        }
    }

    private void startIfAsked(Shard shard, Wishes wishes) {
        if (!wishes.mayStart() || wishes.reasonToGo(shard.number, shard.lock.token()) != null) {
            release(shard);
        } else if (owner.start(shard.number, shard.lock.token())) {
            enter(shard, Phase.RUNNING);
            keepRunning(shard, wishes);
        }
    }

    private void keepRunning(Shard shard, Wishes wishes) {
        Signal signal = wishes.reasonToGo(shard.number, shard.lock.token());
        if (signal != null && takeTurnToSignal()) {
            proof.hasRun(shard.number, alarm.nowNanos() - shard.sinceNanos);
            enter(shard, Phase.SIGNALLED);
            reportIfStuck(shard);
            owner.signalled(shard.number, signal);
        }
    }

    /** If all blocks ended at once, each shard would be without work until most others had moved too. */
    private boolean takeTurnToSignal() {
        if (!alarm.hasPassed(nextSignalNanos)) {
            return false;
        }
        boolean isFirst = alarm.nowNanos() - nextSignalNanos >= Timing.SIGNALS_NANOS;
        if (isFirst) {
            signalTurns = Math.max(shards.size(), SIGNAL_TURNS_MIN);
        }
        nextSignalNanos = alarm.nowNanos() + Timing.SIGNALS_NANOS / signalTurns;
        return true;
    }

    private void reportIfStuck(Shard shard) {
        if (!stuck.get(shard.number) && alarm.hasPassed(shard.sinceNanos + finishNanos)) {
            stuck.set(shard.number);
            owner.warn(new Warning.Stuck(shard.number));
        }
    }

    /** The block under this grant has ended. After a signal, any end is the one that was asked for. */
    void ended(int number, long token, BlockEnd end) {
        Shard shard = shards.get(number);
        if (shard == null || !shard.hasBlock() || shard.lock.token() != token) {
            return;
        }
        if (shard.phase == Phase.SIGNALLED || end instanceof BlockEnd.Abandoned) {
            release(shard);
            return;
        }
        proof.ended(number, end);
        shard.end = end;
        enter(shard, Phase.ENDED);
    }

    private void release(Shard shard) {
        enter(shard, Phase.RELEASING);
        stuck.clear(shard.number);
        shard.lock.withdraw();
    }

    private void enter(Shard shard, Phase next) {
        changes += shard.phase == next ? 0 : 1;
        shard.phase = next;
        shard.sinceNanos = alarm.nowNanos();
    }
}
