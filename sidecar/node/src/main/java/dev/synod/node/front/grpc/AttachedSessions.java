package dev.synod.node.front.grpc;

import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.member.Member;
import dev.synod.member.SessionStatus;
import dev.synod.node.access.Caller;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.CallDeadline;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.Linger;
import dev.synod.node.rpc.LocalSessions;
import dev.synod.node.rpc.Presence;
import dev.synod.node.rpc.RightsReview;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import io.grpc.StatusRuntimeException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that are attached to this process. If the client of a session has left ({@link Presence}), the
 * session is detached with the grace time that the client requested. Otherwise it is detached one TTL after
 * the last heartbeat, whether its stream is still open or not. Its locks are no longer guaranteed by then,
 * because each guarantee starts with a heartbeat.
 */
final class AttachedSessions implements LocalSessions {
    /** Its client may have left by then, and a late attach would take the session from its new member. */
    private static final Duration ATTACH_LIMIT = Duration.ofMinutes(1);
    /** A timer that is later than this shows that the process was paused. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** How long a stopping member still waits for agents after it has lost its leader. */
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final Linger linger;
    private final Revocations revocations;
    private final ScheduledExecutorService eventLoop;
    private final Map<Long, Attachment> bySession = new HashMap<>();
    /** The same sessions by {@link Attachment#id}. */
    private final Map<Long, Attachment> byId = new HashMap<>();
    /** The sessions of the HTTP API, here and at agents, from their request on. */
    private final Set<Attachment> ofHttp = new HashSet<>();
    private long ledUntilNanos = System.nanoTime();
    private boolean ending;

    AttachedSessions(Coordinator coordinator, UnaryCalls calls, CommonApi api,
            ScheduledExecutorService eventLoop) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.linger = api.linger();
        this.eventLoop = eventLoop;
        this.revocations = new Revocations(this, coordinator, api, eventLoop);
        RightsReview.afterChanges(api.access(), eventLoop, bySession::values, attachment -> {
            if (attachment.hasStream()) { // other sessions are not renewed
                revocations.check(attachment);
            }
        });
        api.allowDeletions(revocations::deletesOwnKey);
    }

    @Override
    public boolean guarantees(long session) {
        Attachment attachment = bySession.get(session);
        return attachment != null && attachment.hasStream()
                && (attachment.status == SessionStatus.ACTIVE
                        || attachment.status == SessionStatus.SUSPENDED);
    }

    @Override
    public boolean guaranteesOwn(long session) {
        Attachment attachment = bySession.get(session);
        return attachment != null && !attachment.connection.isOfAgent() && guarantees(session);
    }

    /** The number of an attached session, by the id that its client uses; 0 for other sessions. */
    long numberOf(long id) {
        Attachment attachment = byId.get(id);
        return attachment == null ? 0 : attachment.session;
    }

    /** The attachment of a session; null if it is not attached here. */
    @Nullable
    Attachment find(long session) {
        return bySession.get(session);
    }

    int count() {
        return bySession.size();
    }

    /** Whether the member has a session, which includes a detached one that has not ended yet. */
    boolean remain() {
        Member member = coordinator.member();
        return member != null && member.hasSessions();
    }

    /** Opens a session. Its client must open the stream within the TTL. */
    CompletableFuture<Attachment> open(Command.OpenSession command, Duration grace, SessionKeyFilter client) {
        return begin(command, new Attachment(this, command.secretHash(), grace, client));
    }

    /**
     * Attaches to a session. A session that was opened here and has no stream yet is already attached, so
     * this needs no command.
     */
    CompletableFuture<Attachment> attach(Command.AttachSession command, Duration grace,
            SessionKeyFilter client, Caller caller) {
        StatusRuntimeException refusal = revocations.refusal(command, caller);
        if (refusal != null) {
            throw refusal;
        }
        Attachment opened = bySession.get(command.session());
        if (opened != null && !opened.hasStream() && isEqual(opened.secretHash, command.secretHash())) {
            ofHttp.remove(opened);
            opened.connection.remove(opened);
            opened.connection = client.connection();
            opened.application = client.application();
            opened.grace = atMostTtl(grace, opened);
            opened.connection.add(opened);
            opened.caller = caller;
            revocations.check(opened);
            return CompletableFuture.completedFuture(opened);
        }
        var attachment = new Attachment(this, command.secretHash(), grace, client);
        attachment.caller = caller;
        return begin(command, attachment).thenApply(attached -> {
            revocations.attached(attached, opened != null && opened.generation + 1 == attached.generation);
            return attached;
        });
    }

    private static boolean isEqual(Bytes one, Bytes other) {
        return MessageDigest.isEqual(one.array(), other.array());
    }

    private CompletableFuture<Attachment> begin(Command command, Attachment attachment) {
        attachment.connection.asksForSession(attachment, ofHttp.size());
        countIfOfHttp(attachment);
        Duration limit = Objects.requireNonNullElse(CallDeadline.remaining(), ATTACH_LIMIT);
        return coordinator.attach(command, calls.firstTimeout(), limit, attachment::hear)
                .thenApply(answer -> {
                    attachment.connection.asked(attachment);
                    ofHttp.remove(attachment); // the request may have failed
                    Answer.Replied replied = UnaryCalls.replied(answer);
                    Reply.Attached attached = UnaryCalls.as(Reply.Attached.class, replied);
                    attachment.session = attached.session();
                    attachment.key = attached.key();
                    attachment.generation = attached.attachGeneration();
                    attachment.ttlMillis = attached.ttlMillis();
                    attachment.grace = atMostTtl(attachment.grace, attachment);
                    enter(attachment);
                    return attachment;
                });
    }

    private void countIfOfHttp(Attachment attachment) {
        if (attachment.connection.isOfHttp(attachment)) {
            ofHttp.add(attachment);
        }
    }

    private static Duration atMostTtl(Duration grace, Attachment attachment) {
        Duration ttl = Duration.ofMillis(attachment.ttlMillis);
        return grace.compareTo(ttl) < 0 ? grace : ttl;
    }

    private void enter(Attachment attachment) {
        Attachment before = bySession.put(attachment.session, attachment);
        if (before != null) {
            before.status = SessionStatus.MOVED;
            SessionStream stream = before.stream();
            leave(before);
            if (stream != null) {
                stream.changed(SessionStatus.MOVED, false);
            }
        }
        byId.put(attachment.id(), attachment);
        attachment.connection.add(attachment);
        countIfOfHttp(attachment);
        attachment.heardNanos = System.nanoTime();
        listen(attachment, Duration.ofMillis(attachment.ttlMillis).toNanos(), true);
    }

    /** @param forgives whether the application gets more time if this process is late for the check */
    private void listen(Attachment attachment, long nanos, boolean forgives) {
        long dueNanos = System.nanoTime() + nanos;
        attachment.silence = eventLoop.schedule(
                () -> checkSilence(attachment, forgives ? System.nanoTime() - dueNanos : 0),
                nanos, TimeUnit.NANOSECONDS);
    }

    private void checkSilence(Attachment attachment, long lateNanos) {
        if (attachment.over) {
            return;
        }
        long ttlNanos = Duration.ofMillis(attachment.ttlMillis).toNanos();
        long silentNanos = System.nanoTime() - attachment.heardNanos;
        if (silentNanos < ttlNanos) {
            listen(attachment, ttlNanos - silentNanos, true);
            return;
        }
        if (lateNanos > PAUSE_NANOS) {
            // This process did not run, so heartbeats may be waiting. Once only, so that the session of a
            // dead application also ends on a member that is always late.
            listen(attachment, ttlNanos / 2, false);
            return;
        }
        SessionStream stream = attachment.stream();
        giveUp(attachment, Duration.ZERO);
        if (stream != null) {
            stream.fail(Errors.abandoned("""
                    session %s sent no heartbeat for its TTL of %s ms, so the sidecar ended it; send a \
                    heartbeat every tenth of the TTL"""
                    .formatted(attachment.session, attachment.ttlMillis)));
        }
    }

    /** Records a sign of life of the application. */
    void heard(Attachment attachment) {
        attachment.heardNanos = System.nanoTime();
    }

    /** Detaches a session whose application has gone, and which may return within {@code grace}. */
    void giveUp(Attachment attachment, Duration grace) {
        if (!attachment.over) {
            forget(attachment);
            coordinator.detach(attachment.session, attachment.generation, grace);
        }
    }

    /** Handles a client that has left. An agent reports that only after it has waited for the grace time. */
    void left(Attachment attachment) {
        Duration grace =
                SessionKeyFilter.isBehindAgent(attachment.application) ? Duration.ZERO : attachment.grace;
        if (!attachment.over) {
            linger.outlast(grace);
        }
        detach(attachment, grace);
    }

    /** Handles the end of a stream or connection whose client may live, and may rely on its guarantee. */
    void disconnected(Attachment attachment) {
        Duration guaranteed =
                Duration.ofMillis(attachment.ttlMillis).minusNanos(System.nanoTime() - attachment.heardNanos);
        detach(attachment, guaranteed.compareTo(attachment.grace) > 0 ? guaranteed : attachment.grace);
    }

    private void detach(Attachment attachment, Duration grace) {
        if (ending) {
            forget(attachment);
        } else {
            giveUp(attachment, grace);
        }
    }

    /** See {@link NativeApi#ending}. */
    void ending() {
        ending = true;
    }

    /** Forgets a session that this process no longer serves. */
    void forget(Attachment attachment) {
        bySession.remove(attachment.session, attachment);
        byId.remove(attachment.id(), attachment);
        leave(attachment);
    }

    private void leave(Attachment attachment) {
        ofHttp.remove(attachment);
        attachment.over = true;
        attachment.connection.remove(attachment);
        attachment.leave();
        Future<?> silence = attachment.silence;
        if (silence != null) {
            silence.cancel(false);
        }
    }

    /** Notes whether a call to this process is closing the session. */
    void closing(long session, boolean closing) {
        Attachment attachment = bySession.get(session);
        if (attachment != null) {
            attachment.closing = closing;
        }
    }

    /**
     * Whether an agent has yet to move a session, and another member leads. A move to a slow member may need
     * more time than the guarantee lasts.
     */
    private boolean awaitsAgents() {
        Member member = coordinator.member();
        if (member != null && member.leader() != null && !member.self().equals(member.leader())) {
            ledUntilNanos = System.nanoTime() + ELECTION_NANOS;
        }
        return ledUntilNanos - System.nanoTime() > 0
                && bySession.values().stream()
                        .anyMatch(it -> it.hasStream() && SessionKeyFilter.isBehindAgent(it.application));
    }

    /** Notifies every application that the process will stop soon. */
    void drain(Duration stopsWithin) {
        linger.waitWhile(this::awaitsAgents);
        List<Attachment> present = new ArrayList<>(bySession.values());
        for (Attachment attachment : present) {
            SessionStream stream = attachment.stream();
            if (stream != null) {
                stream.draining(stopsWithin);
            }
        }
    }
}
