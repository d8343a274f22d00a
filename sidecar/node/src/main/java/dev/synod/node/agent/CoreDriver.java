package dev.synod.node.agent;

import dev.synod.agent.AgentCore;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.LinkEffect;
import dev.synod.agent.LinkTimes;
import dev.synod.bytes.SeededRandom;
import dev.synod.member.Moment;
import dev.synod.node.core.HostPort;
import dev.synod.node.rpc.LocalSessions;
import dev.synod.node.rpc.Uncaught;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link AgentCore} on the event loop: gives it the time, and carries out its effects. */
final class CoreDriver implements LocalSessions {
    private final AgentCore core;
    private final Upstream upstream;
    private final EventLoop eventLoop;
    private final long originNanos = System.nanoTime();
    private final ArrayDeque<AgentEvent> events = new ArrayDeque<>();
    private final Map<Long, AppStream> streams = new HashMap<>();
    private final Map<Long, ForwardedCall> calls = new HashMap<>();
    private final Map<Long, MemberRequest<?>> requests = new HashMap<>();
    private long lastNumber;
    private boolean stepping;
    private @Nullable Future<?> timer;
    private long timerNanos = Long.MAX_VALUE;

    /** @param patience how long a stream, or a call without a deadline, waits for a member */
    CoreDriver(AgentSettings settings, Upstream upstream, EventLoop eventLoop, Duration patience) {
        List<String> members = settings.members().stream()
                .map(member -> new HostPort(member.getHostString(), member.getPort()).toString()).toList();
        this.core = new AgentCore(members, LinkTimes.DEFAULT, patience.toNanos(),
                new SeededRandom(ThreadLocalRandom.current().nextLong()));
        this.upstream = upstream;
        this.eventLoop = eventLoop;
    }

    @Override
    public boolean guarantees(long session) {
        return core.guarantees(session, now());
    }

    int sessionCount() {
        return core.sessionCount();
    }

    /** Whether there is a session, or a member has yet to answer a request, such as the end of a session. */
    boolean isBusy() {
        return core.sessionCount() > 0 || !requests.isEmpty();
    }

    /** See {@link AgentCore#callsMax}. */
    int callsMax() {
        return core.callsMax();
    }

    /** The error for a call or a stream that found no member. */
    StatusRuntimeException noMember() {
        return upstream.unreachable();
    }

    // Streams, calls and requests.

    /** Returns the number of a new stream. */
    long add(AppStream stream) {
        streams.put(++lastNumber, stream);
        return lastNumber;
    }

    /** Returns the number of a new call. */
    long add(ForwardedCall call) {
        calls.put(++lastNumber, call);
        return lastNumber;
    }

    void left(long stream, boolean closedByClient) {
        streams.remove(stream);
        happened(new AgentEvent.ApplicationLeft(stream, closedByClient));
    }

    void cancelled(long call) {
        if (calls.remove(call) != null) {
            happened(new AgentEvent.Cancelled(call));
        }
    }

    void ended(AgentEvent.Ended ended) {
        requests.remove(ended.request());
        happened(ended);
    }

    void drain(Duration stopsWithin) {
        List.copyOf(streams.values()).forEach(stream -> stream.draining(stopsWithin));
    }

    // Steps.

    /** Passes an event to the core. An event that an effect causes waits for the other effects. */
    void happened(AgentEvent event) {
        events.add(event);
        if (stepping) {
            return;
        }
        stepping = true;
        // gRPC would cancel new requests together with the call that happens to cause this step.
        Context before = Context.ROOT.attach();
        try {
            for (AgentEvent next = events.poll(); next != null; next = events.poll()) {
                core.step(now(), next).forEach(this::carryOut);
            }
            setTimer();
        } catch (RuntimeException e) {
            Uncaught.report(e);
        } finally {
            Context.ROOT.detach(before);
            stepping = false;
        }
    }

    private Moment now() {
        return Moment.of(System.nanoTime() - originNanos, System.currentTimeMillis());
    }

    /** A timer that fires too early costs less than moving it after each step. */
    private void setTimer() {
        long deadlineNanos = core.nextDeadlineNanos();
        if (deadlineNanos >= timerNanos) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerNanos = deadlineNanos;
        timer = eventLoop.schedule(() -> {
            timer = null;
            timerNanos = Long.MAX_VALUE;
            happened(new AgentEvent.Tick());
        }, deadlineNanos - now().nanos(), TimeUnit.NANOSECONDS);
    }

    private void carryOut(AgentEffect effect) {
        switch (effect) {
            case LinkEffect e -> upstream.carryOut(e);
            case AgentEffect.ReadGeneration e ->
                    requests.put(e.request(), SessionRequests.readGeneration(this, link(), e));
            case AgentEffect.AttachSession e ->
                    requests.put(e.request(), new MemberStream(this, link(), e));
            case AgentEffect.SendHeartbeat e -> ifOpen((MemberStream) requests.get(e.request()),
                    stream -> stream.heartbeat(e.sequence()));
            case AgentEffect.EndSession e -> ifOpen(requests.get(e.request()), MemberRequest::halfClose);
            case AgentEffect.Forward e -> ifOpen(calls.get(e.call()),
                    call -> requests.put(e.request(), call.forward(link(), e.request())));
            case AgentEffect.ContinueWatch e -> requests.put(e.request(),
                    ((WatchRequest) e.watch()).from(e.startRevision()).send(this, link(), e.request()));
            case AgentEffect.Cancel e -> ifOpen(requests.remove(e.request()), MemberRequest::cancel);
            case AgentEffect.SendToStream e -> ifOpen(streams.get(e.stream()), stream -> stream.tell(e));
            case AgentEffect.RefuseStream e -> ifOpen(streams.get(e.stream()),
                    stream -> stream.fail(((MemberRequest.End) e.status()).error()));
            case AgentEffect.FailStream e -> ifOpen(streams.get(e.stream()), stream -> stream.fail(e));
            case AgentEffect.Answer e -> ifOpen(calls.get(e.call()), call -> call.answer(e.answer()));
            case AgentEffect.EndCall e -> ifOpen(calls.remove(e.call()), call -> call.end(e));
            case AgentEffect.FailCall e -> ifOpen(calls.remove(e.call()), call -> call.fail(e));
        }
    }

    private Link link() {
        return Objects.requireNonNull(upstream.current(), "the core sends a request without a member");
    }

    /** The core may not have seen yet that something has ended. */
    private static <T> void ifOpen(@Nullable T target, Consumer<T> action) {
        if (target != null) {
            action.accept(target);
        }
    }
}
