package dev.synod.bench;

import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The processes of {@code bench/replicas/shards} that share the shards of one group, or some locks. */
final class Fleet implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(100);

    private record Running(int number, ProcessHandle process) {}

    private final List<String> command;
    private final List<SidecarProcess> agents;
    private final Path log;
    private final List<Leaderships> shards;
    /** The oldest is first. */
    private final ArrayDeque<Running> replicas = new ArrayDeque<>();
    private int started;

    /**
     * Starts no process yet.
     *
     * @param count the number of shards or locks
     * @param agents new processes use them in turn
     */
    Fleet(List<String> command, int count, List<SidecarProcess> agents, Path log) {
        this.command = Stream.concat(command.stream(), Stream.of("-count=" + count)).toList();
        this.shards = Stream.generate(Leaderships::new).limit(count).toList();
        this.agents = agents;
        this.log = log;
    }

    /** Starts more processes. */
    void add(int count) throws IOException {
        for (int i = 0; i < count; i++, started++) {
            SidecarProcess agent = agents.get(started % agents.size());
            replicas.add(new Running(started, Replicas.launch(command, agent, log, started, shards)));
        }
    }

    /** Sends TERM to the oldest process, and waits until others run its shards. */
    void stopOldest() {
        Running oldest = replicas.remove();
        oldest.process().destroy();
        Await.until("a replica to end; see " + log, LOOK, () -> !oldest.process().isAlive());
        awaitOwners();
    }

    /**
     * Kills the oldest process, and waits until others run its shards.
     *
     * @return the number of these shards
     */
    int killOldest() {
        Running oldest = replicas.remove();
        List<Leaderships> orphans = shardsOf(oldest);
        long now = Replicas.nowMicros();
        oldest.process().destroyForcibly();
        orphans.forEach(shard -> shard.add(oldest.number(), false, now));
        awaitOwners();
        return orphans.size();
    }

    /** Waits until each shard runs in a process that has not been stopped. */
    void awaitOwners() {
        Await.until("an owner for each shard; see " + log, LOOK,
                () -> shares().stream().mapToInt(Integer::intValue).sum() == shards.size());
    }

    /** Whether all shards run, and the shares differ by at most one. */
    boolean isEven() {
        var shares = shares().stream().mapToInt(Integer::intValue).summaryStatistics();
        return shares.getSum() == shards.size() && shares.getMax() - shares.getMin() <= 1;
    }

    /** The greatest number of shards that run in one process. */
    int largestShare() {
        return Collections.max(shares());
    }

    private List<Integer> shares() {
        return replicas.stream().map(replica -> shardsOf(replica).size()).toList();
    }

    private List<Leaderships> shardsOf(Running replica) {
        return shards.stream().filter(shard -> shard.leader().equals(OptionalInt.of(replica.number())))
                .toList();
    }

    int size() {
        return replicas.size();
    }

    /** The number of blocks that have started. */
    long starts() {
        return shards.stream().mapToLong(Leaderships::begun).sum();
    }

    /** The number of blocks that started while another process still ran their shard. */
    long overlaps() {
        return shards.stream().mapToLong(Leaderships::overlaps).sum();
    }

    /** The seconds from the end of each block, at this time or later, to the start of the next one. */
    List<Double> gaps(long sinceMicros) {
        return shards.stream().flatMap(shard -> shard.gaps(sinceMicros).stream()).toList();
    }

    @Override
    public void close() {
        replicas.forEach(replica -> replica.process().destroyForcibly());
    }
}
