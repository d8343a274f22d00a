package dev.synod.job;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.Standing;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Makes the calls of one {@link JobClaim}, and receives its events. Each method may call the claim. A method
 * that sends a call returns an action that cancels it, and the call must end by itself.
 */
public interface JobOwner extends KeyWatches.Source {
    /**
     * The value under the key of the job.
     *
     * @param text if the key does not exist, and the claim has a limited wait: the note of {@link
     *     RestoredJobs}, if there is one
     * @param revision the revision of its last change; 0 if the key does not exist
     */
    record Value(String text, long revision) {}

    /** A write that must take effect only if the key has this revision and the lock has this token. */
    record Write(String text, long revision, long token, long requestId, long ackedBelow) {}

    /** Sends a call for the exclusive lock of the job. */
    Runnable send(Claim.Call call);

    /** Sends a linearizable read. */
    Runnable read(Consumer<Value> answered, Consumer<CallError> failed);

    /**
     * Sends a write, whose result is the new revision. If the key has another revision than the write names,
     * it fails with the reason REVISION_MISMATCH.
     */
    Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed);

    /** Returns whether the client answers {@link #wake}. Otherwise the claim waits for its next ping. */
    boolean canWake();

    /** Asks the client for a sign of life. Its answer leads to {@link JobClaim#pinged}. */
    void wake();

    /** Returns the time of day, which may be wrong and may jump. */
    long nowMillis();

    /** Returns whether the client was heard so recently that it would probably start a run. */
    boolean isAwake();

    /** Returns whether the session has a guarantee, which shows that a quorum works. */
    boolean isGuaranteed();

    /** Returns the standing of the pod for this job. */
    Standing standing();

    /** The client may start this run. This happens at most once. */
    void started(Run run);

    /** The work must end. This happens at most once, and the run keeps its lock until it is dropped. */
    void signalled(Signal signal, String why);

    /** The start or the outcome cannot be stored until the cluster is repaired. Each is reported once. */
    void delayed(CallError error);

    /** The lock or the record of the run could not be checked. The run keeps the lock until it is dropped. */
    void unconfirmed(CallError error);

    /** The last event for the client. */
    void ended(Ending ending);

    /** The claim has ended, and neither holds its lock nor waits for it. */
    void idle();

    /** Why the work of a run must end. */
    enum Signal {
        STOPPED,
        TIME_LIMIT
    }

    /** Why a claim has ended. */
    sealed interface Ending {
        /** The outcome is stored, and the lock is released. */
        record Dropped() implements Ending {}

        /** The wait is over without a run. */
        record NotDue() implements Ending {}

        /** The cluster did not answer within the wait. */
        record Unanswered() implements Ending {}

        /** The value under the key is not the record of a job. */
        record Invalid() implements Ending {}

        /** The run has lost its lock. */
        record Lost() implements Ending {}

        /** A call has failed. */
        record Failed(CallError error) implements Ending {}
    }
}
