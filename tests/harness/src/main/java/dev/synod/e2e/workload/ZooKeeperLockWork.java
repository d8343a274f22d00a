package dev.synod.e2e.workload;

import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;

/** Holds a lock that is an ephemeral node. The {@code czxid} of the node is the fencing token. */
final class ZooKeeperLockWork {
    private static final String LOCK = ZooKeeperApi.PREFIX + "lock";
    private static final int LOOKS_MAX = 15;
    private static final int LOOK_MILLIS = 200;

    private final Journal journal;
    private final Journalled journalled;
    private final Stopping stopping;
    private final ZooKeeperApi api;
    private final Random random = new Random();
    private boolean mayOwn;

    ZooKeeperLockWork(Journal journal, Stopping stopping, ZooKeeperApi api) {
        this.journal = journal;
        this.stopping = stopping;
        this.api = api;
        journalled = new Journalled(journal);
    }

    /** Returns the pause before the next time, in milliseconds. */
    long once() throws InterruptedException {
        release();
        long operation = journalled.acquiring(LOCK);
        mayOwn = true;
        long token = journalled.recordingFailure(operation,
                () -> api.write(zk -> api.create(zk, LOCK, "", CreateMode.EPHEMERAL))).orElse(0);
        journalled.acquired(operation, token);
        mayOwn = token != 0;
        if (mayOwn) {
            hold(new Belief(journal, operation, LOCK, token, api.guarantee()));
            release();
        }
        return random.nextInt(2 * LOOK_MILLIS);
    }

    private void hold(Belief belief) throws InterruptedException {
        try {
            for (int looks = random.nextInt(LOOKS_MAX); looks > 0 && belief.look() && !stopping.isAsked();
                    looks--) {
                stopping.pauseMillis(LOOK_MILLIS);
                api.write(zk -> zk.setData(api.pathOf(LOCK), new byte[0], -1));
            }
        } finally {
            belief.end();
        }
    }

    /** Also deletes a node whose creation was not answered. */
    private void release() {
        mayOwn = mayOwn && api.call(zk -> {
            zk.sync(api.pathOf(LOCK));
            Stat stat = zk.exists(api.pathOf(LOCK), false);
            if (stat != null && stat.getEphemeralOwner() == zk.getSessionId()) {
                zk.delete(api.pathOf(LOCK), -1);
            }
            return false;
        });
    }
}
