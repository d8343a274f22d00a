package dev.synod.e2e.workload;

import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Writes the history of this run. Thread-safe. */
final class Journal {
    private final Consumer<String> out;
    private final String run = UUID.randomUUID().toString().substring(0, 8);
    private final String pod;
    private long lines;
    private long operations;
    private long acknowledged;

    Journal(Consumer<String> out, String pod) {
        this.out = out;
        this.pod = pod;
    }

    /**
     * Writes the beginning of an operation, and gives it the next number. This happens in one step, so that
     * the operations of a run are recorded in order, and none before the last one is missing.
     */
    synchronized long call(LongFunction<Entry.Call> numbered) {
        Entry.Call call = numbered.apply(++operations);
        write(call);
        return call.operation();
    }

    /** A unique value, which no other operation of any run writes. */
    String valueOf(long operation) {
        return run + "." + operation;
    }

    /** Writes a line at once, so that it is not lost if the process is killed afterwards. */
    synchronized void write(Entry entry) {
        Line line = new Line(run, pod, lines++, System.nanoTime(), System.currentTimeMillis(), entry);
        out.accept(line.encode());
        if (entry instanceof Entry.Return answer && answer.done()) {
            acknowledged++;
        }
    }

    synchronized long acknowledged() {
        return acknowledged;
    }
}
