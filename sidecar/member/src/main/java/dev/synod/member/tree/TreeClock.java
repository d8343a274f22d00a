package dev.synod.member.tree;

import dev.synod.member.Moment;
import dev.synod.member.PartHost;
import dev.synod.member.Proposal;
import dev.synod.state.CommandCodec;
import dev.synod.state.tree.TreeCommand;

/**
 * Writes the wall clock of the leader into the log before the changes of the tree, so that nodes have the
 * same times on all members. It does so at most once a millisecond, and only if something changes.
 */
final class TreeClock {
    private final PartHost host;
    private long writtenMillis;
    private boolean due;

    TreeClock(PartHost host) {
        this.host = host;
    }

    /** A change of the tree is going to be proposed, here or by another leader. */
    void changeSubmitted() {
        due = true;
    }

    /** Called by a leader before it proposes what waits. */
    void write() {
        Moment now = host.now();
        if (!due || !now.hasTimeOfDay()) {
            return;
        }
        due = false;
        long millis = now.wallMillis();
        if (millis == writtenMillis || millis < 0) {
            return;
        }
        writtenMillis = millis;
        host.submitFirst(CommandCodec.encode(new TreeCommand.SetTreeClock(millis).asCommand()),
                new Proposal.Outcome((_, _, _) -> {
                    // It takes effect on what follows; nobody waits for it.
                }, (_, _) -> writtenMillis = 0));
    }
}
