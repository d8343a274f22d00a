package dev.synod.group;

/** How the block of a shard has ended, as its client reports it. */
public sealed interface BlockEnd {
    /** The work has returned. */
    record Returned() implements BlockEnd {}

    /**
     * The work has failed.
     *
     * @param error one line of at most 200 bytes
     */
    record Failed(String error) implements BlockEnd {}

    /** The client has not started the work, or has stopped it because it no longer relied on the lock. */
    record Abandoned() implements BlockEnd {}
}
