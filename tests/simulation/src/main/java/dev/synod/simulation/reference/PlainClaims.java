package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.state.Candidate;
import dev.synod.state.Claim;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.ElectionView;
import dev.synod.state.Holder;
import dev.synod.state.Leader;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.LockView;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Waiter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks and elections. Each name has a list of claims in the order of arrival, which is processed from its
 * start after every change. An election is an exclusive lock whose holder proclaims a value.
 */
final class PlainClaims {
    private static final class Entry {
        final Claim claim;
        /** The index of the command that created it. */
        long ticket;
        /** The fencing token; 0 while it waits. */
        long token;
        Bytes value;

        Entry(Claim claim, long ticket, Bytes value) {
            this.claim = claim;
            this.ticket = ticket;
            this.value = value;
        }

        boolean holds() {
            return token != 0;
        }

        Claimant claimant() {
            return claim.claimant();
        }
    }

    private final LongSupplier nextToken;
    private final TreeMap<String, List<Entry>> claims = new TreeMap<>();

    /**
     * @param nextToken increases the revision and returns it
     */
    PlainClaims(LongSupplier nextToken) {
        this.nextToken = nextToken;
    }

    private List<Entry> of(String name) {
        return claims.getOrDefault(name, new ArrayList<>());
    }

    private static @Nullable Entry find(List<Entry> all, Claimant claimant) {
        for (Entry entry : all) {
            if (entry.claimant().equals(claimant)) {
                return entry;
            }
        }
        return null;
    }

    private static List<Entry> holders(List<Entry> all) {
        return all.stream().filter(Entry::holds).sorted(Comparator.comparing(Entry::claimant)).toList();
    }

    private static List<Entry> waiters(List<Entry> all) {
        return all.stream().filter(entry -> !entry.holds()).toList();
    }

    /** Grants waiting claims in order, as long as they are compatible with the holders. */
    private void settle(List<Entry> all) {
        for (Entry next : waiters(all)) {
            List<Entry> holders = holders(all);
            boolean fits = holders.isEmpty() || switch (next.claim.mode()) {
                case EXCLUSIVE -> false;
                case SHARED -> holders.stream().allMatch(holder -> holder.claim.mode() == LockMode.SHARED);
                case PERMIT -> holders.size() < next.claim.holdersMax()
                        && holders.stream().allMatch(holder -> holders.size() < holder.claim.holdersMax());
            };
            if (!fits) {
                return;
            }
            next.token = nextToken.getAsLong();
        }
    }

    /** Removes all claims of a session, and grants the claims that waited for them. */
    void end(long session) {
        claims.forEach((name, all) -> {
            if (all.removeIf(entry -> entry.claimant().session() == session)) {
                settle(all);
            }
        });
    }

    boolean isHeldBy(String name, long token) {
        return of(name).stream().anyMatch(entry -> entry.holds() && entry.token == token);
    }

    boolean knows(String name, Claimant claimant) {
        return find(of(name), claimant) != null;
    }

    /** The newest valid token; 0 if nobody holds it. */
    long newestToken(String name) {
        return of(name).stream().mapToLong(entry -> entry.token).max().orElse(0);
    }

    /** All names with claims. */
    List<String> names() {
        return claims.keySet().stream().filter(name -> !of(name).isEmpty()).toList();
    }

    // ---- locks --------------------------------------------------------------------------------------------

    Reply acquire(Command.AcquireLock c, long index, boolean permitsMayDiffer) {
        var claim = new Claim(new Claimant(c.request().session(), c.owner()), c.mode(), c.holdersMax());
        List<Entry> all = claims.computeIfAbsent(c.name(), name -> new ArrayList<>());
        boolean semaphore = c.mode() == LockMode.PERMIT;
        for (Entry other : all) {
            boolean sameKind = (other.claim.mode() == LockMode.PERMIT) == semaphore
                    && (!semaphore || permitsMayDiffer || other.claim.holdersMax() == c.holdersMax());
            if (!sameKind) {
                return refused(Refusal.LOCK_KIND_MISMATCH);
            }
        }
        Entry mine = find(all, claim.claimant());
        boolean isNew = mine == null;
        if (mine == null) {
            mine = new Entry(claim, index, Bytes.EMPTY);
            all.add(mine);
            settle(all);
        } else if (!mine.claim.equals(claim)) {
            return refused(Refusal.LOCK_MODE_MISMATCH);
        }
        if (mine.holds()) {
            return new Reply.Granted(mine.token);
        }
        int position = waiters(all).indexOf(mine) + 1;
        if (c.queue()) {
            return new Reply.Queued(position);
        }
        if (isNew) {
            all.remove(mine);
        }
        return new Reply.Busy(holders(all).stream().limit(Limits.HOLDERS_TOLD_MAX)
                .map(holder -> new Holder(holder.claim, holder.token)).toList(), position);
    }

    /** Removes a waiting claim. A granted claim remains, and the reply has its token. */
    Reply cancel(String name, Claimant claimant) {
        Entry mine = find(of(name), claimant);
        if (mine == null) {
            return new Reply.Done(false);
        }
        return mine.holds() ? new Reply.Granted(mine.token) : remove(name, mine);
    }

    /** Releases only the grant with that token. */
    Reply giveBack(String name, Claimant claimant, long token) {
        Entry mine = find(of(name), claimant);
        return mine == null || mine.token != token ? new Reply.Done(false) : remove(name, mine);
    }

    Reply release(Command.ReleaseLock c) {
        Entry mine = find(of(c.name()), new Claimant(c.request().session(), c.owner()));
        if (mine == null || !mine.holds()) {
            return refused(Refusal.LOCK_NOT_HELD);
        }
        return c.token() != 0 && c.token() != mine.token
                ? new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "", mine.token)
                : remove(c.name(), mine);
    }

    private Reply remove(String name, Entry entry) {
        List<Entry> all = of(name);
        all.remove(entry);
        settle(all);
        return new Reply.Done(true);
    }

    Reply breakUp(Command.BreakLock c) {
        List<Entry> all = of(c.name());
        if (holders(all).isEmpty()) {
            return refused(Refusal.LOCK_NOT_HELD);
        }
        if (!all.removeIf(entry -> entry.holds() && (c.token() == 0 || c.token() == entry.token))) {
            return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "", newestToken(c.name()));
        }
        settle(all);
        return new Reply.Done(true);
    }

    LockView lock(String name) {
        return new LockView(name,
                holders(of(name)).stream().map(entry -> new Holder(entry.claim, entry.token)).toList(),
                waiters(of(name)).stream().map(entry -> new Waiter(entry.claim, entry.ticket)).toList());
    }

    // ---- elections ----------------------------------------------------------------------------------------

    private @Nullable Entry leader(String name) {
        return of(name).stream().filter(Entry::holds).findFirst().orElse(null);
    }

    Reply campaign(Command.Campaign c, long index) {
        var claim = new Claim(new Claimant(c.request().session(), c.candidate()), LockMode.EXCLUSIVE, 1);
        List<Entry> all = claims.computeIfAbsent(c.name(), name -> new ArrayList<>());
        Entry mine = find(all, claim.claimant());
        if (mine == null) {
            mine = new Entry(claim, index, c.value());
            all.add(mine);
            settle(all);
        }
        return mine.holds()
                ? new Reply.Granted(mine.token)
                : new Reply.Queued(waiters(all).indexOf(mine) + 1);
    }

    Reply proclaim(Command.Proclaim c) {
        Entry leader = leader(c.name());
        if (leader == null || !leader.claimant().equals(new Claimant(c.request().session(), c.candidate()))) {
            return refused(Refusal.NOT_LEADER);
        }
        if (c.token() != 0 && c.token() != leader.token) {
            return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "", leader.token);
        }
        leader.value = c.value();
        return new Reply.Done(true);
    }

    Reply resign(Command.Resign c) {
        Entry mine = find(of(c.name()), new Claimant(c.request().session(), c.candidate()));
        return mine == null ? refused(Refusal.CANDIDATE_NOT_FOUND) : remove(c.name(), mine);
    }

    /**
     * Transfers to the candidate of that name that has waited the longest. The previous leader becomes the
     * last in the queue.
     */
    Reply transfer(Command.TransferLeadership c, long index) {
        Entry leader = leader(c.name());
        if (leader == null) {
            return refused(Refusal.CANDIDATE_NOT_FOUND);
        }
        if (c.token() != 0 && c.token() != leader.token) {
            return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "", leader.token);
        }
        if (leader.claimant().owner().equals(c.candidate())) {
            return new Reply.Granted(leader.token);
        }
        List<Entry> all = of(c.name());
        Entry next = waiters(all).stream().filter(entry -> entry.claimant().owner().equals(c.candidate()))
                .findFirst().orElse(null);
        if (next == null) {
            return refused(Refusal.CANDIDATE_NOT_FOUND);
        }
        next.token = nextToken.getAsLong();
        leader.token = 0;
        leader.ticket = index;
        all.remove(leader);
        all.add(leader);
        return new Reply.Granted(next.token);
    }

    ElectionView election(String name) {
        Entry leader = leader(name);
        return new ElectionView(name,
                leader == null ? null : new Leader(leader.claimant(), leader.token, leader.value),
                waiters(of(name)).stream()
                        .map(entry -> new Candidate(entry.claimant(), entry.ticket, entry.value)).toList());
    }

    private static Reply refused(Refusal reason) {
        return new Reply.Refused(reason, "", 0);
    }
}
