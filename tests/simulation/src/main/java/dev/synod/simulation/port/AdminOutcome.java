package dev.synod.simulation.port;

import dev.synod.paxos.Configuration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answer of a member to an {@link Admin} command. */
public sealed interface AdminOutcome {
    /** The command has taken effect. */
    record Done() implements AdminOutcome {}

    /**
     * The command had no effect, and a repetition would not help: wrong epoch, not allowed, or another
     * identity.
     */
    record Refused(String why) implements AdminOutcome {}

    /**
     * The command had no effect; repeat it later, because the member is busy, its disk is full, or another
     * change is in progress.
     */
    record TryLater(String why) implements AdminOutcome {}

    /** The command had no effect; send it to the leader, if one is named. */
    record NotLeader(@Nullable UUID leader) implements AdminOutcome {}

    /** The command may have taken effect, or may still do so. */
    record Unknown() implements AdminOutcome {}

    /**
     * The state of the cluster at some time between the question and this answer.
     *
     * @param decided highest index that was decided then
     * @param established whether the first entry of the configuration's epoch is decided; then the members
     *     that it removed may be deleted
     */
    record Status(Configuration configuration, long decided, boolean established, @Nullable UUID leader)
            implements AdminOutcome {}
}
