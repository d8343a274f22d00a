package dev.synod.member;

import dev.synod.paxos.Ballot;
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
 *   supports and the largest state it has memory for. The first release ignores this message.
 *   <li>The first leader of a new cluster raises the level before anything else is decided. It waits a short
 *   time until it has heard from every member. A member of an earlier release never sends the message, and so
 *   such a cluster begins at level 1.
 *   <li>Later the leader proposes a higher level once every configured member has supported it without
 *   interruption for a configured time. Until then the cluster can be downgraded to the previous release.
 *   <li>From level 2 on the leader also proposes the size of the state: the smallest that any member has
 *   memory for. While a member is silent the size can be lowered, but not raised.
 *   <li>A member stops when it learns that the cluster uses a level it does not support, because it could not
 *   read the entries that follow.
 * </ol>
 */
final class Levels extends Part {
    private static final long TELL_NANOS = 1_000_000_000;

    /** How long the last message of a member stays valid. */
    private static final long BELIEVED_NANOS = 5 * TELL_NANOS;

    /** How long the first leader of a cluster waits for the messages of the other members. */
    private static final long FOUNDING_NANOS = 2 * TELL_NANOS;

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
    /** Of the last leadership of this member in a cluster that had no leader before. */
    private Ballot founder = Ballot.BOTTOM;
    /** Once this is applied, so is all that earlier leaders have written. */
    private long foundingFrom;
    private long foundingUntilNanos;
    private boolean founding;

    Levels(MemberContext context, Changes changes, BooleanSupplier established) {
        this.context = context;
        this.changes = changes;
        this.established = established;
    }

    @Override
    public long nextDeadlineNanos() {
        return isFirstRelease() ? NEVER : tellAtNanos;
    }

    /** Whether this member acts as the first release, which neither sends nor reads these messages. */
    private boolean isFirstRelease() {
        return context.options.levelMax() == Level.FIRST;
    }

    @Override
    public void tick() {
        boolean changed =
                established.getAsBoolean() != leads || !Objects.equals(context.replica.leader(), leader);
        if (isFirstRelease() || !changed && context.nowNanos() < tellAtNanos) {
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
        agree();
    }

    /**
     * Whether this member leads a new cluster whose level is not decided yet. It proposes nothing else
     * meanwhile.
     */
    boolean isFounding() {
        return founding;
    }

    /**
     * Called before this leader proposes anything. A cluster is new while no leader was ever established and
     * nothing was written: an earlier release has no part in it. A leader can tell only when it has applied
     * what its predecessors wrote; until then a cluster that was restarted looks new.
     */
    void found() {
        boolean first = context.replica.role() == Role.LEADER && context.state().term().isBottom()
                && context.state().isUntouched(); // unlike after a recovery, which begins new terms
        if (!first || isFirstRelease()) {
            founding = false;
            return;
        }
        Ballot ballot = context.replica.leadershipBallot();
        if (!ballot.equals(founder)) {
            founder = ballot;
            founding = true;
            foundingFrom = context.replica.last();
            foundingUntilNanos = context.nowNanos() + FOUNDING_NANOS;
        }
        if (!founding || context.state().appliedIndex() < foundingFrom) {
            return;
        }
        Common common = common();
        boolean raised = common.level() > context.state().level()
                && context.paxos(new Event.Agree(common.level(), common.stateBytes())).refusal() == null;
        founding = !raised && context.state().level() < context.options.levelMax()
                && context.nowNanos() < foundingUntilNanos;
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
        if (isFirstRelease()) {
            return;
        }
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

    /** Unlike {@link #supported}, this ignores silent members, so that an outage changes nothing. */
    boolean hasPeerBelow(int level) {
        for (MemberRef peer : context.replica.configuration().everyone()) {
            Heard last = recent(peer.uuid());
            if (last != null && last.abilities().levelMax() < level) {
                return true;
            }
        }
        return false;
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

    /** The level that a member supports; the first while it is silent, as members of that release are. */
    private int levelMaxOf(UUID uuid) {
        if (uuid.equals(context.self)) {
            return context.options.levelMax();
        }
        Heard last = recent(uuid);
        return last == null ? Level.FIRST : last.abilities().levelMax();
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
