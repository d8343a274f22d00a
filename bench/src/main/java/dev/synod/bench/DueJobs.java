package dev.synod.bench;

import dev.synod.bench.cluster.JobReplica;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Measures how late jobs start that are all due in the same second. Three replicas wait for each job, each
 * behind an agent of its own, and finish each run at once.
 */
final class DueJobs implements JobReplica.Work {
    private static final int REPLICAS = 3;
    /** Some planned times may pass before all jobs exist. */
    private static final int SPARE_TIMES = 3;

    private final int jobs;
    private final int times;
    /** The seconds from a planned time to the starts, by that time and the job. */
    private final Map<Long, Map<Long, Double>> started = new HashMap<>();
    private final List<Collection<Double>> complete = new ArrayList<>();
    private final CompletableFuture<List<Collection<Double>>> result = new CompletableFuture<>();

    /** The agents of the replicas. */
    record Agents(List<SidecarProcess> all) implements AutoCloseable {
        static Agents start(SynodCluster cluster) throws IOException {
            List<SidecarProcess> all = new ArrayList<>();
            for (int i = 0; i < REPLICAS; i++) {
                all.add(cluster.launchAgent());
            }
            all.forEach(SidecarProcess::awaitReady);
            return new Agents(all);
        }

        /** Starts one replica behind each agent. */
        List<JobReplica> replicas(JobReplica.Jobs jobs, JobReplica.Work work) {
            return IntStream.range(0, all.size())
                    .mapToObj(i -> new JobReplica(all.get(i).endpoint(), "replica-" + i, jobs, work))
                    .toList();
        }

        @Override
        public void close() {
            all.forEach(SidecarProcess::close);
        }
    }

    private DueJobs(int jobs, int times) {
        this.jobs = jobs;
        this.times = times;
    }

    /** Returns {@link #lastOfThousand} with new agents. */
    static double measure(SynodCluster cluster) throws Exception {
        try (Agents agents = Agents.start(cluster)) {
            return lastOfThousand(agents);
        }
    }

    /** Returns the seconds until the last of 1,000 jobs starts, as the median of seven planned times. */
    static double lastOfThousand(Agents agents) throws Exception {
        return Ratio.median(lateSeconds(agents, 1_000, 5, 7).stream().map(Collections::max).toList());
    }

    /** Returns how late each job has started, for this number of planned times at which all have started. */
    static List<Collection<Double>> lateSeconds(Agents agents, int jobs, long everySeconds, int times)
            throws Exception {
        var run = new DueJobs(jobs, times);
        List<JobReplica> replicas = agents
                .replicas(new JobReplica.Jobs("due-" + jobs + "-", jobs, "@every " + everySeconds + "s"),
                        run);
        try {
            return run.result.get(everySeconds * (times + SPARE_TIMES), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException("jobs have missed too many planned times; is the machine busy?",
                    e);
        } finally {
            replicas.forEach(JobReplica::close);
        }
    }

    @Override
    public void started(JobReplica replica, HoldResponse.Granted run) {
        long planned = run.getPlanned().getSeconds();
        Duration late = Duration.between(Instant.ofEpochSecond(planned), Instant.now());
        add(planned, run.getId(), late.toNanos() / 1e9);
        replica.finish(run.getId());
    }

    private synchronized void add(long planned, long job, double lateSeconds) {
        Map<Long, Double> byJob = started.computeIfAbsent(planned, _ -> new HashMap<>());
        if (byJob.put(job, lateSeconds) != null) {
            failed(new IllegalStateException("job " + job + " has started twice"));
        } else if (byJob.size() == jobs) {
            complete.add(List.copyOf(byJob.values()));
        }
        if (complete.size() == times) {
            result.complete(List.copyOf(complete));
        }
    }

    @Override
    public void failed(Throwable failure) {
        result.completeExceptionally(failure);
    }
}
