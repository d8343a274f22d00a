package dev.synod.node;

import dev.synod.member.MemberOptions;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.front.HeapPart;
import dev.synod.node.registry.FrontEndRegistry;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.rpc.OpenFiles;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.spec.SidecarMemory;
import dev.synod.state.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap that a member needs when each part is at its limit. A heap of this size is enough for any load: at
 * its own limit, each part refuses requests, waits or drops data. Some parts may borrow memory that another
 * does not use. {@code docs/operate/budgets.md} shows the table.
 */
public final class MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);
    private static final long MIB = 1 << 20;

    /** The JVM does not count one space of the young generation, which is up to a thirtieth of the heap. */
    private static final long UNCOUNTED_PART = 20;

    /**
     * This part of the young generation only saves collections. A heap without it, as earlier releases set
     * it, is enough, because the young generation also keeps the objects that do not fit into the old one.
     */
    private static final long OPTIONAL_BYTES = 8 * MIB;

    private final long stateBytes;
    private final int agents;
    private final List<HeapPart> parts;

    private MemoryBudget(long stateBytes, int agents, List<HeapPart> parts) {
        this.agents = agents;
        this.stateBytes = stateBytes;
        this.parts = parts;
    }

    /** The budget of a member with these settings. */
    public static MemoryBudget of(Settings settings) {
        long stateBytes = settings.count(Setting.STATE_SIZE);
        int agents = settings.count(Setting.MAX_AGENTS);
        long state = Limits.memoryMax(stateBytes);
        MemberOptions member = memberOptions(settings);
        List<HeapPart> parts = new ArrayList<>(List.of(
                new HeapPart("the JVM itself: classes, threads, short-lived objects", 20 * MIB, "measured"),
                new HeapPart("the state", state, "one and a half times `--state-size`"),
                new HeapPart(
                        "an older state while a snapshot is written, or a second one while it is installed",
                        state, "as above"),
                new HeapPart("the log", member.logBytesMax(),
                        "12 MiB and a quarter of `--state-size`, or 8 MiB and twice `--snapshot-bytes`"),
                new HeapPart("waiting requests", member.waitingBytesMax() * 5 / 4,
                        "further requests fail with `OVERLOADED`"),
                new HeapPart("answers and watches that clients have not read",
                        CallLimits.HEAP_BYTES - CallLimits.HOLD_BYTES - taken(settings).sum(),
                        "further answers wait, or the call ends"),
                new HeapPart("holds", CallLimits.HOLD_BYTES,
                        "further holds end with `OVERLOADED`; watches borrow what is free"),
                new HeapPart("frames for two slow peers", 2L * settings.count(Setting.PEER_QUEUE_BYTES),
                        "`--peer-queue-bytes` each"),
                new HeapPart("connections", 6 * MIB + SidecarMemory.agentsHeapBytes(agents),
                        "the limits on their number, such as `--max-agents`")));
        FrontEndRegistry.ALL.forEach(front -> parts.addAll(front.memory(settings, member)));
        if (settings.flag(Setting.OPTIMIZING_COMPILER)) {
            parts.add(new HeapPart("larger object headers",
                    SidecarMemory.optimizingHeapBytes(stateBytes, agents), "measured"));
        }
        return new MemoryBudget(stateBytes, agents, List.copyOf(parts));
    }

    /** All parts. */
    public List<HeapPart> parts() {
        return parts;
    }

    /** The sum of all maximums. */
    public long bytes() {
        return parts.stream().mapToLong(HeapPart::bytes).sum();
    }

    /** The options of a member, whose front ends share the memory for waiting requests. */
    static MemberOptions memberOptions(Settings settings) {
        return settings.memberOptions(1 + (int) taken(settings).filter(bytes -> bytes > 0).count());
    }

    /** The limits for the clients of the native API at a member. Warns if it lacks files for its agents. */
    static CallLimits callLimits(Settings settings) {
        int agents = settings.count(Setting.MAX_AGENTS);
        CallLimits limits = CallLimits.of(agents, taken(settings).sum(),
                Math.toIntExact(memberOptions(settings).waitingBytesMax()));
        if (limits.agentsMax() < agents) {
            LOG.warn("""
                    --max-agents is {}, but the limit of open files allows only {} agents: raise the hard \
                    limit (ulimit -Hn, on Kubernetes LimitNOFILE of the container runtime) to {}""",
                    agents, limits.agentsMax(), OpenFiles.neededFor(agents));
        }
        return limits;
    }

    private static IntStream taken(Settings settings) {
        return FrontEndRegistry.ALL.stream().mapToInt(front -> front.takenBytes(settings));
    }

    /**
     * The settings with which a member runs in this heap. If it has no space for a log in proportion to the
     * state, the member takes its snapshots as often as with a small state.
     *
     * @param heapBytes {@link Runtime#maxMemory()}
     * @throws StartException if the heap is too small even for that
     */
    public static Settings fit(Settings settings, long heapBytes) throws StartException {
        MemoryBudget wanted = of(settings);
        if (wanted.fits(heapBytes)) {
            return settings;
        }
        Settings shortLog = settings.with(Setting.SNAPSHOT_BYTES, "4MiB");
        if (settings.count(Setting.SNAPSHOT_BYTES) != MemberOptions.AUTO || !of(shortLog).fits(heapBytes)) {
            throw wanted.tooSmall(heapBytes);
        }
        LOG.warn("""
                the heap has no space for a long log, so the whole state is written after each 4 MiB of \
                writes: raise the heap to {} MiB, and the memory limit by the same amount""",
                wanted.bytes() / MIB);
        return shortLog;
    }

    private boolean fits(long heapBytes) {
        return heapBytes + heapBytes / UNCOUNTED_PART >= bytes() - OPTIONAL_BYTES;
    }

    private StartException tooSmall(long heapBytes) {
        long wanted = Math.max(bytes(), SidecarMemory.heapBytes(stateBytes)) / MIB;
        return new StartException(ExitCode.USAGE, """
                the heap has %s MiB, but a member with a state of %s MiB and %s agents may need %s MiB: \
                start it with -Xmx%sm (SYNOD_JAVA_OPTIONS, in a container _JAVA_OPTIONS), or lower %s, %s, \
                %s or %s; see the table in docs/operate/budgets.md"""
                .formatted(heapBytes / MIB, stateBytes / MIB, agents, bytes() / MIB, wanted,
                        Setting.STATE_SIZE.flag(), Setting.MAX_AGENTS.flag(), Setting.SNAPSHOT_BYTES.flag(),
                        Setting.PEER_QUEUE_BYTES.flag()));
    }
}
