package dev.synod.node.front.grpc;

import com.google.protobuf.MessageLite;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.Feed;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stream of a watch, which sends the notices of the member until either side closes it. */
final class Watch<T extends MessageLite> {
    /** Builds the messages of a watch. Equal instances build equal messages from the same changes. */
    interface Words<T> {
        /** The first message, and the first one after a gap. */
        T started(StateMachine state, long revision, SessionKeyFilter keyFilter);

        /** The first message of a watch that became due at this index of the log. */
        default T due(StateMachine state, long index, long revision, SessionKeyFilter keyFilter) {
            return started(state, revision, keyFilter);
        }

        /** Whether the client gets this event. A message without such an event is left out. */
        default boolean shows(StateEvent event) {
            return true;
        }

        /** A message with changes. */
        T changes(StateMachine state, long revision, Iterable<StateEvent> events, SessionKeyFilter keyFilter);

        /** A bookmark. */
        T bookmark(long revision);
    }

    /**
     * A requested watch.
     *
     * @param bookmarkInterval the shortest time between two bookmarks
     */
    record Plan<T>(WatchTarget target, Words<T> words, RequestFields fields,
            Duration bookmarkInterval) {}

    /**
     * After this many revisions, a client gets a bookmark even if it asked for fewer. If its watch breaks, it
     * continues from the last bookmark, and older history may be deleted by then.
     */
    private static final int REVISIONS_WITHOUT_BOOKMARK_MAX = 1_000;

    private final Feed<T> feed;
    private final Backlog backlog;
    private final Coordinator coordinator;
    private final Words<T> words;
    private final SessionKeyFilter keyFilter;
    private final long bookmarkNanos;
    private long bookmarkedNanos = System.nanoTime();
    private long sentRevision;
    private long dueIndex;
    private Coordinator.@Nullable Registration registration;
    private boolean over;

    private Watch(ServerCallStreamObserver<T> out, Backlog backlog, Coordinator coordinator, Plan<T> plan) {
        this.coordinator = coordinator;
        this.feed = new Feed<>(out, backlog, plan.fields.turn(), this::close);
        this.backlog = backlog;
        this.words = plan.words;
        this.keyFilter = plan.fields.keyFilter();
        this.bookmarkNanos = plan.bookmarkInterval.toNanos();
        if (plan.target instanceof WatchTarget.Values values && values.from() > 0) {
            bookmarkedNanos -= bookmarkNanos; // the first bookmark marks the end of the history
        }
    }

    /** Opens the watch that {@code plan} returns, or ends the call with the status that it throws. */
    static <T extends MessageLite> void open(ServerCallStreamObserver<T> out, Backlog backlog,
            Coordinator coordinator, Supplier<Plan<T>> plan) {
        Plan<T> planned;
        try {
            planned = plan.get();
        } catch (StatusRuntimeException e) {
            out.onError(e);
            return;
        }
        var watch = new Watch<T>(out, backlog, coordinator, planned);
        watch.registration = coordinator.watch(planned.target, watch::hear);
        if (watch.over) {
            watch.registration.close();
        }
    }

    private void hear(StateMachine state, WatchNotice notice) {
        if (notice instanceof WatchNotice.Changes changes
                && changes.events().stream().noneMatch(words::shows)) {
            return;
        }
        if (notice instanceof WatchNotice.Bookmark bookmark) {
            if (!isDue(bookmark)) {
                return;
            }
            bookmarkedNanos = System.nanoTime();
        }
        sentRevision = state.revision();
        switch (notice) {
            case WatchNotice.Due n -> {
                dueIndex = state.appliedIndex();
                feed.whenReady(() -> coordinator.report(n.id()));
            }
            case WatchNotice.Started n -> show(state, n.revision());
            case WatchNotice.Changes n -> feed.add(changes(state, n), n.events().size(), n.revision());
            case WatchNotice.Bookmark n -> feed.addBookmark(words.bookmark(n.revision()), n.revision());
            case WatchNotice.Reset n -> show(state, n.revision());
            case WatchNotice.Ended n -> feed.fail(ended(n.reason(), n.current()));
        }
    }

    private void show(StateMachine state, long revision) {
        feed.add(words.due(state, dueIndex, revision, keyFilter), 1, revision);
    }

    private boolean isDue(WatchNotice.Bookmark bookmark) {
        return System.nanoTime() - bookmarkedNanos >= bookmarkNanos
                || bookmark.revision() - sentRevision >= REVISIONS_WITHOUT_BOOKMARK_MAX;
    }

    private T changes(StateMachine state, WatchNotice.Changes notice) {
        return backlog.worded(words, notice.revision(), notice.events(), keyFilter,
                () -> words.changes(state, notice.revision(), notice.events(), keyFilter));
    }

    private static StatusRuntimeException ended(Failure reason, long current) {
        return Errors.failed(new Answer.Failed(reason, false, null, current));
    }

    private void close() {
        over = true;
        if (registration != null) {
            registration.close();
        }
    }
}
