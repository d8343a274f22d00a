package dev.synod.node.rpc;

import dev.synod.node.core.SharedLimit;
import dev.synod.node.core.Turns;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The unsent messages of a stream. It accepts messages at any speed, sends them as fast as the client reads,
 * and ends the stream if the client falls too far behind. The messages of a watch also wait for the turn of
 * their client.
 */
public final class Feed<T> {
    private record Waiting<T>(T message, int events, int bytes, long revision) {}

    private final ServerCallStreamObserver<T> out;
    private final Backlog backlog;
    private final SharedLimit.Use use;
    private final Turns.@Nullable Turn turn;
    private final Runnable atEnd;
    private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();
    /** Adds further messages when all others are sent; null if there are none. */
    private @Nullable Runnable source;
    private boolean awaitsTurn;
    private boolean hasTurn;
    private int eventsWaiting;
    private int bytesWaiting;
    private long revisionSent;
    private boolean complete;
    private @Nullable StatusRuntimeException lastError;
    private boolean over;

    /**
     * Create it before the handler of the call returns. {@code atEnd} runs exactly once when the stream ends.
     */
    public Feed(ServerCallStreamObserver<T> out, Backlog backlog, Runnable atEnd) {
        this(out, backlog, null, atEnd);
    }

    /** @param turn null for a stream whose messages must not wait for other clients */
    public Feed(ServerCallStreamObserver<T> out, Backlog backlog, Turns.@Nullable Turn turn, Runnable atEnd) {
        this.turn = turn;
        this.out = out;
        this.backlog = backlog;
        this.use = backlog.use(this::fallBehind);
        this.atEnd = atEnd;
        out.setOnReadyHandler(this::sendInTurn);
        out.setOnCancelHandler(this::end);
    }

    /**
     * Sends a message, now or later.
     *
     * @param events number of events in the message
     * @param revision the client knows all changes up to this revision when it has received the message
     */
    public void add(T message, int events, long revision) {
        if (over || complete) {
            return;
        }
        if (waiting.isEmpty() && out.isReady() && sendNow(message, revision)) {
            return;
        }
        int bytes = Messages.bytes(message);
        while (isTooFar(events, bytes) && out.isReady()) {
            sendFirst(); // a client that reads must not lose its stream because it waits for its turn
        }
        if (over) {
            return;
        }
        if (isTooFar(events, bytes) || !backlog.keep(message, use)) {
            fallBehind();
            return;
        }
        waiting.add(new Waiting<>(message, events, bytes, revision));
        eventsWaiting += events;
        bytesWaiting += bytes;
        sendInTurn();
    }

    /** One message alone may be larger than the limits. */
    private boolean isTooFar(int events, int bytes) {
        CallLimits limits = backlog.limits();
        return eventsWaiting > 0 && (eventsWaiting + events > limits.backlogEventsMax()
                || bytesWaiting + bytes > limits.backlogBytesMax());
    }

    private boolean sendNow(T message, long revision) {
        if (turn == null || hasTurn) {
            send(message, revision);
            return true;
        }
        return turn.tryNow(() -> send(message, revision));
    }

    /**
     * Runs {@code more} once, in a turn in which the client is ready for a message. So a slow client needs no
     * memory for messages that can be built later. It replaces an earlier one that has not run.
     */
    public void whenReady(Runnable more) {
        source = more;
        sendInTurn();
    }

    private void fallBehind() {
        fail(Errors.slowConsumer(backlog.limits(), revisionSent));
    }

    /**
     * Sends a message without new data. It also waits behind changes, so that a busy stream has bookmarks. It
     * is left out if it would wait alone or behind another one, or exceed the limits of the stream.
     */
    public void addBookmark(T message, long revision) {
        if (waiting.isEmpty()
                ? out.isReady()
                : waiting.getLast().events > 0 && !isTooFar(0, Messages.bytes(message))) {
            add(message, 0, revision);
        }
    }

    /** Ends the stream successfully after all messages have been sent. */
    public void complete() {
        complete = true;
        sendWaiting();
    }

    /** Ends the stream with an error after all messages have been sent. */
    public void failAfterMessages(StatusRuntimeException status) {
        lastError = status;
        complete();
    }

    /**
     * Ends the stream with an error now. Waiting messages are discarded; a client that resumes the stream
     * gets them again.
     */
    public void fail(StatusRuntimeException status) {
        if (!over) {
            if (!out.isCancelled()) {
                out.onError(status);
            }
            end();
        }
    }

    private void sendInTurn() {
        if (turn == null) {
            sendWaiting();
        } else if (!awaitsTurn && !over && (source != null || !waiting.isEmpty()) && out.isReady()) {
            awaitsTurn = true;
            turn.execute(() -> {
                awaitsTurn = false;
                hasTurn = true;
                sendWaiting();
                hasTurn = false;
            });
        }
    }

    private void send(T message, long revision) {
        revisionSent = revision;
        out.onNext(message);
    }

    private void sendFirst() {
        Waiting<T> next = waiting.remove();
        eventsWaiting -= next.events;
        bytesWaiting -= next.bytes;
        backlog.release(next.message, use);
        send(next.message, next.revision);
    }

    private void sendWaiting() {
        while (!over && !waiting.isEmpty() && out.isReady()) {
            sendFirst();
        }
        Runnable more = source;
        if (more != null && !over && waiting.isEmpty() && out.isReady()) {
            source = null;
            more.run();
        }
        if (!over && complete && waiting.isEmpty()) {
            if (lastError != null) {
                fail(lastError);
                return;
            }
            out.onCompleted();
            end();
        }
    }

    private void end() {
        if (!over) {
            over = true;
            waiting.forEach(left -> backlog.release(left.message, use));
            waiting.clear();
            atEnd.run();
        }
    }
}
