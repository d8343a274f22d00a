package dev.synod.client;

import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * One run of a {@link Job}. It holds the lock with the name of the job, and a loss is final. The client keeps
 * others out until the run has ended, for as long as its session exists.
 *
 * <p>All methods may be called on any thread.
 */
public final class Run {
    private final StreamHold hold;
    private final HoldResponse.Granted grant;
    private volatile boolean finished;

    /** How a run has ended. */
    public enum Outcome {
        /** The work ended without an error. After a signal, this needs {@link Run#markFinished}. */
        SUCCEEDED,
        /** The work ended with an error. It is repeated if {@link Job#retries} allows that. */
        FAILED,
        /** The work was not started and never will be, so any client may run this planned time. */
        NOT_STARTED,
        /** The work was interrupted. It is repeated if {@link Job#attempts} allows that. */
        LOST
    }

    Run(StreamHold hold, HoldResponse.Granted grant) {
        this.hold = hold;
        this.grant = grant;
    }

    /** The namespace of its client. */
    String namespace() {
        return hold.namespace();
    }

    /** Returns the name of the job, and of its lock. */
    public String name() {
        return hold.name();
    }

    /** Returns the time of the schedule for which this run was started, or the time of its trigger. */
    public Instant planned() {
        return Instant.ofEpochSecond(grant.getPlanned().getSeconds());
    }

    /** Returns 1 for the first run of the planned time, and more if a run is repeated. */
    public int attempt() {
        return grant.getAttempt();
    }

    /** Returns whether somebody has triggered this run, for the present or for a past time. */
    public boolean isTriggered() {
        return grant.getTriggered();
    }

    /** Returns the fencing token, which is larger than those of all earlier runs. */
    public FencingToken fencingToken() {
        return new FencingToken(grant.getFencingToken());
    }

    /** Returns how long no other run of the job can start; zero if this run is lost or has ended. */
    public Duration guaranteedFor() {
        return Duration.ofNanos(hold.leftNanos());
    }

    /**
     * Returns how long no other run can start after the signal, while the work still runs. The client renews
     * this time. It is zero before the signal, and when the lock is free.
     */
    public Duration stoppingFor() {
        return Duration.ofNanos(hold.stoppingNanos());
    }

    /** Returns whether the run is still guaranteed, by the clock of this process. */
    public boolean isHeld() {
        return hold.leftNanos() > 0;
    }

    /** Throws a {@link LockLostException} unless {@link #isHeld} is true. */
    public void ensureHeld() {
        if (!isHeld()) {
            throw new LockLostException(toString(),
                    hold.lost.getNow(new Loss(Loss.Kind.RELEASED, "it has ended")));
        }
    }

    /**
     * Calls {@code listener} once, on a separate thread, if the run is lost or stopped before it ends, if its
     * task fails, or if its job or client is closed.
     */
    public Run onLost(Consumer<Loss> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        hold.onLost(listener);
        return this;
    }

    /**
     * Declares that the work is complete. Without this call, a run that ends after its signal is recorded as
     * lost, because the client cannot know whether it has stopped early. An error still counts.
     */
    public void markFinished() {
        finished = true;
    }

    /**
     * Records the outcome, releases the lock, and waits for that, at most as long as a call may take. Only
     * the first outcome counts. Do not call this in a {@link JobTask}, whose outcome the client records.
     *
     * @return false if the cluster has not confirmed the outcome, so that the run may be recorded as lost
     */
    public boolean end(Outcome outcome) {
        return end(outcome, "");
    }

    /** As {@link #end(Outcome)}, with an error. The cluster keeps 200 bytes of its first line. */
    public boolean end(Outcome outcome, String error) {
        Outcome reported = outcome == Outcome.SUCCEEDED && !finished && !isHeld() ? Outcome.LOST : outcome;
        hold.end(JobOutcome.valueOf("JOB_OUTCOME_" + reported.name()), error, false);
        return hold.awaitEnded().isEmpty();
    }

    /** As {@link #end(Outcome)} with LOST, for work that a graceful stop has ended. It uses up no attempt. */
    public boolean endByShutdown() {
        hold.end(JobOutcome.JOB_OUTCOME_LOST, "", true);
        return hold.awaitEnded().isEmpty();
    }

    /**
     * Waits longer after an end that was not confirmed. While the cluster is full, the sidecar keeps the lock
     * and tries to store the outcome until the client is closed.
     *
     * @return whether the outcome is stored; false after an interrupt, which stays set
     */
    public boolean awaitStored() {
        try {
            return Client.await(hold.ended.copy()).isEmpty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public String toString() {
        return "the run of the job %s for %s".formatted(name(), planned());
    }

    /** Runs the task on a separate thread, so that no interrupt of the client reaches the caller. */
    <X extends Exception> void perform(JobTask<X> task) throws X, InterruptedException {
        CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();
        var writes = new TaskWrites();
        try {
            Thread.ofVirtual().name("synod-run").start(() -> ended.complete(failureOf(task, writes)));
        } catch (RuntimeException | Error noThread) {
            hold.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
            throw noThread;
        }
        Optional<Throwable> failure;
        try {
            failure = ended.get();
        } catch (InterruptedException interrupted) {
            hold.finish(new Loss(Loss.Kind.RELEASED, "its task was cancelled"));
            failure = ended.join().filter(thrown -> !(thrown instanceof LockLostException));
            if (failure.isEmpty()) {
                throw TaskWrites.explained(interrupted, ended.join().orElse(null));
            }
            Thread.currentThread().interrupt();
        } catch (ExecutionException never) {
            throw new IllegalStateException(never);
        }
        if (failure.isPresent()) {
            LockedCall.<X>rethrow(failure.get());
        }
    }

    private Optional<Throwable> failureOf(JobTask<?> task, TaskWrites writes) {
        writes.enter();
        Thread thread = Thread.currentThread();
        hold.worker = thread;
        onLost(loss -> thread.interrupt());
        Outcome outcome = Outcome.NOT_STARTED;
        String error = "";
        try {
            ensureHeld();
            outcome = Outcome.LOST;
            task.run(this);
            if (!finished) {
                ensureHeld();
            }
            finished = true; // a signal from now on comes too late to matter
            outcome = Outcome.SUCCEEDED;
            return Optional.empty();
        } catch (Throwable thrown) { // the waiting thread throws it again
            if (isHeld()) {
                outcome = Outcome.FAILED;
                error = StreamHold.textOf(thrown);
                hold.signal(new Loss(Loss.Kind.RELEASED, "its task has failed")); // for work that it started
                return Optional.of(thrown);
            }
            var lost = new LockLostException(toString(), hold.lost.getNow(Loss.GUARANTEE_ENDED));
            return Optional.of(lost.ofTask(writes, thrown));
        } finally {
            end(outcome, error);
        }
    }

    /** Ends the run if its task has called {@code System.exit}, and returns whether it has. */
    boolean endIfExiting() {
        if (!hold.isExiting()) {
            return false;
        }
        hold.endByExit();
        hold.awaitEnded();
        return true;
    }
}
