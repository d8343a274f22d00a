package dev.synod.node;

import dev.synod.member.MemberOptions;
import dev.synod.member.tree.TreePart;
import dev.synod.spec.SidecarMemory;
import dev.synod.state.Limits;
import java.util.ArrayList;
import java.util.List;

/**
 * The heap that a member needs when each part is at its limit. A heap of this size is enough for any load: at
 * its own limit, each part refuses requests, waits or drops data, and no part uses the memory of another.
 * {@code docs/use/limits.md} shows the table.
 */
public final class MemoryBudget {
    private static final long MIB = 1 << 20;

    /**
     * Heap memory for answers, watches and requests at the ports for applications.
     */
    private static final long ANSWERS_BYTES = 12 * MIB;

    /**
     * The part of it that clients of ZooKeeper get. They also get half of the memory for waiting requests,
     * and for a larger state the heap has more memory for their watches.
     */
    private static final long ZOOKEEPER_BYTES = 4 * MIB;

    /** Maximum memory for requests of ZooKeeper clients that arrive, or wait for their answer. */
    public static final int ZOOKEEPER_REQUESTS_BYTES = 3 << 20;

    /** Maximum memory for notifications that ZooKeeper clients have not read. */
    public static final int ZOOKEEPER_NOTICES_BYTES = 2 << 20;

    /** The JVM does not count one space of the young generation, which is up to a thirtieth of the heap. */
    private static final long UNCOUNTED_PART = 20;

    /**
     * One line of the table.
     *
     * @param what the user of the memory
     * @param bytes its maximum
     * @param limit the setting or mechanism that enforces the maximum
     */
    public record Part(String what, long bytes, String limit) {}

    private final long stateBytes;
    private final List<Part> parts;

    private MemoryBudget(long stateBytes, List<Part> parts) {
        this.stateBytes = stateBytes;
        this.parts = parts;
    }

    /** The budget of a member with these settings. */
    public static MemoryBudget of(Settings settings) {
        long stateBytes = settings.count(Setting.STATE_SIZE);
        long state = Limits.memoryMax(stateBytes);
        MemberOptions member = settings.memberOptions();
        boolean zooKeeper = settings.servesZooKeeper();
        List<Part> parts = new ArrayList<>(List.of(
                new Part("the JVM itself: classes, threads, short-lived objects", 12 * MIB, "measured"),
                new Part("the state", state, "one and a half times `--state-size`"),
                new Part(
                        "an older state while a snapshot is written, or a second one while it is installed",
                        state, "as above"),
                new Part("the log", member.logBytesMax(), """
                        `--snapshot-bytes`: 4 MiB before the snapshot, twice this setting after it, and 4 \
                        MiB of undecided entries"""),
                new Part("waiting requests", member.waitingBytesMax() * 5 / 4,
                        "further requests fail with `OVERLOADED`"),
                new Part("answers and watches that clients have not read", answersBytes(zooKeeper),
                        "further answers wait, or the call ends"),
                new Part("frames for two slow peers", 2L * settings.count(Setting.PEER_QUEUE_BYTES),
                        "`--peer-queue-bytes` each"),
                new Part("connections", 6 * MIB, "the limit on their number")));
        if (zooKeeper) {
            parts.add(new Part("watches of ZooKeeper clients", TreePart.watchesBytesMax(member),
                    "further watches are refused"));
            parts.add(new Part("requests of ZooKeeper clients", ZOOKEEPER_REQUESTS_BYTES,
                    "further requests are read later"));
            parts.add(new Part("notifications that ZooKeeper clients have not read", ZOOKEEPER_NOTICES_BYTES,
                    "more borrow what the state does not use; then the slowest client is disconnected"));
        }
        return new MemoryBudget(stateBytes, List.copyOf(parts));
    }

    /** All parts. */
    public List<Part> parts() {
        return parts;
    }

    /** The sum of all maximums. */
    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    /**
     * Maximum memory of the ports for applications for data that clients have not read.
     *
     * @param zooKeeper whether the member also serves clients of ZooKeeper
     */
    public static int answersBytes(boolean zooKeeper) {
        return Math.toIntExact(zooKeeper ? ANSWERS_BYTES - ZOOKEEPER_BYTES : ANSWERS_BYTES);
    }

    /**
     * Checks that the heap of the JVM is large enough.
     *
     * @param heapBytes {@link Runtime#maxMemory()}
     * @throws StartException if the heap is too small; the message names the settings to change
     */
    public void check(long heapBytes) throws StartException {
        if (heapBytes + heapBytes / UNCOUNTED_PART >= bytes()) {
            return;
        }
        long wanted = Math.max(bytes(), SidecarMemory.heapBytes(stateBytes)) / MIB;
        throw new StartException(ExitCode.USAGE, """
                the heap has %s MiB, but a member with a state of %s MiB may need %s MiB: start it with \
                -Xmx%sm (SYNOD_JAVA_OPTIONS, in a container _JAVA_OPTIONS), or lower %s, %s or %s; see the \
                table in docs/use/limits.md"""
                .formatted(heapBytes / MIB, stateBytes / MIB, bytes() / MIB, wanted,
                        Setting.STATE_SIZE.flag(), Setting.SNAPSHOT_BYTES.flag(),
                        Setting.PEER_QUEUE_BYTES.flag()));
    }

    /** The table in the documentation: members without and with clients of ZooKeeper. */
    static String markdown() throws StartException {
        MemoryBudget usual = of(Settings.defaults());
        MemoryBudget zooKeeper = of(Settings.defaults().with(Setting.LISTEN_ZOOKEEPER, "localhost:2181"));
        StringBuilder text = new StringBuilder("""
                | Part of the heap | Maximum | With clients of ZooKeeper | Enforced by |
                |---|---|---|---|
                """);
        for (int i = 0; i < zooKeeper.parts().size(); i++) {
            Part part = zooKeeper.parts().get(i);
            String without = i < usual.parts().size() ? mib(usual.parts().get(i).bytes()) : "–";
            text.append("| ").append(part.what()).append(" | ").append(without).append(" | ")
                    .append(mib(part.bytes())).append(" | ").append(part.limit()).append(" |\n");
        }
        return text.append("| total | ").append(mib(usual.bytes())).append(" | ")
                .append(mib(zooKeeper.bytes())).append(" | `-Xmx` |\n").toString();
    }

    private static String mib(long bytes) {
        return bytes / MIB + " MiB";
    }
}
