package org.example;

import dev.synod.client.Candidacy;
import dev.synod.client.Candidate;
import dev.synod.client.Coordination;
import dev.synod.client.FencingToken;
import dev.synod.client.Job;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.Loss;
import dev.synod.client.NamedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Work of the driver under a hold. It lasts until a command gives it an outcome. */
final class Block {
    private final Driver command;
    private final Thread caller;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final boolean hangs;
    private final AtomicBoolean hasHung = new AtomicBoolean();
    private volatile boolean inTask;
    private volatile boolean stopped;

    Block(Driver command, Thread caller, boolean hangs) {
        this.command = command;
        this.caller = caller;
        this.hangs = hangs;
    }

    /** The signal is an interrupt of the task. After a failure, only a listener can still get one. */
    void work(NamedLock lock) throws InterruptedException, ExecutionException {
        lock.call(Duration.ofDays(1), handle -> {
            inTask = true;
            startSteps(handle.fencingToken());
            try {
                outcome.get();
                stopped = true;
            } catch (InterruptedException interrupted) {
                signal();
                outcome.join();
            } catch (ExecutionException failure) {
                handle.onLost(loss -> signal());
                throw failure;
            }
            return null;
        });
    }

    void serve(Candidate candidate) throws InterruptedException, ExecutionException {
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {
                if (!stopped) {
                    startSteps(leadership.fencingToken());
                    try {
                        CompletableFuture.anyOf(outcome, cancelled).get();
                    } catch (InterruptedException ended) {
                        // onDeposed follows
                    } catch (ExecutionException failure) {
                        throw new IllegalStateException(failure.getCause());
                    }
                }
            }

            @Override
            public void onDeposed(Leadership leadership, Loss why) {
                signal();
                outcome.exceptionally(thrownByOnElected -> null).join();
            }
        };
        try (Candidacy candidacy = candidate.start(listener)) {
            candidacy.ended().get();
        }
    }

    /** Ignores the signal in its first block, until the release. */
    void hang(Coordination client, String kind, String name, Duration limit) {
        Job job = client.job(name, "@every 2s").finishWithin(Duration.ZERO);
        Runnable close = kind.equals("job")
                ? (limit.isZero() ? job : job.timeLimit(limit))
                        .start(run -> ignoreSignal(run.fencingToken()))::close
                : client.group(name).shards(1).start(shard -> ignoreSignal(shard.fencingToken()))::close;
        cancelled.join();
        close.run();
    }

    private void ignoreSignal(FencingToken token) {
        if (hasHung.getAndSet(true)) {
            return;
        }
        command.print("granted", ",\"token\":" + token);
        try {
            outcome.get();
        } catch (InterruptedException | ExecutionException signal) {
            signal();
            outcome.join();
        }
    }

    void cancel() {
        cancelled.complete(null);
        if (!hangs) {
            caller.interrupt();
        }
    }

    void fail() {
        outcome.completeExceptionally(new IllegalStateException("the work has failed"));
    }

    void release() throws InterruptedException {
        outcome.complete(null);
        if (hangs) {
            return; // the job or the replica continues
        }
        if (!inTask) {
            cancel();
        }
        caller.join();
    }

    private void signal() {
        stopped = true;
        command.print("signal", "");
    }

    /** Only the signal or a normal end stops the steps. */
    private void startSteps(FencingToken token) {
        command.print("granted", ",\"token\":" + token);
        Thread steps = new Thread(() -> {
            for (long before = Driver.micros(); !stopped; before = Driver.micros()) {
                command.print("step", before, "");
                LockSupport.parkNanos(10_000_000);
            }
        });
        steps.setDaemon(true);
        steps.start();
    }
}
