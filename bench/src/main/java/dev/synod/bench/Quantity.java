package dev.synod.bench;

import java.util.List;

/** A measured quantity of a scenario, with its unit. */
enum Quantity {
    MEAN("mean", "ms", false),
    P50("median", "ms", false),
    P99("99th percentile", "ms", false),
    P999("99.9th percentile", "ms", false),
    RATE("operations", "/s", true),
    WRITES("writes of 256 B, 256 in flight", "/s", true),
    READS("linearizable reads, 256 in flight", "/s", true),
    LOCKS("64 clients on 64 locks", "/s", true),
    MEMBERS_TIME("processor time of the members for each operation", "µs", false),
    MILLICORES("a member", "millicores", false),
    IDLE_MILLICORES("a member afterwards, without clients", "millicores", false),
    AGENT_MILLICORES("idle", "millicores", false),
    CLIENTS_TIME("processor time of the clients for each operation", "µs", false),
    SYNCS("syncs to disk of all members for each operation", "", false),
    DISK_BYTES("bytes to disk of all members for each operation", "B", false),
    WIRE_BYTES("bytes on the wire for each operation, clients and members", "B", false),
    /** The memory of one member. */
    MEMORY("resident memory of a member", "MiB", false),
    /** The memory that a process does not share with others. */
    PRIVATE_MEMORY("private memory", "MiB", false),
    PROMOTED_BYTES("promoted to the old generation for each operation", "B", false),
    FULL_COLLECTIONS("full collections for a million operations", "", false),
    SNAPSHOT_BYTES("written to snapshots for each operation", "B", false),
    OBJECTS("objects", "", true),
    OUTAGE("time without a write", "ms", false),
    LAST_START("until the last run starts", "s", false),
    START("start to serving", "s", false),
    START_TIME("processor time until it is ready", "s", false),
    /** The processor time of other processes, including the idle members of the other systems. */
    OTHERS("processor time that other processes took", "%", false);

    /** The costs that only the members of Synod report. */
    static final List<Quantity> COSTS = List.of(PROMOTED_BYTES, FULL_COLLECTIONS, SNAPSHOT_BYTES);

    final String title;
    final String unit;
    final boolean moreIsBetter;

    Quantity(String title, String unit, boolean moreIsBetter) {
        this.title = title;
        this.unit = unit;
        this.moreIsBetter = moreIsBetter;
    }
}
