package dev.synod.state;

import dev.synod.bytes.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * All locks with their holders and queues. A command that frees a lock also grants it to the next claimant.
 */
final class Locks {
    private final Ledger ledger;
    private final TreeMap<String, Lock> locks = new TreeMap<>();
    private final SessionIndex claims = new SessionIndex();

    Locks(Ledger ledger) {
        this.ledger = ledger;
    }

    Reply acquire(Command.AcquireLock command) {
        var claimant = new Claimant(command.request().session(), command.owner());
        var claim = new Claim(claimant, command.mode(), command.holdersMax());
        Lock lock = findOrNew(command.name());
        if (!lock.isOfKindOf(claim, ledger.level())) {
            return new Reply.Refused(Refusal.LOCK_KIND_MISMATCH,
                    """
                            lock %s is in use as another kind; while it is, ask for the same, mutex or \
                            semaphore, and as many permits"""
                            .formatted(lock.name()));
        }
        Claim before = lock.claimOf(claimant);
        if (before != null) {
            return again(lock, before, command);
        }
        if (lock.admits(claim)) {
            return new Reply.Granted(grant(lock, claim));
        }
        if (!command.queue()) {
            return new Reply.Busy(lock.someHolders(), lock.line().size() + 1);
        }
        var waiter = new Waiter(claim, ledger.index());
        join(lock, waiter);
        ledger.report(new StateEvent.LockQueued(lock.name(), waiter));
        return new Reply.Queued(lock.line().size());
    }

    /** The reply to a claimant that repeats its claim, which changes nothing. */
    private static Reply again(Lock lock, Claim before, Command.AcquireLock command) {
        if (before.mode() != command.mode()) {
            return new Reply.Refused(Refusal.LOCK_MODE_MISMATCH, before.claimant() + " claims lock "
                    + lock.name() + " " + before.mode() + " already; release it, or take another owner, for "
                    + command.mode());
        }
        if (before.holdersMax() != command.holdersMax()) { // its grant does not keep to the other number
            return new Reply.Refused(Refusal.LOCK_MODE_MISMATCH, """
                    %s already claims lock %s with %s permits; to ask with %s, release it or use another \
                    owner""".formatted(before.claimant(), lock.name(), before.holdersMax(),
                    command.holdersMax()));
        }
        Holder holder = lock.holders().get(before.claimant());
        if (holder != null) {
            return new Reply.Granted(holder.token());
        }
        int position = lock.line().positionOf(before.claimant());
        return command.queue() ? new Reply.Queued(position) : new Reply.Busy(lock.someHolders(), position);
    }

    Reply cancel(Command.CancelLock command) {
        return cancel(command.name(), new Claimant(command.request().session(), command.owner()));
    }

    /** Withdraws the claim of a client that no longer waits. */
    Reply withdraw(Command.WithdrawLock command) {
        var claimant = new Claimant(command.session(), command.owner());
        if (command.token() == 0) {
            return cancel(command.name(), claimant);
        }
        Lock lock = locks.get(command.name());
        Holder holder = lock == null ? null : lock.holders().get(claimant);
        if (lock == null || holder == null || holder.token() != command.token()) {
            return new Reply.Done(false);
        }
        leave(lock, claimant, Cause.CANCELLED, "");
        settle(lock);
        return new Reply.Done(true);
    }

    private Reply cancel(String name, Claimant claimant) {
        Lock lock = locks.get(name);
        if (lock == null || lock.claimOf(claimant) == null) {
            return new Reply.Done(false);
        }
        Holder holder = lock.holders().get(claimant);
        if (holder != null) {
            return new Reply.Granted(holder.token());
        }
        leave(lock, claimant, Cause.CANCELLED, "");
        settle(lock);
        return new Reply.Done(true);
    }

    Reply release(Command.ReleaseLock command) {
        var claimant = new Claimant(command.request().session(), command.owner());
        Lock lock = locks.get(command.name());
        Holder holder = lock == null ? null : lock.holders().get(claimant);
        if (lock == null || holder == null) {
            return new Reply.Refused(Refusal.LOCK_NOT_HELD,
                    "lock " + command.name() + " is not held by " + claimant);
        }
        if (command.token() != 0 && command.token() != holder.token()) {
            return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, claimant + " holds lock " + lock.name()
                    + " by token " + holder.token() + ", not " + command.token(), holder.token());
        }
        leave(lock, claimant, Cause.RELEASED, "");
        settle(lock);
        return new Reply.Done(true);
    }

    Reply breakUp(Command.BreakLock command) {
        Lock lock = locks.get(command.name());
        if (lock == null || lock.holders().isEmpty()) {
            return new Reply.Refused(Refusal.LOCK_NOT_HELD,
                    "lock " + command.name() + " is held by nobody; there is nothing to break");
        }
        if (command.token() == 0) {
            for (Claimant claimant : List.copyOf(lock.holders().keySet())) {
                leave(lock, claimant, Cause.BROKEN, command.reason());
            }
        } else {
            Holder holder = lock.holderOf(command.token());
            if (holder == null) {
                return new Reply.Refused(Refusal.FENCING_TOKEN_STALE, "nobody holds lock " + lock.name()
                        + " by token " + command.token(), lock.newestToken());
            }
            leave(lock, holder.claimant(), Cause.BROKEN, command.reason());
        }
        settle(lock);
        return new Reply.Done(true);
    }

    /** Removes all claims of a session that ended, and grants the locks that this frees. */
    void end(long session, Cause cause) {
        for (String name : claims.namesOf(session)) {
            Lock lock = existing(name);
            for (String owner : claims.ownersOf(session, name)) {
                leave(lock, new Claimant(session, owner), cause, "");
            }
            settle(lock);
        }
    }

    /** Adds the claims of a session with wanted names, until the list has {@code limit} items. */
    void addHoldings(long session, Predicate<String> wanted, int limit, List<Holding> found) {
        for (SessionIndex.Belonging claim : claims.of(session)) {
            if (found.size() < limit && wanted.test(claim.name())) {
                found.add(new Holding(Holding.Kind.LOCK, claim.name(), claim.owner(),
                        tokenOf(claim.name(), new Claimant(session, claim.owner()))));
            }
        }
    }

    /** The commands that end all claims of a session, except the grants with the kept tokens. */
    List<Command> trimming(long session, Set<Long> keptTokens) {
        Request request = Request.unremembered(session);
        List<Command> commands = new ArrayList<>();
        for (SessionIndex.Belonging claim : claims.of(session)) {
            long token = tokenOf(claim.name(), new Claimant(session, claim.owner()));
            if (token == 0) {
                commands.add(new Command.CancelLock(request, claim.name(), claim.owner()));
            } else if (!keptTokens.contains(token)) {
                commands.add(new Command.ReleaseLock(request, claim.name(), claim.owner(), token));
            }
        }
        return commands;
    }

    /**
     * Grants the lock to waiting claimants in order, as far as possible. Removes a lock that is no longer
     * used.
     */
    private void settle(Lock lock) {
        for (Waiter next = lock.next(); next != null; next = lock.next()) {
            lock.line().leave(next.claimant());
            ledger.remove(new Element.OfWaiter(lock.name(), next));
            grant(lock, next.claim());
        }
        if (lock.isUnused()) {
            locks.remove(lock.name());
        }
    }

    private long grant(Lock lock, Claim claim) {
        var holder = new Holder(claim, ledger.advance());
        hold(lock, holder);
        ledger.report(new StateEvent.LockGranted(lock.name(), holder));
        return holder.token();
    }

    private void hold(Lock lock, Holder holder) {
        locks.put(lock.name(), lock);
        lock.add(holder);
        claims.add(holder.claimant().session(), lock.name(), holder.claimant().owner());
        ledger.add(new Element.OfHolder(lock.name(), holder));
    }

    private void join(Lock lock, Waiter waiter) {
        locks.put(lock.name(), lock);
        lock.line().join(waiter.claimant(), waiter.ticket(), waiter);
        claims.add(waiter.claimant().session(), lock.name(), waiter.claimant().owner());
        ledger.add(new Element.OfWaiter(lock.name(), waiter));
    }

    private void leave(Lock lock, Claimant claimant, Cause cause, String reason) {
        Holder holder = lock.remove(claimant);
        Waiter waiter = lock.line().leave(claimant);
        if (holder != null) {
            ledger.remove(new Element.OfHolder(lock.name(), holder));
        }
        if (waiter != null) {
            ledger.remove(new Element.OfWaiter(lock.name(), waiter));
        }
        claims.remove(claimant.session(), lock.name(), claimant.owner());
        long token = holder == null ? 0 : holder.token();
        ledger.report(new StateEvent.LockLeft(lock.name(), claimant, token, cause, reason));
    }

    /** Whether the claimant holds or waits for the lock. */
    boolean knows(String name, Claimant claimant) {
        Lock lock = locks.get(name);
        return lock != null && lock.claimOf(claimant) != null;
    }

    /** The token of a claimant; 0 if it does not hold the lock. */
    long tokenOf(String name, Claimant claimant) {
        Lock lock = locks.get(name);
        Holder holder = lock == null ? null : lock.holders().get(claimant);
        return holder == null ? 0 : holder.token();
    }

    /** Whether the grant with this token is valid. */
    boolean isHeldBy(String name, long token) {
        Lock lock = locks.get(name);
        return lock != null && lock.holderOf(token) != null;
    }

    /** The newest valid token; 0 if the lock has no holder. */
    long newestToken(String name) {
        Lock lock = locks.get(name);
        return lock == null ? 0 : lock.newestToken();
    }

    /** The number of permits in force; 0 if the lock is not in use as a semaphore. */
    int permits(String name) {
        Lock lock = locks.get(name);
        return lock != null && lock.isSemaphore() ? lock.holdersMax() : 0;
    }

    LockView view(String name) {
        Lock lock = locks.get(name);
        return lock == null ? new LockView(name, List.of(), List.of()) : lock.view();
    }

    /** All locks in use, by name. */
    NavigableMap<String, Lock> byName() {
        return locks;
    }

    /** Returns the lock, or a new one, which is stored only when it has a claim. */
    private Lock findOrNew(String name) {
        Lock lock = locks.get(name);
        return lock == null ? new Lock(name) : lock;
    }

    private Lock existing(String name) {
        Lock lock = locks.get(name);
        if (lock == null) {
            throw new IllegalStateException("a session claims lock " + name + ", which does not exist");
        }
        return lock;
    }

    void restore(Element.OfHolder element) {
        Lock lock = findOrNew(element.name());
        Claim claim = element.holder().claim();
        check(lock.isOfKindOf(claim, ledger.level()) && lock.hasSpaceFor(claim));
        check(element.holder().token() <= ledger.revision());
        hold(lock, element.holder());
    }

    void restore(Element.OfWaiter element) {
        Lock lock = findOrNew(element.name());
        Claim claim = element.waiter().claim();
        check(lock.isOfKindOf(claim, ledger.level()) && lock.claimOf(claim.claimant()) == null);
        check(element.waiter().ticket() <= ledger.index());
        join(lock, element.waiter());
    }

    /** Checks what can be checked only when all elements are restored. */
    void checkRestored(Sessions sessions) {
        check(claims.belongTo(sessions));
        for (Lock lock : locks.values()) {
            check(lock.next() == null);
        }
    }

    private static void check(boolean holds) {
        if (!holds) {
            throw new MalformedException("an impossible claim on a lock");
        }
    }

    void forEachHolder(Consumer<Element> sink) {
        for (Lock lock : locks.values()) {
            for (Holder holder : lock.holders().values()) {
                sink.accept(new Element.OfHolder(lock.name(), holder));
            }
        }
    }

    void forEachWaiter(Consumer<Element> sink) {
        for (Lock lock : locks.values()) {
            for (Waiter waiter : lock.line().waiting()) {
                sink.accept(new Element.OfWaiter(lock.name(), waiter));
            }
        }
    }
}
