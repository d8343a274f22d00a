package dev.synod.node.front.grpc;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Run;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the records of jobs from the state of a member at one time, on the event loop. */
final class StoredJobs {
    private final StateMachine state;
    private final long nowSeconds = System.currentTimeMillis() / 1_000;

    /**
     * A job.
     *
     * @param name the name with its namespace, which is also the stored name of its lock
     * @param record null if the value is not a record
     */
    record Entry(String name, @Nullable JobRecord record, JobState state) {}

    StoredJobs(StateMachine state) {
        this.state = state;
    }

    static @Nullable JobRecord record(KeyValue value) {
        return JobRecord.parse(new String(value.value().array(), StandardCharsets.UTF_8));
    }

    /** Reads up to {@code limit} values, and at most 1 MiB. */
    Outcome.Found values(KeyRange keys, int limit) {
        return ((Reply.Ranged) state.range(new Operation.Range(keys, limit, false), 0)).found();
    }

    /** The job of a value; null if it was deleted. */
    @Nullable
    Entry entry(KeyValue value) {
        Namespace namespace = Namespace.of(value.key());
        String name = namespace.stored(namespace.shown(value.key()).substring(JobRecord.KEY_PREFIX.length()));
        JobRecord stored = record(value);
        if (stored == null) {
            return new Entry(name, null, JobState.JOB_STATE_INVALID);
        }
        // Without this, a run would be shown as running until a client of the job returns.
        List<Holder> holders = state.lock(name).holders();
        JobRecord record = stored.heldWith(holders.isEmpty() ? 0 : holders.getFirst().token());
        return record.exists()
                ? new Entry(name, record, JobState.valueOf("JOB_STATE_" + record.state(nowSeconds).name()))
                : null;
    }

    /**
     * Visits the jobs whose names with their namespaces begin with one of {@code prefixes}. It limits its
     * work, because clients can store any number of values of any size.
     *
     * @return the number of values that it did not read
     */
    int visit(List<String> prefixes, int valuesMax, long bytesMax, Consumer<Entry> visitor) {
        int values = 0;
        long bytes = 0;
        int unread = 0;
        for (KeyRange range : prefixes.stream().flatMap(prefix -> ranges(prefix).stream()).toList()) {
            for (KeyRange rest = range; rest != null;) {
                boolean isFull = values >= valuesMax || bytes >= bytesMax;
                Outcome.Found found = isFull ? count(rest) : values(rest, valuesMax - values);
                if (isFull) {
                    unread += found.count();
                    break;
                }
                for (KeyValue value : found.values()) {
                    values++;
                    bytes += value.value().length();
                    Entry entry = entry(value);
                    if (entry != null) {
                        visitor.accept(entry);
                    }
                }
                rest = found.more() ? rest.after(found.values().getLast().key()) : null;
            }
        }
        return unread;
    }

    private Outcome.Found count(KeyRange keys) {
        return ((Reply.Ranged) state.range(new Operation.Range(keys, 1, true), 0)).found();
    }

    private List<KeyRange> ranges(String prefix) {
        if (prefix.contains("/")) {
            Namespace namespace = Namespace.of(prefix);
            return List.of(KeyRange.prefix(namespace.stored(JobRecord.KEY_PREFIX + namespace.shown(prefix))));
        }
        return state.namespaceNames().stream().filter(name -> name.startsWith(prefix))
                .map(name -> KeyRange.prefix(new Namespace(name).stored(JobRecord.KEY_PREFIX))).toList();
    }

    /** The message for a job, with this name. */
    static Job view(Entry entry, String name) {
        Job.Builder view = Job.newBuilder().setState(entry.state());
        view.getSpecBuilder().setName(name);
        JobRecord record = entry.record();
        if (record != null) {
            JobSettings.Stored settings = record.settings();
            view.getSpecBuilder().setSchedule(settings.schedule()).setZone(settings.zone())
                    .setCatchUp(Durations.fromSeconds(settings.catchUpSeconds()))
                    .setAttempts(settings.attempts());
            view.setNext(Timestamps.fromSeconds(record.next()));
            record.runs().forEach(run -> view.addRuns(view(run)));
        }
        return view.build();
    }

    private static JobRun.Builder view(Run run) {
        JobRun.Builder view = JobRun.newBuilder().setPlanned(Timestamps.fromSeconds(run.planned()))
                .setOutcome(JobOutcome.valueOf("JOB_OUTCOME_" + run.outcome().name()));
        if (run.outcome() == Run.Outcome.MISSED) {
            return view.setLastMissed(Timestamps.fromSeconds(run.lastMissed()));
        }
        if (run.outcome() == Run.Outcome.SUCCEEDED || run.outcome() == Run.Outcome.FAILED) {
            view.setDuration(Durations.fromMillis(run.durationMillis()));
        }
        return view.setAttempt(run.attempt()).setIdentity(run.identity()).setFencingToken(run.token())
                .setStarted(Timestamps.fromMillis(run.startedMillis()));
    }
}
