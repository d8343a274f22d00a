package dev.synod.client;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * This client's part in a {@link Group}. It joins again after each outage. It keeps the JVM alive until it or
 * its client is closed, and it closes itself when the JVM shuts down. Any thread may call its methods.
 */
public final class Replica implements AutoCloseable {
    private final Participation participation;

    private Replica(Participation participation) {
        this.participation = participation;
    }

    static Replica start(String group, Participation participation) {
        var replica = new Replica(participation);
        try {
            var hook = new ExitHook(group, replica::atExit);
            var keeper = new Thread(() -> {
                participation.left.join();
                hook.remove();
            }, "synod-group-" + group);
            keeper.setDaemon(false);
            keeper.start();
            participation.start().ifPresent(refusal -> {
                throw refusal;
            });
        } catch (RuntimeException | Error failed) {
            replica.close();
            throw failed;
        }
        return replica;
    }

    /** Returns whether the replica is in its group now. It is not during an outage, and after a close. */
    public boolean isJoined() {
        return participation.isJoined();
    }

    /** Waits until the replica has joined for the first time; false if it is closed or the time is over. */
    public boolean awaitJoined(Duration atMost) throws InterruptedException {
        try {
            return participation.joined.get(Times.nanos(atMost), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException failed) {
            throw Client.thrown(failed);
        }
    }

    /**
     * Leaves the group. Each shard moves to another replica when its task has ended. After
     * {@link Group#finishWithin}, the remaining shards are lost, and the client waits for their tasks for at
     * most one TTL. A shard stays held for as long as its task runs. In a task of this replica, or after an
     * interrupt, this does not wait.
     */
    @Override
    public void close() {
        var _ = participation.leave();
        if (participation.isInside()) {
            return;
        }
        try {
            Client.await(participation.left.copy());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void atExit() {
        participation.endExitingTasks();
        close();
    }
}
