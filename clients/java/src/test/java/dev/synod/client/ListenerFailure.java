package dev.synod.client;

/**
 * The exceptions that listeners of tests throw on purpose. The client reports them as uncaught, and
 * Awaitility would then fail whichever test waits at that moment.
 */
final class ListenerFailure {
    private ListenerFailure() {}

    /** Returns an exception that the current thread may throw. */
    static IllegalStateException expected() {
        return expected(new IllegalStateException("the listener fails"));
    }

    /** Lets the current thread throw this exception. All others are still reported. */
    static <X extends Throwable> X expected(X failure) {
        Thread.UncaughtExceptionHandler usual = Thread.currentThread().getUncaughtExceptionHandler();
        Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> {
            if (thrown != failure) {
                usual.uncaughtException(thread, thrown);
            }
        });
        return failure;
    }
}
