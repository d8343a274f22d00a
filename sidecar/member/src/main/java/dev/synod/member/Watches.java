package dev.synod.member;

import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Applied;
import dev.synod.state.GroupNames;
import dev.synod.state.Limits;
import dev.synod.state.Replay;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this member. A watch begins when a quorum has confirmed that this member has applied
 * everything that was acknowledged before. Then it reports the events of each applied command together.
 * Bookmarks name only revisions that a quorum confirmed. A watch that gets no confirmation for too long ends,
 * so that silence always means that nothing changed (etcd#8980).
 *
 * <p>A step reads no state and no history for a watch, because clients choose their sizes. The watch becomes
 * {@link WatchNotice.Due} instead, and is silent until the driver asks for its {@link #report}.
 */
final class Watches extends Part {
    /** What a watch must report before it gets further events. */
    private enum Debt {
        NONE,
        FIRST_STATE,
        STATE,
        /** The changes from {@link Watch#next} on. */
        HISTORY
    }

    /** The watches of one group. They become due together, so that they can share one view. */
    private static final class Audience {
        final TreeMap<Long, Watch> watches = new TreeMap<>();
        long showAtNanos = Long.MIN_VALUE;
        /** According to the name of a lock of a shard that has changed. */
        int shardCount;
        /** Not null if the group has changed since its watches became due. */
        Deadlines.@Nullable Key refresh;
    }

    private static final class Watch {
        final long id;
        final WatchTarget target;
        boolean started;
        Debt debt = Debt.NONE;
        long next;
        /** Null unless it watches a group. */
        @Nullable Audience audience;

        Watch(long id, WatchTarget target) {
            this.id = id;
            this.target = target;
        }

        /** Lowest revision to report; 0 for all. */
        long from() {
            return target instanceof WatchTarget.Values values ? values.from() : 0;
        }

        /** Reports the current state of a lock, an election or a group, and then its changes. */
        boolean isOfState() {
            return !(target instanceof WatchTarget.Values);
        }

        boolean isCurrent() {
            return started && debt == Debt.NONE && (audience == null || audience.refresh == null);
        }

        /** Omits the changes before {@link #from}. Usually there are none, and the list stays shared. */
        List<StateEvent> wanted(List<StateEvent> events) {
            int first = 0;
            while (first < events.size() && events.get(first) instanceof StateEvent.OfValue change
                    && change.revision() < from()) {
                first++;
            }
            return first == 0 ? events : events.subList(first, events.size());
        }
    }

    /** Maximum number of events that are replayed at once; a revision is never divided. */
    private static final int REPLAY_EVENTS = 256;

    /** A message with no more events is never postponed, because the history may be gone by then. */
    private static final int SMALL_EVENTS_MAX = 8;

    /** The limit that follows from this is above the number of keys that release 0.2 could hold. */
    private static final int STATE_BYTES_PER_EVENT = 320;

    /** More deletions of short keys would exceed the largest message that the Java client accepts. */
    private static final int EVENTS_LARGEST = 500_000;

    /**
     * Each watch of a group gets the whole group. So the time between two messages grows with the number of
     * these watches, by this much for each.
     */
    private static final long GROUP_SPACING_NANOS = 2_000_000;

    /**
     * The least time between two messages, for each shard. A view costs this member and each replica time for
     * all shards, and a move of many shards changes the group all the time. Without this, the views of a
     * large group take the processors from the releases and grants of its shards.
     */
    private static final long SHARD_SPACING_NANOS = 64_000;
    /** The spacing of the largest group. A name with a greater number of shards is a mistake. */
    private static final long SHARDS_SPACING_NANOS_MAX = 1_024 * SHARD_SPACING_NANOS;

    private final MemberContext context;
    private final Reads reads;
    private final TreeMap<Long, Watch> watches = new TreeMap<>();
    private final WatchIndex<Watch> started = new WatchIndex<>();
    private final TreeMap<String, Audience> audiences = new TreeMap<>();
    private final Deadlines<Audience> refreshes = new Deadlines<>();
    /** The events in the large messages of this step. Watches of the same keys share a message. */
    private long largeEvents;
    private List<StateEvent> lastLarge = List.of();
    private boolean asking;
    private long askAtNanos = Long.MAX_VALUE;
    /** When the latest successful confirmation was requested. */
    private long confirmedNanos;

    Watches(MemberContext context, Reads reads) {
        this.context = context;
        this.reads = reads;
    }

    int size() {
        return watches.size();
    }

    @Override
    public long nextDeadlineNanos() {
        return watches.isEmpty() ? Long.MAX_VALUE : Math.min(askAtNanos, refreshes.nextNanos());
    }

    // ---- beginning ----------------------------------------------------------------------------------------

    void open(MemberEvent.Watch event) {
        if (context.fault() != null) {
            context.out().tell(new WatchNotice.Ended(event.id(), Failure.UNAVAILABLE, 0));
            return;
        }
        if (watches.size() >= context.options.watchesMax()) {
            context.out().tell(new WatchNotice.Ended(event.id(), Failure.BUSY, 0));
            return;
        }
        if (watches.isEmpty()) {
            askAtNanos = context.nowNanos() + context.options.bookmarkNanos();
        }
        Watch watch = new Watch(event.id(), event.target());
        watches.put(watch.id, watch);
        long askedNanos = context.nowNanos();
        reads.linearizable(context.options.silenceNanos(), new Reads.Reader(() -> {
            confirmedNanos = Math.max(confirmedNanos, askedNanos);
            if (watches.get(watch.id) == watch && !watch.started) {
                start(watch);
            }
        }, reason -> {
            if (watches.get(watch.id) == watch && !watch.started) {
                end(watch, Failure.UNAVAILABLE, 0);
            }
        }));
    }

    private void start(Watch watch) {
        watch.started = true;
        started.add(watch.target, watch);
        long revision = context.state().revision();
        if (watch.target instanceof WatchTarget.OfGroup group) {
            watch.audience = audiences.computeIfAbsent(group.name(), _ -> new Audience());
            watch.audience.watches.put(watch.id, watch);
        }
        if (watch.isOfState()) {
            owe(watch, Debt.FIRST_STATE);
            return;
        }
        boolean resumes = watch.from() > 0 && watch.from() <= revision;
        context.out().tell(new WatchNotice.Started(watch.id, resumes ? watch.from() - 1 : revision));
        if (resumes) {
            fallBehind(watch, watch.from());
        }
    }

    void cancel(long id) {
        Watch watch = watches.remove(id);
        if (watch == null || !watch.started) {
            return;
        }
        started.remove(watch.target, watch);
        Audience audience = watch.audience;
        if (audience != null && watch.target instanceof WatchTarget.OfGroup group) {
            audience.watches.remove(id);
            if (audience.watches.isEmpty()) {
                audiences.remove(group.name());
                if (audience.refresh != null) {
                    refreshes.remove(audience.refresh);
                }
            }
        }
    }

    private void end(Watch watch, Failure reason, long current) {
        cancel(watch.id);
        context.out().tell(new WatchNotice.Ended(watch.id, reason, current));
    }

    // ---- reports ------------------------------------------------------------------------------------------

    private void owe(Watch watch, Debt debt) {
        if (watch.debt == Debt.NONE) {
            watch.debt = debt;
        }
        context.out().tell(new WatchNotice.Due(watch.id));
    }

    private void fallBehind(Watch watch, long next) {
        if (watch.debt == Debt.NONE) {
            watch.next = next;
            owe(watch, Debt.HISTORY);
        }
    }

    /** See {@link Member#report}. */
    List<WatchNotice> report(long id) {
        Watch watch = watches.get(id);
        if (watch == null) {
            return List.of();
        }
        Debt debt = watch.debt;
        watch.debt = Debt.NONE;
        return switch (debt) {
            case NONE -> List.of();
            case FIRST_STATE -> List.of(new WatchNotice.Started(id, context.state().revision()));
            case STATE -> List.of(new WatchNotice.Reset(id, context.state().revision()));
            case HISTORY -> replay(watch);
        };
    }

    /** Reports the next part of the history. */
    private List<WatchNotice> replay(Watch watch) {
        StateMachine state = context.state();
        Replay replay = state.replay(((WatchTarget.Values) watch.target).range(), watch.next, REPLAY_EVENTS);
        if (!(replay instanceof Replay.Changes changes)) {
            return compacted(watch, state.compactedRevision());
        }
        if (changes.events().size() > eventsMax() + REPLAY_EVENTS) {
            return compacted(watch, ((StateEvent.OfValue) changes.events().getLast()).revision());
        }
        List<WatchNotice> notices = new ArrayList<>(2);
        watch.next = changes.next();
        if (!changes.events().isEmpty()) {
            long told = Math.min(watch.next - 1, state.revision());
            notices.add(new WatchNotice.Changes(watch.id, told, changes.events()));
        }
        if (watch.next <= state.revision()) {
            watch.debt = Debt.HISTORY;
            notices.add(new WatchNotice.Due(watch.id));
        }
        return notices;
    }

    private List<WatchNotice> compacted(Watch watch, long current) {
        cancel(watch.id);
        return List.of(new WatchNotice.Ended(watch.id, Failure.COMPACTED, current));
    }

    // ---- going on -----------------------------------------------------------------------------------------

    @Override
    public void applied(Applied applied) {
        if (watches.isEmpty() || applied.events().isEmpty()) {
            return;
        }
        long eventsMax = eventsMax();
        List<Watch> overrun = new ArrayList<>();
        started.match(applied.events(), eventsMax + 1, (watch, events) -> {
            if (watch.audience != null) {
                changed(watch.audience, events.getFirst());
                return;
            }
            List<StateEvent> wanted = watch.debt == Debt.NONE ? watch.wanted(events) : List.of();
            if (wanted.size() > eventsMax) {
                overrun.add(watch);
            } else if (!watch.isOfState() && !fitsIntoStep(wanted)) {
                fallBehind(watch, ((StateEvent.OfValue) wanted.getFirst()).revision());
            } else if (!wanted.isEmpty()) {
                context.work.notified();
                context.out().tell(new WatchNotice.Changes(watch.id, applied.revision(), wanted));
            }
        });
        overrun.forEach(watch -> end(watch, Failure.COMPACTED, applied.revision()));
    }

    private void changed(Audience audience, StateEvent event) {
        if (audience.refresh == null) {
            int shardCount =
                    event instanceof StateEvent.OfLock lock ? GroupNames.shardCountOf(lock.name()) : 0;
            audience.shardCount = shardCount == 0 ? audience.shardCount : shardCount;
            audience.refresh = refreshes.add(audience.showAtNanos, audience);
        }
    }

    /** Each range of keys needs a message of its own, and thousands of ranges can cover one deletion. */
    @SuppressWarnings("ReferenceEquality") // the watches of one range get the same list
    private boolean fitsIntoStep(List<StateEvent> events) {
        if (events.size() <= SMALL_EVENTS_MAX || events == lastLarge) {
            return true;
        }
        if (largeEvents + events.size() > eventsMax()) {
            return false;
        }
        largeEvents += events.size();
        lastLarge = events;
        return true;
    }

    /**
     * The most events of one revision that a watch gets. One command can delete more keys than the heap has
     * space for as a message. The watch then ends as if that revision were compacted, so that its client
     * reads the current values.
     */
    private long eventsMax() {
        long stateBytes = Math.max(context.state().bytesMax(), Limits.STATE_BYTES_MAX);
        return Math.min(stateBytes / STATE_BYTES_PER_EVENT, EVENTS_LARGEST);
    }

    /**
     * The state was replaced by a snapshot's: watches of values continue from the history, the others report
     * the current state.
     */
    @Override
    public void restored(StateMachine before) {
        for (Watch watch : watches.values()) {
            if (watch.started && watch.isOfState()) {
                owe(watch, Debt.STATE);
            } else if (watch.started) {
                fallBehind(watch, Math.max(watch.from(), before.revision() + 1));
            }
        }
    }

    /** Lets the watches of groups show the changes, if their last message is old enough. */
    void endStep() {
        largeEvents = 0;
        lastLarge = List.of();
        for (Audience due = refreshes.takeDue(context.nowNanos()); due != null;
                due = refreshes.takeDue(context.nowNanos())) {
            due.refresh = null;
            due.showAtNanos = context.nowNanos() + Math.max(GROUP_SPACING_NANOS * due.watches.size(),
                    Math.min(SHARD_SPACING_NANOS * due.shardCount, SHARDS_SPACING_NANOS_MAX));
            due.watches.values().forEach(watch -> owe(watch, Debt.STATE));
        }
    }

    /** Requests the next confirmation when it is time, and ends watches that had none for too long. */
    @Override
    public void tick() {
        if (watches.isEmpty()) {
            return;
        }
        if (context.nowNanos() >= confirmedNanos + context.options.silenceNanos()) {
            for (Watch watch : List.copyOf(watches.values())) {
                if (watch.started) {
                    end(watch, Failure.UNAVAILABLE, 0);
                }
            }
        }
        if (context.nowNanos() >= askAtNanos) {
            askAtNanos = context.nowNanos() + context.options.bookmarkNanos();
            if (!asking) {
                ask();
            }
        }
    }

    private void ask() {
        asking = true;
        long askedNanos = context.nowNanos();
        reads.linearizable(context.options.silenceNanos(), new Reads.Reader(() -> {
            asking = false;
            confirmedNanos = Math.max(confirmedNanos, askedNanos);
            bookmark();
        }, reason -> asking = false));
    }

    private void bookmark() {
        long revision = context.state().revision();
        for (Watch watch : watches.values()) {
            if (watch.isCurrent()) {
                context.out().tell(new WatchNotice.Bookmark(watch.id, revision));
            }
        }
    }

    @Override
    public void failAll() {
        for (Watch watch : List.copyOf(watches.values())) {
            end(watch, Failure.UNAVAILABLE, 0);
        }
    }
}
