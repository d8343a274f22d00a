package dev.synod.bench;

import dev.synod.bench.cluster.JobReplica;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.launcher.SidecarProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how late the last of many jobs starts if all are due in the same second. Three replicas wait for
 * each job, one at an agent and two at members.
 */
final class DueJobs {
    private static final int JOBS = 1_000;
    private static final String SCHEDULE = "@every 20s";
    private static final Duration PING = Duration.ofSeconds(1);
    private static final int PINGS_MAX = 120;

    /** The jobs that have started, by planned time. */
    private final Map<Long, BitSet> started = new HashMap<>();
    private final CompletableFuture<Double> lateSeconds = new CompletableFuture<>();

    private DueJobs() {}

    /** Returns the seconds from the first planned time that all jobs have, until the last of them starts. */
    static double measure(SynodCluster cluster) throws Exception {
        var run = new DueJobs();
        List<JobReplica> replicas = new ArrayList<>();
        try (SidecarProcess agent = cluster.startAgent()) {
            for (int i = 0; i <= Math.min(2, cluster.members()); i++) {
                replicas.add(
                        new JobReplica(i == 0 ? agent.endpoint() : cluster.endpoint(i - 1), JOBS, SCHEDULE,
                                run::started, run.lateSeconds::completeExceptionally));
            }
            for (int i = 0; i < PINGS_MAX && !run.lateSeconds.isDone(); i++) {
                replicas.forEach(JobReplica::ping);
                Thread.sleep(PING);
            }
            run.lateSeconds.completeExceptionally(new IllegalStateException("at no time did all jobs start"));
            return run.lateSeconds.get();
        } finally {
            replicas.forEach(JobReplica::close);
        }
    }

    private synchronized void started(HoldResponse.Granted run) {
        long planned = run.getPlanned().getSeconds();
        BitSet jobs = started.computeIfAbsent(planned, time -> new BitSet());
        int job = Math.toIntExact(run.getId());
        if (jobs.get(job)) {
            lateSeconds.completeExceptionally(new IllegalStateException("job " + job + " has started twice"));
        }
        jobs.set(job);
        if (jobs.cardinality() == JOBS) {
            lateSeconds.complete(System.currentTimeMillis() / 1e3 - (double) planned);
        }
    }
}
