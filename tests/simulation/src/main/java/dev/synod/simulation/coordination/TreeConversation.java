package dev.synod.simulation.coordination;

import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import java.util.ArrayList;
import java.util.List;

/** Everything that was said on one connection of a client of the tree, for {@link TreeOracle}. */
final class TreeConversation {
    final long session;
    final long generation;
    /** The client has seen the tree at this revision, or changed it there. */
    final long sinceRevision;
    final List<TreeRequest> asked = new ArrayList<>();
    final List<TreeOutput> output = new ArrayList<>();
    /** Whether the client has closed it; what the member says after that is lost. */
    boolean left;

    TreeConversation(long session, long generation, long sinceRevision) {
        this.session = session;
        this.generation = generation;
        this.sinceRevision = sinceRevision;
    }

    boolean isOpen() {
        return !left && (output.isEmpty() || !(output.getLast() instanceof TreeOutput.HungUp));
    }

    @Override
    public String toString() {
        return "attachment " + generation + " of session " + session;
    }
}
