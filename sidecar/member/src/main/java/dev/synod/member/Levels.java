package dev.synod.member;

import dev.synod.paxos.Configuration;
import dev.synod.paxos.Event;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Role;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes all members agree on the level of the formats they share, and on the maximum size of the state.
 *
 * <ol>
 *   <li>Every second, and at once when the leader changes, each member sends the others the highest level it
 *   supports and the largest state it has memory for.
 *   <li>A leader whose state is below the {@linkplain Level#FLOOR floor} raises it before it proposes any
 *   command. Every accepted release supports that level, so the leader needs only the reports of a quorum,
 *   and old volumes start although one is lost. Without these reports it could stop most members for good.
 *   <li>Below the floor, a follower serves only if its leader supports the floor. So a member beside peers
 *   without that level is not ready.
 *   <li>The leader proposes a level above the floor once every configured member has supported it without
 *   interruption for a configured time. Until then the cluster can be downgraded to the previous release.
 *   <li>The leader also proposes the size of the state: the smallest that any member has memory for. While a
 *   member is silent the size can be lowered, but not raised.
 *   <li>A member stops when it learns that the cluster uses a level it does not support, because it could not
 *   read the entries that follow.
 * </ol>
 */
final class Levels extends Part {
    private static final long TELL_NANOS = 1_000_000_000;

    /** How long the last message of a member stays valid. */
    private static final long BELIEVED_NANOS = 5 * TELL_NANOS;

    private static final long NEVER = Long.MAX_VALUE;

    private record Heard(long atNanos, PeerMessage.Abilities abilities) {}

    /** The level and size that every member supports. */
    private record Common(int level, long stateBytes) {}

    private final MemberContext context;
    private final Changes changes;
    private final BooleanSupplier established;
    private final TreeMap<UUID, Heard> heard = new TreeMap<>();
    private long tellAtNanos = Long.MIN_VALUE;
    private long ableSinceNanos = NEVER;
    private long proposedIndex;
    private @Nullable UUID leader;
    private boolean leads;
    /** Since when this member has known its leader, and has not served because of the level. */
    private long waitsSinceNanos = NEVER;
    private @Nullable String refusal;

    Levels(MemberContext context, Changes changes, BooleanSupplier established) {
        this.context = context;
        this.changes = changes;
        this.established = established;
    }

    @Override
    public long nextDeadlineNanos() {
        return tellAtNanos;
    }

    @Override
    public void tick() {
        boolean changed =
                established.getAsBoolean() != leads || !Objects.equals(context.replica.leader(), leader);
        if (!changed && context.nowNanos() < tellAtNanos) {
            return;
        }
        leads = established.getAsBoolean();
        leader = context.replica.leader();
        tellAtNanos = context.nowNanos() + TELL_NANOS;
        MemberOptions options = context.options;
        var own =
                new PeerMessage.Abilities(options.levelMax(), context.state().level(), options.stateBytes());
        for (MemberRef peer : context.replica.configuration().everyone()) {
            if (!peer.uuid().equals(context.self)) {
                context.send(peer.uuid(), own);
            }
        }
        noteWaiting(changed);
        agree();
    }

    /** Whether the level lets this member propose or forward commands. */
    boolean serves() {
        if (context.state().level() >= context.options.levelMin()) {
            return true;
        }
        UUID leading = context.replica.leader();
        return leading != null && !leading.equals(context.self) && supportsFloor(heard.get(leading));
    }

    /**
     * Called before this leader proposes anything. It first applies its whole log, which may already have
     * the raise, and a size of the state that must not be lost.
     */
    void raiseToFloor() {
        int floor = context.options.levelMin();
        if (context.state().level() < floor && context.replica.role() == Role.LEADER
                && context.state().appliedIndex() == context.replica.last() && quorumSupportsFloor()) {
            context.paxos(new Event.Agree(floor, common().stateBytes()));
        }
    }

    private boolean supportsFloor(@Nullable Heard last) {
        return last != null && last.abilities().levelMax() >= context.options.levelMin();
    }

    private boolean quorumSupportsFloor() {
        Configuration configuration = context.replica.configuration();
        return configuration.voters().size() - votersWithoutFloor().size()
                >= configuration.quorums().accept();
    }

    private List<MemberRef> votersWithoutFloor() {
        List<MemberRef> voters = new ArrayList<>(context.replica.configuration().voters());
        voters.removeIf(voter -> voter.uuid().equals(context.self) || supportsFloor(recent(voter.uuid())));
        return voters;
    }

    /** See {@link Member#refusalOfPeers}. */
    @Nullable
    String refusal() {
        return refusal;
    }

    /** A report may be on its way, so peers are named only after the time for which a report is valid. */
    private void noteWaiting(boolean leaderChanged) {
        refusal = null;
        if (leader == null || serves()) {
            waitsSinceNanos = NEVER;
        } else if (leaderChanged || waitsSinceNanos == NEVER) {
            waitsSinceNanos = context.nowNanos();
        } else if (context.nowNanos() - waitsSinceNanos >= BELIEVED_NANOS && !isAboutToRaise()) {
            List<String> addresses = new ArrayList<>();
            for (MemberRef voter : votersWithoutFloor()) {
                addresses.add(voter.address());
            }
            refusal = """
                    this member serves no clients, because these members are too old and do not report level \
                    %s of the data formats: %s; stop all members, and start them with this release, which \
                    opens their volumes"""
                    .formatted(context.options.levelMin(), String.join(", ", addresses));
        }
    }

    private boolean isAboutToRaise() {
        return context.self.equals(leader) && quorumSupportsFloor();
    }

    /** Whether this release supports the level of the cluster; if not, the member stops. */
    boolean knows(int level) {
        boolean known = level <= context.options.levelMax();
        if (!known) {
            context.out().outdated();
            context.becomeFaulty(Level.unknown("the cluster", level, context.options.levelMax()));
        }
        return known;
    }

    void onAbilities(UUID from, PeerMessage.Abilities abilities) {
        if (!knows(abilities.level())) {
            return;
        }
        Heard before = heard.put(from, new Heard(context.nowNanos(), abilities));
        if (before == null) {
            agree();
        }
    }

    /**
     * If this member leads, proposes the level and size that every member supports, unless they are already
     * in force.
     */
    private void agree() {
        if (!established.getAsBoolean()) {
            ableSinceNanos = NEVER;
            proposedIndex = 0; // another leader may have cut the log below this index
            return;
        }
        StateMachine state = context.state();
        Common common = common();
        if (common.level() <= state.level()) {
            ableSinceNanos = NEVER;
        } else if (ableSinceNanos == NEVER) {
            ableSinceNanos = context.nowNanos();
        }
        boolean raises = raisesAfterNanos() <= 0;
        int level = raises ? common.level() : state.level();
        long stateBytes = Math.min(common.stateBytes(), Limits.stateBytesLargest(level));
        boolean resizes = level > Level.FIRST && stateBytes != state.bytesMax();
        if ((raises || resizes) && state.appliedIndex() >= proposedIndex) {
            // If it is refused or lost, it is proposed again a second later.
            context.paxos(new Event.Agree(level, stateBytes));
            proposedIndex = context.replica.last();
        }
    }

    int supported() {
        return common().level();
    }

    /** Until this leader raises the level by itself; {@link #NEVER} when it does not. */
    long raisesAfterNanos() {
        long after = context.options.levelAfterNanos();
        return ableSinceNanos == NEVER || after == NEVER
                ? NEVER
                : after - (context.nowNanos() - ableSinceNanos);
    }

    /**
     * An operator asks for a level, or by 0 for the highest possible one. If other members prevent every
     * level that this one could add, the answer names them, because the upgrade is not finished.
     */
    void raise(MemberEvent.RaiseLevel asked) {
        Common common = common();
        int highest = common.level() > context.state().level() ? common.level() : context.options.levelMax();
        int level = asked.level() == 0 ? highest : asked.level();
        if (level <= context.state().level()) {
            context.out().answer(asked.id(), new Answer.Changed());
        } else if (!established.getAsBoolean()) {
            context.out().answer(asked.id(), new Answer.Failed(Failure.NO_LEADER, false));
        } else if (common.level() < level) {
            context.out().answer(asked.id(), new Answer.NotAllowed("level " + level + " is not supported by "
                    + String.join(", ", withoutSupportFor(level))
                    + ": upgrade these members, or start them if they do not run"));
        } else {
            changes.change(asked.id(), new Event.Agree(level, common.stateBytes()));
        }
    }

    private List<String> withoutSupportFor(int level) {
        List<String> without = new ArrayList<>();
        for (var each : context.replica.configuration().everyone()) {
            if (levelMaxOf(each.uuid()) < level) {
                without.add("member " + each.uuid() + " at " + each.address());
            }
        }
        return without;
    }

    /** The level that a member supports; the floor while it is silent, so that it holds back a raise. */
    private int levelMaxOf(UUID uuid) {
        if (uuid.equals(context.self)) {
            return context.options.levelMax();
        }
        Heard last = recent(uuid);
        return last == null ? context.options.levelMin() : last.abilities().levelMax();
    }

    private @Nullable Heard recent(UUID uuid) {
        Heard last = heard.get(uuid);
        return last == null || context.nowNanos() - last.atNanos() > BELIEVED_NANOS ? null : last;
    }

    private Common common() {
        int level = context.options.levelMax();
        long stateBytes = context.options.stateBytes();
        for (MemberRef peer : context.replica.configuration().everyone()) {
            if (!peer.uuid().equals(context.self)) {
                Heard last = recent(peer.uuid());
                level = Math.min(level, levelMaxOf(peer.uuid()));
                stateBytes = Math.min(stateBytes,
                        last == null ? context.state().bytesMax() : last.abilities().stateBytes());
            }
        }
        return new Common(level, stateBytes);
    }
}
