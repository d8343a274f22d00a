package dev.synod.simulation;

import java.util.concurrent.CountDownLatch;

/** Lets a batch print its summary after Ctrl-C or TERM: the process exits only after {@link #close}. */
final class SummaryFirst implements AutoCloseable {
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook;

    /**
     * @param end called when the process is about to exit; ends the batch, which then prints its summary
     */
    SummaryFirst(Runnable end) {
        hook = new Thread(() -> {
            end.run();
            try {
                closed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the process ends without the summary
            }
        }, "simulation-end");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is exiting, and the hook returns now.
        }
    }
}
