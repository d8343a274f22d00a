package dev.synod.spring;

import java.util.concurrent.Executor;

/** Threads for waits that must not occupy a pool of the application, or keep its JVM alive. */
final class Daemons {
    private Daemons() {}

    /** Returns an executor that starts a thread for each task. */
    static Executor named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        };
    }
}
