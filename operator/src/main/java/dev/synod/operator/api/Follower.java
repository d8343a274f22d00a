package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists some objects and then watches them, on its own thread, for as long as the process runs. A missing
 * definition means that there are no objects. While the API server or a proxy refuses the watch, it lists
 * them every few seconds. Only this thread changes the target, and each list is a current one, so the target
 * never goes back in time.
 */
final class Follower<R extends HasMetadata> implements AutoCloseable {
    static final Duration POLL = Duration.ofSeconds(3);
    /** A dead connection is noticed after 15 s, so the content is at most 30 s old. */
    static final Duration INTERRUPTION_MAX = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
    /** An API server may accept a watch and end it at once. So only one that lasts this long has worked. */
    private static final Duration LASTING = Duration.ofSeconds(3);
    /** A watch does not repeat the objects that did not fit, so only another list finds them. */
    private static final Duration LIST_LEFT_OUT = Duration.ofMinutes(2);

    /** Receives the objects. */
    interface Target<R extends HasMetadata> {
        void put(Received<R> object);

        /** Called for a new or changed object that a watch reports. */
        default void changed(Received<R> object) {
            put(object);
        }

        /** Called for a deletion that a watch reports, with the last version. */
        default void deleted(Received<R> object) {
            remove(object.key());
        }

        void remove(Key key);

        /** The objects that it has, also from other namespaces. */
        Set<Key> keys();

        /** How often an object did not fit so far. */
        long leftOut();
    }

    /**
     * What other threads may know.
     *
     * @param isRefused whether the operator has no permission for the list
     * @param currentNanos when the target was last known to have all changes; unused during a watch
     * @param leftOut the count of the target before the last complete list
     */
    private record State(boolean hasListed, boolean isRefused, boolean isWatching, long currentNanos,
            long leftOut) {
        State at(boolean watching, long nowNanos) {
            return new State(hasListed, isRefused, watching, nowNanos, leftOut);
        }
    }

    private final Selection<R> selection;
    private final Target<R> target;
    private final LongSupplier nanoTime;
    private final Thread thread = Thread.ofVirtual().name("synod-watch").unstarted(this::run);
    private final Backoff backoff = new Backoff(new Random());
    private volatile State state = new State(false, false, false, 0, 0);
    private volatile boolean isClosed;
    /** Of the last list or change; empty if the objects have to be listed. */
    private String version = "";
    private String logged = "";

    Follower(Selection<R> selection, Target<R> target, LongSupplier nanoTime) {
        this.selection = selection;
        this.target = target;
        this.nanoTime = nanoTime;
    }

    void start() {
        thread.start();
    }

    /** Whether the target has had all objects, and has received their changes until a moment ago. */
    boolean isCurrent() {
        State now = state;
        return now.hasListed
                && (now.isWatching || nanoTime.getAsLong() - now.currentNanos < INTERRUPTION_MAX.toNanos());
    }

    /** What the cache waits for. Empty if it is current, and also if the API server refuses the list. */
    String problem() {
        // The readiness probe shows this to everybody, so it names no namespace.
        return isCurrent() || state.isRefused
                ? ""
                : "the operator has no current list of " + HasMetadata.getPlural(selection.type());
    }

    boolean covers(String namespace) {
        return selection.namespace().isEmpty() || selection.namespace().equals(namespace);
    }

    boolean hasListed() {
        return state.hasListed;
    }

    /** Whether objects are missing, because they did not fit. */
    boolean hasLeftOut() {
        return target.leftOut() != state.leftOut;
    }

    private void run() {
        try {
            while (!isClosed) {
                Thread.sleep(follow());
            }
        } catch (InterruptedException e) {
            LOG.debug("the watch of {} is closed", selection);
        }
    }

    /** Lists if necessary, and watches until that ends. Returns the pause until the next attempt. */
    Duration follow() throws InterruptedException {
        try {
            if (version.isEmpty()) {
                list();
            }
            watch();
            return backoff.pause(Duration.ZERO);
        } catch (KubernetesClientException e) {
            return failed(e);
        } catch (IOException | RuntimeException e) {
            version = "";
            warnOnce("a change cannot be read: " + e);
            return backoff.pause(Duration.ZERO);
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // nothing preempts a virtual thread
    private void list() throws InterruptedException {
        Set<Key> unlisted = known();
        long leftOut = target.leftOut();
        version = selection.list(object -> {
            unlisted.remove(object.key());
            target.put(object);
            if (isCurrent()) { // a long list must not interrupt the work that needs this cache
                state = state.at(false, nanoTime.getAsLong());
            }
            Thread.yield(); // reviews of pods share the few carriers of virtual threads
        });
        listed(unlisted, leftOut);
    }

    private Set<Key> known() {
        return target.keys().stream().filter(key -> covers(key.namespace()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void listed(Set<Key> unlisted, long leftOut) {
        unlisted.forEach(target::remove);
        state = new State(true, false, false, nanoTime.getAsLong(), leftOut);
    }

    private void watch() throws InterruptedException, IOException {
        try (Changes changes = selection.watch(version)) {
            changes.awaitAccepted();
            long begunNanos = nanoTime.getAsLong();
            State before = state;
            state = before.at(true, begunNanos);
            boolean hasLasted;
            try {
                receive(changes, begunNanos);
            } finally {
                long nowNanos = nanoTime.getAsLong();
                hasLasted = nowNanos - begunNanos > LASTING.toNanos();
                state = hasLasted ? state.at(false, nowNanos) : before;
                if (hasLasted) {
                    backoff.reset();
                    logged = "";
                }
            }
            if (!hasLasted) {
                version = ""; // the API server may end each watch from this version
            }
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // as for a list
    private void receive(Changes changes, long begunNanos) throws InterruptedException, IOException {
        while (!changes.hasEnded()) {
            Changes.Change change = changes.next(LIST_LEFT_OUT);
            if (change != null) {
                apply(change);
                Thread.yield();
            }
            if (hasLeftOut() && nanoTime.getAsLong() - begunNanos >= LIST_LEFT_OUT.toNanos()) {
                version = "";
                return;
            }
        }
    }

    private void apply(Changes.Change change) {
        if (change.isError()) {
            Status status = change.status(selection.client().getKubernetesSerialization());
            int code = Objects.requireNonNullElse(status.getCode(), 0);
            if (code != ApiFailures.TOO_MANY_REQUESTS) {
                version = "";
            }
            throw new KubernetesClientException(status.getMessage(), code, status);
        }
        switch (change.type()) {
            case "ADDED", "MODIFIED" -> target.changed(selection.converted(change.tree()));
            case "DELETED" -> target.deleted(selection.converted(change.tree()));
            default -> {} // a bookmark has only a version
        }
        version = change.tree().object().at("/metadata/resourceVersion").asText();
    }

    private Duration failed(KubernetesClientException failure) {
        boolean wasList = version.isEmpty();
        switch (failure.getCode()) {
            case HttpURLConnection.HTTP_NOT_FOUND -> {
                version = "";
                listed(known(), target.leftOut());
                return POLL;
            }
            // An API server that has just started also refuses requests, so the objects are kept.
            case HttpURLConnection.HTTP_FORBIDDEN -> {
                version = "";
                State now = state;
                state = new State(now.hasListed, wasList, false, now.currentNanos, now.leftOut);
                warnOnce("the operator has no permission to %s them; see docs/operate/rbac.md"
                        .formatted(wasList ? "list" : "watch"));
                return POLL;
            }
            case HttpURLConnection.HTTP_OK -> {
                version = "";
                warnOnce("a proxy in front of the API server does not support WebSockets");
                return POLL;
            }
            case HttpURLConnection.HTTP_GONE -> version = "";
            default -> warnOnce("the API server does not send them: " + ApiFailures.message(failure));
        }
        return backoff.pause(ApiFailures.retryAfter(failure));
    }

    private void warnOnce(String problem) {
        if (!isClosed && !problem.equals(logged)) {
            LOG.warn("{} are read again after a pause, because {}", selection, problem);
        }
        logged = problem;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
