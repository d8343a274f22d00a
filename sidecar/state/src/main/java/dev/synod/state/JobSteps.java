package dev.synod.state;

import dev.synod.bytes.Bytes;
import java.util.Arrays;
import java.util.List;

/** Recognizes the commands of jobs. It is not part of applying a command, so releases may differ in it. */
final class JobSteps {
    /** In a namespace, the record of a job has this prefix before the name of its lock. */
    static final String RECORDS = "_synod-job/";
    private static final String PREFIX = "/" + RECORDS;
    /** In the records of all releases, the line of a run that has not ended begins like this. */
    private static final byte[] RUNNING = {'\n', 'R', 'U', 'N', 'N', 'I', 'N', 'G', '\t'};
    /** A job needs only the replica that runs it, and a successor. */
    private static final int FIRST_CLAIMS = 2;
    /** The end of a run adds less than this: an error, or a refusal and the trigger that it gives back. */
    private static final int END_BYTES_MAX = 1 << 10;
    /** A larger value is no record, and is read as empty. */
    private static final int RECORD_BYTES_MAX = 16 << 10;

    private JobSteps() {}

    static JobStep of(Command command, Locks locks, Values values) {
        if (command instanceof Command.AcquireLock claim) {
            if (record(claim.name().replaceFirst("/", PREFIX), values).isEmpty()) {
                return JobStep.NONE;
            }
            LockView lock = locks.view(claim.name());
            return lock.holders().size() + lock.queue().size() < FIRST_CLAIMS
                    ? JobStep.FIRST_CLAIM
                    : JobStep.OTHER;
        }
        if (command instanceof Command.Commit commit && commit.success().size() == 1
                && commit.success().getFirst() instanceof Operation.Put put && !writes(commit.failure())) {
            List<KeyValue> stored = record(put.key(), values);
            return stored.isEmpty() ? JobStep.NONE : ofWrite(stored.getFirst().value(), put.value());
        }
        return JobStep.NONE;
    }

    private static boolean writes(List<Operation> operations) {
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put) {
                return true;
            }
        }
        return false;
    }

    private static List<KeyValue> record(String key, Values values) {
        return key.startsWith(PREFIX, key.indexOf('/'))
                ? values.first(KeyRange.of(key), _ -> true, 1, RECORD_BYTES_MAX)
                : List.of();
    }

    /** Between two ends that enlarge a record, there must be a start, which needs the usual space. */
    private static JobStep ofWrite(Bytes before, Bytes after) {
        int growthLimit = isRunning(before) ? END_BYTES_MAX : 0;
        return after.length() - before.length() < growthLimit && !isRunning(after)
                ? JobStep.END
                : JobStep.OTHER;
    }

    private static boolean isRunning(Bytes record) {
        byte[] text = record.array();
        for (int at = 0; at + RUNNING.length <= text.length; at++) {
            if (Arrays.equals(text, at, at + RUNNING.length, RUNNING, 0, RUNNING.length)) {
                return true;
            }
        }
        return false;
    }
}
