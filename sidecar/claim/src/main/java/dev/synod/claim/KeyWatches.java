package dev.synod.claim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches by which the jobs or the registrations of one session learn that their keys have changed. All
 * methods run on the event loop of the session.
 *
 * <p>A claim has a watch of its own, which needs no other right than the claim does. Members allow only some
 * thousand watches, so further claims share one for each folder: their names up to the first slash, or else
 * the namespace. A claim without a working watch must poll.
 */
public final class KeyWatches {
    /** Stands for changes that a watch has not seen. */
    public static final long UNKNOWN_REVISION = Long.MAX_VALUE;
    /** The watches for single names. */
    public static final int SINGLE_MAX = 16;
    /** The watches for folders. */
    public static final int FOLDERS_MAX = 16;
    /** A watch that was refused is not requested again for this time. */
    private static final long REFUSED_NANOS = 10_000_000_000L;

    private final ClaimSession session;
    private final Map<String, Watch> singles = new TreeMap<>();
    private final Map<String, Watch> folders = new TreeMap<>();

    /** Makes the calls for the watches of one claim. */
    public interface Source {
        /** Returns the name of the claim as {@code NAMESPACE/NAME}. */
        String storedName();

        /** Watches its key until that is cancelled or fails, also after the claim has ended. */
        Runnable watch(Events events);

        /**
         * The same for the keys of all claims whose stored names begin with {@code folder}. If the client
         * may not read all of them, the watch ends without a call that would be denied.
         */
        Runnable watchFolder(String folder, Events events);
    }

    /** Receives the events of one call for a watch, until that is cancelled. */
    public interface Events {
        /** All later changes will be reported. */
        void started();

        /** The key of the claim {@code NAMESPACE/NAME} was written or deleted at this revision. */
        void changed(String name, long revision);

        /** The watch was refused, or has ended. */
        void ended();
    }

    /** Creates an instance without watches. */
    public KeyWatches(ClaimSession session) {
        this.session = session;
    }

    /** Returns a follower that does nothing until it is renewed. {@code changed} receives revisions. */
    public Follower follower(Source owner, LongConsumer changed) {
        return new Follower(owner, changed);
    }

    /** The part of one claim in a watch. */
    public final class Follower {
        private final Source owner;
        private final LongConsumer changed;
        private @Nullable Watch watch;

        private Follower(Source owner, LongConsumer changed) {
            this.owner = owner;
            this.changed = changed;
        }

        /** Whether each change is reported. When that begins, {@link #UNKNOWN_REVISION} is reported. */
        public boolean isWatching() {
            return watch != null && watch.isStarted;
        }

        /** Joins a watch if there is room, and opens it again if it has ended. */
        public void renew() {
            if (watch == null) {
                watch = watchFor(owner.storedName());
                if (watch == null) {
                    return;
                }
                watch.followers.computeIfAbsent(owner.storedName(), _ -> new ArrayList<>(1)).add(this);
                if (watch.isStarted) {
                    changed.accept(UNKNOWN_REVISION);
                    return;
                }
            }
            watch.open(owner);
        }

        /** Cancels the watch, unless others use it. */
        public void leave() {
            Watch left = watch;
            watch = null;
            if (left != null) {
                left.remove(this);
            }
        }
    }

    private @Nullable Watch watchFor(String name) {
        int namespaceEnd = name.indexOf('/');
        String folder = name.substring(0, Math.max(namespaceEnd, name.indexOf('/', namespaceEnd + 1)) + 1);
        Watch shared = folders.get(folder);
        if (shared != null && shared.isStarted) {
            return shared;
        }
        if (singles.size() < SINGLE_MAX || singles.containsKey(name)) {
            return singles.computeIfAbsent(name, _ -> new Watch(name, false));
        }
        return shared == null && folders.size() < FOLDERS_MAX
                ? folders.computeIfAbsent(folder, _ -> new Watch(folder, true))
                : shared;
    }

    private final class Watch implements Events {
        private final String name;
        private final boolean isFolder;
        /** By the name of the claim. */
        private final Map<String, List<Follower>> followers = new TreeMap<>();
        private Runnable cancel = () -> {};
        private boolean isOpen;
        private boolean isStarted;
        private long openAtNanos = session.nowNanos();

        Watch(String name, boolean isFolder) {
            this.name = name;
            this.isFolder = isFolder;
        }

        void open(Source owner) {
            if (!isOpen && session.nowNanos() - openAtNanos >= 0) {
                isOpen = true;
                cancel = isFolder ? owner.watchFolder(name, this) : owner.watch(this);
            }
        }

        void remove(Follower follower) {
            followers.computeIfPresent(follower.owner.storedName(),
                    (_, all) -> all.remove(follower) && all.isEmpty() ? null : all);
            if (followers.isEmpty()) {
                (isFolder ? folders : singles).remove(name);
                cancel.run();
            }
        }

        @Override
        public void started() {
            isStarted = true;
            List.copyOf(followers.keySet()).forEach(each -> changed(each, UNKNOWN_REVISION));
        }

        @Override
        public void changed(String stored, long revision) {
            for (Follower follower : List.copyOf(followers.getOrDefault(stored, List.of()))) {
                follower.changed.accept(revision);
            }
        }

        @Override
        public void ended() {
            openAtNanos = session.nowNanos() + (isStarted ? 0 : REFUSED_NANOS);
            isOpen = false;
            isStarted = false;
        }
    }
}
