package dev.synod.group;

import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.GroupOwner.Warning;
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
    }

    private enum Phase {
        /** The lock is requested. */
        QUEUED,
        /** The lock is held, and the client has not asked for a further shard yet. */
        READY,
        RUNNING,
        SIGNALLED,
        /** The block has ended by itself. The lock keeps all replicas from starting it during the pause. */
        PAUSED,
        RELEASING
    }

    private static final class Shard {
        final int number;
        final LockClaim lock;
        Phase phase = Phase.QUEUED;
        long sinceNanos;
        long pauseNanos;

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

    private final GroupSettings settings;
    private final GroupOwner owner;
    private final Function<GroupLock, LockClaim> requests;
    private final Failures failures;
    private final Alarm alarm;
    private final TreeMap<Integer, Shard> shards = new TreeMap<>();
    private final BitSet stuck = new BitSet();
    private long lastStartNanos;
    private long nextSignalNanos;
    private int signalTurns = SIGNAL_TURNS_MIN;

    Shards(GroupSettings settings, GroupOwner owner, Function<GroupLock, LockClaim> requests,
            Failures failures, Alarm alarm) {
        this.settings = settings;
        this.owner = owner;
        this.requests = requests;
        this.failures = failures;
        this.alarm = alarm;
        this.lastStartNanos = alarm.nowNanos();
        this.nextSignalNanos = alarm.nowNanos() - Timing.SIGNALS_NANOS;
    }

    boolean isEmpty() {
        return shards.isEmpty();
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
            if (shards.size() < settings.capacity() && !shards.containsKey(number)) {
                if (!owner.reserve(shards.size() + 1)) {
                    return false;
                }
                shards.put(number,
                        new Shard(number, requests.apply(new GroupLock(settings.shardCount(), number))));
            }
        }
        return true;
    }

    /** Takes each shard as far as it can go now. */
    void advance(Wishes wishes) {
        for (Shard shard : shards.values()) {
            followLock(shard);
            switch (shard.phase) {
                case QUEUED -> {
                    if (!wishes.isWanted(shard.number)) {
                        release(shard);
                    }
                }
                case READY -> startIfAsked(shard, wishes);
                case RUNNING -> keepRunning(shard, wishes);
                case SIGNALLED -> reportIfStuck(shard);
                case PAUSED -> {
                    if (wishes.reasonToGo(shard.number, shard.lock.token()) != null
                            || alarm.hasPassed(shard.sinceNanos + shard.pauseNanos)) {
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
            lastStartNanos = shard.sinceNanos;
            keepRunning(shard, wishes);
        } else if (alarm.hasPassed(shard.sinceNanos + Timing.STUCK_NANOS)
                && alarm.hasPassed(lastStartNanos + Timing.STUCK_NANOS)) {
            // Without a failure, the group would show the shard as running, although it has no block.
            failures.add(shard.number, "the client does not ask for shards", alarm.nowNanos());
            pause(shard, 0);
        }
    }

    private void keepRunning(Shard shard, Wishes wishes) {
        Signal signal = wishes.reasonToGo(shard.number, shard.lock.token());
        if (signal != null && takeTurnToSignal()) {
            enter(shard, Phase.SIGNALLED);
            reportIfStuck(shard);
            owner.signalled(shard.number, signal);
        } else if (failures.knows(shard.number)
                && alarm.hasPassed(shard.sinceNanos + Failures.HEALTHY_NANOS)) {
            failures.recovered(shard.number);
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
        if (!stuck.get(shard.number) && alarm.hasPassed(shard.sinceNanos + Timing.STUCK_NANOS)) {
            stuck.set(shard.number);
            owner.warn(new Warning.Stuck(shard.number));
        }
    }

    /** The block under this grant has ended. After a signal, any end is the one that was asked for. */
    void ended(int number, long token, BlockEnd end, int failuresElsewhere) {
        Shard shard = shards.get(number);
        if (shard == null || !shard.hasBlock() || shard.lock.token() != token) {
            return;
        }
        if (shard.phase == Phase.SIGNALLED || end instanceof BlockEnd.Abandoned) {
            release(shard);
            return;
        }
        if (end instanceof BlockEnd.Failed failed) {
            failures.add(number, failed.error(), alarm.nowNanos());
        }
        pause(shard, failuresElsewhere);
    }

    private void pause(Shard shard, int failuresElsewhere) {
        enter(shard, Phase.PAUSED);
        shard.pauseNanos = failures.pauseAfterEnd(shard.number, failuresElsewhere);
        alarm.ringAt(shard.sinceNanos + shard.pauseNanos);
    }

    private void release(Shard shard) {
        enter(shard, Phase.RELEASING);
        stuck.clear(shard.number);
        shard.lock.withdraw();
    }

    private void enter(Shard shard, Phase next) {
        shard.phase = next;
        shard.sinceNanos = alarm.nowNanos();
    }
}
