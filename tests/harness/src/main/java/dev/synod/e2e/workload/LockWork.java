package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.Operation;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Acquires one of several locks, changes the store that it guards, holds it for some time, and releases it.
 */
final class LockWork implements Work {
    /** Some locks, and how long a client waits for one and holds it. */
    record Locks(String prefix, int count, Duration patience, int holdMillisMax) {
        static final Locks BRIEF = new Locks("lock/", 2, Duration.ofMillis(500), 100);
        static final Locks LONG = new Locks("long/", 4, Duration.ofSeconds(5), 10_000);
        static final Locks KEPT = new Locks("kept/", 1, Duration.ofSeconds(5), Integer.MAX_VALUE);

        String pick(Random random) {
            return prefix + random.nextInt(count);
        }
    }

    private static final int LOOK_MILLIS = 10;

    private final Journal journal;
    private final Journalled journalled;
    private final Stopping stopping;
    private final Locks locks;
    private final int pauseMillisMax;
    private final Random random = new Random();

    LockWork(Journal journal, Stopping stopping, Locks locks, int pauseMillisMax) {
        this.pauseMillisMax = pauseMillisMax;
        this.locks = locks;
        this.journal = journal;
        this.stopping = stopping;
        journalled = new Journalled(journal);
    }

    @Override
    public long once(Coordination coordination) throws InterruptedException {
        String name = locks.pick(random);
        long operation = journalled.acquiring(name);
        try (LockHandle handle = acquired(coordination, operation, name)) {
            if (handle != null) {
                hold(coordination, handle, operation);
            }
        }
        return random.nextInt(pauseMillisMax);
    }

    private @Nullable LockHandle acquired(Coordination coordination, long operation, String name)
            throws InterruptedException {
        try {
            LockHandle handle = coordination.lock(name).acquire(locks.patience());
            journalled.acquired(operation, handle.fencingToken().value());
            return handle;
        } catch (LockTimeoutException busy) {
            if (busy.getCause() instanceof CoordinationException unanswered) {
                journal.write(Journalled.failed(operation, unanswered));
            } else {
                journalled.acquired(operation, 0);
            }
            return null;
        } catch (CoordinationException failed) {
            journal.write(Journalled.failed(operation, failed));
            throw failed;
        }
    }

    private void hold(Coordination coordination, LockHandle handle, long operation)
            throws InterruptedException {
        long token = handle.fencingToken().value();
        Belief belief = new Belief(journal, operation, handle.name(), token,
                Guarantee.in(coordination.session(), handle::guaranteedFor));
        try {
            String key = "store/" + handle.name();
            journalled.guarded(coordination, key, token,
                    value -> coordination.values().commit().whileHeld(handle)
                            .then(Operation.put(key, value)).run());
            long millis = random.nextInt(locks.holdMillisMax());
            for (long held = 0; held < millis && belief.look() && !stopping.isAsked(); held += LOOK_MILLIS) {
                stopping.pauseMillis(LOOK_MILLIS);
            }
        } finally {
            belief.end();
        }
    }
}
