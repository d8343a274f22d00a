package dev.synod.node.access;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.job.JobRecord;
import dev.synod.job.RestoredJobs;

/** The two cases in which a write among the records of jobs differs from that of other records. */
public final class JobKeys {
    private JobKeys() {}

    /** Whether a key, as a request has it, is that of the note of a restore. */
    public static boolean isNote(String key) {
        return ScopedNames.local(key).equals(RestoredJobs.NOTE_KEY);
    }

    /** A team that moves to another namespace copies the records of its jobs. That changes no record. */
    public static boolean isCopy(PutValueRequest put) {
        return ScopedNames.local(put.getKey()).startsWith(JobRecord.KEY_PREFIX) && !isNote(put.getKey())
                && put.hasIfModRevision() && put.getIfModRevision() == 0 && put.getBoundSessionId() == 0
                && JobRecord.parse(put.getValue().toStringUtf8()) != null;
    }
}
