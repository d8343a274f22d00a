package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Operation;
import dev.synod.client.Shard;

/**
 * Joins a group. For each shard, it changes the store that the shard guards, and waits for the signal.
 * The history records a shard like a lock, so that all checks of locks apply.
 */
final class ShardWork implements Work {
    private static final String GROUP = "orders";
    private static final long LOOK_MILLIS = 200;

    private final Journal journal;
    private final Journalled journalled;
    private final int shards;
    private final int broken;

    ShardWork(Journal journal, int shards, int broken) {
        this.journal = journal;
        this.shards = shards;
        this.broken = broken;
        journalled = new Journalled(journal);
    }

    @Override
    public void begin(Coordination coordination) {
        // The replica leaves when its client is closed.
        coordination.group(GROUP).shards(shards).start(shard -> hold(coordination, shard));
    }

    @Override
    public long once(Coordination coordination) {
        return LOOK_MILLIS;
    }

    private void hold(Coordination coordination, Shard shard) throws InterruptedException {
        if (shard.number() < broken) {
            throw new IllegalStateException("this version cannot run the shard");
        }
        String name = "shard/" + shard.number();
        long token = shard.fencingToken().value();
        long operation = journalled.acquiring(name);
        journalled.acquired(operation, token);
        Belief belief = new Belief(journal, operation, name, token,
                new Guarantee(shard::guaranteedFor, () -> !shard.isHeld()));
        try {
            write(coordination, shard, "store/" + name);
            while (belief.look() && !shard.isMoving()) {
                Thread.sleep(LOOK_MILLIS); // the signal interrupts it
            }
        } finally {
            belief.end();
        }
    }

    private void write(Coordination coordination, Shard shard, String key) {
        try {
            journalled.guarded(coordination, key, shard.fencingToken().value(),
                    value -> coordination.values().commit().whileHeld(shard)
                            .then(Operation.put(key, value)).run());
        } catch (CoordinationException failed) {
            // Already recorded. A task that fails would move its shard.
        }
    }
}
