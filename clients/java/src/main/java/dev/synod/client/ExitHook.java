package dev.synod.client;

/** An action for the shutdown of the JVM, for as long as a job or a replica runs. */
final class ExitHook {
    private final Thread thread;

    ExitHook(String name, Runnable action) {
        thread = new Thread(action, "synod-exit-" + name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Returns whether the JVM is shutting down. */
    static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }

    void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException shuttingDown) {
            // the hook runs, and waits for the caller
        }
    }
}
