package dev.synod.cli.dev;

import dev.synod.cli.child.ProcessFamily;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Stops everything when this process has to end, in this order: the application, which needs its agent to
 * release what it holds; the agent, which needs members; and then the members. Thread-safe.
 */
final class Ending {
    private static final Duration APPLICATION_MAX = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 20;
    private static final Duration AGENT_MAX = Duration.ofSeconds(15);

    private final Console console;
    private volatile @Nullable ProcessFamily application;
    private volatile @Nullable Supervised agent;
    private volatile @Nullable LocalCluster cluster;
    private volatile boolean begun;

    Ending(Console console) {
        this.console = console;
    }

    /** Runs this when the process is asked to end. */
    Ending onShutdown() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end"));
        return this;
    }

    /**
     * Waits for an application, and returns its exit status. Does not return when this process has to end,
     * because processes that the application started may still need the agent.
     */
    int await(ProcessFamily running) throws InterruptedException {
        application = running;
        int status = running.command().waitFor();
        if (begun) {
            new CountDownLatch(1).await(); // the JVM ends after the shutdown hook
        }
        running.close();
        return status;
    }

    void agent(Supervised running) {
        agent = running;
    }

    void cluster(LocalCluster running) {
        cluster = running;
    }

    private void end() {
        begun = true;
        console.status("");
        LocalCluster members = cluster;
        if (members != null && !members.isClosed()) {
            console.say("stopping: the leader hands over, and the members stop");
        }
        try (ProcessFamily running = application) {
            end(running);
        }
        Supervised forwarding = agent;
        if (forwarding != null) {
            forwarding.stop();
            forwarding.awaitEnd(AGENT_MAX);
        }
        if (members != null) {
            try {
                members.close();
            } catch (IOException e) {
                console.warn("the data cannot be deleted: " + e.getMessage());
            }
        }
    }

    /**
     * Stops the application and all processes that it started. Processes that remain after the application
     * has ended by itself are not stopped.
     */
    private void end(@Nullable ProcessFamily running) {
        if (running == null || !running.command().isAlive()) {
            return;
        }
        running.endWithThisProcess();
        try {
            if (running.awaitEnd(APPLICATION_MAX, patience -> hasEnded(running, patience))) {
                return;
            }
            console.warn(
                    "the application did not end within %s s, and is killed"
                            .formatted(APPLICATION_MAX.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        running.end(true);
    }

    private static boolean hasEnded(ProcessFamily running, Duration patience) throws InterruptedException {
        long until = System.nanoTime() + patience.toNanos();
        while (!running.running().isEmpty()) {
            if (System.nanoTime() - until > 0) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }
}
