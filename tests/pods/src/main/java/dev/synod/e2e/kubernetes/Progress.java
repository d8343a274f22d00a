package dev.synod.e2e.kubernetes;

/**
 * Prints the progress. Each line begins with the name of its scenarios, because several run in parallel, each
 * on its own thread. Thread-safe.
 */
public final class Progress {
    private static final ThreadLocal<String> WHO = ThreadLocal.withInitial(() -> "");

    private Progress() {}

    /** Sets the name of the scenarios that this thread runs. */
    static void of(String who) {
        WHO.set(who);
    }

    /** Prints one or more lines. */
    public static void say(String text) {
        text.lines().forEach(line -> System.out.printf("%-20s| %s%n", WHO.get(), line));
    }
}
