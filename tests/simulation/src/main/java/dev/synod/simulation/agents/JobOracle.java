package dev.synod.simulation.agents;

import dev.synod.job.JobRecord;
import dev.synod.job.Run;
import dev.synod.simulation.check.Violation;
import dev.synod.state.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the job: each attempt of a planned time starts at most once, a time that has finished is not
 * repeated, no two runs overlap, and the record accounts for each planned time.
 */
final class JobOracle {
    static final String NAME = "job";
    static final String KEY = JobRecord.KEY_PREFIX + NAME;
    static final int PERIOD_SECONDS = 2;
    static final int ATTEMPTS = 2;

    /** The last attempt that has started, by planned time. */
    private final TreeMap<Long, Integer> attempts = new TreeMap<>();
    private final TreeSet<Long> finished = new TreeSet<>();
    private final List<JobWorker> running = new ArrayList<>();
    private long lastToken;
    private @Nullable String gap;

    static String text(KeyValue value) {
        return new String(value.value().array(), StandardCharsets.UTF_8);
    }

    /** A worker begins the work of a run. */
    void starts(JobWorker worker, Run run) {
        int before = attempts.getOrDefault(run.planned(), 0);
        if (run.attempt() <= before || run.attempt() > ATTEMPTS || finished.contains(run.planned())) {
            throw new Violation("job-twice", worker + " starts " + run + " after attempt " + before);
        }
        attempts.put(run.planned(), run.attempt());
        running.removeIf(other -> other == worker || !other.isRunning());
        if (!running.isEmpty() || run.token() <= lastToken) {
            throw new Violation("job-overlap",
                    worker + " starts " + run + " after token " + lastToken + ", beside " + running);
        }
        running.add(worker);
        lastToken = run.token();
    }

    /** A worker was told that the outcome of its finished run is stored. */
    void finished(Run run) {
        finished.add(run.planned());
        if (Objects.requireNonNull(attempts.get(run.planned())) > run.attempt()) {
            throw new Violation("job-twice", run + " was repeated although its outcome is stored");
        }
    }

    /** The log has a new record. */
    void stored(KeyValue value) {
        JobRecord record = Objects.requireNonNull(JobRecord.parse(text(value)));
        long next = record.next();
        for (Run run : record.runs()) {
            if (run.attempt() <= 1) {
                if (Math.max(run.planned(), run.lastMissed()) + PERIOD_SECONDS != next && gap == null) {
                    gap = "the entries before the time " + next + " have a gap or an overlap: " + record;
                }
                next = run.planned();
            }
        }
    }

    /** A wrong record is reported last, so that a run shows what applications would notice. */
    void atEnd() {
        if (gap != null) {
            throw new Violation("job-gap", gap);
        }
    }
}
