package dev.synod.agent;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.bytes.Bytes;
import dev.synod.member.Deadlines;
import dev.synod.member.Moment;
import dev.synod.member.SessionStatus;
import org.jspecify.annotations.Nullable;

/**
 * A session of an application beside this agent. The application has one stream, while the agent attaches the
 * session to whichever member it uses.
 *
 * <ol>
 *   <li>Each new stream of the application gets a new attachment. A client closes its previous sidecar's
 *   connection when it has the answer, and only a higher generation keeps that sidecar from ending the
 *   session.
 *   <li>Before the agent attaches the session again by itself, it reads the generation. If that has grown,
 *   the application has moved, and the agent leaves the session alone.
 *   <li>The agent ends a session only through its own attachment, which has no effect once there is a newer
 *   one. It does so one TTL after the last heartbeat, when every guarantee has ended; earlier only if the
 *   client has closed the connection.
 *   <li>The application may move between the read and the attach. The agent then sees a gap in the
 *   generations, and does not end the session for one TTL, because the other sidecar has given a guarantee.
 *   <li>A move to another member is a write, which may wait long for slow disks. Until it is answered, the
 *   heartbeats go to the previous member.
 *   <li>The heartbeats stop when new calls have reached no member for half of the TTL. Otherwise an old
 *   stream would keep the locks that the application cannot release.
 * </ol>
 */
final class Session {
    private static final long RETRY_NANOS = 100_000_000;

    /** How far the session is attached to a member. */
    private enum Stage {
        DETACHED,
        /** The agent reads the generation. */
        READING,
        /** The application may have moved. Its next heartbeat shows that it has not. */
        IN_DOUBT,
        ATTACHING,
        ATTACHED
    }

    private final AgentCore agent;
    private final long id;
    private final Bytes secret;
    private final long application;
    private final Timer timer;
    private @Nullable Problem whyOver;

    // The application.

    /** 0 while the application has no stream. */
    private long stream;
    /** Whether the stream was told that the session is attached. */
    private boolean welcomed;
    /** Until when a stream that is not welcomed waits for a member. */
    private long patientUntilNanos;
    private long graceNanos;
    private long heardNanos;
    /** When the grace of a client that has closed its connection ends. */
    private long leavesAtNanos = Long.MAX_VALUE;
    private SessionStatus told = SessionStatus.JEOPARDY;

    // The members.

    private Stage stage = Stage.DETACHED;
    private long request;
    /** The stream to the previous member during a move; 0 for none. */
    private long previousRequest;
    private long link;
    private Moment requestedAt;
    private long retryAtNanos;
    /** Requests to attach that got no answer. A member may still carry them out, and so move the session. */
    private long strays;
    /** Until when a guarantee of another sidecar may last. */
    private long contestedUntilNanos;
    private long revision;

    // Known from the first attachment on.

    private long number;
    private long generation;
    private long ttlNanos;
    private @Nullable Heartbeats heartbeats;

    Session(AgentCore agent, AgentEvent.Attach first) {
        this.agent = agent;
        this.id = first.session();
        this.secret = first.secret();
        this.application = first.application();
        this.timer = agent.timer(this::advance);
        this.requestedAt = agent.now();
    }

    // ---- views --------------------------------------------------------------------------------------------

    Bytes secret() {
        return secret;
    }

    /** The number in lists and texts; 0 until a member has reported it. */
    long number() {
        return number;
    }

    /** The generation of its last attachment; 0 before the first one. */
    long generation() {
        return generation;
    }

    /** Why its grants are no longer reported; null while the session is here. */
    @Nullable
    Problem whyOver() {
        return whyOver;
    }

    /** Whether it is attached to the member that the agent uses. */
    boolean isAttached() {
        return stage == Stage.ATTACHED && link == agent.link();
    }

    /** A session without its application would stay behind, and one that is not active has no time. */
    boolean canMove() {
        return welcomed && isAttached() && isActive();
    }

    boolean isActive() {
        return status(agent.now()) == SessionStatus.ACTIVE;
    }

    boolean isGuaranteed(Moment now) {
        return stream != 0 && status(now) != SessionStatus.JEOPARDY;
    }

    private SessionStatus status(Moment now) {
        return heartbeats == null ? SessionStatus.JEOPARDY : heartbeats.status(now);
    }

    long guaranteedNanos() {
        return heartbeats == null ? 0 : heartbeats.guaranteedNanos(agent.now());
    }

    private long nowNanos() {
        return agent.now().nanos();
    }

    // ---- the application ----------------------------------------------------------------------------------

    void join(long joining, long graceFromNowNanos) {
        tell(new SessionMessage.StateChange(SessionStatus.MOVED, 0, false));
        dropStream();
        stream = joining;
        graceNanos = graceFromNowNanos;
        heardNanos = nowNanos();
        leavesAtNanos = Long.MAX_VALUE;
        patientUntilNanos = agent.patientUntilNanos();
        leavePrevious();
        detach();
        advance();
    }

    void heartbeat(long sequence) {
        if (!welcomed) {
            return;
        }
        heardNanos = nowNanos();
        tell(new SessionMessage.HeartbeatReply(sequence, status(agent.now()), guaranteedNanos()));
        if (stage == Stage.IN_DOUBT && agent.link() != 0) {
            attach();
            advance();
        }
    }

    /** A client that was not welcomed may rely on the guarantee of another sidecar, whatever it closes. */
    void left(boolean closedByClient) {
        if (closedByClient && welcomed) {
            leavesAtNanos = Deadlines.after(nowNanos(), graceNanos);
        }
        dropStream();
        advance();
    }

    private void dropStream() {
        agent.forgetStream(stream);
        stream = 0;
        welcomed = false;
    }

    private boolean isJoining() {
        return stream != 0 && !welcomed;
    }

    private void tell(SessionMessage message) {
        if (stream != 0) {
            agent.emit(new AgentEffect.SendToStream(stream, revision, application, message));
        }
    }

    private void failStream(Problem problem) {
        if (stream != 0) {
            agent.emit(new AgentEffect.FailStream(stream, problem, number, ttlNanos));
            dropStream();
        }
    }

    // ---- time ---------------------------------------------------------------------------------------------

    /** Does everything that is due, and sets the timer. */
    void advance() {
        if (whyOver != null) {
            return;
        }
        if (isJoining() && stage == Stage.DETACHED && nowNanos() >= patientUntilNanos) {
            failStream(Problem.NO_MEMBER);
        }
        if (nowNanos() >= endsAtNanos()) {
            giveUp();
            return;
        }
        if (followsMember() && agent.link() != 0) {
            follow();
        }
        if (heartbeats != null && renewing() != 0 && nowNanos() >= heartbeats.dueNanos()) {
            long sequence = heartbeats.send(agent.now());
            if (!agent.links().isCutOffFor(ttlNanos / 2)) {
                agent.emit(new AgentEffect.SendHeartbeat(renewing(), sequence));
            }
        }
        SessionStatus status = status(agent.now());
        if (welcomed && status != told) {
            told = status;
            tell(new SessionMessage.StateChange(status, guaranteedNanos(), false));
        }
        timer.set(nextNanos());
        agent.calls().resume();
    }

    /** The stream that gets the heartbeats; 0 for none. */
    private long renewing() {
        if (stage == Stage.ATTACHED) {
            return request;
        }
        return stream == 0 ? 0 : previousRequest;
    }

    /** When the agent gives the session up, unless it hears from the application. */
    private long endsAtNanos() {
        if (isJoining()) {
            return Long.MAX_VALUE;
        }
        long silentAtNanos = heardNanos + ttlNanos;
        long goneAtNanos = stage == Stage.ATTACHED ? Math.min(silentAtNanos, leavesAtNanos) : silentAtNanos;
        return Math.max(goneAtNanos, contestedUntilNanos);
    }

    private long nextNanos() {
        long next = endsAtNanos();
        if (heartbeats != null) {
            next = Math.min(next, heartbeats.lookAtNanos(agent.now()));
            next = renewing() != 0 ? Math.min(next, heartbeats.dueNanos()) : next;
        }
        if (stage == Stage.DETACHED) {
            next = retryAtNanos > nowNanos() ? Math.min(next, retryAtNanos) : next;
            next = isJoining() ? Math.min(next, patientUntilNanos) : next;
        }
        return next;
    }

    // ---- the members --------------------------------------------------------------------------------------

    /**
     * An application whose stream broke is probably attaching elsewhere, so the agent does not compete with
     * it. The session of one that has closed its connection is attached in order to end it.
     */
    private boolean followsMember() {
        boolean wanted = stream != 0 || leavesAtNanos != Long.MAX_VALUE;
        return isJoining() || wanted && nowNanos() < heardNanos + ttlNanos;
    }

    private void follow() {
        if (request != 0 && link != agent.link()) {
            if (stage == Stage.ATTACHED) {
                previousRequest = request;
                request = 0;
            }
            detach();
        }
        if (stage != Stage.DETACHED || nowNanos() < retryAtNanos) {
            return;
        }
        if (isJoining()) {
            attach();
        } else {
            begin(Stage.READING);
            agent.emit(new AgentEffect.ReadGeneration(request, id));
        }
    }

    private void attach() {
        begin(Stage.ATTACHING);
        agent.emit(new AgentEffect.AttachSession(request, id, secret, application));
    }

    private void begin(Stage next) {
        stage = next;
        link = agent.link();
        request = agent.request(this::hear);
        requestedAt = agent.now();
    }

    private void detach() {
        agent.cancel(request);
        strays += stage == Stage.ATTACHING ? 1 : 0;
        request = 0;
        stage = Stage.DETACHED;
    }

    private void leavePrevious() {
        agent.cancel(previousRequest);
        previousRequest = 0;
    }

    private void hear(AgentEvent event) {
        switch (event) {
            case AgentEvent.Ended ended when ended.request() == previousRequest -> leavePrevious();
            // This is the move itself. If the application has moved instead, the generation shows that.
            case AgentEvent.Heard heard when heard.request() == previousRequest
                    && heard.message() instanceof SessionMessage.StateChange change
                    && change.status() == SessionStatus.MOVED -> leavePrevious();
            case AgentEvent.GenerationRead read -> generationRead(read.generation());
            case AgentEvent.Heard heard -> {
                revision = Math.max(revision, heard.revision());
                hear(heard.message());
            }
            case AgentEvent.Ended ended -> ended(ended);
            default -> throw new IllegalArgumentException(event + " is not about a session");
        }
        advance();
    }

    private void generationRead(long current) {
        if (current > generation) {
            moved();
        } else if (followsMember() && link == agent.link()) {
            attach();
        } else {
            detach();
        }
    }

    private void hear(SessionMessage message) {
        switch (message) {
            case SessionMessage.Attached attached -> attached(attached);
            case SessionMessage.HeartbeatReply reply -> {
                if (heartbeats != null) {
                    heartbeats.answered(reply, agent.now());
                }
            }
            case SessionMessage.StateChange change -> {
                if (change.status() == SessionStatus.EXPIRED) {
                    expired(change.closed());
                } else if (change.status() == SessionStatus.MOVED) {
                    moved();
                } else if (heartbeats != null) {
                    heartbeats.notified(change, agent.now());
                }
            }
            case SessionMessage.ClaimLost lost -> tell(lost);
        }
    }

    /**
     * Reports each new attachment to the application, which may have missed a loss before it.
     */
    private void attached(SessionMessage.Attached reply) {
        long between = generation == 0 ? 0 : Math.max(0, reply.generation() - generation - 1);
        strays = Math.max(0, strays - between);
        stage = Stage.ATTACHED;
        leavePrevious();
        generation = reply.generation();
        number = reply.number() == 0 ? id : reply.number();
        ttlNanos = reply.ttlNanos();
        if (heartbeats == null) {
            heartbeats = new Heartbeats(ttlNanos, agent.now());
        }
        heartbeats.attached(requestedAt, reply, agent.now());
        SessionStatus status = status(agent.now());
        if (isJoining()) {
            welcomed = true;
            told = status;
            heardNanos = nowNanos();
            contestedUntilNanos = 0; // the application itself has chosen this attachment
        } else if (between > 0) {
            contestedUntilNanos = nowNanos() + ttlNanos;
        }
        tell(new SessionMessage.Attached(number, generation, ttlNanos, status, guaranteedNanos()));
        agent.calls().attached(this, link);
    }

    /** There is a newer attachment: of the application, or from a stray request of this agent. */
    private void moved() {
        if (strays > 0) {
            doubt();
        } else {
            tell(new SessionMessage.StateChange(SessionStatus.MOVED, 0, false));
            finish(Problem.NOT_ATTACHED);
        }
    }

    private void doubt() {
        detach();
        stage = isJoining() ? Stage.DETACHED : Stage.IN_DOUBT;
    }

    private void ended(AgentEvent.Ended ended) {
        boolean byMember = ended.ending() == Ending.REFUSED || ended.ending() == Ending.FAILED
                || ended.ending() == Ending.SESSION_GONE || ended.ending() == Ending.DENIED;
        // Without this error, the application would report an outage when its guarantee ends.
        boolean isRevoked = ended.ending() == Ending.DENIED && stage == Stage.ATTACHED && welcomed;
        if (isRevoked || byMember && isJoining()) {
            agent.emit(new AgentEffect.RefuseStream(stream, ended.status()));
            dropStream();
        }
        if (ended.ending() == Ending.SESSION_GONE) {
            expired(false);
        } else if (byMember && stage == Stage.READING && welcomed) {
            doubt(); // access rules may forbid the read
        } else {
            detach();
            retryAtNanos = agent.afterAbout(RETRY_NANOS);
        }
    }

    // ---- the end ------------------------------------------------------------------------------------------

    private void expired(boolean closed) {
        tell(new SessionMessage.StateChange(SessionStatus.EXPIRED, 0, closed));
        finish(closed ? Problem.SESSION_CLOSED : Problem.SESSION_EXPIRED);
    }

    /** A session that is not attached ends by itself, unless another sidecar has it. */
    private void giveUp() {
        if (stage == Stage.ATTACHED) {
            agent.endSession(request);
        }
        failStream(Problem.SILENT);
        finish(Problem.NOT_ATTACHED);
    }

    void finish(Problem why) {
        whyOver = why;
        timer.clear();
        leavePrevious();
        detach();
        dropStream();
        agent.forgetSession(id);
        agent.calls().resume();
    }
}
