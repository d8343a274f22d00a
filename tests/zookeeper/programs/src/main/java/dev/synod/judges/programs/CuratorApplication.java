package dev.synod.judges.programs;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;

/**
 * An application beside one member. It writes without waiting for answers, takes a lock again and again,
 * takes part in an election, and follows the writes of all applications with a cache.
 */
final class CuratorApplication implements AutoCloseable {
    private static final int IN_FLIGHT = 32;
    private static final int WRITES_OF_A_ROUND = 500;
    private static final String WRITES = "/writes";

    private final int port;
    private final AtomicInteger lockHolders;
    private final AtomicInteger leaders;
    private final CuratorFramework curator;
    private final CuratorCache cache;
    private final Semaphore free = new Semaphore(IN_FLIGHT);
    private final List<ConnectionState> states = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong locks = new AtomicLong();
    private final AtomicLong terms = new AtomicLong();
    // Daemons, so that the program ends if its main thread fails.
    private final Thread writer = Thread.ofPlatform().name("writer").daemon().unstarted(this::write);
    private final Thread locker = Thread.ofPlatform().name("locker").daemon().unstarted(this::lock);
    private volatile boolean stopped;
    private LeaderLatch latch;
    private long session;
    private int stateChanges;
    private long last;

    // Of the last answer.
    private Write answered = new Write(0, -1);
    private int version;
    private long answeredNanos;
    private long pauseNanos;

    /**
     * A write under way.
     *
     * @param stateChanges how often the state of the connection had changed when it was sent
     */
    private record Write(long value, int stateChanges) {}

    /**
     * @param lockHolders how many applications have the lock now
     * @param leaders how many applications lead now
     */
    CuratorApplication(int port, AtomicInteger lockHolders, AtomicInteger leaders) {
        this.port = port;
        this.lockHolders = lockHolders;
        this.leaders = leaders;
        curator = CuratorFrameworkFactory.newClient("127.0.0.1:" + port,
                new ExponentialBackoffRetry(100, 10));
        cache = CuratorCache.build(curator, WRITES);
    }

    int port() {
        return port;
    }

    void start() throws Exception {
        curator.start();
        curator.blockUntilConnected();
        session = sessionNow();
        curator.create().orSetData().creatingParentsIfNeeded().forPath(path(port), new byte[Long.BYTES]);
        version = curator.checkExists().forPath(path(port)).getVersion();
        curator.getConnectionStateListenable().addListener((client, state) -> changed(state));
        cache.start();
        elect();
        writer.start();
        locker.start();
    }

    private static String path(int port) {
        return WRITES + "/" + port;
    }

    private long sessionNow() throws Exception {
        return curator.getZookeeperClient().getZooKeeper().getSessionId();
    }

    private synchronized void changed(ConnectionState state) {
        stateChanges++;
        states.add(state);
    }

    private synchronized void fault(String fault) {
        faults.add(fault);
    }

    // Writes that do not wait for their answers.

    private void write() {
        try {
            while (!stopped) {
                free.acquire();
                Write write;
                synchronized (this) {
                    write = new Write(++last, stateChanges);
                }
                curator.setData().inBackground((client, event) -> answered(event), write)
                        .forPath(path(port), ByteBuffer.allocate(Long.BYTES).putLong(write.value()).array());
            }
        } catch (Exception e) {
            fault("a write could not be sent: " + e);
        }
    }

    /** Curator repeats writes after a lost connection, so only those before and after it are in order. */
    private synchronized void answered(CuratorEvent event) {
        Write write = (Write) event.getContext();
        if (event.getResultCode() != KeeperException.Code.OK.intValue()) {
            fault("write " + write.value() + " failed: " + KeeperException.Code.get(event.getResultCode()));
        } else {
            int next = event.getStat().getVersion();
            if (write.stateChanges() == stateChanges && answered.stateChanges() == stateChanges
                    && (write.value() != answered.value() + 1 || next != version + 1)) {
                fault("write " + write.value() + " made version " + next + " after write " + answered.value()
                        + " made version " + version);
            }
            version = next;
        }
        long now = System.nanoTime();
        pauseNanos = answeredNanos == 0 ? 0 : Math.max(pauseNanos, now - answeredNanos);
        answeredNanos = now;
        answered = write;
        writes.incrementAndGet();
        free.release();
    }

    // Locks and elections.

    private void lock() {
        InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/shared");
        while (!stopped) {
            int before;
            synchronized (this) {
                before = stateChanges;
            }
            try {
                mutex.acquire();
                if (lockHolders.incrementAndGet() != 1) {
                    fault("two applications had the lock");
                }
                locks.incrementAndGet();
                lockHolders.decrementAndGet();
                mutex.release();
            } catch (Exception e) {
                synchronized (this) {
                    if (stateChanges == before) {
                        faults.add("the lock failed without a change of the connection: " + e);
                    }
                }
            }
        }
    }

    private void elect() throws Exception {
        latch = new LeaderLatch(curator, "/election");
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                if (leaders.incrementAndGet() != 1) {
                    fault("two applications led");
                }
                terms.incrementAndGet();
            }

            @Override
            public void notLeader() {
                leaders.decrementAndGet();
            }
        });
        latch.start();
        // A latch joins in the background, but the applications must lead in the order of their calls.
        Members.await("the candidacy on port " + port, () -> latch.getOurPath() != null);
    }

    // Rounds.

    synchronized void beginRound() {
        states.clear();
        pauseNanos = 0;
    }

    /** Waits until it has written, had the lock, and led, and then lets another one lead. */
    void awaitProgress() throws Exception {
        long writesBefore = writes.get();
        long locksBefore = locks.get();
        Members.await("writes on port " + port, () -> writes.get() >= writesBefore + WRITES_OF_A_ROUND);
        Members.await("the lock on port " + port, () -> locks.get() > locksBefore);
        Members.await("the leadership on port " + port, latch::hasLeadership);
        latch.close(LeaderLatch.CloseMode.NOTIFY_LEADER);
        elect();
    }

    /** The longest time without an answered write in this round. */
    synchronized long pauseMillis() {
        return TimeUnit.NANOSECONDS.toMillis(pauseNanos);
    }

    /** How the connection has changed in this round. */
    synchronized List<ConnectionState> states() {
        return List.copyOf(states);
    }

    /** Returns when all writes are answered. */
    void stopWriting() throws InterruptedException {
        stopped = true;
        writer.join();
        locker.join();
        free.acquire(IN_FLIGHT);
    }

    void check(Report report, List<Integer> ports) throws Exception {
        report.check(faults.isEmpty(), """
                the application on port %s made %s writes in their order, had the lock %s times and led %s \
                times %s"""
                .formatted(port, writes, locks, terms, faults.stream().limit(5).toList()));
        report.check(sessionNow() == session, "it kept its session");
        report.check(ByteBuffer.wrap(curator.getData().forPath(path(port))).getLong() == last,
                "its last write is there");
        for (int other : ports) {
            byte[] data = curator.getData().forPath(path(other));
            Members.await("the cache to show the last write of port " + other, () -> cache.get(path(other))
                    .filter(node -> ByteBuffer.wrap(node.getData()).equals(ByteBuffer.wrap(data)))
                    .isPresent());
        }
        report.check(true, "its cache shows the last writes of all");
    }

    @Override
    public void close() throws Exception {
        latch.close();
        cache.close();
        curator.close();
    }
}
