package dev.synod.agent;

import org.jspecify.annotations.Nullable;

/**
 * Judges whether a connection to a member works. The keep-alive of gRPC would need more than the default TTL
 * to notice a member that disappears with its machine.
 *
 * <ol>
 *   <li>Any message shows that the member is alive. Without one, each beat sends a probe.
 *   <li>Only an answer to a new call shows that the link works: after a GOAWAY, old streams continue although
 *   no call can begin. So a beat also sends a probe if the last call has no answer yet. A probe needs no
 *   disk, so slow disks fail no link.
 *   <li>A member that answers late lacks processor time. It then gets fewer calls at once, so that the
 *   heartbeats of sessions come first.
 * </ol>
 */
final class Link {
    /** At each beat, the number of calls shrinks if the member is late, and grows otherwise. */
    private static final int CALLS_DIVISOR = 8;
    private static final int CALLS_FACTOR = 4;
    private static final int CALLS_MIN = 2;

    final long number;
    final Target target;

    private final AgentCore agent;
    private final Timer timer;
    private @Nullable Boolean ready;
    private @Nullable Roster roster;
    /** The error of the last probe, or of the connection. */
    private @Nullable Opaque status;
    private boolean isBroken;
    private int callsMax = AgentCore.CALLS_MAX;

    /** Beats since the last message. */
    private int silentBeats;
    /** Whether a message of a request has arrived since the last beat. */
    private boolean isHeard;
    /** Whether nothing has arrived since the last probe of a beat. */
    private boolean isAsked;

    // Requests and probes share one sequence of numbers.

    private long lastSent;
    private long lastProbe;
    private long lastAnswered;
    /** Beats since {@link #lastAnswered} grew, and those of them at which a later number was waiting. */
    private int idleBeats;
    private int blockedBeats;

    Link(AgentCore agent, long number, Target target) {
        this.agent = agent;
        this.number = number;
        this.target = target;
        this.timer = agent.timer(this::beat);
        timer.set(agent.now().nanos() + agent.times().openNanos());
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** Null if the link works, and its member is ready. */
    @Nullable
    Obstacle obstacle() {
        if (isBroken && status != null) {
            return Obstacle.BROKEN;
        }
        if (!hasReported() || silentBeats > LinkTimes.SILENT_BEATS) {
            return Obstacle.NO_ANSWER;
        }
        if (hasFailed()) {
            return Obstacle.NO_NEW_CALLS;
        }
        return Boolean.TRUE.equals(ready) ? null : Obstacle.NOT_READY;
    }

    boolean hasReported() {
        return ready != null && roster != null;
    }

    /** Whether another link should replace it. It may still recover unless it is broken. */
    boolean hasFailed() {
        return isBroken || status != null || silentBeats > LinkTimes.SILENT_BEATS
                || blockedBeats > LinkTimes.BLOCKED_BEATS;
    }

    boolean isBroken() {
        return isBroken;
    }

    /** Whether it has failed, or a probe has waited for a whole beat. */
    boolean isInDoubt() {
        return blockedBeats > 1 || hasFailed();
    }

    Roster roster() {
        return roster == null ? Roster.NONE : roster;
    }

    @Nullable
    Opaque status() {
        return status;
    }

    int callsMax() {
        return callsMax;
    }

    // ---- events -------------------------------------------------------------------------------------------

    void reported(boolean isReady) {
        report(() -> ready = isReady);
    }

    void listed(Roster now) {
        report(() -> roster = now);
    }

    private void report(Runnable change) {
        boolean wasOpening = !hasReported();
        change.run();
        if (wasOpening && hasReported()) {
            beatLater();
        }
        silentBeats = 0;
        agent.links().changed(this);
    }

    void sent(long request) {
        lastSent = request;
    }

    /** A message of a request has arrived. */
    void heard(long request) {
        isHeard = true;
        answered(request);
    }

    void answered(long requestOrProbe) {
        boolean wasInDoubt = isInDoubt();
        silentBeats = 0;
        isAsked = false;
        if (requestOrProbe > lastAnswered) {
            lastAnswered = requestOrProbe;
            idleBeats = 0;
            blockedBeats = 0;
            status = null;
        }
        if (wasInDoubt) {
            agent.links().changed(this);
        }
    }

    /** A request could not be sent. Its retries would be used up before the next beat. */
    void notSent() {
        if (lastProbe <= lastAnswered) {
            probe();
        }
    }

    /** @param isFinal false for the error of a probe */
    void failed(Opaque error, boolean isFinal) {
        status = error;
        isBroken = isFinal;
        agent.links().changed(this);
    }

    private void probe() {
        lastProbe = agent.nextNumber();
        lastSent = lastProbe;
        agent.emit(new LinkEffect.Probe(number, lastProbe));
    }

    private void beat() {
        callsMax = Math.clamp(isAsked ? callsMax / CALLS_DIVISOR : callsMax * CALLS_FACTOR, CALLS_MIN,
                AgentCore.CALLS_MAX);
        silentBeats++;
        idleBeats++;
        blockedBeats += lastSent > lastAnswered ? 1 : 0;
        isBroken = !hasReported() || Math.max(silentBeats, blockedBeats) > LinkTimes.BROKEN_BEATS;
        // With thousands of agents, a probe at each beat would be most of the member's work.
        boolean needsProbe = !isHeard || blockedBeats > 0 || idleBeats >= LinkTimes.IDLE_BEATS;
        // A silent member can still answer the earlier probes.
        if (needsProbe && !isBroken && silentBeats <= LinkTimes.SILENT_BEATS) {
            isAsked = true;
            probe();
        }
        isHeard = false;
        beatLater();
        if (isInDoubt()) {
            agent.links().changed(this);
        }
    }

    private void beatLater() {
        timer.set(Slots.nextNanos(agent.now(), agent.times().beatNanos()));
    }

    void stop() {
        timer.clear();
    }
}
