package dev.synod.bench.cluster;

import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.launcher.Await;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A replica that waits for many jobs in one stream. It asks for the next run when one has ended. */
public final class JobReplica implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ManagedChannel connection;
    private final StreamObserver<HoldRequest> stream;
    private final ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor();
    private final Jobs jobs;
    private long sequence;

    /** The jobs with the numbers 1 to {@code count}, whose names are the prefix and that number. */
    public record Jobs(String prefix, int count, String schedule) {}

    /** Receives the events of a replica. The id of a run is the number of its job. */
    public interface Work {
        /** The run lasts until {@link #finish} is called. */
        void started(JobReplica replica, HoldResponse.Granted run);

        /** The run has got its signal. */
        default void stopped() {}

        /** The end of a run is stored. */
        default void finished() {}

        /** The stream or a job has failed. */
        void failed(Throwable failure);
    }

    /** Asks for the jobs, and keeps its session until it is closed. */
    public JobReplica(String endpoint, String identity, Jobs jobs, Work work) {
        this.jobs = jobs;
        connection = SynodSessions.connect(endpoint);
        stream = HoldServiceGrpc.newStub(connection).hold(new StreamObserver<>() {
            @Override
            public void onNext(HoldResponse response) {
                if (response.hasGranted()) {
                    work.started(JobReplica.this, response.getGranted());
                } else if (response.hasWake()) {
                    send(HoldRequest.newBuilder().setAwake(HoldRequest.Awake.getDefaultInstance()));
                } else if (response.hasStop()) {
                    work.stopped();
                } else if (response.getEnded().getReason().equals("DROPPED")) {
                    hold(response.getEnded().getId());
                    work.finished();
                } else if (response.hasEnded()) {
                    work.failed(new IllegalStateException(response.getEnded().getMessage()));
                }
            }

            @Override
            public void onError(Throwable failure) {
                work.failed(failure);
            }

            @Override
            public void onCompleted() {
                work.failed(new IllegalStateException("the stream has ended"));
            }
        });
        send(HoldRequest.newBuilder()
                .setOpen(HoldRequest.Open.newBuilder().setIdentity(identity).setAnswersWake(true)));
        var _ = pings.scheduleAtFixedRate(this::ping, 0, 1, TimeUnit.SECONDS);
        for (int job = 1; job <= jobs.count(); job++) {
            hold(job);
        }
    }

    private void hold(long job) {
        send(HoldRequest.newBuilder().setHold(HoldRequest.Hold.newBuilder().setId(job).setJobControl(true)
                .setJob(JobSpec.newBuilder().setName(jobs.prefix() + job).setSchedule(jobs.schedule()))));
    }

    private void ping() {
        send(HoldRequest.newBuilder().setPing(HoldRequest.Ping.newBuilder().setSequence(++sequence)));
    }

    /** Ends the run of a job with success. */
    public void finish(long job) {
        send(HoldRequest.newBuilder().setDrop(
                HoldRequest.Drop.newBuilder().setId(job).setOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED)));
    }

    /** Waits until a replica has created the job. */
    public void awaitJob(long job) {
        var list = ListJobsRequest.newBuilder().setPrefix(jobs.prefix() + job).build();
        Await.until("the job to exist", Duration.ofMillis(20), PATIENCE,
                () -> service().listJobs(list).getJobsCount() > 0);
    }

    /** Triggers, pauses, resumes or stops a job, and returns when that is stored. */
    public void control(long job, JobAction action) {
        var _ = service().controlJob(
                ControlJobRequest.newBuilder().setName(jobs.prefix() + job).setAction(action).build());
    }

    private JobServiceGrpc.JobServiceBlockingStub service() {
        return JobServiceGrpc.newBlockingStub(connection).withDeadlineAfter(PATIENCE);
    }

    private synchronized void send(HoldRequest.Builder request) {
        stream.onNext(request.build());
    }

    @Override
    public void close() {
        pings.close();
        connection.shutdownNow();
    }
}
