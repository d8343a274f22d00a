package dev.synod.faults;

import java.util.Locale;

/** The kinds of faults. */
enum Fault {
    /** SIGKILL, and a new start. */
    KILL_MEMBER,
    /** The same for all members at once. */
    KILL_ALL_MEMBERS,
    KILL_AGENT,
    /** SIGTERM for a member or an agent, and a new start. */
    STOP_SIDECAR,
    /** SIGSTOP, and SIGCONT. */
    PAUSE_MEMBER,
    PAUSE_AGENT,
    /** An agent is paused, and then runs for a while before it hears from the members again. */
    STALL_AGENT,
    /** No packets between a member and all other sidecars. */
    ISOLATE_MEMBER,
    ISOLATE_AGENT,
    /** No packets between a member and one other sidecar. */
    CUT_TWO_WAYS,
    /** No packets to a sidecar from the others, or none from it. */
    CUT_ONE_WAY,
    /** No packets between a sidecar and its applications, in one direction or both. */
    CUT_APPLICATIONS,
    /** The proxies close their connections at one end or both, and refuse new ones. */
    BREAK_CONNECTIONS,
    /** Each sync takes up to 2 s, at one member, at the leader, or at all members. */
    SLOW_DISKS,
    /** No sync finishes there. */
    STALL_DISKS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
