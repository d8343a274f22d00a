package dev.synod.member.tree;

import dev.synod.member.MemberEvent;
import dev.synod.member.MemberOptions;
import dev.synod.member.Part;
import dev.synod.member.PartHost;
import dev.synod.state.Applied;
import dev.synod.state.CommandHead;
import dev.synod.state.StateMachine;
import dev.synod.state.tree.TreeCommand;
import java.util.Map;
import java.util.Set;

/** The part of a member for the tree: its clients, and the duties of the leader. */
public final class TreePart extends Part {
    private final TreeClients clients;
    private final TreeClock clock;
    private final TreePruner pruner;

    /** A part without clients. */
    public TreePart(PartHost host) {
        this.clients = new TreeClients(host);
        this.clock = new TreeClock(host);
        this.pruner = new TreePruner(host);
    }

    /** The most memory for the watches of all clients: a quarter of the size of the state. */
    public static long watchesBytesMax(MemberOptions options) {
        return options.stateBytes() / 4;
    }

    /** The number of watches on this member. */
    public int watches() {
        return clients.watches();
    }

    /** The watched paths of each session, as they are now: they change with the next step. */
    public Map<Long, Set<String>> watchedPaths() {
        return clients.watchedPaths();
    }

    /** The same for one session. */
    public Set<String> watchedPaths(long session) {
        return clients.watchedPaths(session);
    }

    @Override
    public void take(MemberEvent.OfPart event) {
        if (event instanceof TreeInput input) {
            clients.take(input);
        }
    }

    @Override
    public void tick() {
        clients.tick();
        pruner.tick();
    }

    @Override
    public long nextDeadlineNanos() {
        return clients.nextDeadlineNanos();
    }

    @Override
    public void submitted(CommandHead head) {
        if (TreeCommand.writesNodes(head)) {
            clock.changeSubmitted();
        }
    }

    @Override
    public void beforeProposing() {
        clock.write();
    }

    @Override
    public void applied(Applied applied) {
        clients.applied(applied);
    }

    @Override
    public void restored(StateMachine before) {
        clients.restored();
    }

    @Override
    public void sessionNotActive(long session) {
        clients.sessionNotActive(session);
    }

    @Override
    public void failAll() {
        clients.failAll();
    }
}
