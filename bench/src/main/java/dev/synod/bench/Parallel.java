package dev.synod.bench;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a blocking task many times, with a fixed number of threads. */
final class Parallel {
    private Parallel() {}

    /** A task for one of the numbers from 0. */
    interface Task {
        void run(int number) throws Exception;
    }

    /** Runs the task for each number below {@code count}. The first failure ends the run. */
    static void run(int count, int atOnce, Task task) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> worker = () -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                try {
                    task.run(i);
                } catch (Exception e) {
                    next.set(count);
                    throw new IllegalStateException(
                            String.format(Locale.ROOT, "number %,d of %,d failed", i + 1, count), e);
                }
            }
            return true;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> workers = threads.invokeAll(Collections.nCopies(atOnce, worker));
            for (Future<Boolean> ended : workers) {
                ended.get();
            }
        }
    }
}
