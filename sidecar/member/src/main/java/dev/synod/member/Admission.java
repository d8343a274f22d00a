package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Payload;
import dev.synod.state.Growth;
import dev.synod.state.JobStep;
import dev.synod.state.Limits;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import dev.synod.state.StoredReplies;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which commands a leader proposes, so that the state never outgrows the memory of the members. The
 * state machine has a limit of its own, which counts bytes of data and is the same on all members. This check
 * comes before it: it looks at each command that is about to be proposed, and counts the memory that the
 * state takes, including commands that are proposed and not yet applied.
 *
 * <ol>
 *   <li>A command that adds nothing to the state always passes. So does a request that was carried out or
 *   proposed before: a refusal would wrongly tell the client that it had no effect.
 *   <li>The last eighth is reserved for sessions, locks and elections, so that an application can still lock
 *   when values have filled the rest.
 *   <li>Once three quarters of a limit are used, a namespace that already has an equal share or more cannot
 *   grow. A lone namespace may use all the space. For values, that begins at 66 % of the state, so the
 *   alert {@code SynodStateNearlyFull} must fire below that. Some history does not count.
 *   <li>A job that exists may use half of the reserve, because a run needs hardly any lasting space. A run
 *   starts, and a queue grows, only while its namespace is within the share for locks.
 *   <li>The end of a run needs no share, and may use the whole reserve. If it had the same limits as the
 *   start, a run could start just below them, fail to store its outcome, and be repeated.
 *   <li>Each separate team has a {@linkplain TeamShares guaranteed share}, in which its nodes count as
 *   values. The values of all others leave that space free. It stops no job that exists, and no locks or
 *   sessions of a namespace that has few, because the values may be older than the teams.
 *   <li>Sessions and stored replies have no namespace. Once three quarters of the state are used, those of a
 *   Kubernetes namespace may only take a small part. Against the first rule, that also stops a session that
 *   does not acknowledge the replies to its deletions.
 * </ol>
 */
final class Admission {
    /** One part of this many is reserved for sessions, locks and elections. */
    private static final int RESERVE_PART = 8;

    /** Namespaces are limited to equal shares only while the last part of this many is being filled. */
    private static final int SHARED_PART = 4;

    /** Locks are shared among at most this many namespaces, because abandoned ones would leave no share. */
    private static final int LOCK_SHARES_MAX = 16;

    /** Teams that store nothing raise the number of shares to at most this. */
    private static final int IDLE_SHARES_MAX = 16;

    /** More than the largest record of a job needs. */
    private static final int JOB_COMMAND_BYTES_MAX = 16 << 10;

    /** More memory than a lock or a session needs. */
    private static final int SMALL_BYTES = 4 << 10;

    /** The sessions of a team, its stored replies and its locks may each take one part of this many. */
    private static final int TEAM_PART = 32;

    /** More memory than the replies take that a client has had no time to acknowledge. */
    private static final int UNACKNOWLEDGED_BYTES = 1 << 10;

    /** A command that was admitted, with the bytes that it adds to the state. */
    private record Admitted(Growth growth, int bytes) {}

    private final MemberContext context;
    private final TreeMap<Long, Admitted> underWay = new TreeMap<>();
    private final List<Admitted> next = new ArrayList<>();
    private Ballot ballot = Ballot.BOTTOM;
    private long memoryUnderWay;
    private long bytesUnderWay;

    Admission(MemberContext context) {
        this.context = context;
    }

    /** Starts a new list of commands, which will be proposed together or not at all. */
    void begin() {
        Ballot now = context.replica.leadershipBallot();
        if (!now.equals(ballot)) {
            ballot = now;
            inherit();
        }
        for (Admitted admitted : next) {
            count(admitted, -1);
        }
        next.clear();
    }

    /** A new leader also counts the commands of earlier leaders that it has not applied yet. */
    private void inherit() {
        underWay.values().forEach(admitted -> count(admitted, -1));
        underWay.clear();
        long from = Math.max(context.state().appliedIndex(), context.replica.base()) + 1;
        for (long index = from; index <= context.replica.last(); index++) {
            if (context.replica.entry(index).payload() instanceof Payload.Command command) {
                underWay.put(index, admitted(context.state().growthOf(command.body()), command.body()));
            }
        }
    }

    private Admitted admitted(Growth growth, Bytes command) {
        var admitted = new Admitted(growth, growth.memoryBytes() == 0 ? 0 : command.length());
        count(admitted, 1);
        return admitted;
    }

    private void count(Admitted admitted, int sign) {
        memoryUnderWay += sign * admitted.growth.memoryBytes();
        bytesUnderWay += (long) sign * admitted.bytes;
        context.shares.countUnderWay(admitted.growth, sign);
    }

    /** Why {@code command} does not fit into the state; null if it was added to the list. */
    Reply.@Nullable Refused refusalOf(Bytes command) {
        Growth growth = context.state().growthOf(command);
        // Only the stored reply to a read is much larger than its command.
        context.work.read(growth.memoryBytes() - 2L * command.length() - SMALL_BYTES);
        String reason = reasonAgainstTeam(growth);
        if (reason == null && growth.grows()) {
            reason = reasonAgainstGrowth(growth, command);
        }
        if (reason == null || isRepeat(growth)) {
            next.add(admitted(growth, command));
            return null;
        }
        return new Reply.Refused(Refusal.STATE_QUOTA, reason, context.state().bytesMax());
    }

    /** The commands of the list were proposed; the first has index {@code first}. */
    void proposed(long first) {
        long index = first;
        for (Admitted admitted : next) {
            underWay.put(index++, admitted);
        }
        next.clear();
    }

    /** The entry at {@code index} is part of the state, by itself or by a snapshot. */
    void applied(long index) {
        while (!underWay.isEmpty() && underWay.firstKey() <= index) {
            count(underWay.pollFirstEntry().getValue(), -1);
        }
    }

    private boolean isRepeat(Growth growth) {
        return growth.request().isRemembered()
                && (isAmong(next, growth) || isAmong(underWay.values(), growth));
    }

    private static boolean isAmong(Iterable<Admitted> admitted, Growth growth) {
        for (Admitted other : admitted) {
            Request request = other.growth.request();
            if (request.session() == growth.request().session() && request.id() == growth.request().id()) {
                return true;
            }
        }
        return false;
    }

    private @Nullable String reasonAgainstGrowth(Growth growth, Bytes command) {
        String full = reasonAgainst(growth, command.length());
        if (full != null) {
            return fitsAsJob(growth, command) || fitsIntoGuaranteedShare(growth, command) ? null : full;
        }
        String kept = reasonOfOtherTeams(growth, command.length());
        boolean passes = kept == null || jobStepOf(command) != JobStep.NONE
                || fitsIntoGuaranteedShare(growth, command);
        return passes ? null : kept;
    }

    private JobStep jobStepOf(Bytes command) {
        return command.length() > JOB_COMMAND_BYTES_MAX ? JobStep.NONE : context.state().jobStepOf(command);
    }

    /** Locks and sessions of others may have taken a part of that share, so it can reach into the reserve. */
    private boolean fitsIntoGuaranteedShare(Growth growth, Bytes command) {
        return context.shares.covers(growth) && isBelow(Admission::forJobs, command.length(),
                growth.memoryBytes());
    }

    /** Whether the state stays within a part of both its limits if it grows by this data and memory. */
    private boolean isBelow(LongUnaryOperator part, long bytes, long memoryBytes) {
        StateMachine state = context.state();
        return state.bytes() + bytesUnderWay + bytes <= part.applyAsLong(state.bytesMax())
                && state.memoryBytes() + memoryUnderWay + memoryBytes
                        <= part.applyAsLong(Limits.memoryMax(state.bytesMax()));
    }

    /** Whether the state would exceed a part of its limits if the other teams used their shares too. */
    private boolean endangersTeams(LongUnaryOperator part, Growth growth, int commandBytes) {
        LongPredicate fits = kept -> isBelow(part, commandBytes + TeamShares.dataIn(kept),
                growth.memoryBytes() + kept);
        TeamShares shares = context.shares;
        // The first test saves a look at each team while the state is far from full.
        return shares.count() > 0 && !fits.test(shares.count() * shares.share())
                && !fits.test(shares.keptFrom(growth.namespaces()));
    }

    private boolean fitsAsJob(Growth growth, Bytes command) {
        StateMachine state = context.state();
        long memory = state.memoryBytes() + memoryUnderWay + growth.memoryBytes();
        long bytes = state.bytes() + bytesUnderWay + command.length();
        long memoryMax = Limits.memoryMax(state.bytesMax());
        double used =
                Math.max((double) bytes / forJobs(state.bytesMax()), (double) memory / forJobs(memoryMax));
        return switch (jobStepOf(command)) {
            case NONE -> false;
            case END -> bytes <= state.bytesMax() && memory <= memoryMax;
            case FIRST_CLAIM -> used <= 1;
            case OTHER -> used <= 1
                    && reasonAgainstShares(growth, (long) (memory / used), LOCK_SHARES_MAX) == null;
        };
    }

    private static long forJobs(long whole) {
        return whole - whole / RESERVE_PART / 2;
    }

    private @Nullable String reasonAgainst(Growth growth, int commandBytes) {
        StateMachine state = context.state();
        boolean isOfStore = growth.kind() == Growth.Kind.CHECKED_BY_STORE;
        if (isOfStore && (growth.namespaces().isEmpty() || context.shares.count() == 0)) {
            return reasonAgainstStore(state);
        }
        long bytesMax = limitFor(growth, state.bytesMax());
        long bytes = state.bytes() + bytesUnderWay + (isOfStore ? state.overheadBytes() : 0);
        if (bytes + commandBytes > bytesMax) {
            return """
                    the state has %s bytes of data, and %s are allowed for %s; delete values, release locks, \
                    or raise the size of the state""".formatted(bytes, bytesMax, kindOf(growth));
        }
        long memoryMax = limitFor(growth, Limits.memoryMax(state.bytesMax()));
        long memory = state.memoryBytes() + memoryUnderWay;
        if (memory + growth.memoryBytes() > memoryMax) {
            return """
                    the state takes %s bytes of memory, and %s are allowed for %s; store fewer and larger \
                    values, delete some, or raise the size of the state"""
                    .formatted(memory, memoryMax, kindOf(growth));
        }
        // The memory that the state will take when it reaches the nearer of its two limits.
        double used = Math.max((double) bytes / bytesMax, (double) memory / memoryMax);
        boolean nearlyFull = isNearlyFull(bytes, state.historyBytes(), bytesMax)
                || isNearlyFull(memory, state.historyMemoryBytes(), memoryMax);
        int sharesMax = growth.kind() == Growth.Kind.KEEPS_ALIVE ? LOCK_SHARES_MAX : Integer.MAX_VALUE;
        return nearlyFull ? reasonAgainstShares(growth, (long) (memory / used), sharesMax) : null;
    }

    /** Why a command must leave the free space to the guaranteed shares of others. */
    private @Nullable String reasonOfOtherTeams(Growth growth, int commandBytes) {
        StateMachine state = context.state();
        long memoryMax = Limits.memoryMax(state.bytesMax());
        if (growth.kind() == Growth.Kind.KEEPS_ALIVE) {
            for (String namespace : growth.namespaces()) {
                if (state.claimMemoryBytesOf(namespace) > memoryMax / TEAM_PART
                        && isCrowded(Admission::forJobs, growth, commandBytes)) {
                    return keptForTeams(growth);
                }
            }
            return null;
        }
        if (growth.kind() == Growth.Kind.CHECKED_BY_STORE && growth.namespaces().isEmpty()) {
            // A little data passes as locks do, because the clients of a store keep their locks in it.
            return state.storeMemoryBytesOf("") > memoryMax / TEAM_PART
                    && endangersTeams(Admission::forValues, growth, commandBytes)
                            ? keptForTeams("outside /teams")
                            : null;
        }
        if (growth.namespaces().isEmpty() || !isCrowded(Admission::forValues, growth, commandBytes)) {
            return null;
        }
        return endangersTeams(Admission::forValues, growth, commandBytes)
                ? keptForTeams(growth)
                : reasonAgainstShares(growth, forValues(memoryMax), Integer.MAX_VALUE);
    }

    private String keptForTeams(Growth growth) {
        return keptForTeams("in namespace \"%s\"".formatted(growth.namespaces().getFirst()));
    }

    private String keptForTeams(String place) {
        return """
                the rest of the state is kept for other teams, of which each can use %s bytes of memory; \
                free space %s, or raise the size of the state""".formatted(context.shares.share(), place);
    }

    /** With many teams, guaranteed shares are small. So the last free eighth is for those who have little. */
    private boolean isCrowded(LongUnaryOperator part, Growth growth, int commandBytes) {
        return endangersTeams(whole -> part.applyAsLong(whole) / 8 * 7, growth, commandBytes);
    }

    private @Nullable String reasonAgainstTeam(Growth growth) {
        StateMachine state = context.state();
        long memoryMax = Limits.memoryMax(state.bytesMax());
        if (!isNearlyFull(state.bytes() + bytesUnderWay, state.historyBytes(), state.bytesMax())
                && !isNearlyFull(state.memoryBytes() + memoryUnderWay, state.historyMemoryBytes(),
                        memoryMax)
                && !isCrowded(Admission::forJobs, growth, 0)) {
            return null;
        }
        long share = memoryMax / TEAM_PART;
        long sessions = state.sessionMemoryBytesOf(growth.newSessionOf());
        if (sessions > share) {
            return """
                    the state is nearly full, and the sessions of the Kubernetes namespace %s take %s bytes \
                    of memory; allowed: %s; close sessions, or raise the size of the state"""
                    .formatted(growth.newSessionOf(), sessions, share);
        }
        StoredReplies replies =
                growth.request().isRemembered() ? state.repliesBeyond(share, growth.request()) : null;
        if (replies == null
                || replies.sessionBytes() <= UNACKNOWLEDGED_BYTES && growth.memoryBytes() <= SMALL_BYTES) {
            return null;
        }
        return """
                the state is nearly full, and the stored replies of the Kubernetes namespace %s take %s \
                bytes of memory; allowed: %s; send acked_below, or close sessions"""
                .formatted(replies.team(), replies.teamBytes(), share);
    }

    /**
     * {@link HistoryKeeper} keeps some history for minutes, so that much must not cause refusals. More
     * history counts, so that a burst of writes leaves space for other namespaces.
     */
    private static boolean isNearlyFull(long all, long history, long max) {
        long shared = max / SHARED_PART;
        return all - Math.min(history, shared / HistoryKeeper.SPACE_PART) >= max - shared;
    }

    /** The store checks the bytes of the state, but values may have used up the memory. */
    private static @Nullable String reasonAgainstStore(StateMachine state) {
        long memoryMax = Limits.memoryMax(state.bytesMax());
        if (state.memoryBytes() < memoryMax) {
            return null;
        }
        return """
                the state takes %s bytes of memory, and %s are allowed; delete nodes or values, or raise the \
                size of the state""".formatted(state.memoryBytes(), memoryMax);
    }

    private @Nullable String reasonAgainstShares(Growth growth, long max, int sharesMax) {
        for (String namespace : growth.namespaces()) {
            String reason = reasonAgainstShare(namespace, growth, max, sharesMax);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    private @Nullable String reasonAgainstShare(String namespace, Growth growth, long max, int sharesMax) {
        StateMachine state = context.state();
        long own = state.memoryBytesOf(namespace);
        int namespaces = state.namespaces() + (own == 0 ? 1 : 0);
        if (context.shares.count() > 0) {
            own += state.storeMemoryBytesOf(namespace);
            // One more stands for all other clients, and for the next team. Hundreds of teams that store
            // nothing must not make the share tiny.
            namespaces = Math.max(namespaces, Math.min(context.shares.count() + 1, IDLE_SHARES_MAX));
        }
        long share = max / Math.min(namespaces, sharesMax);
        if (namespaces == 1 || own + growth.memoryBytes() <= share) {
            return null;
        }
        return """
                the state is nearly full, and namespace "%s" takes %s bytes of memory; each of %s namespaces \
                may have %s; delete values or unused jobs in any namespace, or raise the size of the state"""
                .formatted(namespace, own, namespaces, share);
    }

    private static long limitFor(Growth growth, long whole) {
        return growth.kind() == Growth.Kind.KEEPS_ALIVE ? whole : forValues(whole);
    }

    /** The part of {@code whole} that values may use. */
    static long forValues(long whole) {
        return whole - whole / RESERVE_PART;
    }

    private static String kindOf(Growth growth) {
        return growth.kind() == Growth.Kind.KEEPS_ALIVE ? "sessions, locks and elections" : "values";
    }
}
