package dev.synod.node.rpc;

import dev.synod.node.core.SharedLimit;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The unsent messages of a stream. It accepts messages at any speed, sends them as fast as the client reads,
 * and ends the stream if the client falls too far behind.
 */
public final class Feed<T> {
    private record Waiting<T>(T message, int events, int bytes, long revision) {}

    private final ServerCallStreamObserver<T> out;
    private final Backlog backlog;
    private final SharedLimit.Use use;
    private final Runnable atEnd;
    private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();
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
        this.out = out;
        this.backlog = backlog;
        this.use = backlog.use(this::fallBehind);
        this.atEnd = atEnd;
        out.setOnReadyHandler(this::send);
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
        if (waiting.isEmpty() && out.isReady()) {
            revisionSent = revision;
            out.onNext(message);
            return;
        }
        int bytes = Messages.bytes(message);
        CallLimits limits = backlog.limits();
        // One message alone may be larger.
        boolean tooFar = !waiting.isEmpty() && (eventsWaiting + events > limits.backlogEventsMax()
                || bytesWaiting + bytes > limits.backlogBytesMax());
        if (tooFar || !backlog.keep(message, use)) {
            fallBehind();
            return;
        }
        waiting.add(new Waiting<>(message, events, bytes, revision));
        eventsWaiting += events;
        bytesWaiting += bytes;
    }

    private void fallBehind() {
        fail(Errors.slowConsumer(backlog.limits(), revisionSent));
    }

    /** Sends a message without new data, unless other messages are waiting. */
    public void addIfIdle(T message, long revision) {
        if (waiting.isEmpty() && out.isReady()) {
            add(message, 0, revision);
        }
    }

    /** Ends the stream successfully after all messages have been sent. */
    public void complete() {
        complete = true;
        send();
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

    private void send() {
        while (!over && !waiting.isEmpty() && out.isReady()) {
            Waiting<T> next = waiting.remove();
            eventsWaiting -= next.events;
            bytesWaiting -= next.bytes;
            revisionSent = next.revision;
            backlog.release(next.message, use);
            out.onNext(next.message);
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
