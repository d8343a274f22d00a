package dev.synod.simulation.port;

import dev.synod.bytes.SeededRandom;
import org.jspecify.annotations.Nullable;

/**
 * All parameters that a run draws from its seed and prints. Each knob has its own random stream, named after
 * it, so that a new knob does not change the others. A knob may depend on knobs that are declared before it.
 */
public enum Knob {
    /** The number of initial voters: 1, 3, 5 or 7, mostly 3 and 5. */
    MEMBERS("members", Unit.COUNT,
            (r, k) -> Draw.weighted(r, new long[] {1, 3, 5, 7}, new int[] {11, 63, 21, 5})),
    /** The number of clients that send requests all the time. */
    CLIENTS("clients", Unit.COUNT, (r, k) -> r.between(1, 12)),
    /** The number of keys that they share. */
    KEYS("keys", Unit.COUNT, (r, k) -> r.between(1, 5)),
    /** The maximum size of a value without its tag; mostly 0. Only for subjects with values. */
    VALUE_BYTES("valueBytes", Unit.COUNT,
            (r, k) -> r.chance(0.97) ? 0 : Draw.logarithmic(r, 4 << 10, 256 << 10)),
    /** The size of the state for which the members have memory; mostly the default. */
    STATE_BYTES("stateBytes", Unit.COUNT,
            (r, k) -> r.chance(0.95) ? 16 << 20 : Draw.logarithmic(r, 64 << 10, 256 << 10)),
    /** The number of clients that use the tree of nodes; mostly none. Only for subjects with such a tree. */
    TREES("trees", Unit.COUNT, (r, k) -> r.chance(0.85) ? 0 : 1 + r.below(k.count(Knob.CLIENTS))),
    /** The duration of the first phase. */
    SAFETY("safety", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 30_000, 120_000)),
    /** The number of operations per second that all clients together would start if answers took no time. */
    OFFERED("offered", Unit.COUNT, (r, k) -> r.between(25, 46)),

    /** The silence after which a voter probes: 0.2 to 5 times the default. */
    ELECTION_TIMEOUT("electionTimeout", Unit.DURATION, (r, k) -> r.chance(0.3)
            ? Draw.milliseconds(r, 200, 1_000)
            : Draw.milliseconds(r, 1_000, 5_000)),
    /** The time between heartbeats. */
    HEARTBEAT("heartbeat", Unit.DURATION, (r, k) -> Math.clamp(
            Draw.roundToMilliseconds(k.get(Knob.ELECTION_TIMEOUT) / r.between(3, 10)), 20_000_000L,
            500_000_000L)),
    /** How long a client waits for an answer before it asks another member. */
    CLIENT_TIMEOUT("clientTimeout", Unit.DURATION,
            (r, k) -> Draw.roundToMilliseconds(k.get(Knob.ELECTION_TIMEOUT) * r.between(30, 250) / 100)),
    /** How many times a client sends a request. */
    ATTEMPTS("attempts", Unit.COUNT, (r, k) -> r.between(1, 6)),

    /** The maximum number of proposed entries that are not decided. */
    WINDOW_ENTRIES("windowEntries", Unit.COUNT, (r, k) -> r.chance(0.3) ? 256 : Draw.logarithmic(r, 2, 64)),
    /** The maximum size of these entries in bytes. */
    WINDOW_BYTES("windowBytes", Unit.COUNT,
            (r, k) -> r.chance(0.3) ? 4 << 20 : Draw.logarithmic(r, 256, 64 << 10)),
    /** The maximum size of the entries in one frame. */
    FRAME_BYTES("frameBytes", Unit.COUNT,
            (r, k) -> r.chance(0.3) ? 1 << 20 : Draw.logarithmic(r, 256, 16 << 10)),
    /** The size of a chunk of a snapshot. */
    CHUNK_BYTES("chunkBytes", Unit.COUNT, (r, k) -> Draw.logarithmic(r, 256, 16 << 10)),
    /** The maximum number of reads that wait for a confirmation. */
    READS("reads", Unit.COUNT, (r, k) -> r.chance(0.3) ? 4_096 : Draw.logarithmic(r, 2, 256)),
    /** The size of a segment of the write-ahead log. */
    SEGMENT_BYTES("segmentBytes", Unit.COUNT, (r, k) -> Draw.logarithmic(r, 4 << 10, 64 << 10)),
    /** The time after the last sync until the log is sealed; 200 ms to 2 s in production. */
    SEAL_AFTER("sealAfter", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 10, 500)),
    /** The number of entries between two snapshots. */
    SNAPSHOT_EVERY("snapshotEvery", Unit.COUNT, (r, k) -> Draw.logarithmic(r, 10, 400)),
    /** The size of the entries between two snapshots, in bytes. */
    SNAPSHOT_BYTES("snapshotBytes", Unit.COUNT,
            (r, k) -> r.chance(0.7) ? 4 << 20 : Draw.logarithmic(r, 4 << 10, 1 << 20)),
    /** The number of entries that are kept in the log below the snapshot. */
    KEEP_ENTRIES("keepEntries", Unit.COUNT, (r, k) -> r.chance(0.3) ? 0 : Draw.logarithmic(r, 1, 200)),
    /** The maximum size of these entries in bytes. */
    KEEP_BYTES("keepBytes", Unit.COUNT,
            (r, k) -> r.chance(0.7) ? 4 << 20 : Draw.logarithmic(r, 1 << 10, 1 << 20)),

    /** The mean delay of a frame. */
    DELAY("delay", Unit.DURATION, (r, k) -> Draw.microseconds(
            r, 50, Math.min(50_000, k.get(Knob.ELECTION_TIMEOUT) / 20_000))),
    /** The share of frames with a very long delay. */
    DELAY_TAIL("delayTail", Unit.CHANCE, FaultFamily.NOISE, (r, k) -> Draw.chance(r, 0.5, 1_000, 50_000)),
    /** Frames lost. */
    LOSS("loss", Unit.CHANCE, FaultFamily.NOISE, (r, k) -> Draw.chance(r, 0.4, 500, 300_000)),
    /** The bandwidth of a link in bytes per second; mostly 0, which means no limit. */
    BANDWIDTH("bandwidth", Unit.COUNT, (r, k) -> r.chance(0.85) ? 0 : Draw.logarithmic(r, 1 << 19, 64 << 20)),
    /** The share of frames that arrive twice. */
    DUPLICATION("duplication", Unit.CHANCE, FaultFamily.NOISE, (r, k) -> Draw.chance(r, 0.4, 1_000, 500_000)),
    /** The share of frames that may overtake others. */
    REORDERING("reordering", Unit.CHANCE, FaultFamily.NOISE, (r, k) -> Draw.chance(r, 0.5, 5_000, 500_000)),
    /** The share of frames with damaged bytes. */
    CORRUPTION("corruption", Unit.CHANCE, FaultFamily.NOISE, (r, k) -> Draw.chance(r, 0.5, 200, 20_000)),

    /** The mean duration of a sync. */
    DISK_LATENCY("diskLatency", Unit.DURATION, (r, k) -> Draw.microseconds(r, 50, 10_000)),
    /** The share of disk operations with a very long duration of up to 1 s. */
    DISK_TAIL("diskTail", Unit.CHANCE, FaultFamily.SLOW_DISK, (r, k) -> Draw.chance(r, 0.5, 500, 20_000)),
    /** The maximum error of the clock rates at the start. */
    CLOCK_DRIFT("clockDrift", Unit.CHANCE, FaultFamily.CLOCK, (r, k) -> Draw.chance(r, 0.3, 10, 50_000)),

    /** Faults of {@link FaultFamily#CRASH} per minute. */
    CRASHES("crashes", Unit.RATE, FaultFamily.CRASH, (r, k) -> Draw.logarithmic(r, 1_000, 12_000)),
    /** The maximum time until a crashed process starts again. */
    DOWNTIME("downtime", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 200, 10_000)),
    /** Faults of {@link FaultFamily#PAUSE} per minute. */
    PAUSES("pauses", Unit.RATE, FaultFamily.PAUSE, (r, k) -> Draw.logarithmic(r, 500, 6_000)),
    /** Faults of {@link FaultFamily#PARTITION} per minute. */
    PARTITIONS("partitions", Unit.RATE, FaultFamily.PARTITION, (r, k) -> Draw.logarithmic(r, 500, 6_000)),
    /**
     * The maximum duration of a partition. Short ones make the network unstable, long ones divide it
     * permanently.
     */
    PARTITION_TIME("partitionTime", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 300, 15_000)),
    /** The share of partitions that cut both directions. */
    PARTITION_SYMMETRY("partitionSymmetry", Unit.CHANCE, (r, k) -> r.between(0, 10) * 100_000),
    /** Faults of {@link FaultFamily#CLOG} per minute. */
    CLOGS("clogs", Unit.RATE, FaultFamily.CLOG, (r, k) -> Draw.logarithmic(r, 500, 6_000)),
    /** Faults of {@link FaultFamily#CLOSE} per minute. */
    CLOSES("closes", Unit.RATE, FaultFamily.CLOSE, (r, k) -> Draw.logarithmic(r, 1_000, 10_000)),
    /** Faults of {@link FaultFamily#CLOCK} per minute. */
    CLOCKS("clocks", Unit.RATE, FaultFamily.CLOCK, (r, k) -> Draw.logarithmic(r, 200, 3_000)),
    /** Faults of {@link FaultFamily#SLOW_DISK} per minute. */
    SLOW_DISKS("slowDisks", Unit.RATE, FaultFamily.SLOW_DISK, (r, k) -> Draw.logarithmic(r, 300, 4_000)),
    /** Faults of {@link FaultFamily#FULL_DISK} per minute. */
    FULL_DISKS("fullDisks", Unit.RATE, FaultFamily.FULL_DISK, (r, k) -> Draw.logarithmic(r, 200, 2_000)),
    /** Faults of {@link FaultFamily#DISK_ERROR} per minute. */
    DISK_ERRORS("diskErrors", Unit.RATE, FaultFamily.DISK_ERROR, (r, k) -> Draw.logarithmic(r, 300, 4_000)),
    /** Faults of {@link FaultFamily#ROT} per minute. */
    ROTS("rots", Unit.RATE, FaultFamily.ROT, (r, k) -> Draw.logarithmic(r, 300, 3_000)),
    /** Faults of {@link FaultFamily#VOLUME} per minute. */
    VOLUMES("volumes", Unit.RATE, FaultFamily.VOLUME, (r, k) -> Draw.logarithmic(r, 300, 4_000)),
    /** Faults of {@link FaultFamily#IDENTITY} per minute. */
    IDENTITIES("identities", Unit.RATE, FaultFamily.IDENTITY, (r, k) -> Draw.logarithmic(r, 300, 2_000)),
    /** Faults of {@link FaultFamily#OPERATOR} per minute. */
    OPERATORS("operators", Unit.RATE, FaultFamily.OPERATOR, (r, k) -> Draw.logarithmic(r, 300, 3_000)),
    /** Faults of {@link FaultFamily#MEMBERSHIP} per minute. With 0, the operator also replaces no members. */
    MEMBERSHIPS("memberships", Unit.RATE, FaultFamily.MEMBERSHIP, (r, k) -> Draw.logarithmic(r, 500, 5_000)),
    /** Faults of {@link FaultFamily#TRANSFER} per minute. */
    TRANSFERS("transfers", Unit.RATE, FaultFamily.TRANSFER, (r, k) -> Draw.logarithmic(r, 300, 5_000)),
    /** Faults of {@link FaultFamily#OVERLOAD} per minute. */
    OVERLOADS("overloads", Unit.RATE, FaultFamily.OVERLOAD, (r, k) -> Draw.logarithmic(r, 200, 1_000)),

    /** Whether episodes of slowness follow each other. Only their subject sets it. */
    SLOW_EPISODES("slowEpisodes", Unit.SWITCH, (r, k) -> 0),
    /** Whether a minority fails for good, and the run has no second phase. Only their subject sets it. */
    LASTING_FAULTS("lastingFaults", Unit.SWITCH, (r, k) -> 0),

    /**
     * Whether clock rates are wrong by up to a fifth, much more than members tolerate. Then the checks must
     * report violated guarantees. Only for subjects with guarantees.
     */
    WILD_CLOCKS("wildClocks", Unit.SWITCH, (r, k) -> r.chance(0.12) ? 1 : 0),
    /**
     * The error of clock rates that members tolerate, in thousandths: at least the real one, unless clocks
     * are wild.
     */
    RHO("rho", Unit.COUNT, (r, k) -> 1 + k.get(Knob.CLOCK_DRIFT) / 1_000 + (r.chance(0.5) ? 10 : 0)),
    /** The safety margin that members subtract from a guarantee. */
    MARGIN("margin", Unit.DURATION, (r, k) -> r.chance(0.3) ? 0 : Draw.milliseconds(r, 1, 50)),
    /** The TTL of sessions. */
    SESSION_TTL("sessionTtl", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 1_000, 20_000)),
    /** The maximum time between two renewals. */
    RENEWAL("renewal", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 50, 1_000)),
    /** How long an application may be silent before its sidecar considers it dead. */
    APP_SILENCE("appSilence", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 2_000, 20_000)),
    /** How much time it then has to reconnect; often none. */
    GRACE("grace", Unit.DURATION, (r, k) -> r.chance(0.4) ? 0 : Draw.milliseconds(r, 10, 3_000)),
    /** The number of entries between two comparisons of digests. */
    DIGEST_EVERY("digestEvery", Unit.COUNT, (r, k) -> Draw.logarithmic(r, 16, 1_024)),
    /** The number of revisions in the history of values. */
    HISTORY_REVISIONS("historyRevisions", Unit.COUNT,
            (r, k) -> r.chance(0.4) ? 10_000 : Draw.logarithmic(r, 10, 400)),
    /** The minimum time for which revisions are kept. */
    HISTORY_TIME("historyTime", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 1_000, 100_000)),
    /** The time between two bookmarks of a watch without events. */
    BOOKMARK("bookmark", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 50, 1_000)),
    /** The silence after which a watch ends. */
    WATCH_SILENCE("watchSilence", Unit.DURATION,
            (r, k) -> k.get(Knob.BOOKMARK) + Draw.milliseconds(r, 500, 5_000)),
    /** The maximum number of requests that wait for a leader or for space in the window. */
    WAITING("waiting", Unit.COUNT, (r, k) -> r.chance(0.5) ? 4_096 : Draw.logarithmic(r, 4, 128)),

    /**
     * The number of starts during which a member may run the previous release, which serves at level 1. After
     * that it runs a release with one more level than this one. With 0, it always runs this release.
     */
    OLD_STARTS("oldStarts", Unit.COUNT, (r, k) -> r.chance(0.6) ? 0 : 1 + r.below(4)),
    /** How long all members must support a higher level before it is proposed. */
    LEVEL_AFTER("levelAfter", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 100, 20_000)),

    /** Faults of applications, agents and their connections per minute. Only for subjects with agents. */
    POD_FAULTS("podFaults", Unit.RATE, (r, k) -> Draw.logarithmic(r, 30_000, 240_000)),
    /** Whether the applications behind agents also share a job. */
    JOBS("jobs", Unit.SWITCH, (r, k) -> r.chance(0.4) ? 1 : 0),
    /** How far the time of day of the client of a job may be wrong. */
    JOB_SKEW("jobSkew", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 100, 180_000)),

    /** The share of places named by {@link Machine#buggify} that are enabled. */
    FAILPOINTS("failpoints", Unit.CHANCE, (r, k) -> 250_000),

    /** The time between two passes of an idle operator. A busy operator makes five times as many passes. */
    OPERATOR_TICK("operatorTick", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 400, 4_000)),
    /** The maximum pause of the operator between two steps of the bootstrap; long in a fifth of the runs. */
    BOOTSTRAP_REST("bootstrapRest", Unit.DURATION,
            (r, k) -> r.chance(0.2) ? Draw.milliseconds(r, 500, 3_000) : Draw.milliseconds(r, 1, 50)),
    /** Whether a second operator works at the same time, as if the first one had been considered dead. */
    RIVAL("rival", Unit.SWITCH, (r, k) -> r.chance(0.2) ? 1 : 0),
    /** How long a member may be empty or FAULTY before the operator replaces it. */
    PATIENCE("patience", Unit.DURATION, (r, k) -> Draw.milliseconds(r, 200, 10_000)),

    /** Whether the second phase repairs all members, and not only a majority. */
    HEAL_ALL("healAll", Unit.SWITCH, (r, k) -> r.chance(0.25) ? 1 : 0),
    /** The share of machines whose disk is too small in the second phase. */
    SMALL_DISKS("smallDisks", Unit.CHANCE, FaultFamily.FULL_DISK, (r, k) -> r.chance(0.4) ? 600_000 : 0),
    /** Whether all members of the core restart together when they are repaired. */
    HEAL_RESTART("healRestart", Unit.SWITCH, (r, k) -> r.chance(0.5) ? 1 : 0);

    /** How the value of a knob is stored and written. */
    public enum Unit {
        /** An integer. */
        COUNT,
        /** Nanoseconds, written as {@code 1500ms}. */
        DURATION,
        /** Parts per million, written as a fraction: {@code 0.03}. */
        CHANCE,
        /** Thousandths of events per minute, written as {@code 1.5}. */
        RATE,
        /** 0 or 1. */
        SWITCH
    }

    /** Draws a value. */
    interface Drawing {
        long draw(SeededRandom random, Knobs before);
    }

    private final String text;
    private final Unit unit;
    private final @Nullable FaultFamily family;
    @SuppressWarnings("ImmutableEnumChecker") // a lambda without state
    private final transient Drawing drawing;

    Knob(String text, Unit unit, Drawing drawing) {
        this(text, unit, null, drawing);
    }

    Knob(String text, Unit unit, @Nullable FaultFamily family, Drawing drawing) {
        this.text = text;
        this.unit = unit;
        this.family = family;
        this.drawing = drawing;
    }

    /** The name in texts. */
    public String text() {
        return text;
    }

    /** How the value is stored and written. */
    public Unit unit() {
        return unit;
    }

    /** The family that is disabled when this knob is 0; null for knobs without a family. */
    public @Nullable FaultFamily family() {
        return family;
    }

    long draw(SeededRandom random, Knobs before) {
        return drawing.draw(random, before);
    }

    /** Distributions. */
    private static final class Draw {
        private static final long MILLISECOND_NANOS = 1_000_000;

        static long weighted(SeededRandom random, long[] values, int[] weights) {
            int total = 0;
            for (int weight : weights) {
                total += weight;
            }
            int drawn = random.below(total);
            for (int i = 0; i < values.length; i++) {
                drawn -= weights[i];
                if (drawn < 0) {
                    return values[i];
                }
            }
            throw new IllegalStateException("weights do not add up");
        }

        /**
         * A value between both limits, inclusive, on a logarithmic scale. StrictMath gives the same bits on
         * every machine.
         */
        static long logarithmic(SeededRandom random, long low, long high) {
            double exponent = random.unit() * StrictMath.log((double) (high + 1) / low);
            return Math.clamp((long) (low * StrictMath.exp(exponent)), low, high);
        }

        static long milliseconds(SeededRandom random, long low, long high) {
            return logarithmic(random, low, high) * MILLISECOND_NANOS;
        }

        static long microseconds(SeededRandom random, long low, long high) {
            return logarithmic(random, low, high) * 1_000;
        }

        static long roundToMilliseconds(long nanos) {
            return Math.max(1, nanos / MILLISECOND_NANOS) * MILLISECOND_NANOS;
        }

        /** Zero with a probability of {@code never}; otherwise parts per million on a logarithmic scale. */
        static long chance(SeededRandom random, double never, long low, long high) {
            return random.chance(never) ? 0 : logarithmic(random, low, high);
        }
    }
}
