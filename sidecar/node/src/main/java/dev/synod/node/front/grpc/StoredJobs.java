package dev.synod.node.front.grpc;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobState;
import dev.synod.coordination.v1.JobTrigger;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Run;
import dev.synod.job.Trigger;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the records of jobs from the state of a member at one time, on the event loop. */
final class StoredJobs {
    /** A record has at most 8,192 characters. Only its identities may need more than one byte for each. */
    private static final int RECORD_BYTES_MAX = 12 << 10;

    private final StateMachine state;
    private final long nowSeconds = System.currentTimeMillis() / 1_000;

    /**
     * A job.
     *
     * @param name the name with its namespace, which is also the stored name of its lock
     * @param record null if the value is not a record
     * @param nowSeconds the time for which the state is valid
     * @param isLocked whether its lock has a holder
     */
    record Entry(String name, @Nullable JobRecord record, JobState state, long nowSeconds, boolean isLocked) {
        boolean isIdle(long idleSeconds) {
            return record != null && record.isIdle(idleSeconds, nowSeconds, isLocked);
        }

        /** The command that frees the lock of the current run, if somebody has forced that run to stop. */
        Optional<Command> forcedRelease() {
            return (record == null ? List.<Run>of() : record.runs()).stream()
                    .filter(run -> run.outcome() == Run.Outcome.RUNNING
                            && run.details().stop() == Run.Stop.FORCED)
                    .findFirst()
                    .map(run -> new Command.BreakLock(Request.NONE, name, run.token(),
                            run.details().error()));
        }
    }

    StoredJobs(StateMachine state) {
        this.state = state;
    }

    static @Nullable JobRecord record(KeyValue value) {
        return JobRecord.parse(new String(value.value().array(), StandardCharsets.UTF_8));
    }

    long nowSeconds() {
        return nowSeconds;
    }

    /** The command that replaces a value by a record, or deletes it for null, unless it has changed. */
    static Command.Commit replacement(KeyValue value, @Nullable JobRecord record) {
        return replacement(List.of(value), record);
    }

    /** The same for several values. It does nothing if one of them has changed. */
    static Command.Commit replacement(List<KeyValue> values, @Nullable JobRecord record) {
        List<Operation> changes = values.stream().map(KeyValue::key).<Operation>map(key -> record == null
                ? new Operation.Delete(KeyRange.of(key))
                : new Operation.Put(key, Bytes.of(record.text().getBytes(StandardCharsets.UTF_8)), 0))
                .toList();
        List<Compare> unchanged = values.stream().<Compare>map(value -> new Compare.OfNumber(value.key(),
                Compare.Target.MOD_REVISION, Compare.Relation.EQUAL, value.modRevision())).toList();
        return new Command.Commit(Request.NONE, unchanged, changes, List.of(), List.of());
    }

    /** Reads up to {@code limit} values. One that is too large for a record is empty, and so invalid. */
    List<KeyValue> values(KeyRange keys, int limit) {
        return state.firstValues(keys, limit, RECORD_BYTES_MAX);
    }

    /** The job of a value; null if it was deleted. */
    @Nullable
    Entry entry(KeyValue value) {
        Namespace namespace = Namespace.of(value.key());
        String name = namespace.stored(namespace.shown(value.key()).substring(JobRecord.KEY_PREFIX.length()));
        JobRecord stored = record(value);
        if (stored == null) {
            return new Entry(name, null, JobState.JOB_STATE_INVALID, nowSeconds, false);
        }
        // Without this, a run would be shown as running until a client of the job returns.
        List<Holder> holders = state.lock(name).holders();
        JobRecord record = stored.heldWith(holders.isEmpty() ? 0 : holders.getFirst().token());
        return record.exists()
                ? new Entry(name, record, JobState.valueOf("JOB_STATE_" + record.state(nowSeconds).name()),
                        nowSeconds, !holders.isEmpty())
                : null;
    }

    /**
     * The values of the jobs whose names with their namespaces begin with one of {@code prefixes}. They come
     * from all teams in turn, so that a list that is cut has some of each.
     */
    Turns inTurns(List<String> prefixes) {
        var all = new Turns("", null, 0);
        prefixes.stream().flatMap(prefix -> keyPrefixes(prefix).stream())
                .forEach(prefix -> all.groups.add(new Turns(prefix, KeyRange.prefix(prefix), 2)));
        return all;
    }

    /** The keys with one prefix, in groups that have the same name up to the next slash. */
    final class Turns {
        private final String prefix;
        private final int levels;
        private final ArrayDeque<Turns> groups = new ArrayDeque<>(1);
        /** The keys that are in no group yet; null if there are none. */
        private @Nullable KeyRange rest;

        private Turns(String prefix, @Nullable KeyRange keys, int levels) {
            this.prefix = prefix;
            this.rest = keys;
            this.levels = levels;
        }

        /** Returns null after the last value. */
        @Nullable
        KeyValue next() {
            KeyRange keys = rest;
            List<KeyValue> first = keys == null ? List.of() : values(keys, 1);
            rest = null;
            if (keys != null && !first.isEmpty()) {
                String key = first.getFirst().key();
                int slash = levels == 0 ? -1 : key.indexOf('/', prefix.length());
                if (slash < 0) {
                    rest = keys.after(key);
                    return first.getFirst();
                }
                KeyRange group = KeyRange.prefix(key.substring(0, slash + 1));
                rest = new KeyRange(group.end(), keys.end());
                groups.addFirst(new Turns(group.from(), group, levels - 1));
            }
            for (Turns group = groups.poll(); group != null; group = groups.poll()) {
                KeyValue value = group.next();
                if (value != null) {
                    groups.add(group);
                    return value;
                }
            }
            return null;
        }
    }

    /** The prefixes of the keys of the jobs whose names with their namespaces have this prefix. */
    List<String> keyPrefixes(String prefix) {
        if (prefix.contains("/")) {
            Namespace namespace = Namespace.of(prefix);
            return List.of(namespace.stored(JobRecord.KEY_PREFIX + namespace.shown(prefix)));
        }
        return state.namespaceNames().stream().filter(name -> name.startsWith(prefix))
                .map(name -> new Namespace(name).stored(JobRecord.KEY_PREFIX)).toList();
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
                    .setAttempts(settings.attempts()).setRetries(settings.retries());
            if (settings.timeLimitMillis() != 0) {
                view.getSpecBuilder().setTimeLimit(Durations.fromMillis(settings.timeLimitMillis()));
            }
            view.setNext(Timestamps.fromSeconds(record.next()))
                    .setProblem(record.problem(entry.nowSeconds()));
            record.runs().forEach(run -> view.addRuns(view(run)));
            JobRecord.Requests asked = record.requests();
            if (asked.isPaused()) {
                view.setPaused(Timestamps.fromSeconds(asked.paused())).setPausedBy(asked.pausedBy());
            }
            Optional.ofNullable(asked.trigger()).ifPresent(trigger -> view.setTrigger(view(trigger)));
            long repeatMillis = record.repeatMillis(entry.nowSeconds());
            if (repeatMillis != 0) {
                view.setRepeat(Timestamps.fromMillis(Math.max(repeatMillis, entry.nowSeconds() * 1_000)));
            }
        }
        return view.build();
    }

    private static JobTrigger.Builder view(Trigger trigger) {
        JobTrigger.Builder view = JobTrigger.newBuilder().setId(trigger.id())
                .setTime(Timestamps.fromSeconds(trigger.seconds())).setBy(trigger.by());
        return trigger.isForPastTime() ? view.setPlanned(Timestamps.fromSeconds(trigger.pastTime())) : view;
    }

    private static JobRun.Builder view(Run run) {
        JobRun.Builder view = JobRun.newBuilder().setPlanned(Timestamps.fromSeconds(run.planned()))
                .setOutcome(JobOutcome.valueOf("JOB_OUTCOME_" + run.outcome().name()))
                .setError(run.details().error());
        Optional.ofNullable(run.details().trigger()).ifPresent(trigger -> view.setTrigger(view(trigger)));
        if (run.attempt() == 0) {
            return run.lastMissed() == 0
                    ? view
                    : view.setLastMissed(Timestamps.fromSeconds(run.lastMissed()));
        }
        if (run.outcome() == Run.Outcome.SUCCEEDED || run.outcome() == Run.Outcome.FAILED
                || run.durationMillis() != 0) {
            view.setDuration(Durations.fromMillis(run.durationMillis()));
        }
        return view.setAttempt(run.attempt()).setIdentity(run.identity()).setFencingToken(run.token())
                .setStarted(Timestamps.fromMillis(run.startedMillis()));
    }
}
