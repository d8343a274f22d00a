package dev.synod.e2e.workload;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The request to end the workload. Thread-safe. */
final class Stopping {
    private final CountDownLatch asked = new CountDownLatch(1);

    void ask() {
        asked.countDown();
    }

    boolean isAsked() {
        return asked.getCount() == 0;
    }

    /** Waits for this time, or until the workload must end. */
    void pauseMillis(long millis) throws InterruptedException {
        boolean _ = asked.await(millis, TimeUnit.MILLISECONDS);
    }
}
