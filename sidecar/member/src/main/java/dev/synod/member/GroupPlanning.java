package dev.synod.member;

import dev.synod.group.GroupScan;
import dev.synod.group.Planner;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.GroupNames;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Planner} at the leader: for all groups when it begins to lead, and then for each group that
 * changes or reaches a deadline. A step plans at most one group, and rests for longer than that took.
 * Namespaces take turns, and so do their groups. So neither a large group nor many small ones stall
 * another team, or any call. Only the state remembers anything.
 */
public final class GroupPlanning extends Part {
    private static final long MILLISECOND_NANOS = 1_000_000;
    /** The rest of the member for each unit of {@link Planner.Round#cost}. */
    private static final long REST_NANOS = 8_000;
    /** The rest of a group for each unit. Its changes during that time share a round. */
    private static final long GROUP_REST_NANOS = 48_000;
    private static final long RETRY_NANOS = 1_000 * MILLISECOND_NANOS;
    private static final int SCANNED_GROUPS_MAX = 64;

    /** The planner has a bug. That stops one group, and must not stop each member that leads. */
    public record Failed(String group, RuntimeException bug) implements Output {}

    /** A group that has changed, or has a deadline. */
    private static final class Active {
        final String name;
        long restsUntilNanos = Long.MIN_VALUE;
        /** Null while it is due, and while its plan is being written. */
        Deadlines.@Nullable Key turn;

        Active(String name) {
            this.name = name;
        }
    }

    private final PartHost host;
    private final TreeMap<String, Active> groups = new TreeMap<>();
    private Deadlines<Active> turns = new Deadlines<>();
    /** By namespace, the groups whose time has come. */
    private final TreeMap<String, ArrayDeque<Active>> due = new TreeMap<>();
    private String lastNamespace = "";
    private boolean leads;
    /** Where the search for groups continues; null when it is complete. */
    private @Nullable String position;
    private long restsUntilNanos = Long.MIN_VALUE;

    /** Creates the part of a member. */
    public GroupPlanning(PartHost host) {
        this.host = host;
    }

    @Override
    public void applied(Applied applied) {
        if (!leads) {
            return;
        }
        for (StateEvent event : applied.events()) {
            if (event instanceof StateEvent.OfLock lock) {
                changed(GroupNames.groupOf(lock.name()));
            } else if (event instanceof StateEvent.OfValue value) {
                changed(GroupNames.groupOf(value.key()));
            }
        }
    }

    private void changed(@Nullable String name) {
        if (name == null) {
            return;
        }
        Active group = groups.get(name);
        if (group == null && GroupScan.mayExist(host.state(), name)) {
            group = new Active(name);
            groups.put(name, group);
            schedule(group, 0);
        } else if (group != null && group.turn != null
                && group.turn.atNanos() > Math.max(host.nowNanos(), group.restsUntilNanos)) {
            turns.remove(group.turn);
            schedule(group, 0);
        }
    }

    private void schedule(Active group, long delayNanos) {
        group.turn = turns.add(Math.max(host.nowNanos() + delayNanos, group.restsUntilNanos), group);
    }

    @Override
    public void restored(StateMachine before) {
        lead(false);
    }

    private void lead(boolean now) {
        leads = now;
        groups.clear();
        due.clear();
        turns = new Deadlines<>();
        position = now ? "" : null;
    }

    @Override
    public void tick() {
        if (leads != (host.established() && host.now().hasTimeOfDay())) {
            lead(!leads);
        }
        if (!leads || host.nowNanos() < restsUntilNanos) {
            return;
        }
        if (position != null) {
            scan(new GroupScan(host.state(), "", position));
        }
        for (Active group = turns.takeDue(host.nowNanos()); group != null;
                group = turns.takeDue(host.nowNanos())) {
            group.turn = null;
            due.computeIfAbsent(group.name.substring(0, group.name.indexOf('/')), _ -> new ArrayDeque<>())
                    .add(group);
        }
        if (!due.isEmpty()) {
            plan(takeNext());
        }
    }

    private Active takeNext() {
        Map.Entry<String, ArrayDeque<Active>> after = due.higherEntry(lastNamespace);
        Map.Entry<String, ArrayDeque<Active>> next = after == null ? due.firstEntry() : after;
        lastNamespace = next.getKey();
        Active group = next.getValue().remove();
        if (next.getValue().isEmpty()) {
            due.remove(lastNamespace);
        }
        return group;
    }

    private void scan(GroupScan scan) {
        for (int found = 0; found < SCANNED_GROUPS_MAX; found++) {
            String name = scan.next();
            if (name == null) {
                break;
            }
            changed(name);
        }
        position = scan.isComplete() ? null : scan.position();
        restsUntilNanos = host.nowNanos() + MILLISECOND_NANOS;
    }

    private void plan(Active group) {
        long nowMillis = host.now().wallMillis();
        Planner.Round round;
        try {
            round = Planner.plan(host.state(), group.name, nowMillis);
        } catch (RuntimeException bug) {
            host.send(new Failed(group.name, bug));
            group.restsUntilNanos = host.nowNanos() + 10 * RETRY_NANOS;
            schedule(group, 0);
            return;
        }
        restsUntilNanos = host.nowNanos() + REST_NANOS * round.cost();
        group.restsUntilNanos = host.nowNanos() + GROUP_REST_NANOS * round.cost();
        Command write = round.write();
        if (write != null) {
            host.submit(CommandCodec.encode(write), Proposal.Kind.OF_THIS_LEADER, Long.MAX_VALUE,
                    new Proposal.Outcome((_, _, reply) -> written(group, reply instanceof Reply.Committed),
                            (_, _) -> written(group, false)));
        } else if (round.againMillis() != Long.MAX_VALUE) {
            schedule(group, (round.againMillis() - nowMillis) * MILLISECOND_NANOS);
        } else {
            groups.remove(group.name);
        }
    }

    /** The group may have changed meanwhile, so it gets another round. */
    private void written(Active group, boolean wasAccepted) {
        if (group.equals(groups.get(group.name))) {
            group.restsUntilNanos = wasAccepted ? group.restsUntilNanos : host.nowNanos() + RETRY_NANOS;
            schedule(group, 0);
        }
    }

    @Override
    public long nextDeadlineNanos() {
        boolean hasWork = position != null || !due.isEmpty();
        return hasWork ? restsUntilNanos : Math.max(restsUntilNanos, turns.nextNanos());
    }
}
