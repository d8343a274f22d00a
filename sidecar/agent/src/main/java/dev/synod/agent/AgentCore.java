package dev.synod.agent;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Deadlines;
import dev.synod.member.Moment;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one agent as a pure state machine. {@code docs/internals/agent.md} has the rules.
 *
 * <p>The caller owns time and connections, and chooses the member. It carries out the effects of each step
 * before the next one. Not thread-safe.
 */
public final class AgentCore {
    private final long patienceNanos;
    private final SeededRandom random;
    private final Deadlines<Runnable> deadlines = new Deadlines<>();
    private final Calls calls = new Calls(this);
    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    private final TreeMap<Long, Session> byStream = new TreeMap<>();
    /** The receivers of the events about open requests to members. */
    private final TreeMap<Long, Consumer<AgentEvent>> requests = new TreeMap<>();
    private List<AgentEffect> effects = new ArrayList<>();
    private Moment now = new Moment(0, Moment.UNKNOWN);
    private long link;
    private long lastRequest;
    private boolean stopped;

    /**
     * An agent at the start of its process, without a member.
     *
     * @param patienceNanos how long a stream, or a call without a deadline, waits for a member
     * @param random draws the delays of retries; belongs to this agent alone
     */
    public AgentCore(long patienceNanos, SeededRandom random) {
        this.patienceNanos = patienceNanos;
        this.random = random;
    }

    /**
     * Handles an event, and everything that is due.
     *
     * @param moment its monotonic time is at least 0, and never less than in the step before
     */
    public List<AgentEffect> step(Moment moment, AgentEvent event) {
        now = moment;
        effects = new ArrayList<>(2);
        take(event);
        for (Runnable due = deadlines.takeDue(now.nanos()); due != null;
                due = deadlines.takeDue(now.nanos())) {
            due.run();
        }
        return effects;
    }

    private void take(AgentEvent event) {
        switch (event) {
            case AgentEvent.Tick e -> {}
            case AgentEvent.LinkChanged e -> {
                link = stopped ? 0 : e.link();
                List.copyOf(sessions.values()).forEach(Session::advance);
                calls.resume();
            }
            case AgentEvent.Stop e -> {
                stopped = true;
                link = 0;
                List.copyOf(sessions.values()).forEach(session -> session.finish(Problem.STOPPED));
                calls.resume();
            }
            case AgentEvent.Attach e -> attach(e);
            case AgentEvent.Heartbeat e -> ofStream(e.stream(), session -> session.heartbeat(e.sequence()));
            case AgentEvent.ApplicationLeft e ->
                    ofStream(e.stream(), session -> session.left(e.closedByClient()));
            case AgentEvent.Called e -> calls.called(e);
            case AgentEvent.Cancelled e -> calls.cancelled(e.call());
            case AgentEvent.GenerationRead e -> deliver(requests.remove(e.request()), e);
            case AgentEvent.Heard e -> deliver(requests.get(e.request()), e);
            case AgentEvent.Answered e -> deliver(requests.get(e.request()), e);
            case AgentEvent.Ended e -> deliver(requests.remove(e.request()), e);
        }
    }

    private void attach(AgentEvent.Attach event) {
        if (stopped) {
            emit(new AgentEffect.FailStream(event.stream(), Problem.STOPPED, 0, 0));
            return;
        }
        Session session = sessions.computeIfAbsent(event.session(), id -> new Session(this, event));
        if (!MessageDigest.isEqual(session.secret().array(), event.secret().array())) {
            emit(new AgentEffect.FailStream(event.stream(), Problem.SECRET_WRONG, session.number(), 0));
            return;
        }
        byStream.put(event.stream(), session);
        session.join(event.stream(), event.graceNanos());
    }

    private void ofStream(long stream, Consumer<Session> action) {
        Session session = byStream.get(stream);
        if (session != null) {
            action.accept(session);
        }
    }

    private static void deliver(@Nullable Consumer<AgentEvent> receiver, AgentEvent event) {
        if (receiver != null) {
            receiver.accept(event);
        }
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** When {@link AgentEvent.Tick} is due; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return deadlines.nextNanos();
    }

    /** The number of sessions here. */
    public int sessionCount() {
        return sessions.size();
    }

    /** Whether the application of the session with this number is connected, and its guarantee lasts. */
    public boolean guarantees(long number, Moment moment) {
        for (Session session : sessions.values()) {
            if (session.number() == number) {
                return session.isGuaranteed(moment);
            }
        }
        return false;
    }

    // ---- for sessions and calls ---------------------------------------------------------------------------

    Moment now() {
        return now;
    }

    long link() {
        return link;
    }

    boolean isStopped() {
        return stopped;
    }

    /** The time until which something that begins now waits for a member. */
    long patientUntilNanos() {
        return Deadlines.after(now.nanos(), patienceNanos);
    }

    /** A time after about this delay, so that agents that lose a member do not all retry together. */
    long afterAbout(long delayNanos) {
        return now.nanos() + delayNanos / 2 + random.below(delayNanos);
    }

    Timer timer(Runnable action) {
        return new Timer(deadlines, action);
    }

    void emit(AgentEffect effect) {
        effects.add(effect);
    }

    /** Returns the number of a new request to a member. */
    long request(Consumer<AgentEvent> receiver) {
        requests.put(++lastRequest, receiver);
        return lastRequest;
    }

    /** Cancels a request if it is still open. */
    void cancel(long request) {
        if (requests.remove(request) != null) {
            emit(new AgentEffect.Cancel(request));
        }
    }

    void endSession(long request) {
        requests.remove(request);
        emit(new AgentEffect.EndSession(request));
    }

    @Nullable
    Session session(long id) {
        return sessions.get(id);
    }

    void forgetSession(long id) {
        sessions.remove(id);
    }

    void forgetStream(long stream) {
        byStream.remove(stream);
    }

    Calls calls() {
        return calls;
    }
}
