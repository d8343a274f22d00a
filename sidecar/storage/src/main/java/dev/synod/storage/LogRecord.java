package dev.synod.storage;

import dev.synod.paxos.WalRecord;

/** A record in a segment. */
sealed interface LogRecord {
    /** STATE: the first record of a segment; it occurs nowhere else. */
    record Opening(SegmentState state) implements LogRecord {}

    /** A change that the member asked for. */
    record Change(WalRecord record) implements LogRecord {}
}
