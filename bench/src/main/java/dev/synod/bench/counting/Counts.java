package dev.synod.bench.counting;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/**
 * The counters of all methods. They have no locks, because a lock would run counted code. Threads that run
 * the same method at the same moment can lose a count.
 */
public final class Counts {
    private static final int METHODS_MAX = 1 << 18;
    private static final int THREADS_MAX = 1 << 10;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final String[] NAMES = new String[METHODS_MAX];
    private static final long[] RUNS = new long[METHODS_MAX];
    private static final long[] BYTES = new long[METHODS_MAX];
    /** For each thread, the method that pays for its allocations, and the bytes that are paid for. */
    private static final int[] PAYER = new int[THREADS_MAX];
    private static final long[] PAID = new long[THREADS_MAX];
    /** The number 0 stands for no method. */
    private static int methods = 1;

    /** Nothing counts meanwhile, because it is not the work of the sidecar. */
    static volatile boolean isChangingClass;

    private Counts() {}

    /** Returns the number of a new method. */
    static synchronized int add(String name) {
        NAMES[methods] = name;
        return methods++;
    }

    /** A method has begun. */
    public static void runs(int method) {
        RUNS[method] += isChangingClass ? 0 : 1;
    }

    /** A method pays for the allocations of this thread from now on. */
    public static void pays(int method) {
        int thread = (int) (Thread.currentThread().threadId() % THREADS_MAX);
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        BYTES[PAYER[thread]] += allocated - PAID[thread];
        PAID[thread] = allocated;
        PAYER[thread] = method;
    }

    /** One line for each method that has run or allocated: its runs, its bytes and its name. */
    static synchronized String text() {
        long[] runs = RUNS.clone();
        long[] bytes = BYTES.clone();
        var text = new StringBuilder();
        for (int i = 1; i < methods; i++) {
            if (runs[i] > 0 || bytes[i] > 0) {
                text.append(runs[i]).append(' ').append(bytes[i]).append(' ').append(NAMES[i]).append('\n');
            }
        }
        return text.toString();
    }

    static void reset() {
        Arrays.fill(RUNS, 0);
        Arrays.fill(BYTES, 0);
    }
}
