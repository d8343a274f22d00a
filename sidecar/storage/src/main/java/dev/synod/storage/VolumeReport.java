package dev.synod.storage;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What {@link VolumeInspection} found on a volume.
 *
 * @param verdict whether a member can start on it
 * @param holder the process that uses the volume, as "process 4711"; null when there is none or it is unknown
 * @param state the state of the volume
 * @param cluster identity of the cluster; null when it cannot be read, or there is none
 * @param member identity of the member; null likewise
 * @param incarnation how often the member was started; 0 when that cannot be read
 * @param witness the highest promise in the promise file, which the log must contain; null when it cannot be
 *     read
 * @param log the recovered log; null when it is damaged, or there is none
 * @param files every file, by name
 * @param findings all findings, the worst first; empty for an intact volume that no process uses
 */
public record VolumeReport(
        Verdict verdict,
        @Nullable String holder,
        VolumeState state,
        @Nullable UUID cluster,
        @Nullable UUID member,
        long incarnation,
        @Nullable Ballot witness,
        @Nullable Log log,
        List<FileReport> files,
        List<Finding> findings) {

    /** Copies the lists. */
    public VolumeReport {
        files = List.copyOf(files);
        findings = List.copyOf(findings);
    }

    /** Whether a member can start on the volume; the exit statuses are those of {@code sysexits.h}. */
    public enum Verdict {
        /** It belongs to no member yet and can be formatted. */
        EMPTY(0),
        /** A member can start: all acknowledged data is present. */
        SOUND(0),
        /** A member that starts on it stays silent: acknowledged data is missing, or may be. */
        DAMAGED(65),
        /** The folder cannot be read, so its content is unknown. */
        UNREADABLE(74);

        private final int exitStatus;

        Verdict(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        /** The exit status of a command that verifies the volume. */
        public int exitStatus() {
            return exitStatus;
        }
    }

    /**
     * The state of the log, including its last batch.
     *
     * @param activated whether the member may vote
     * @param promised highest ballot promised
     * @param accepted ballot of the whole log
     * @param configuration the configuration of the member's epoch, with the epoch's number
     * @param configurationIndex the entry after which it holds
     * @param seal where the previous epoch ended
     * @param snapshot the one that the log refers to, or null
     * @param base entries above this are in the log
     * @param last index of the last entry, or the base
     * @param decided the last entry known to be decided
     * @param head sequence of the segment that the log ends in
     * @param batches number of the last batch
     */
    public record Log(
            boolean activated,
            Ballot promised,
            Ballot accepted,
            Configuration configuration,
            long configurationIndex,
            Seal seal,
            @Nullable Snapshot snapshot,
            long base,
            long last,
            long decided,
            long head,
            long batches) {}

    /** The condition of a file. */
    public enum Condition {
        /** Complete, and all checks succeeded. */
        INTACT,
        /** Contains a write that a crash interrupted and that was never acknowledged. */
        TORN,
        /** A start does not need its content: the file is then deleted or overwritten. */
        UNUSED,
        /** The content is damaged. */
        DAMAGED,
        /** Not checked, because that was impossible or not requested; the description says which. */
        UNCHECKED,
        /** Not a file of a volume; it is ignored. */
        FOREIGN
    }

    /**
     * One file.
     *
     * @param name the name in the folder
     * @param sizeBytes -1 when it cannot be read
     * @param condition its condition
     * @param what a description of its content
     */
    public record FileReport(String name, long sizeBytes, Condition condition, String what) {}

    /** The severity of a finding; the worst first. */
    public enum Level {
        /** A member cannot start. */
        DAMAGE,
        /** A member can start, but some data is damaged. */
        WARNING,
        /** Information only. */
        NOTE
    }

    /**
     * A finding of an inspection.
     *
     * @param level its severity
     * @param what a description of the problem
     * @param advice the recommended action
     */
    public record Finding(Level level, String what, String advice) {}
}
