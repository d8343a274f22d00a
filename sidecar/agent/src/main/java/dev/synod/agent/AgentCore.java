package dev.synod.agent;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Deadlines;
import dev.synod.member.Moment;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one agent as a pure state machine. {@code docs/internals/agent.md} has the rules.
 *
 * <p>The caller owns time and connections. It carries out the effects of each step before the next one. Not
 * thread-safe.
 */
public final class AgentCore {
    /** The short calls at a member that answers in time: enough for 25,000 a second that take 5 ms each. */
    public static final int CALLS_MAX = 128;

    /** An open request to a member. */
    private record Request(long link, Consumer<AgentEvent> receiver) {}

    private final LinkTimes times;
    private final Links links;
    private final long patienceNanos;
    private final SeededRandom random;
    private final Deadlines<Runnable> deadlines = new Deadlines<>();
    private final Calls calls = new Calls(this);
    private final TreeMap<Long, Session> sessions = new TreeMap<>();
    private final TreeMap<Long, Session> byStream = new TreeMap<>();
    private final TreeMap<Long, Request> requests = new TreeMap<>();
    private List<AgentEffect> effects = new ArrayList<>();
    private Moment now = new Moment(0, Moment.UNKNOWN);
    private long lastNumber;
    private boolean stopped;

    /**
     * An agent at the start of its process, without a member. It looks for one from its first step on.
     *
     * @param members the {@code host:port} of members; all addresses of a name are members
     * @param patienceNanos how long a stream, or a call without a deadline, waits for a member
     * @param random draws delays and the order of members; belongs to this agent alone
     */
    public AgentCore(List<String> members, LinkTimes times, long patienceNanos, SeededRandom random) {
        this.times = times;
        this.patienceNanos = patienceNanos;
        this.random = random;
        this.links = new Links(this, members);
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
        links.survey().afterStep();
        return effects;
    }

    private void take(AgentEvent event) {
        switch (event) {
            case AgentEvent.Tick e -> {}
            case LinkEvent e -> {
                if (!stopped) {
                    links.take(e);
                }
            }
            case AgentEvent.Stop e -> {
                stopped = true;
                List.copyOf(sessions.values()).forEach(session -> session.finish(Problem.STOPPED));
                links.stop();
            }
            case AgentEvent.Attach e -> attach(e);
            case AgentEvent.Heartbeat e -> ofStream(e.stream(), session -> session.heartbeat(e.sequence()));
            case AgentEvent.ApplicationLeft e ->
                    ofStream(e.stream(), session -> session.left(e.closedByClient()));
            case AgentEvent.Called e -> calls.called(e);
            case AgentEvent.Cancelled e -> calls.cancelled(e.call());
            case AgentEvent.GenerationRead e -> heard(e.request(), requests.remove(e.request()), e);
            case AgentEvent.Heard e -> heard(e.request(), requests.get(e.request()), e);
            case AgentEvent.Answered e -> heard(e.request(), requests.get(e.request()), e);
            case AgentEvent.Ended e -> ended(requests.remove(e.request()), e);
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

    private void heard(long number, @Nullable Request request, AgentEvent message) {
        if (request != null) {
            request.receiver.accept(message);
            links.ifOpen(request.link, link -> link.heard(number));
        }
    }

    private void ended(@Nullable Request request, AgentEvent.Ended end) {
        if (request != null) {
            request.receiver.accept(end);
            if (end.ending() == AgentEvent.Ending.NOT_SENT) {
                links.ifOpen(request.link, Link::notSent);
            }
        }
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** When {@link AgentEvent.Tick} is due; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return deadlines.nextNanos();
    }

    /** How many short calls the member may have at once. */
    public int callsMax() {
        Link link = links.current();
        return link == null ? CALLS_MAX : link.callsMax();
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

    // ---- for sessions, calls and links --------------------------------------------------------------------

    Moment now() {
        return now;
    }

    LinkTimes times() {
        return times;
    }

    Links links() {
        return links;
    }

    /** The number of the link for new requests; 0 if there is none. */
    long link() {
        Link link = links.current();
        return link == null ? 0 : link.number;
    }

    /** The cluster of the link for new requests. */
    String cluster() {
        return Objects.requireNonNull(links.current(), "the agent has no member").roster().cluster();
    }

    void linkChanged() {
        emit(new LinkEffect.Use(link()));
        List.copyOf(sessions.values()).forEach(Session::advance);
        calls.resume();
    }

    /** Whether a move would harm no session, and no call that was sent before this time. */
    boolean canMove(long sentBeforeNanos) {
        for (Session session : sessions.values()) {
            if (!session.canMove()) {
                return false;
            }
        }
        return calls.canMove(sentBeforeNanos);
    }

    /** The time until the next guarantee of a session ends. */
    long leastGuaranteeNanos() {
        long least = Long.MAX_VALUE;
        for (Session session : sessions.values()) {
            least = session.isGuaranteed(now()) ? Math.min(least, session.guaranteedNanos()) : least;
        }
        return least;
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
        return within(delayNanos) + delayNanos / 2;
    }

    /** A random time from now on. */
    long within(long nanos) {
        return now.nanos() + random.below(nanos);
    }

    <T> List<T> shuffled(Collection<T> things) {
        List<T> shuffled = new ArrayList<>();
        things.forEach(thing -> shuffled.add(random.below(shuffled.size() + 1), thing));
        return shuffled;
    }

    Timer timer(Runnable action) {
        return new Timer(deadlines, action);
    }

    void emit(AgentEffect effect) {
        effects.add(effect);
    }

    /** Returns the number of a new request to a member. */
    long request(Consumer<AgentEvent> receiver) {
        Link link = Objects.requireNonNull(links.current(), "a request needs a member");
        long number = nextNumber();
        requests.put(number, new Request(link.number, receiver));
        link.sent(number);
        return number;
    }

    /** Returns the number of a new request or probe. */
    long nextNumber() {
        return ++lastNumber;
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
