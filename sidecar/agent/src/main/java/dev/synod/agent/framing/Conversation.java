package dev.synod.agent.framing;

import java.nio.ByteBuffer;

/**
 * What one client and one server say to each other, and what a drain may therefore do. Not thread-safe.
 *
 * <pre>
 *                  after moveOn                after end
 * no byte yet      moves                       as HTTP/1
 * HTTP/1           moves between two requests  as its Farewell says
 * HTTP/2           -                           gets GOAWAY, and is closed after its streams
 * a stream         -                           is cut off by the caller, when only streams remain
 * anything else    -                           is cut off when it has been silent
 * </pre>
 */
public final class Conversation {
    /** What must happen to the connection. */
    public enum Step {
        CONTINUE,
        /** Connect the client to the next leader, whose server may speak first. */
        MOVE,
        /** The same, but only when the client sends its next request. */
        MOVE_ON_DEMAND,
        /** All answers are complete. */
        CLOSE,
        CUT_SILENT,
        CUT_LATE
    }

    /** How a connection with HTTP/1 ends. */
    public enum Farewell {
        /** The client moves instead. */
        NONE,
        /** A running request gets {@code Connection: close}, and an idle connection is closed. */
        PROMPT,
        /** The same after a third of the time, in which the route of another pod should move its client. */
        DEFERRED,
        /** As PROMPT, but an idle connection may send one more request, unless it stays silent. */
        PATIENT
    }

    /** The last bytes of a former leader may still be on their way. A dead one would never close. */
    private static final long FORMER_LEADER_NANOS = 2_000_000_000L;
    private static final long LINGER_NANOS = 2_000_000_000L;

    private final boolean recognizesHttp;
    private final Http1 http1 = new Http1();
    private Http2 http2 = new Http2();
    private boolean isUnused = true;
    private long latestNanos;
    private boolean hasClientEnded;
    private boolean moves;
    private boolean ends;
    private Farewell farewell = Farewell.NONE;
    private long silenceNanos;
    private long deadlineNanos;
    private boolean hasFormerLeader;
    /** Since when the server could have sent something, and has not. */
    private long awaitedNanos;

    /** Begins before the first byte. */
    public Conversation(boolean recognizesHttp, long nowNanos) {
        this.recognizesHttp = recognizesHttp;
        this.latestNanos = nowNanos;
    }

    /** The leader hands over, and the client can go to the next one. */
    public void moveOn() {
        moves = true;
    }

    /** The connection must end by a deadline, and may end after this much silence. The first call counts. */
    public void end(Farewell how, long afterSilenceNanos, long byNanos) {
        if (!ends) {
            ends = true;
            farewell = how;
            silenceNanos = afterSilenceNanos;
            deadlineNanos = byNanos;
        }
    }

    /** The server no longer leads. It must not pause, but the client may read for as long as a drain. */
    public void endWithFormerLeader(long drainNanos, long nowNanos) {
        end(Farewell.NONE, FORMER_LEADER_NANOS, nowNanos + Math.max(drainNanos, FORMER_LEADER_NANOS));
        if (!hasFormerLeader) {
            hasFormerLeader = true;
            awaitedNanos = nowNanos;
        }
    }

    /** Bytes have waited for the client until now. That time does not count as silence. */
    public void waitedForClient(long nowNanos) {
        latestNanos = nowNanos;
        awaitedNanos = nowNanos;
    }

    /**
     * Whether the client has a whole answer that may be the last, such as the refusal of an upload. A failure
     * then ends its connection in the ordinary way, because many clients read nothing after a failed write.
     */
    public boolean hasLastAnswer() {
        return http1.isAnswered() && !(http1.isIdle() && http1.keepsAlive());
    }

    /**
     * Until when the input of the client is discarded after its last answer. A client that still talks while
     * it reads, as with HTTP/2, gets the rest of a drain.
     */
    public long lingersUntilNanos(long nowNanos) {
        return nowNanos + Math.max(LINGER_NANOS, ends && !isIdle() ? deadlineNanos - nowNanos : 0);
    }

    /** Whether {@link #end} was called. */
    public boolean isEnding() {
        return ends;
    }

    /** Whether {@link #fromServer} may return bytes although it gets none. */
    public boolean needsLook() {
        return ends && http2.isRecognized();
    }

    /** Whether this is a WebSocket, or a GET that receives server-sent events. */
    public boolean isStream() {
        return http1.isStream();
    }

    /** False while the next bytes of the client must not reach this server. They stay in the kernel. */
    public boolean readsClient() {
        return readsServer() && !((moves || http1.hasAnnouncedClose()) && http1.awaitsRequest());
    }

    /** False if this server has said all that the client may hear, so that not even its end is passed on. */
    public boolean readsServer() {
        return !http2.isOver() && !(moves && isIdle());
    }

    /** Notes bytes that go to the server. It does not consume them. */
    public void fromClient(ByteBuffer bytes, long nowNanos) {
        note(bytes, nowNanos);
        if (recognizesHttp) {
            int from = bytes.position();
            http1.fromClient(bytes);
            http2.fromClient(http1.isUpgraded() ? bytes : bytes.position(from));
            bytes.position(from);
        }
    }

    /** The client sends nothing more. */
    public void clientEnded() {
        hasClientEnded = true;
    }

    /** Returns what the client gets for these bytes. */
    public ByteBuffer fromServer(ByteBuffer bytes, long nowNanos) {
        note(bytes, nowNanos);
        if (bytes.hasRemaining()) {
            awaitedNanos = nowNanos;
        }
        var insertions = new Insertions(bytes);
        if (recognizesHttp) {
            int from = bytes.position();
            boolean wasUpgraded = http1.isUpgraded();
            http1.fromServer(bytes, farewell(nowNanos) != Farewell.NONE, insertions);
            if (http1.isUpgraded() && !wasUpgraded) {
                http2 = Http2.afterUpgrade();
            }
            http2.fromServer(http1.isUpgraded() ? bytes : bytes.position(from), ends, nowNanos, insertions);
            bytes.position(from);
        }
        return insertions.result();
    }

    private void note(ByteBuffer bytes, long nowNanos) {
        if (bytes.hasRemaining()) {
            isUnused = false;
            latestNanos = nowNanos;
        }
    }

    private Farewell farewell(long nowNanos) {
        if (farewell != Farewell.DEFERRED) {
            return farewell;
        }
        return deadlineNanos - nowNanos > silenceNanos * 2 / 3 ? Farewell.NONE : Farewell.PROMPT;
    }

    private boolean isIdle() {
        return isUnused || http1.isIdle();
    }

    /**
     * Returns the next step.
     *
     * @param isFlushed whether both sides have taken all noted bytes
     */
    public Step step(boolean isFlushed, long nowNanos) {
        boolean isLate = ends && nowNanos - deadlineNanos >= 0
                || hasFormerLeader && nowNanos - awaitedNanos >= FORMER_LEADER_NANOS;
        boolean isSilent = ends && nowNanos - latestNanos >= silenceNanos;
        if (isFlushed && (moves || ends) && isIdle()) {
            if (!http1.keepsAlive() || hasClientEnded && !isUnused) {
                return Step.CLOSE;
            }
            if (moves) {
                return isUnused ? Step.MOVE : Step.MOVE_ON_DEMAND;
            }
            return isLate || farewell(nowNanos) == Farewell.PROMPT && !isUnused
                    || farewell(nowNanos) != Farewell.NONE && isSilent ? Step.CLOSE : Step.CONTINUE;
        }
        if (isFlushed && http2.isOver()) {
            return Step.CLOSE;
        }
        if (isFlushed && isSilent && !http1.isRecognized() && !http2.isRecognized()) {
            return Step.CUT_SILENT;
        }
        return isLate ? Step.CUT_LATE : Step.CONTINUE;
    }
}
