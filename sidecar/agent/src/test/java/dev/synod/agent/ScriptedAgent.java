package dev.synod.agent;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.member.Deadlines;
import dev.synod.member.Moment;
import dev.synod.member.SessionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** An agent with a member, in virtual time. The test plays its applications and members. */
final class ScriptedAgent {
    static final long SECOND = 1_000_000_000;
    static final long TTL = 10 * SECOND;
    static final long GRACE = SECOND / 2;
    static final long PATIENCE = 5 * SECOND;
    static final long SESSION = 7;
    static final long STREAM = 1;

    record Text(String text) implements Opaque {}

    final AgentCore core;
    private final ScriptedNetwork network;
    private final Deadlines<AgentEvent> arriving = new Deadlines<>();
    private final List<AgentEffect> effects = new ArrayList<>();
    private long nowNanos;
    private long sleptNanos;

    ScriptedAgent() {
        this(new ScriptedNetwork("a"), "a");
    }

    ScriptedAgent(ScriptedNetwork network, String... names) {
        this.core = new AgentCore(List.of(names), LinkTimes.DEFAULT, PATIENCE, new SeededRandom(1));
        this.network = network;
        network.serve((delayNanos, event) -> arriving.add(nowNanos + delayNanos, event));
        pass(0);
    }

    Moment now() {
        return new Moment(nowNanos, sleptNanos);
    }

    void happens(AgentEvent event) {
        List<AgentEffect> next = core.step(now(), event);
        effects.addAll(next);
        next.forEach(network::carryOut);
    }

    /** No member answers from now on. */
    void loseMember() {
        network.members.forEach(network::kill);
        pass(0);
    }

    /** The agent gets a new link, without any time passing. */
    void changeMember() {
        loseMember();
        happens(new LinkEvent.Resolved("a", List.of(network.add("m" + network.members.size()).address)));
        pass(0);
    }

    void pass(long nanos) {
        long endNanos = nowNanos + nanos;
        while (Math.min(core.nextDeadlineNanos(), arriving.nextNanos()) <= endNanos) {
            nowNanos = Math.min(core.nextDeadlineNanos(), arriving.nextNanos());
            happens(Objects.requireNonNullElse(arriving.takeDue(nowNanos), new AgentEvent.Tick()));
        }
        nowNanos = endNanos;
    }

    /** Only the time of day advances. */
    void sleep(long nanos) {
        sleptNanos += nanos;
    }

    void join(long stream) {
        happens(new AgentEvent.Attach(stream, SESSION, Bytes.of(new byte[32]), GRACE, 1));
    }

    /** The application attaches, and the member confirms it with generation 1. */
    void open() {
        join(STREAM);
        confirm(1);
    }

    void confirm(long generation) {
        memberSays(new SessionMessage.Attached(SESSION, generation, TTL, SessionStatus.ACTIVE, TTL - SECOND));
    }

    void memberSays(SessionMessage message) {
        happens(new AgentEvent.Heard(last(AgentEffect.AttachSession.class).request(), 0, message));
    }

    /** The application and the stream of its session work for this time. */
    void renew(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pass(SECOND);
            happens(new AgentEvent.Heartbeat(STREAM, i));
            memberSays(new SessionMessage.HeartbeatReply(
                    last(AgentEffect.SendHeartbeat.class).sequence(), SessionStatus.ACTIVE,
                    TTL - SECOND));
        }
    }

    void memberReports(SessionStatus status) {
        memberSays(new SessionMessage.StateChange(status, 0, false));
    }

    void answerRead(long generation) {
        happens(new AgentEvent.GenerationRead(last(AgentEffect.ReadGeneration.class).request(), generation));
    }

    <T extends AgentEffect> List<T> all(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    <T extends AgentEffect> T last(Class<T> type) {
        return all(type).getLast();
    }

    /** The last message to an application. */
    SessionMessage told() {
        return last(AgentEffect.SendToStream.class).message();
    }
}
