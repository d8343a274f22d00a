package dev.synod.simulation.world;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Role;
import dev.synod.simulation.port.ProgramView;
import org.jspecify.annotations.Nullable;

/**
 * What a member has told others about its durable state since its volume was copied. It shows which processes
 * would notice if the member returned to this copy. There is a witness that remembers everything only if all
 * of it went to one process that still runs.
 */
final class VouchRecord {
    private final Ballot accepted;
    private final long last;
    private @Nullable SimMachine receiver;
    private int receiverRun;
    private boolean scattered;
    private boolean counted;

    /** Starts with a state that the copy contains. */
    VouchRecord(ProgramView view) {
        accepted = view.durableAccepted();
        last = view.durableLast();
    }

    /**
     * Whether a frame that is sent in the state {@code view} can report entries that the copy does not
     * contain. A promise alone does not count, because the member may repeat it before anybody has received
     * it.
     */
    boolean isNews(ProgramView view) {
        return accepted.isBelow(view.durableAccepted())
                || last < view.durableLast();
    }

    /** A frame that reports durable state of the member has arrived. */
    void arrived(SimMachine at, boolean news) {
        if (receiver == null) {
            receiver = at;
            receiverRun = at.run();
        }
        scattered |= receiver != at || receiverRun != at.run();
        ProgramView view = at.view();
        counted |= news && view != null && view.role() == Role.LEADER;
    }

    /** The process that received all of it and still remembers it; null if there is none. */
    @Nullable
    SimMachine witness() {
        SimMachine only = receiver;
        return only == null || scattered || !only.isUp() || only.run() != receiverRun || only.isRemoved()
                ? null
                : only;
    }

    /**
     * Whether a leader relied on data that the copy does not contain. Then it must refuse the member after a
     * return to that copy.
     */
    boolean mustBeRefused() {
        return counted;
    }
}
