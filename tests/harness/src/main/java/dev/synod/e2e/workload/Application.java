package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run of the workload: threads that write into the same history. Not thread-safe. */
public final class Application {
    private static final long RETRY_MILLIS = 200;
    private static final int TURNS_OF_A_SHORT_SESSION = 4;

    private final String name;
    private final long everyMillis;
    /** Sets the pauses of locks and elections. They grow with rates below 5, but never get shorter. */
    private final int paceMillis;
    private final Journal journal;
    private final Stopping stopping = new Stopping();
    private final List<Thread> threads = new ArrayList<>();

    /** One turn of a thread, which returns the pause before the next one, in milliseconds. */
    private interface Turn {
        long once() throws InterruptedException;
    }

    /**
     * Writes the first line. The other methods add the work.
     *
     * @param rate the operations on values per second
     * @param lines receives the lines of the history, one at a time
     */
    public Application(String name, int rate, Consumer<String> lines) throws IOException {
        this.name = name;
        everyMillis = 1_000 / rate;
        paceMillis = 1_000 / Math.min(rate, 5);
        journal = new Journal(lines, name);
        journal.write(new Entry.Begin(boot()));
    }

    /** The boot id of this machine; on other systems than Linux, a random id for this process. */
    private static String boot() throws IOException {
        Path id = Path.of("/proc/sys/kernel/random/boot_id");
        return Files.isReadable(id) ? Files.readString(id).strip() : "pid-" + ProcessHandle.current().pid();
    }

    /** The name of the application in its lines. */
    public String name() {
        return name;
    }

    /** The number of operations that have succeeded. May be called on any thread. */
    public long acknowledged() {
        return journal.acknowledged();
    }

    /** Uses values, locks and an election with the Java client, each in a session of its own. */
    public void useJavaClient(Supplier<Coordination.Builder> client) {
        work("values", client, new ValueWork(journal, "", name, everyMillis), Long.MAX_VALUE);
        work("locks", client, new LockWork(journal, stopping, LockWork.Locks.BRIEF, 3 * paceMillis),
                Long.MAX_VALUE);
        work("election", client, new LeaderWork(journal, stopping, name, paceMillis / 2), Long.MAX_VALUE);
    }

    /** Holds locks for seconds, so that a fault meets holders, and opens new sessions all the time. */
    public void holdLocksAndChangeSessions(Supplier<Coordination.Builder> client) {
        work("long-locks", client, new LockWork(journal, stopping, LockWork.Locks.LONG, 3 * paceMillis),
                Long.MAX_VALUE);
        work("short-sessions", client, new ValueWork(journal, "", name + "-short", 4 * everyMillis),
                TURNS_OF_A_SHORT_SESSION);
    }

    /** Waits for the lock {@code kept/0}, and holds it as long as it can. */
    public void keepALock(Supplier<Coordination.Builder> client) {
        work("kept-lock", client, new LockWork(journal, stopping, LockWork.Locks.KEPT, 1), Long.MAX_VALUE);
    }

    /**
     * Joins a group with this number of shards, and holds each shard that it gets.
     *
     * @param broken the work of the shards below this number fails at once
     */
    public void shareShards(Supplier<Coordination.Builder> client, int shards, int broken) {
        work("shards", client, new ShardWork(journal, shards, broken), Long.MAX_VALUE);
    }

    private void work(String job, Supplier<Coordination.Builder> client, Work work, long turns) {
        Worker worker = new Worker(journal, stopping, work, turns);
        repeat(job, () -> worker.inOneSession(client.get().label("workload", job)), () -> {});
    }

    /** Uses values and locks over the HTTP API at {@code host:port}. */
    public void useHttp(String address, String namespace) {
        ValueWork values = new ValueWork(journal, "", name, everyMillis);
        HttpApi forValues = new HttpApi(address, namespace);
        repeat("values", () -> values.once(forValues), forValues::close);
        HttpApi forLocks = new HttpApi(address, namespace);
        repeat("locks", new HttpLockWork(journal, stopping, forLocks)::once, forLocks::close);
    }

    /**
     * Uses nodes and a lock with ZooKeeper's client.
     *
     * @param top an existing node, below which it works
     */
    public void useZooKeeper(String servers, String top) {
        ValueWork values = new ValueWork(journal, ZooKeeperApi.PREFIX, name, everyMillis);
        ZooKeeperApi forValues = new ZooKeeperApi(journal, servers, top);
        repeat("values", () -> values.once(forValues), forValues::close);
        ZooKeeperApi forLocks = new ZooKeeperApi(journal, servers, top);
        repeat("locks", new ZooKeeperLockWork(journal, stopping, forLocks)::once, forLocks::close);
    }

    /** Records the changes of values and the ends of sessions, as these members report them. */
    public void observe(List<String> members, String namespace) {
        Observer observer = new Observer(journal, members, namespace);
        repeat("observer", observer::once, observer::close);
    }

    private void repeat(String job, Turn turn, Runnable atTheEnd) {
        threads.add(Thread.ofPlatform().name("workload-" + name + "-" + job).start(() -> {
            try {
                while (!stopping.isAsked()) {
                    stopping.pauseMillis(pauseAfter(turn));
                }
            } catch (InterruptedException never) {
                throw new IllegalStateException(job + " must not be interrupted", never);
            } finally {
                atTheEnd.run();
            }
        }));
    }

    private static long pauseAfter(Turn turn) throws InterruptedException {
        try {
            return turn.once();
        } catch (CallFailed recorded) {
            return RETRY_MILLIS;
        }
    }

    /** Lets the threads finish their operations and release their claims. */
    public void stop() {
        stopping.ask();
    }

    /**
     * Waits for the threads after {@link #stop}, and writes the last line.
     *
     * @throws IllegalStateException if a thread does not end in time
     */
    public void awaitEnd(Duration patience) throws InterruptedException {
        for (Thread thread : threads) {
            if (!thread.join(patience)) {
                throw new IllegalStateException("%s did not end in %s s; the history has no last line"
                        .formatted(thread.getName(), patience.toSeconds()));
            }
        }
        journal.write(new Entry.End());
    }
}
