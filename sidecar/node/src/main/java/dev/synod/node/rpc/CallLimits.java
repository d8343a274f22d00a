package dev.synod.node.rpc;

import java.time.Duration;

/**
 * The limits of the clients of one process. {@code docs/use/limits.md} and {@code docs/operate/budgets.md}
 * describe what happens at each limit.
 *
 * @param connectionsMax connections of applications with an open call; more connections may be idle
 * @param agentsMax connections of agents with an open call, beside those of applications
 * @param sessionsMax sessions attached over one connection
 * @param watchesMax open watches, campaigns or observations of one connection, for each method
 * @param waitsMax open calls of one connection that acquire locks
 * @param callsMax open calls of all connections; see {@link CallPlaces}
 * @param backlogEventsMax unsent events of one stream
 * @param backlogBytesMax unsent bytes of one stream
 * @param backlogSumBytesMax unsent bytes of all streams; a message for several streams counts once
 * @param requestBytesMax bytes of unfinished requests without a turn; see {@link PartialRequests}
 * @param heldBytesMax bytes of the requests that wait for their first answer
 * @param answerBytesMax bytes of unsent answers of all connections
 * @param unreadMax how long a client may send or read nothing while other clients need its memory
 */
public record CallLimits(
        int connectionsMax,
        int agentsMax,
        int sessionsMax,
        int watchesMax,
        int waitsMax,
        int callsMax,
        int backlogEventsMax,
        int backlogBytesMax,
        int backlogSumBytesMax,
        int requestBytesMax,
        int heldBytesMax,
        int answerBytesMax,
        Duration unreadMax) {
    /** The limit for the other calls of one connection, which are short. */
    private static final int SHORT_CALLS_MAX = 1_024;

    /** The methods for values, locks, elections and groups that count as watches, and {@code Campaign}. */
    private static final int WATCH_METHODS = 5;

    /** The default of {@link #callsOfKindMax()}. */
    public static final int CALLS_OF_KIND_MAX = 4_096;

    /** The calls of one kind that each agent above the default adds to the limit. */
    private static final int CALLS_OF_KIND_OF_AGENT = 2;

    /** The same for all kinds: two watches, the watch of a job, and a wait for a lock. */
    private static final int CALLS_OF_AGENT = 4;

    /** The agents for which the smallest limits are enough. */
    private static final int AGENTS_OF_BASE = CALLS_OF_KIND_MAX / CALLS_OF_KIND_OF_AGENT;

    /** The limit for the calls of the HTTP API, without releases and streams. */
    public static final int HTTP_CALLS_MAX = 128;

    /**
     * The limit for the sessions of the HTTP API at a member, together with those of its agents. A sidecar
     * that has fewer than {@link #sessionsMax} of them may exceed it, so that no pod locks the others out.
     */
    public static final int HTTP_SESSIONS_MAX = 4_096;

    /** The heap for answers, watches, holds and requests at the ports for applications. */
    public static final int HEAP_BYTES = 12 << 20;

    /** The part of it that the HTTP API gets. */
    public static final int HTTP_BYTES = HEAP_BYTES / 3;

    /** The part of it that the holds of all streams of {@code Hold} get. Watches use it while it is free. */
    public static final int HOLD_BYTES = 2 << 20;

    /** The limits of a process whose front ends take none of this memory. */
    public static final CallLimits DEFAULT = of(AGENTS_OF_BASE, 0, 8 << 20);

    /**
     * The limits of a member.
     *
     * @param agents the wanted limit for agents; the limit of open files may allow fewer
     * @param takenBytes the part of {@link #HEAP_BYTES} that its front ends take
     */
    public static CallLimits of(int agents, int takenBytes, int heldBytesMax) {
        int agentsMax = OpenFiles.agents(agents);
        return new CallLimits(OpenFiles.connections(1_024, 4), agentsMax, 32, 256, 4_096,
                16_384 + CALLS_OF_AGENT * Math.max(0, agentsMax - AGENTS_OF_BASE), 1_000, 4 << 20,
                HEAP_BYTES - HTTP_BYTES - takenBytes, 6 << 20, heldBytesMax, HEAP_BYTES,
                Duration.ofSeconds(5));
    }

    /**
     * The bytes of the large requests whose turn has come. They leave a quarter of {@link #heldBytesMax} to
     * other requests.
     */
    public int turnBytesMax() {
        return heldBytesMax / 4 * 3;
    }

    /** The limit for the reads, for the writes, for the watches and for the releases of all connections. */
    public int callsOfKindMax() {
        return callsOfKindMax(agentsMax);
    }

    /** The same at a member with this limit for agents. */
    public static int callsOfKindMax(int agents) {
        return Math.max(CALLS_OF_KIND_MAX, CALLS_OF_KIND_OF_AGENT * agents);
    }

    /**
     * Maximum number of connections with an open call on the port for members and agents. Some agents have a
     * second connection for tunnels.
     */
    public int peersMax() {
        return agentsMax + Math.max(connectionsMax, agentsMax / 2);
    }

    /**
     * Maximum number of open calls of one connection. It is higher than the number of long calls, so that a
     * call that ends one of them, such as a release, never has to wait for them.
     */
    public int callsOfConnectionMax() {
        return sessionsMax + WATCH_METHODS * watchesMax + waitsMax + SHORT_CALLS_MAX;
    }
}
