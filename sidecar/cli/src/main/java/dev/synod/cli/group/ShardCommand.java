package dev.synod.cli.group;

import dev.synod.admin.failure.CommandException;
import dev.synod.cli.child.GuardedChild;
import dev.synod.cli.child.ReleaseOnExit;
import dev.synod.client.Shard;
import dev.synod.client.ShardTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Runs the command of the user for one shard.
 *
 * @param variables those that all shards have
 */
record ShardCommand(List<String> command, Map<String, String> variables, Duration ttl, ReleaseOnExit exit,
        boolean allowsDaemons, Consumer<String> notices) implements ShardTask {
    private static final Duration POLL = Duration.ofMillis(100);

    /** A failure that the user has been notified of. The group shows its text. */
    static final class Failed extends Exception {
        private static final long serialVersionUID = 1;

        Failed(String error) {
            super(error);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // the name of this class means nothing to the user
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    @Override
    public void run(Shard shard) throws Failed {
        if (exit.isAsked()) {
            return;
        }
        Map<String, String> all = new HashMap<>(variables);
        all.put("SYNOD_SHARD", Integer.toString(shard.number()));
        all.put("SYNOD_LOCK_NAME", shard.lock());
        all.put("SYNOD_FENCING_TOKEN", shard.fencingToken().toString());
        notices.accept("%s starts, with the token %s".formatted(shard, shard.fencingToken()));
        GuardedChild child = new GuardedChild(command, all, ttl, () -> keptFor(shard),
                notice -> notices.accept(shard + ": " + notice)).pollingRarely()
                .allowingDaemons(allowsDaemons);
        OptionalInt status;
        try {
            status = await(child);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InterruptedException) {
                return; // this process was asked to end
            }
            throw failed(shard, String.valueOf(
                    e.getCause() instanceof CommandException known ? known.getMessage() : e.getCause()));
        }
        if (exit.isAsked()) {
            return; // a terminal or a supervisor may also have signalled the command
        }
        if (status.isEmpty()) {
            notices.accept(shard.isMoving()
                    ? shard + " moves to another replica, and its command has ended"
                    : "%s was lost, and its command was %s: %s".formatted(shard,
                            child.hasStarted() ? "stopped" : "not started",
                            GuardedChild.whyEnded(shard::ensureHeld)));
            awaitLossOrRenewal(shard, child);
        } else if (status.getAsInt() == 0) {
            notices.accept("the command of %s has ended, and starts again after a pause".formatted(shard));
        } else {
            throw failed(shard, "exit status " + status.getAsInt());
        }
    }

    /** How long no other replica can get the shard. The connection may break between the two calls. */
    private static Duration keptFor(Shard shard) {
        Duration guaranteed = shard.guaranteedFor();
        return guaranteed.isZero() ? shard.stoppingFor() : guaranteed;
    }

    /** The client signals a move or a loss with an interrupt, at which {@code run} would kill the child. */
    private OptionalInt await(GuardedChild child) throws ExecutionException {
        var status = new FutureTask<>(() -> child.run(exit));
        Thread.ofPlatform().daemon().name("shard-command").start(status);
        while (true) {
            try {
                return status.get();
            } catch (InterruptedException signal) {
                child.stop();
            }
        }
    }

    /**
     * The command is stopped before the guarantee ends. If the task returned then, it would count as work
     * that has ended by itself, and the replica would not ask for this shard after the outage.
     */
    private static void awaitLossOrRenewal(Shard shard, GuardedChild child) {
        try {
            while (shard.isHeld() && !shard.isMoving() && child.isGuaranteeShort()) {
                Thread.sleep(POLL);
            }
        } catch (InterruptedException signal) {
            // the shard is lost, or moves
        }
    }

    private Failed failed(Shard shard, String error) {
        notices.accept("%s has failed, and starts again after a pause: %s".formatted(shard, error));
        return new Failed(error);
    }
}
