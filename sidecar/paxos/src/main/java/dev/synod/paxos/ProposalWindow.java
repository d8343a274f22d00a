package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many entries and bytes of a leader's proposals may be undecided at once, and the size of its log
 * (I18).
 */
final class ProposalWindow {
    private ProposalWindow() {}

    /**
     * Explains why commands can never fit into the window; null when they can. Such commands must not be
     * refused as BUSY, because a retry would not help.
     */
    static @Nullable String neverFits(Core core, List<Bytes> commands) {
        Options options = core.options;
        if (commands.size() > options.windowEntries()) {
            return commands.size() + " commands at once; at most " + options.windowEntries()
                    + " can be undecided: propose fewer at a time";
        }
        long bytes = weightBytes(commands);
        return commands.size() > 1 && bytes > options.windowBytes()
                ? "commands of " + bytes + " bytes at once; at most " + options.windowBytes()
                        + " can be undecided, unless it is a single one: propose fewer at a time"
                : null;
    }

    private static long weightBytes(List<Bytes> commands) {
        long bytes = 0;
        for (int i = 0; i < commands.size(); i++) {
            bytes += Entry.weightBytes(commands.get(i));
        }
        return bytes;
    }

    /**
     * Whether the log, or the entries that wait for the own disk, leave no space for a full window. Snapshots
     * shorten only the log.
     */
    static boolean isBlocked(Core core) {
        return keptBytes(core) + core.options.windowBytes() > core.options.logBytesMax();
    }

    private static long keptBytes(Core core) {
        return Math.max(core.log.weightBytes(), core.diskStuck() ? core.space.underWayBytes() : 0);
    }

    /** A single command larger than the window passes when nothing is undecided. */
    static boolean isFull(Core core, List<Bytes> commands) {
        if (keptBytes(core) + weightBytes(commands) > core.options.logBytesMax()) {
            return true; // until a snapshot allows the oldest entries to be dropped
        }
        long undecided = core.log.last() - core.decided;
        return undecided + commands.size() > core.options.windowEntries()
                || (undecided > 0 && core.log.weightBytesFrom(core.decided + 1) + weightBytes(commands)
                        > core.options.windowBytes());
    }
}
