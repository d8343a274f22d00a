package dev.synod.bench.cluster;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** A replica that waits for many jobs in one stream, and finishes each run at once. */
public final class JobReplica implements AutoCloseable {
    private final ManagedChannel connection;
    private final StreamObserver<HoldRequest> stream;
    private final String schedule;
    private long sequence;

    /**
     * Asks for the jobs with the numbers 1 to {@code jobs}. The caller must ping at least every second.
     *
     * @param started receives each grant, whose id is the number of the job
     */
    public JobReplica(String endpoint, int jobs, String schedule, Consumer<HoldResponse.Granted> started,
            Consumer<Throwable> failed) {
        this.schedule = schedule;
        connection = SynodSessions.connect(endpoint);
        stream = HoldServiceGrpc.newStub(connection).hold(new StreamObserver<>() {
            @Override
            public void onNext(HoldResponse response) {
                if (response.hasGranted()) {
                    started.accept(response.getGranted());
                    send(HoldRequest.newBuilder().setDrop(HoldRequest.Drop.newBuilder()
                            .setId(response.getGranted().getId())
                            .setOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED)));
                } else if (response.hasWake()) {
                    send(HoldRequest.newBuilder().setAwake(HoldRequest.Awake.getDefaultInstance()));
                } else if (response.getEnded().getReason().equals("DROPPED")) {
                    hold(response.getEnded().getId());
                } else if (response.hasEnded()) {
                    failed.accept(new IllegalStateException(response.getEnded().getMessage()));
                }
            }

            @Override
            public void onError(Throwable failure) {
                failed.accept(failure);
            }

            @Override
            public void onCompleted() {
                failed.accept(new IllegalStateException("the stream has ended"));
            }
        });
        send(HoldRequest.newBuilder()
                .setOpen(HoldRequest.Open.newBuilder().setIdentity("replica").setAnswersWake(true)));
        for (int job = 1; job <= jobs; job++) {
            hold(job);
        }
    }

    private void hold(long job) {
        send(HoldRequest.newBuilder().setHold(HoldRequest.Hold.newBuilder().setId(job)
                .setJob(JobSpec.newBuilder().setName("job-" + job).setSchedule(schedule))));
    }

    /** Keeps the session. */
    public void ping() {
        send(HoldRequest.newBuilder().setPing(HoldRequest.Ping.newBuilder().setSequence(++sequence)));
    }

    private synchronized void send(HoldRequest.Builder request) {
        stream.onNext(request.build());
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
