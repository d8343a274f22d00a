package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.TreeMap;

/**
 * The older entries of a {@link Log}, as bytes in reused blocks. An entry stays in the log for thousands of
 * writes. As an object it would die in the old generation, which only a full collection cleans.
 *
 * <p>One queue holds the commands without gaps. Another has a row of three numbers for each entry: where its
 * command ends, the round of its ballot, and the epoch with the member. The few entries that are not commands
 * stay objects. So an entry takes less memory than it weighs. The log checks all indexes.
 */
final class PackedEntries {
    private static final int ROW_BYTES = 3 * Long.BYTES;

    private final BlockPool pool;
    private final ByteQueue commands;
    private final ByteQueue rows;
    private final TreeMap<Long, Entry> others;
    private long base;
    private long last;
    /** Where the command after the base begins. */
    private long commandsStart;

    PackedEntries(long base, int blockBytes) {
        pool = new BlockPool(blockBytes);
        commands = new ByteQueue(pool);
        rows = new ByteQueue(pool);
        others = new TreeMap<>();
        this.base = base;
        last = base;
    }

    PackedEntries(PackedEntries other) {
        pool = new BlockPool(other.pool.blockBytes());
        commands = other.commands.copy(pool);
        rows = other.rows.copy(pool);
        others = new TreeMap<>(other.others);
        base = other.base;
        last = other.last;
        commandsStart = other.commandsStart;
    }

    long base() {
        return base;
    }

    long last() {
        return last;
    }

    void append(Entry entry) {
        if (entry.payload() instanceof Payload.Command command) {
            commands.add(command.body().array());
        } else {
            others.put(entry.index(), entry);
        }
        Ballot ballot = entry.proposedAt();
        rows.addLong(commands.end());
        rows.addLong(ballot.round());
        rows.addLong(((long) ballot.epoch() << Integer.SIZE) | Integer.toUnsignedLong(ballot.member()));
        last++;
    }

    /** Builds an entry, which shares no memory with the blocks. */
    Entry get(long index) {
        long start = commandEnd(index - 1);
        int length = (int) (commandEnd(index) - start);
        Entry other = length == 0 ? others.get(index) : null;
        if (other != null) {
            return other;
        }
        long round = rows.readLong(row(index) + Long.BYTES);
        long epochAndMember = rows.readLong(row(index) + 2 * Long.BYTES);
        var ballot = new Ballot((int) (epochAndMember >> Integer.SIZE), round, (int) epochAndMember);
        return new Entry(index, ballot, new Payload.Command(Bytes.of(commands.read(start, length))));
    }

    /** A running total of {@link Entry#weightBytes()}. Only differences of two totals have a meaning. */
    long totalThrough(long index) {
        return commandEnd(index) + index * Entry.OVERHEAD_BYTES;
    }

    private long commandEnd(long index) {
        return index == base ? commandsStart : rows.readLong(row(index));
    }

    private long row(long index) {
        return rows.end() - (last - index + 1) * ROW_BYTES;
    }

    /** Drops every entry above {@code to}. */
    void truncate(long to) {
        commands.truncate(commandEnd(to));
        rows.truncate(row(to + 1));
        others.tailMap(to, false).clear();
        last = to;
    }

    /**
     * Drops every entry up to {@code index}, which becomes the base. The log will probably grow by as much as
     * it loses here. The pool keeps twice that, because the distance between snapshots varies.
     */
    void dropUpTo(long index) {
        long freeBefore = pool.freeBytes();
        commandsStart = commandEnd(index);
        commands.dropBefore(commandsStart);
        rows.dropBefore(row(index + 1));
        others.headMap(index, true).clear();
        base = index;
        pool.keepAtMost(2 * (pool.freeBytes() - freeBefore));
    }

    /** Continues after {@code index}. There must be no entries. */
    void restartAfter(long index) {
        base = index;
        last = index;
    }

    /** Leaves the free blocks beyond {@code bytesMax} to the garbage collector. */
    void keepFreeAtMost(long bytesMax) {
        pool.keepAtMost(bytesMax);
    }

    /** The size of all blocks, used or free. */
    long memoryBytes() {
        return commands.memoryBytes() + rows.memoryBytes() + pool.freeBytes();
    }
}
