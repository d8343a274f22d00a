package dev.synod.client;

/** The work of one {@link Shard}. It should run until the client signals it. */
@FunctionalInterface
public interface ShardTask {
    /**
     * Does the work, on a thread of its own. The client interrupts the thread if the shard moves or is lost.
     * Work that returns or throws without that signal starts again after a pause, perhaps in another replica.
     */
    void run(Shard shard) throws Exception;
}
