package dev.synod.node.front.grpc;

import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.SessionStatus;
import dev.synod.node.access.Caller;
import dev.synod.node.rpc.Connection;
import dev.synod.node.rpc.SessionKeyFilter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A session whose application is attached to this process, or is attaching. */
final class Attachment implements Connection.Session {
    /** The greatest number of lost claims that are kept until the stream of the session opens. */
    private static final int UNHEARD_MAX = 1_000;

    /** The {@link SessionKeyFilter#application} of the client that attached the session. */
    long application;
    final Bytes secretHash;
    private final ArrayDeque<SessionNotice.ClaimLost> unheard = new ArrayDeque<>();
    private final AttachedSessions all;

    // Set when the member has confirmed the attachment.
    long session;
    /** The key of the session; 0 if it has none. */
    long key;
    long generation;
    int ttlMillis;

    /** The client whose stream renews it. Its rights decide what the session may keep. */
    Caller caller = Caller.UNKNOWN;
    Connection connection;
    Duration grace;
    SessionStatus status = SessionStatus.ACTIVE;
    /** Whether a call to this process has closed the session. */
    boolean closing;
    /** Whether the session has ended, has moved to another process, or was detached. */
    boolean over;
    long heardNanos;
    @Nullable Future<?> silence;
    private @Nullable SessionStream stream;

    Attachment(AttachedSessions all, Bytes secretHash, Duration grace, SessionKeyFilter client) {
        this.all = all;
        this.secretHash = secretHash;
        this.grace = grace;
        this.connection = client.connection();
        this.application = client.application();
    }

    @Override
    public long number() {
        return session;
    }

    @Override
    public long application() {
        return application;
    }

    @Override
    public void heartbeat(long of, long sequence, long received, Predicate<AttachSessionResponse> beside) {
        if (stream != null && of == generation) {
            stream.heartbeat(this, sequence, received, beside);
        }
    }

    /** A stream reports its own end, because it knows whether the client has left. */
    @Override
    public void connectionEnded() {
        if (stream == null) {
            all.disconnected(this);
        }
    }

    @Override
    public long id() {
        return key == 0 ? session : key;
    }

    boolean hasStream() {
        return stream != null;
    }

    /** Connects the stream of the application, and first sends the claims that it lost in the meantime. */
    void join(SessionStream joining) {
        stream = joining;
        while (!unheard.isEmpty()) {
            joining.lost(unheard.remove());
        }
    }

    @Nullable
    SessionStream leave() {
        SessionStream left = stream;
        stream = null;
        return left;
    }

    @Nullable
    SessionStream stream() {
        return stream;
    }

    /** Processes a notice from the member. */
    void hear(SessionNotice notice) {
        if (over) {
            return;
        }
        switch (notice) {
            case SessionNotice.Status n -> {
                if (n.status() != status && (generation == 0 || n.attachGeneration() == generation)) {
                    stand(n.status());
                }
            }
            case SessionNotice.ClaimLost n -> lose(n);
        }
    }

    private void stand(SessionStatus now) {
        status = now;
        SessionStream listening = stream;
        if (now == SessionStatus.EXPIRED || now == SessionStatus.MOVED) {
            all.forget(this);
        }
        if (listening != null) {
            listening.changed(now, closing);
        }
    }

    private void lose(SessionNotice.ClaimLost notice) {
        if (stream != null) {
            stream.lost(notice);
        } else if (unheard.size() < UNHEARD_MAX) {
            unheard.add(notice);
        } else {
            // The application does not know that it lost these claims, so it must not continue with this
            // session.
            all.giveUp(this, Duration.ZERO);
        }
    }
}
