package dev.synod.node.loop;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.storage.DiskFailedException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread that owns the snapshots of the volume, so that the log never waits while one is encoded, hashed,
 * encrypted, synced or deleted. It is never interrupted, because an interrupt closes the current file, which
 * counts as a failure of the disk.
 */
final class SnapshotThread implements Executor {
    private final ThreadPoolExecutor executor;
    private final Halt halt;

    /** Creates the thread, which starts with the first work. */
    SnapshotThread(String name, Halt halt) {
        this.halt = halt;
        this.executor = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name(name + "-snapshots").daemon(true).factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Runs the work after all earlier work, but not after {@link #stop}. An exception ends the process. */
    @Override
    public void execute(Runnable work) {
        executor.execute(() -> {
            try {
                if (!executor.isShutdown()) {
                    work.run();
                }
            } catch (DiskFailedException e) {
                halt.halt(ExitCode.DISK, String.valueOf(e.getMessage()), null);
            } catch (Throwable e) {
                halt.halt(ExitCode.SOFTWARE, "the thread of the snapshots broke: " + e, e);
            }
        });
    }

    /** Drops waiting work, and returns when the current work has ended. */
    void stop() throws InterruptedException {
        executor.shutdown();
        executor.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
}
