package dev.synod.shedlock;

import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.jspecify.annotations.Nullable;

/** Interrupts the thread that has locked a job, but only while it runs that job. */
final class Interruption {
    /**
     * Only an executor is known to run the job on this thread. A program that calls the provider itself may
     * pass the lock on, and use the thread for other work.
     */
    private @Nullable Thread thread = isInExecutor() ? Thread.currentThread() : null;
    private boolean sent;

    private static boolean isInExecutor() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(frames -> frames
                .anyMatch(frame -> LockingTaskExecutor.class.isAssignableFrom(frame.getDeclaringClass())));
    }

    synchronized void send() {
        if (thread != null && !thread.isInterrupted()) {
            thread.interrupt();
            sent = true;
        }
    }

    /** Prevents further interrupts, and returns whether this object has interrupted the current thread. */
    synchronized boolean end() {
        boolean interrupted = sent && thread == Thread.currentThread();
        thread = null;
        return interrupted;
    }
}
