package dev.synod.group;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.KeyValue;
import dev.synod.state.StateMachine;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next {@link Plan} of a group from its stored plan, the records and locks of its replicas, and
 * the time. It remembers nothing else, so any member that leads can continue. A round has these steps:
 *
 * <ol>
 *   <li>{@link Votes} decide the number of shards.
 *   <li>The {@link Roster} follows the replicas that come and go, and reserves shards.
 *   <li>{@link Outcomes} counts failures and deaths, and judges the trials.
 *   <li>{@link Placement} gives each shard a home, and keeps the shares even.
 *   <li>{@link Probes} chooses the shards that a new pod must show to work, and {@link Trials} begins trials.
 *   <li>{@link Starts} assigns the shards whose backoff is over.
 * </ol>
 */
public final class Planner {
    private static final int LEAST_COST = 64;
    private static final int BYTES_FOR_COST = 4;

    private Planner() {}

    /**
     * The result of a round.
     *
     * @param write null if the plan stays as it is
     * @param againMillis when the group needs a round even without a change; {@link Long#MAX_VALUE} for never
     * @param cost grows with the work of the round and with the size of its write; a shard counts as one
     */
    public record Round(Command.@Nullable Commit write, long againMillis, int cost) {}

    /** Plans the group that has this name, with its namespace, at this time of day. */
    public static Round plan(StateMachine state, String name, long nowMillis) {
        StoredGroup group = GroupReader.read(state, name);
        var votes = new Votes(group.replicas());
        KeyValue key = group.planKey();
        Plan stored = group.plan(nowMillis);
        if (stored == null && votes.isEmpty()) {
            return new Round(key == null ? null : group.write(null), Long.MAX_VALUE, LEAST_COST);
        }
        Plan plan = stored == null ? new Plan(votes.winner(0, false)) : stored;
        // If the clock has gone back, only a write lets the time of the plan continue.
        boolean mustWrite = stored == null || stored.writtenMillis == nowMillis && isAhead(group, nowMillis);
        Roster.forgetPast(plan, nowMillis);
        Bytes before = PlanCodec.encode(plan);
        Planning round = withCountInForce(new Planning(plan, group, nowMillis), votes);
        advance(round);
        int cost = costOf(round.plan);
        if (votes.isEmpty() && hasEnded(round)) {
            return new Round(group.write(null), Long.MAX_VALUE, cost);
        }
        if (!mustWrite && PlanCodec.encode(round.plan).equals(before)) {
            return new Round(null, round.againMillis(), cost);
        }
        round.plan.writtenMillis = nowMillis;
        return new Round(group.write(round.plan), round.againMillis(),
                cost + before.length() / BYTES_FOR_COST);
    }

    /** Each shard with trouble or without an owner looks at all replicas. */
    private static int costOf(Plan plan) {
        long busy = plan.shards.stream().filter(shard -> shard.hasTrouble() || shard.owner == null).count();
        return LEAST_COST + plan.shards.size() + (int) (plan.replicas.size() * (4 + busy / 64));
    }

    private static boolean isAhead(StoredGroup group, long nowMillis) {
        Plan unmoved = group.plan(Long.MAX_VALUE);
        return unmoved != null && unmoved.writtenMillis > nowMillis;
    }

    private static Planning withCountInForce(Planning round, Votes votes) {
        Plan plan = round.plan;
        int count = plan.shards.size();
        int ready = votes.readyFor(count);
        plan.voteLostMillis = ready < plan.votes ? round.nowMillis : plan.voteLostMillis;
        plan.voteLostMillis = ready > plan.votes ? 0 : plan.voteLostMillis;
        plan.votes = ready;
        boolean hasAbsentVote = votes.hasOtherThan(count)
                && !round.hasPassed(plan.voteLostMillis + Timing.millis(Timing.VOTE_NANOS));
        int winner = votes.winner(count, hasAbsentVote);
        if (winner == count) {
            return round;
        }
        var next = new Plan(winner);
        next.votes = votes.readyFor(winner);
        keepPauses(plan.shards, next.shards);
        return new Planning(next, round.group, round.nowMillis);
    }

    /**
     * Pauses each new shard that can get a key of a paused one. A shard is the remainder of a hash, so two
     * shards have common keys if they are equal modulo the greatest common divisor of both counts.
     */
    private static void keepPauses(List<ShardRow> before, List<ShardRow> after) {
        int divisor = commonDivisor(before.size(), after.size());
        var paused = new BitSet();
        before.stream().filter(shard -> shard.isPaused).forEach(shard -> paused.set(shard.number % divisor));
        after.forEach(shard -> shard.isPaused = paused.get(shard.number % divisor));
    }

    private static int commonDivisor(int a, int b) {
        return b == 0 ? a : commonDivisor(b, a % b);
    }

    private static void advance(Planning round) {
        var outcomes = new Outcomes(round);
        new Roster(round, outcomes).follow();
        outcomes.follow();
        new Placement(round).place();
        new Probes(round).choose();
        new Trials(round).begin();
        new Starts(round).assign();
    }

    /** A group without replicas keeps its plan while a shard is paused or reserved, and after a death. */
    private static boolean hasEnded(Planning round) {
        Plan plan = round.plan;
        if (plan.abandonedMillis != 0
                && round.hasPassed(plan.abandonedMillis + Timing.millis(Timing.MEMORY_NANOS))) {
            plan.abandonedMillis = 0;
        }
        return plan.abandonedMillis == 0
                && plan.shards.stream().noneMatch(shard -> shard.isPaused || shard.isReserved());
    }
}
