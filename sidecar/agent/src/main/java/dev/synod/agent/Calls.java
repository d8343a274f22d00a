package dev.synod.agent;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.member.Deadlines;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The calls that the agent forwards.
 *
 * <ol>
 *   <li>A call waits for a member. A claim also waits until its session is attached to that member.
 *   <li>If the connection ends before the first answer, the call is repeated if it was not sent, or if a
 *   repetition is harmless.
 *   <li>A member's error is about one attempt. After an attempt with an unknown outcome, every error says
 *   that the call may have taken effect, unless it is the reply that the session remembers.
 *   <li>A grant is reported only while the session is ACTIVE by the clock of this agent, because the answer
 *   may have taken longer than the TTL. If the session was attached again meanwhile, the grant may have been
 *   lost without a notice, so the call is repeated.
 *   <li>When a session has moved, its claims at the previous member count as lost. A member that lags does
 *   not learn of the move, and would never end them.
 *   <li>Equal watches share one call ({@link Audiences}).
 *   <li>A watch continues at the next member if its member stops, or if the agent leaves a member that works.
 *   It ends if no member of the same cluster answers in time, because its client takes silence to mean that
 *   nothing has changed.
 * </ol>
 */
final class Calls {
    private static final int ATTEMPTS_MAX = 5;
    private static final long RETRY_NANOS = 50_000_000;

    private final AgentCore agent;
    private final TreeMap<Long, Call> open = new TreeMap<>();
    /** The calls that wait for a member or a session, in the order of their arrival. */
    private final TreeMap<Long, Call> blocked = new TreeMap<>();
    private final Audiences audiences = new Audiences();

    Calls(AgentCore agent) {
        this.agent = agent;
    }

    void called(AgentEvent.Called event) {
        Call call = new Call(event);
        open.put(call.id, call);
        if (call.history != null) {
            audiences.add(call.id, call.history);
        }
        call.begin();
    }

    void cancelled(long id) {
        Call call = open.get(audiences.leave(id));
        if (call != null) {
            call.forget();
        }
    }

    /** The member or a session has changed. */
    void resume() {
        if (!blocked.isEmpty()) {
            List.copyOf(blocked.values()).forEach(Call::resume);
        }
    }

    /** A session is now attached over this link. */
    void attached(Session session, long link) {
        for (Call call : List.copyOf(open.values())) {
            if (call.session == session && call.request != 0 && call.link != link && call.held.isEmpty()) {
                call.lost();
            }
        }
    }

    /** The agent no longer uses this link. Unless it has failed, watches move, and calls get time to end. */
    void left(long link, boolean hasFailed) {
        for (Call call : List.copyOf(open.values())) {
            if (call.request == 0 || call.link != link || call.completion != null) {
                continue;
            }
            if (hasFailed) {
                call.lost();
            } else if (call.watch != null) {
                call.moveOn();
            } else {
                call.linger();
            }
        }
    }

    /** The member has fallen silent. Its watches end at once, because clients take silence as "no change". */
    void silent(long link) {
        for (Call call : List.copyOf(open.values())) {
            if (call.request != 0 && call.link == link && call.watch != null) {
                call.lost();
            }
        }
    }

    /** Whether the member has only resumable calls among those that were sent before this time. */
    boolean canMove(long sentBeforeNanos) {
        for (Call call : open.values()) {
            if (call.request != 0 && !call.isResumable && call.sentNanos < sentBeforeNanos) {
                return false;
            }
        }
        return true;
    }

    private final class Call {
        final long id;
        final Repetition repetition;
        final long claimant;
        final boolean isResumable;
        final Timer timer = agent.timer(this::due);
        long deadlineNanos;
        int attempts;
        /** Whether an earlier attempt may have taken effect. */
        boolean mayLive;
        /** Whether a member has granted it, so that a later refusal is not the whole truth. */
        boolean granted;
        /** Whether the application has received a message; for a watch, from its current member. */
        boolean answered;

        // Only for a watch.

        final @Nullable Opaque watch;
        final AgentEvent.@Nullable History history;
        /** The cluster whose revisions it has reported. */
        String cluster = "";
        /** The first revision of its history that it has not reported. */
        long nextRevision;
        /** Whether it has had messages from an earlier member. */
        boolean isContinued;

        // The current attempt.

        /** 0 between attempts. */
        long request;
        long link;
        long sentNanos;
        @Nullable Session session;
        long generation;
        /** A grant and the messages after it. The caller reads on only when the grant is passed on. */
        final List<Opaque> held = new ArrayList<>(0);
        /** The end of an attempt whose grant is held back. */
        @Nullable Opaque completion;

        Call(AgentEvent.Called event) {
            id = event.call();
            repetition = event.repetition();
            claimant = event.claimant();
            isResumable = event.isResumable();
            deadlineNanos = Deadlines.after(agent.now().nanos(), event.timeoutNanos());
            watch = event.watched() == null ? null : event.watched().watch();
            history = event.watched() == null ? null : event.watched().history();
            nextRevision = history == null ? 0 : history.startRevision();
        }

        void begin() {
            attempts++;
            if (!send()) {
                blocked.put(id, this);
                timer.set(deadlineNanos == Long.MAX_VALUE ? agent.patientUntilNanos() : deadlineNanos);
            }
        }

        void linger() {
            timer.set(agent.now().nanos() + agent.times().lingerNanos());
        }

        /** The time at the previous member, the time to wait for one, or the delay of a retry has passed. */
        void due() {
            if (request != 0 && session != null && session.whyOver() == null && !session.isAttached()) {
                linger(); // until its session has moved, the end of a claim costs its place in the queue
            } else if (request != 0) {
                lost();
            } else if (blocked.containsKey(id)) {
                fail(Problem.NO_MEMBER);
            } else {
                begin();
            }
        }

        void resume() {
            if (request == 0) {
                boolean _ = send();
            } else {
                report();
            }
        }

        /** Returns false if the call has to wait. */
        boolean send() {
            if (agent.isStopped()) {
                fail(Problem.STOPPED);
                return true;
            }
            Session here = claimant == 0 ? null : agent.session(claimant);
            if (agent.link() == 0) {
                agent.links().hurry();
                return false;
            }
            if (here != null && !here.isAttached() || pauses()) {
                return false;
            }
            if (isContinued && !cluster.equals(agent.cluster())) {
                fail(Problem.MEMBER_LOST);
                return true;
            }
            blocked.remove(id);
            timer.clear();
            cluster = agent.cluster();
            link = agent.link();
            sentNanos = agent.now().nanos();
            session = here;
            generation = here == null ? 0 : here.generation();
            request = agent.request(this::hear);
            if (isContinued && watch != null) {
                timer.set(deadlineNanos);
                agent.emit(new AgentEffect.ContinueWatch(request, watch, nextRevision));
            } else {
                agent.emit(new AgentEffect.Forward(request, id));
            }
            return true;
        }

        /** A call with a near deadline does not wait for a voluntary move. */
        boolean pauses() {
            return agent.links().survey().pausesCalls()
                    && deadlineNanos - agent.now().nanos() > agent.times().beatNanos();
        }

        void hear(AgentEvent event) {
            switch (event) {
                case AgentEvent.Answered answer -> answered(answer);
                case AgentEvent.Ended ended -> ended(ended.ending(), ended.status());
                default -> throw new IllegalArgumentException(event + " is not about a call");
            }
        }

        void answered(AgentEvent.Answered answer) {
            held.add(answer.answer());
            if (answer.isGrant()) {
                granted = true;
                mayLive = true;
                session = session == null ? agent.session(claimant) : session;
                report();
            } else if (watch != null) {
                advance(answer.progress());
            } else if (held.size() == 1) {
                pass();
            }
        }

        void advance(AgentEvent.@Nullable Progress progress) {
            if (isContinued && !answered) {
                timer.clear();
                if (history != null) {
                    held.clear(); // the listeners know that the watch has begun
                }
            }
            pass();
            if (history != null && progress != null) {
                nextRevision = Math.max(nextRevision, progress.revision() + 1);
                if (audiences.advance(id, progress)) {
                    forget();
                }
            }
        }

        /** The member will not serve the call, and has done nothing that forbids another attempt. */
        void moveOn() {
            if (watch != null && answered) {
                isContinued = true;
                answered = false;
                attempts = 0;
                deadlineNanos = agent.patientUntilNanos();
                audiences.interrupt(id);
            }
            retryOr(Problem.MEMBER_LOST);
        }

        /** Reports the grant that is held back, if that is allowed now. */
        void report() {
            Session of = session;
            Problem over = of == null ? null : of.whyOver();
            if (over != null) {
                // The end of a session undoes its grants.
                mayLive = over != Problem.SESSION_EXPIRED && over != Problem.SESSION_CLOSED;
                fail(over);
            } else if (of != null && !of.isActive()) {
                blocked.put(id, this);
            } else if (of != null && generation != 0 && of.generation() != generation) {
                retryOr(Problem.OUTDATED);
            } else {
                blocked.remove(id);
                pass();
                if (completion != null) {
                    end(completion, false);
                }
            }
        }

        void pass() {
            answered = true;
            for (long listener : audiences.listenersOf(id)) {
                held.forEach(message -> agent.emit(new AgentEffect.Answer(listener, message)));
            }
            held.clear();
        }

        void ended(Ending ending, Opaque status) {
            switch (ending) {
                case COMPLETED -> {
                    if (held.isEmpty()) {
                        end(status, false);
                    } else {
                        completion = status;
                    }
                }
                case REFUSED -> end(status, granted || mayLive && repetition != Repetition.REMEMBERED);
                case SESSION_GONE, DENIED, FAILED -> end(status, mayLive);
                case NOT_SENT -> moveOn();
                case INTERRUPTED -> {
                    mayLive = true;
                    moveOn();
                }
                case LOST -> lost();
            }
        }

        void lost() {
            mayLive = repetition != Repetition.READS;
            if (repetition == Repetition.HARMFUL) {
                fail(Problem.MEMBER_LOST);
            } else {
                retryOr(Problem.MEMBER_LOST);
            }
        }

        void retryOr(Problem problem) {
            if (answered || attempts == ATTEMPTS_MAX || agent.isStopped()
                    || agent.now().nanos() >= deadlineNanos) {
                fail(problem);
                return;
            }
            endAttempt();
            timer.set(agent.afterAbout(RETRY_NANOS));
        }

        void end(Opaque status, boolean maybeApplied) {
            finish(listener -> new AgentEffect.EndCall(listener, status, maybeApplied));
        }

        void fail(Problem problem) {
            finish(listener -> new AgentEffect.FailCall(listener, problem, mayLive));
        }

        void finish(LongFunction<AgentEffect> end) {
            List<Long> listeners = audiences.listenersOf(id);
            forget();
            listeners.forEach(listener -> agent.emit(end.apply(listener)));
        }

        void endAttempt() {
            agent.cancel(request);
            request = 0;
            held.clear();
            completion = null;
            blocked.remove(id);
        }

        void forget() {
            endAttempt();
            timer.clear();
            open.remove(id);
            audiences.forget(id);
        }
    }
}
