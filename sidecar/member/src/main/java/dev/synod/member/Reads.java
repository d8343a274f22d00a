package dev.synod.member;

import dev.synod.paxos.Effects;
import dev.synod.paxos.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads that wait until the state may be read. All reads of one step share one ReadIndex of the protocol. A
 * failed attempt is repeated under a new number (etcd#20418) until its time runs out.
 */
final class Reads extends Part {
    /**
     * Exactly one of its actions runs, once.
     *
     * @param readable the state may be read now, and until the next step
     * @param failed the read could not be served in time
     */
    record Reader(Runnable readable, Consumer<Failure> failed) {}

    private static final class Read {
        final Reader reader;
        final boolean repeated;
        long index = -1;
        long revision;
        long id = -1;
        boolean done;
        Deadlines.@Nullable Key deadline;

        Read(Reader reader, boolean repeated) {
            this.reader = reader;
            this.repeated = repeated;
        }
    }

    private final MemberContext context;
    private final ArrayDeque<Read> fresh = new ArrayDeque<>();
    private final TreeMap<Long, List<Read>> asked = new TreeMap<>();
    private final ArrayDeque<Read> granted = new ArrayDeque<>();
    private final ArrayDeque<Read> atLeast = new ArrayDeque<>();
    /** The reads of clients in {@link #atLeast}, by id. Their revision may never come. */
    private final TreeMap<Long, Read> cancellable = new TreeMap<>();
    private final Deadlines<Read> deadlines = new Deadlines<>();
    private final ArrayDeque<Effects.ReadOutcome> outcomes = new ArrayDeque<>();
    private int waiting;
    private long lastId;
    private long askFromNanos = Long.MIN_VALUE;

    Reads(MemberContext context) {
        this.context = context;
    }

    /** Notifies the client when it may read. */
    void answer(MemberEvent.Read event) {
        var reader = new Reader(() -> context.out().answer(event.id(), new Answer.MayRead()),
                reason -> context.out().answer(event.id(), new Answer.Failed(reason, false)));
        switch (event.consistency()) {
            case Consistency.Linearizable c -> linearizable(event.timeoutNanos(), reader);
            case Consistency.AtLeast c -> {
                Read read = new Read(reader, true);
                read.revision = c.revision();
                read.id = event.id();
                enter(read, event.timeoutNanos(), atLeast);
                if (!read.done) {
                    cancellable.put(read.id, read);
                }
            }
            case Consistency.Stale c -> atLeast(0, event.timeoutNanos(), reader);
        }
    }

    /** Frees the place of a read that waits for a revision. Other reads end soon by themselves. */
    void cancel(long id) {
        Read read = cancellable.get(id);
        if (read != null) {
            finish(read);
        }
    }

    /** Starts a read that sees everything that was acknowledged before now. */
    void linearizable(long timeoutNanos, Reader reader) {
        enter(new Read(reader, true), timeoutNanos, fresh);
    }

    /** Asks once for a confirmation that this leader still leads after now. */
    void confirmation(Reader reader) {
        fresh.add(new Read(reader, false));
        waiting++;
    }

    /** Starts a read that sees at least {@code revision}. */
    void atLeast(long revision, long timeoutNanos, Reader reader) {
        Read read = new Read(reader, true);
        read.revision = revision;
        enter(read, timeoutNanos, atLeast);
    }

    private void enter(Read read, long timeoutNanos, ArrayDeque<Read> queue) {
        boolean useless = context.fault() != null || queue == fresh && !context.belongs();
        if (useless || waiting >= context.options.waitingMax()) {
            read.done = true;
            read.reader.failed.accept(useless ? Failure.UNAVAILABLE : Failure.BUSY);
            return;
        }
        long deadline = Deadlines.after(context.nowNanos(), timeoutNanos);
        if (deadline != Long.MAX_VALUE) {
            read.deadline = deadlines.add(deadline, read);
        }
        queue.add(read);
        waiting++;
    }

    int waiting() {
        return waiting;
    }

    @Override
    public long nextDeadlineNanos() {
        long next = deadlines.nextNanos();
        return fresh.isEmpty() ? next : Math.min(next, Math.max(askFromNanos, context.nowNanos()));
    }

    @Override
    public void tick() {
        for (Read late = deadlines.takeDue(context.nowNanos()); late != null;
                late = deadlines.takeDue(context.nowNanos())) {
            late.deadline = null;
            fail(late, Failure.NO_LEADER);
        }
    }

    /** Requests one index from the protocol for all new reads. */
    void flush() {
        if (fresh.isEmpty()) {
            return;
        }
        fresh.removeIf(read -> read.done);
        if (fresh.isEmpty() || context.nowNanos() < askFromNanos) {
            return;
        }
        lastId++;
        asked.put(lastId, new ArrayList<>(fresh));
        fresh.clear();
        context.paxos(new Event.Read(lastId));
    }

    /** Stores the protocol's answer for a number; {@link #serve} acts on it. */
    void noteOutcome(Effects.ReadOutcome outcome) {
        outcomes.add(outcome);
    }

    /** Serves the reads whose state is available. */
    void serve() {
        while (!outcomes.isEmpty()) {
            settle(outcomes.removeFirst());
        }
        release(granted);
        release(atLeast);
    }

    private void settle(Effects.ReadOutcome outcome) {
        List<Read> reads = asked.remove(outcome.id());
        if (reads == null) {
            return;
        }
        for (Read read : reads) {
            if (read.done) {
                continue;
            }
            if (outcome.index() >= 0) {
                read.index = outcome.index();
                granted.add(read);
            } else if (read.repeated) {
                askFromNanos = context.nowNanos() + context.timers.refusedRetryNanos();
                fresh.add(read);
            } else {
                fail(read, Failure.NO_LEADER);
            }
        }
    }

    private void release(ArrayDeque<Read> reads) {
        if (reads.isEmpty()) {
            return;
        }
        List<Read> now = new ArrayList<>();
        for (Iterator<Read> i = reads.iterator(); i.hasNext();) {
            Read read = i.next();
            boolean seen = read.index <= context.state().appliedIndex()
                    && read.revision <= context.state().revision();
            if (read.done || seen) {
                i.remove();
                now.add(read);
            }
        }
        for (Read read : now) {
            if (!read.done) {
                finish(read);
                read.reader.readable.run();
            }
        }
    }

    @Override
    public void failAll() {
        List<Read> all = new ArrayList<>(fresh);
        asked.values().forEach(all::addAll);
        all.addAll(granted);
        all.addAll(atLeast);
        fresh.clear();
        asked.clear();
        granted.clear();
        atLeast.clear();
        all.forEach(read -> fail(read, Failure.UNAVAILABLE));
    }

    private void fail(Read read, Failure reason) {
        if (!read.done) {
            finish(read);
            read.reader.failed.accept(reason);
        }
    }

    private void finish(Read read) {
        read.done = true;
        waiting--;
        cancellable.remove(read.id);
        if (read.deadline != null) {
            deadlines.remove(read.deadline);
        }
    }
}
