package dev.synod.bench;

import dev.synod.bench.cluster.JobReplica;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * How soon the replicas of jobs act. Each job has three replicas, each behind an agent of its own. The first
 * four times are 90th percentiles.
 *
 * @param lateSeconds from a planned time to the start of its run
 * @param triggerSeconds from the call of a trigger to the start of its run
 * @param pauseSeconds a replica gets no message for a pause, because no run can start once it is stored. So
 *     this is the longer of two times that a user can observe: the call of a pause, and the time from the
 *     call of a resumption to the start of a run that has waited for it
 * @param stopSeconds from the call of a stop to the signal of the run
 * @param lastOfThousandSeconds from a planned time of 1,000 jobs to the start of the last one; the median of
 *     several such times
 */
record JobTimes(double lateSeconds, double triggerSeconds, double pauseSeconds, double stopSeconds,
        double lastOfThousandSeconds) {
    private static final int ROUNDS = 30;
    /** Before each measured call, so that the replicas are idle and only that call can wake them. */
    private static final Duration REST = Duration.ofMillis(110);
    private static final long PATIENCE_SECONDS = 10;

    /** Starts the agents, measures for about 75 s, and stops the agents. The records of the jobs remain. */
    static JobTimes measure(SynodCluster cluster) throws Exception {
        try (DueJobs.Agents agents = DueJobs.Agents.start(cluster)) {
            var job = new ControlledJob();
            job.measure(agents); // first, because only here a new JVM affects less than a tenth of the runs
            double late = percentile90(
                    DueJobs.lateSeconds(agents, 5, 2, 8).stream().flatMap(Collection::stream).toList());
            return new JobTimes(late, percentile90(job.triggers), percentile90(job.pauses),
                    percentile90(job.stops), DueJobs.lastOfThousand(agents));
        }
    }

    private static double percentile90(List<Double> values) {
        return values.stream().sorted().toList().get(Math.ceilDiv(values.size() * 9, 10) - 1);
    }

    /** A job that runs only when it is triggered. */
    private static final class ControlledJob implements JobReplica.Work {
        private static final long JOB = 1;

        private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
        private final List<Double> triggers = new ArrayList<>();
        private final List<Double> pauses = new ArrayList<>();
        private final List<Double> stops = new ArrayList<>();

        private sealed interface Event {}

        private record Started(JobReplica replica, long nanos) implements Event {}

        private record Stopped(long nanos) implements Event {}

        private record Finished() implements Event {}

        private record Failed(Throwable failure) implements Event {}

        void measure(DueJobs.Agents agents) throws InterruptedException {
            List<JobReplica> replicas = agents.replicas(new JobReplica.Jobs("control-", 1, "@yearly"), this);
            try {
                replicas.getFirst().awaitJob(JOB);
                for (int i = 0; i < ROUNDS; i++) {
                    round(replicas.get(i % replicas.size()));
                }
            } finally {
                replicas.forEach(JobReplica::close);
            }
        }

        private void round(JobReplica caller) throws InterruptedException {
            long called = call(caller, JobAction.JOB_ACTION_TRIGGER);
            Started run = next(Started.class);
            triggers.add((run.nanos() - called) / 1e9);

            caller.control(JOB, JobAction.JOB_ACTION_TRIGGER); // it waits until the job is resumed
            called = call(caller, JobAction.JOB_ACTION_PAUSE);
            long pauseNanos = System.nanoTime() - called;

            called = call(caller, JobAction.JOB_ACTION_STOP);
            stops.add((next(Stopped.class).nanos() - called) / 1e9);
            finish(run);

            called = call(caller, JobAction.JOB_ACTION_RESUME);
            run = next(Started.class);
            if (run.nanos() - called < 0) {
                throw new IllegalStateException("a run has started during a pause");
            }
            pauses.add(Math.max(pauseNanos, run.nanos() - called) / 1e9);
            finish(run);
        }

        /** Returns when the call began. */
        private static long call(JobReplica caller, JobAction action) throws InterruptedException {
            Thread.sleep(REST);
            long nanos = System.nanoTime();
            caller.control(JOB, action);
            return nanos;
        }

        private void finish(Started run) throws InterruptedException {
            run.replica().finish(JOB);
            next(Finished.class);
        }

        private <E extends Event> E next(Class<E> expected) throws InterruptedException {
            Event event = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (event instanceof Failed(Throwable failure)) {
                throw new IllegalStateException("a replica has failed", failure);
            }
            if (!expected.isInstance(event)) {
                throw new IllegalStateException("the next event of the job is %s; expected: %s"
                        .formatted(event == null ? "missing" : event, expected.getSimpleName()));
            }
            return expected.cast(event);
        }

        @Override
        public void started(JobReplica replica, HoldResponse.Granted run) {
            events.add(new Started(replica, System.nanoTime()));
        }

        @Override
        public void stopped() {
            events.add(new Stopped(System.nanoTime()));
        }

        @Override
        public void finished() {
            events.add(new Finished());
        }

        @Override
        public void failed(Throwable failure) {
            events.add(new Failed(failure));
        }
    }
}
