package dev.synod.admin.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.bytes.Bytes;
import dev.synod.job.JobRecord;
import dev.synod.job.RestoredJobs;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of all jobs for a new cluster, by the rules of {@link RestoredJobs}.
 *
 * @param inDoubt the jobs, with their namespaces, that have something that the old cluster may have run
 */
record JobChanges(List<Operation> puts, List<String> inDoubt) {
    private static final String NOTE = RestoredJobs.NOTE_NAMESPACE + "/" + RestoredJobs.NOTE_KEY;
    private static final int PAGE_VALUES = 256;
    /** Larger values are no records, and are not copied out of the state. */
    private static final int RECORD_BYTES_MAX = 32 << 10;

    static JobChanges of(StateMachine state, long nowSeconds) {
        var changes = new JobChanges(new ArrayList<>(), new ArrayList<>());
        changes.put(NOTE, RestoredJobs.note(nowSeconds));
        for (String namespace : state.namespaceNames()) {
            String prefix = namespace + "/" + JobRecord.KEY_PREFIX;
            KeyRange keys = KeyRange.prefix(prefix).after(prefix); // no job has an empty name
            List<KeyValue> page = state.firstValues(keys, PAGE_VALUES, RECORD_BYTES_MAX);
            while (!page.isEmpty()) {
                for (KeyValue value : page) {
                    changes.add(namespace + "/" + value.key().substring(prefix.length()), value, nowSeconds);
                }
                page = state.firstValues(keys.after(page.getLast().key()), PAGE_VALUES, RECORD_BYTES_MAX);
            }
        }
        return changes;
    }

    private void add(String name, KeyValue value, long nowSeconds) {
        JobRecord old = JobRecord.parse(new String(value.value().array(), UTF_8));
        if (old == null) {
            return; // such a job starts no run
        }
        JobRecord restored = RestoredJobs.record(old, nowSeconds);
        put(value.key(), restored);
        if (!restored.runs().equals(old.runs())) {
            inDoubt.add(name);
        }
    }

    private void put(String key, JobRecord record) {
        puts.add(new Operation.Put(key, Bytes.of(record.text().getBytes(UTF_8))));
    }
}
