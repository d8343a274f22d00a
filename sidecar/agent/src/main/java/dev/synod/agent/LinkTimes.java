package dev.synod.agent;

/**
 * All times with which an agent chooses and checks its member. The comments give the defaults.
 *
 * @param beatNanos the interval at which a link is checked. Only the simulator shortens it, with the TTL
 */
public record LinkTimes(long beatNanos) {
    public static final LinkTimes DEFAULT = new LinkTimes(1_000_000_000);

    // A link counts beats and not time, so that a paused agent does not blame its member.

    /** After this many beats without any message from its member, the agent looks for another one. */
    static final int SILENT_BEATS = 3;
    /**
     * After this many beats without an answer to a call or a probe, it also looks for another member. This
     * limit is higher, because a member that lacks processor time answers late.
     */
    static final int BLOCKED_BEATS = 5;
    /** After this many beats without a message or without an answer, it closes the link. */
    static final int BROKEN_BEATS = 10;
    /** A link that only renews sessions is probed this rarely. */
    static final int IDLE_BEATS = 30;

    /** More agents lengthen no wait, because the guarantees of sessions would end meanwhile. */
    private static final int CROWD_MAX = 2_000;

    /** 8 s: a new link waits for the first reports of its member. */
    long openNanos() {
        return 8 * beatNanos;
    }

    /** 10 s: calls may end at a member that the agent has left. */
    long lingerNanos() {
        return 10 * beatNanos;
    }

    /** 100 ms: the next address is tried too if nothing listens at this one. */
    long connectTurnNanos() {
        return beatNanos / 10;
    }

    /** 2 s: the same if something listens, but has not answered. */
    long answerTurnNanos() {
        return 2 * beatNanos;
    }

    /**
     * 2 ms for each agent of the previous member: by so much longer, members may take to answer after a
     * failure. Agents that tried others meanwhile would only add to their work.
     */
    long crowdNanos(int agents) {
        return Math.clamp(agents, 0, CROWD_MAX) * beatNanos / 500;
    }

    /** 50 ms: before the first round. It doubles with each one. */
    long roundDelayNanosMin() {
        return beatNanos / 20;
    }

    /** 2 s. */
    long roundDelayNanosMax() {
        return 2 * beatNanos;
    }

    /** 10 s: the least delay of a new agent that has found no room. It waits up to twice as long. */
    long refusedNanos() {
        return 10 * beatNanos;
    }

    /** 300 ms: before the first round if the member is only not ready, as after an election. */
    long restNanos() {
        return 3 * beatNanos / 10;
    }

    /** 1 min: between the lookups of an agent that learns no addresses from its member. */
    long refreshNanos() {
        return 60 * beatNanos;
    }

    /** 45 s: the cluster has been healthy before a survey. The pauses within a rollout are shorter. */
    long calmNanos() {
        return 45 * beatNanos;
    }

    /** 1 h: between surveys while nothing changes. */
    long surveyNanosMax() {
        return 3_600 * beatNanos;
    }

    /** The agents of a member spread their surveys over this time, so that two begin in a second. */
    long spreadNanos(int agents) {
        return (2L + Math.max(0, agents)) * beatNanos / 2;
    }

    /** 100 ms: new calls wait before a voluntary move, so that the earlier ones can end. */
    long pauseNanos() {
        return beatNanos / 10;
    }
}
