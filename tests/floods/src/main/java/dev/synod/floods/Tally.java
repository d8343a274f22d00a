package dev.synod.floods;

import com.google.rpc.ErrorInfo;
import dev.synod.client.CoordinationException;
import dev.synod.node.rpc.Errors;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the results of the requests of one flood. Thread-safe. */
final class Tally {
    private final AtomicInteger taken = new AtomicInteger();
    private final Map<String, Integer> refused = new TreeMap<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private volatile @Nullable String problem;

    /** Counts a correct answer. */
    void took() {
        taken.incrementAndGet();
    }

    /** Counts a refused request, or one without an answer. */
    void refused(Throwable error) {
        refused(reason(error));
    }

    /** Counts a refused request with this reason. */
    synchronized void refused(String reason) {
        refused.merge(reason, 1, Integer::sum);
    }

    static String reason(Throwable error) {
        boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
        Throwable cause = wrapped && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof CoordinationException failed) {
            return failed.reason().name().replace("ERROR_REASON_", "");
        }
        if (cause instanceof StatusRuntimeException status) {
            ErrorInfo info = Errors.info(status);
            return info == null ? status.getStatus().getCode().name() : info.getReason();
        }
        return cause.getClass().getSimpleName();
    }

    /** Reports an error that the flood itself found. Only the first one is kept. */
    synchronized void wrong(String what) {
        if (problem == null) {
            problem = what;
        }
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Adds a line of figures, which is printed below the result. */
    void note(String line) {
        notes.add(line);
    }

    List<String> notes() {
        return notes;
    }

    int taken() {
        return taken.get();
    }

    synchronized int refusals() {
        return refused.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The refusals by reason; "-" if there were none. */
    synchronized String refused() {
        return refused.isEmpty()
                ? "-"
                : refused.entrySet().stream().map(entry -> entry.getValue() + " " + entry.getKey())
                        .collect(Collectors.joining(", "));
    }
}
