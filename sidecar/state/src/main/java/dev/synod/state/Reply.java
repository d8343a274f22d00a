package dev.synod.state;

import java.util.List;

/** The reply to a command or to a read of values. */
public sealed interface Reply {
    /**
     * A refusal: nothing was done.
     *
     * <p>Refusals of valid commands are stored with the session, and the digest of the state covers them.
     * Their texts must therefore be equal in all releases of a level.
     *
     * @param reason the reason
     * @param text a message with the invalid value and the allowed ones
     * @param current the number that the reason refers to; 0 for none
     */
    record Refused(Refusal reason, String text, long current) implements Reply, Decoded, Replay {
        /** A refusal without a number. */
        public Refused(Refusal reason, String text) {
            this(reason, text, 0);
        }
    }

    /**
     * The command was carried out, or had no effect.
     *
     * @param changed whether it changed anything
     */
    record Done(boolean changed) implements Reply {}

    /**
     * The session is attached.
     *
     * @param session its number
     * @param attachGeneration the generation of this attachment
     * @param ttlMillis its TTL
     * @param key its {@link SessionKey}, only for the client that attached it; 0 for a session without a key,
     *     which is identified by its number
     */
    record Attached(long session, long attachGeneration, int ttlMillis, long key) implements Reply {
        /** The reply for a session without a key. */
        public Attached(long session, long attachGeneration, int ttlMillis) {
            this(session, attachGeneration, ttlMillis, 0);
        }

        /** Leaves out the key, which must not appear in logs. */
        @Override
        public String toString() {
            return "Attached[session=" + session + ", attachGeneration=" + attachGeneration + ", ttlMillis="
                    + ttlMillis + "]";
        }
    }

    /**
     * The lock is held, or the election led.
     *
     * @param token the fencing token
     */
    record Granted(long token) implements Reply {}

    /**
     * The claimant waits in the queue.
     *
     * @param position its position, from 1
     */
    record Queued(int position) implements Reply {}

    /**
     * The lock is not free, and the claimant did not want to wait.
     *
     * @param holders its first {@value Limits#HOLDERS_TOLD_MAX} holders
     * @param position the position that the claimant would have in the queue, from 1
     */
    record Busy(List<Holder> holders, int position) implements Reply {}

    /**
     * A commit was carried out.
     *
     * @param revision the new revision if it changed anything, otherwise the current one
     * @param succeeded whether all compares held
     * @param outcomes one result for each operation that was carried out
     */
    record Committed(long revision, boolean succeeded, List<Outcome> outcomes) implements Reply {}

    /**
     * The result of a read.
     *
     * @param revision the revision of the values
     * @param found the values
     */
    record Ranged(long revision, Outcome.Found found) implements Reply {}
}
