package dev.synod.agent;

import dev.synod.member.Moment;

/**
 * Moves the regular messages of all agents to the same few moments of each interval, by the time of day. A
 * member then answers many of them each time it wakes up, which costs it much less than one at a time. A
 * message is only ever sent earlier, so wrong clocks cost nothing but this saving.
 */
final class Slots {
    /** With 5,000 agents at a member, one slot takes it a few milliseconds. */
    private static final int PER_INTERVAL = 20;
    /** The time of day is not exact. A timer that seems a little early must not move to the slot before. */
    private static final int TOLERANCE_PART = 8;

    private Slots() {}

    /** The last slot that is at most this interval from now. */
    static long nextNanos(Moment now, long intervalNanos) {
        long latest = now.nanos() + intervalNanos;
        if (!now.hasTimeOfDay()) {
            return latest;
        }
        long slot = intervalNanos / PER_INTERVAL;
        long tolerance = slot / TOLERANCE_PART;
        return latest - Math.max(0, Math.floorMod(latest + now.aheadNanos() + tolerance, slot) - tolerance);
    }
}
