package dev.synod.simulation.driver;

import java.util.EnumSet;
import java.util.List;

/** Effects that every subject has, for the table of a batch. */
public enum Effect {
    /** A chunk of a snapshot was read for a peer. */
    CHUNK_READ("chunk read"),
    /** A chunk of a snapshot was stored. */
    CHUNK_STORED("chunk stored"),
    /** The disk became full. */
    DISK_FULL("disk full"),
    /** The disk had space again. */
    DISK_NO_LONGER_FULL("disk no longer full"),
    /** The volume was damaged at a start. */
    FAULT_AT_RECOVERY("fault at recovery"),
    /** A snapshot was damaged when it was read. */
    FAULT_OF_A_SNAPSHOT("fault of a snapshot"),
    /** The core became FAULTY. */
    FAULT_WHILE_RUNNING("fault while running"),
    /** An empty volume was formatted for a member. */
    FORMATTED("formatted"),
    /** Too many frames were waiting for a stuck disk. */
    FRAME_NOT_HELD("frame not held for the disk"),
    /** The log was sealed. */
    SEALED("sealed"),
    /** The transfer of a snapshot began. */
    SNAPSHOT_BEGUN("snapshot begun"),
    /** A transfer was continued after an interruption. */
    SNAPSHOT_RESUMED("snapshot resumed"),
    /** A transfer was completed without errors. */
    SNAPSHOT_STAGED("snapshot staged"),
    /** A snapshot was written. */
    SNAPSHOT_TAKEN("snapshot taken"),
    /** There was no space for a snapshot. */
    SNAPSHOT_WORK_ON_A_FULL_DISK("snapshot work on a full disk"),
    /** A transferred snapshot was wrong. */
    STAGING_FAILED("staging failed"),
    /** The state machine was replaced by the state of a snapshot. */
    STATE_RESTORED("state restored"),
    /** A record of this kind was written. */
    WROTE_ACTIVATED("wrote ACTIVATED"),
    /** A record of this kind was written. */
    WROTE_DECIDED("wrote DECIDED"),
    /** A record of this kind was written. */
    WROTE_ENTRY("wrote ENTRY"),
    /** A record of this kind was written. */
    WROTE_EPOCH("wrote EPOCH"),
    /** A record of this kind was written. */
    WROTE_PROMISE("wrote PROMISE"),
    /** A record of this kind was written. */
    WROTE_SNAPSHOT_INSTALLED("wrote SNAPSHOT installed"),
    /** A record of this kind was written. */
    WROTE_SNAPSHOT_TAKEN("wrote SNAPSHOT taken"),
    /** A record of this kind was written. */
    WROTE_SYNC("wrote SYNC");

    /**
     * Rare effects: damage that is found when a snapshot is read, a stuck disk during a flood, and a transfer
     * that is interrupted between chunks.
     */
    private static final EnumSet<Effect> RARE =
            EnumSet.of(FAULT_OF_A_SNAPSHOT, FRAME_NOT_HELD, SNAPSHOT_RESUMED);

    private final String text;

    Effect(String text) {
        this.text = text;
    }

    /** The name in the table. */
    public String text() {
        return text;
    }

    /** The names that must occur in any large batch, without the rare ones. */
    public static List<String> demanded() {
        return EnumSet.complementOf(RARE).stream().map(Effect::text).toList();
    }
}
