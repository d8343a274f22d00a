package dev.synod.simulation.coordination;

import dev.synod.member.Failure;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.WatchTarget;
import dev.synod.simulation.check.WatchStream.Change;
import dev.synod.simulation.coordination.Told.Notice;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** A watch of an application, with the notices that the application has not fetched yet. */
final class Listening {
    private static final int NOTICES_MAX = 5_000;

    private final long id;
    private final long watch;
    private final long from;
    private final long app;
    private final WatchTarget target;
    private final List<Notice> notices = new ArrayList<>();
    private long heardNanos;
    private long last;

    /**
     * @param id the id of the watch at its member
     * @param watch the number for the application, unique in a run
     * @param from the first wanted revision; 0 for new changes only
     */
    Listening(long id, long watch, long from, long app, WatchTarget target) {
        this.id = id;
        this.watch = watch;
        this.from = from;
        this.app = app;
        this.target = target;
    }

    long id() {
        return id;
    }

    long watch() {
        return watch;
    }

    long from() {
        return from;
    }

    long app() {
        return app;
    }

    WatchTarget target() {
        return target;
    }

    long heardNanos() {
        return heardNanos;
    }

    void heardNanos(long now) {
        heardNanos = now;
    }

    boolean isCrowded() {
        return notices.size() > NOTICES_MAX;
    }

    /** The application has received the first {@code count} notices. */
    void drop(long count) {
        notices.removeIf(notice -> notice.number() <= count);
    }

    List<Notice> notices() {
        return List.copyOf(notices);
    }

    /**
     * @param state the state of the member after the step that created the notice
     */
    void heard(WatchNotice notice, StateMachine state) {
        switch (notice) {
            case WatchNotice.Started n -> add(Notice.Kind.STARTED, n.revision(), shown(state));
            case WatchNotice.Changes n -> add(Notice.Kind.CHANGES, n.revision(),
                    target instanceof WatchTarget.Values ? changes(n.events()) : inWords(n.events()));
            case WatchNotice.Bookmark n -> add(Notice.Kind.BOOKMARK, n.revision(), List.of());
            case WatchNotice.Due n -> throw new IllegalStateException("the process asks for the report");
            case WatchNotice.Reset n -> add(Notice.Kind.RESET, n.revision(), shown(state));
            case WatchNotice.Ended n -> add(
                    n.reason() == Failure.COMPACTED ? Notice.Kind.COMPACTED : Notice.Kind.ENDED, n.current(),
                    List.of());
        }
    }

    private void add(Notice.Kind kind, long revision, List<Change> changes) {
        notices.add(new Notice(++last, kind, revision, changes));
    }

    /** The current state of a lock or an election, with the index of that state instead of a revision. */
    private List<Change> shown(StateMachine state) {
        return switch (target) {
            case WatchTarget.Values t -> List.of();
            case WatchTarget.OfGroup t -> throw new IllegalStateException("these clients watch no group");
            case WatchTarget.OfLock t ->
                    List.of(new Change(state.appliedIndex(), t.name(), state.lock(t.name()).toString()));
            case WatchTarget.OfElection t ->
                    List.of(new Change(state.appliedIndex(), t.name(), state.election(t.name()).toString()));
        };
    }

    private static List<Change> inWords(List<StateEvent> events) {
        return events.stream().map(event -> new Change(0, "", event.toString())).toList();
    }

    /** The events of values: revision, key and new value. */
    static List<Change> changes(List<StateEvent> events) {
        List<Change> changes = new ArrayList<>();
        for (StateEvent event : events) {
            if (event instanceof StateEvent.OfValue value) {
                changes.add(new Change(value.revision(), value.key(), AppCommands.text(value)));
            }
        }
        return changes;
    }
}
