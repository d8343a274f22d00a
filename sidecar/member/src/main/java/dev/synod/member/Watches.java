package dev.synod.member;

import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Applied;
import dev.synod.state.Limits;
import dev.synod.state.Replay;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this member. A watch begins when a quorum has confirmed that this member has applied
 * everything that was acknowledged before. Then it reports the events of each applied command together.
 * Bookmarks name only revisions that a quorum confirmed. A watch that gets no confirmation for too long ends,
 * so that silence always means that nothing changed (etcd#8980).
 */
final class Watches implements Part {
    private static final class Watch {
        final long id;
        final WatchTarget target;
        boolean started;
        /** To be notified at the end of this step, with the state at that time. */
        @Nullable LongFunction<WatchNotice> shows;
        /** For a group: whether it has changed since it was shown, and when it may be shown again. */
        boolean isOutdated;
        long showAtNanos = Long.MIN_VALUE;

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

    /** The limit that follows from this is above the number of keys that release 0.2 could hold. */
    private static final int STATE_BYTES_PER_EVENT = 320;

    /** More deletions of short keys would exceed the largest message that the Java client accepts. */
    private static final int EVENTS_LARGEST = 500_000;

    /** Maximum number at a time (I18). The ports let in fewer, because only they know the clients. */
    private static final int WATCHES_MAX = 5_120;

    /**
     * Each watch of a group gets the whole group. So the time between two messages grows with the number of
     * these watches, by this much for each.
     */
    private static final long GROUP_SPACING_NANOS = 2_000_000;

    private final MemberContext context;
    private final Reads reads;
    private final TreeMap<Long, Watch> watches = new TreeMap<>();
    private final WatchIndex<Watch> started = new WatchIndex<>();
    /** Whether a watch has something to report at the end of this step. */
    private boolean showing;
    private boolean asking;
    private long askAtNanos = Long.MAX_VALUE;
    /** When the next outdated group is shown. */
    private long refreshAtNanos = Long.MAX_VALUE;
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
        return watches.isEmpty() ? Long.MAX_VALUE : Math.min(askAtNanos, refreshAtNanos);
    }

    // ---- beginning ----------------------------------------------------------------------------------------

    void open(MemberEvent.Watch event) {
        if (context.fault() != null) {
            context.out().tell(new WatchNotice.Ended(event.id(), Failure.UNAVAILABLE, 0));
            return;
        }
        if (watches.size() >= WATCHES_MAX) {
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
        if (watch.isOfState()) {
            show(watch, now -> new WatchNotice.Started(watch.id, now));
            return;
        }
        boolean resumes = watch.from() > 0 && watch.from() <= revision;
        context.out().tell(new WatchNotice.Started(watch.id, resumes ? watch.from() - 1 : revision));
        if (resumes) {
            replay(watch, watch.from());
        }
    }

    /** Reports all changes from {@code from} until now. */
    private void replay(Watch watch, long from) {
        WatchTarget.Values target = (WatchTarget.Values) watch.target;
        for (long next = from; next <= context.state().revision();) {
            Replay replay = context.state().replay(target.range(), next, REPLAY_EVENTS);
            if (!(replay instanceof Replay.Changes changes)) {
                end(watch, Failure.COMPACTED, context.state().compactedRevision());
                return;
            }
            if (changes.events().size() > eventsMax() + REPLAY_EVENTS) {
                end(watch, Failure.COMPACTED, ((StateEvent.OfValue) changes.events().getLast()).revision());
                return;
            }
            next = changes.next();
            if (!changes.events().isEmpty()) {
                long told = Math.min(next - 1, context.state().revision());
                context.out().tell(new WatchNotice.Changes(watch.id, told, changes.events()));
            }
        }
    }

    void cancel(long id) {
        Watch watch = watches.remove(id);
        if (watch != null && watch.started) {
            started.remove(watch.target, watch);
        }
    }

    private void end(Watch watch, Failure reason, long current) {
        cancel(watch.id);
        context.out().tell(new WatchNotice.Ended(watch.id, reason, current));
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
            List<StateEvent> wanted = watch.wanted(events);
            if (watch.target instanceof WatchTarget.OfGroup group) {
                refresh(watch, group);
            } else if (wanted.size() > eventsMax) {
                overrun.add(watch);
            } else if (watch.shows == null && !wanted.isEmpty()) {
                context.out().tell(new WatchNotice.Changes(watch.id, applied.revision(), wanted));
            }
        });
        overrun.forEach(watch -> end(watch, Failure.COMPACTED, applied.revision()));
    }

    /** Shows a group that has changed, now or when its last message is old enough. */
    private void refresh(Watch watch, WatchTarget.OfGroup group) {
        watch.isOutdated = watch.shows == null && context.nowNanos() < watch.showAtNanos;
        if (watch.isOutdated) {
            refreshAtNanos = Math.min(refreshAtNanos, watch.showAtNanos);
        } else if (watch.shows == null) {
            watch.showAtNanos = context.nowNanos() + GROUP_SPACING_NANOS * started.watchesOf(group);
            show(watch, now -> new WatchNotice.Reset(watch.id, now));
        }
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
        for (Watch watch : List.copyOf(watches.values())) {
            if (!watch.started) {
                continue;
            }
            if (!watch.isOfState()) {
                replay(watch, Math.max(watch.from(), before.revision() + 1));
            } else if (watch.shows == null) {
                show(watch, now -> new WatchNotice.Reset(watch.id, now));
            }
        }
    }

    private void show(Watch watch, LongFunction<WatchNotice> what) {
        watch.shows = what;
        showing = true;
    }

    /** Called at the end of the step, when the state matches the notifications. */
    void show() {
        if (!showing) {
            return;
        }
        showing = false;
        long revision = context.state().revision();
        for (Watch watch : watches.values()) {
            LongFunction<WatchNotice> shows = watch.shows;
            if (shows != null) {
                watch.shows = null;
                context.out().tell(shows.apply(revision));
            }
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
        if (context.nowNanos() >= refreshAtNanos) {
            refreshAtNanos = Long.MAX_VALUE;
            for (Watch watch : watches.values()) {
                if (watch.isOutdated && watch.target instanceof WatchTarget.OfGroup group) {
                    refresh(watch, group);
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
            if (watch.started && watch.shows == null && !watch.isOutdated) {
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
