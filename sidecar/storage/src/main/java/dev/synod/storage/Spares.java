package dev.synod.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Zero-filled files that later become segments: one of the normal size, so that the log need not wait for it,
 * and a few small ones for a full disk. Most of the small ones are reserved for promises, the others for
 * entries that free space. A spare file is renamed durably to a segment before the first record is written to
 * it.
 *
 * <p>On a full disk the small ones never run out: a segment with only promises is deleted once the next
 * segment has started with a STATE, which makes space for a new small file.
 */
final class Spares {
    private static final String PREFIX = "spare-";
    private static final int PAGE_BYTES = 4 << 10;
    /** Number of reserve files for entries on a full disk, in addition to those for promises. */
    private static final int FOR_ENTRIES = 2;
    /** A segment's header and STATE, and what closes its batches. */
    private static final int OPENING_BYTES = 4 << 10;

    /** A file of zeros. */
    record Spare(String name, int bytes) {}

    private final CheckedDisk disk;
    private final VolumeLimits limits;
    private final List<Spare> ordinary = new ArrayList<>();
    private final List<Spare> reserves = new ArrayList<>();
    private long nextNumber = 1;
    private boolean full;
    /** The next segment while it is being filled, with the bytes that it has so far. */
    private @Nullable Spare unfinished;

    Spares(CheckedDisk disk, VolumeLimits limits) {
        this.disk = disk;
        this.limits = limits;
    }

    static boolean isSpare(String name) {
        return name.startsWith(PREFIX);
    }

    /**
     * Takes over the spare files of an earlier run, and deletes those that are unfinished or cannot be
     * opened.
     */
    void adopt(List<String> names) {
        for (String name : names) {
            if (!isSpare(name)) {
                continue;
            }
            nextNumber = Math.max(nextNumber, numberOf(name) + 1);
            long bytes = sizeOf(name);
            if (bytes == limits.segmentBytes() && ordinary.isEmpty()) {
                ordinary.add(new Spare(name, (int) bytes));
            } else if (bytes == limits.reserveBytes() && reserves.size() < limits.reserves() + FOR_ENTRIES) {
                reserves.add(new Spare(name, (int) bytes));
            } else {
                disk.delete(name);
            }
        }
    }

    private long sizeOf(String name) {
        try (CheckedFile file = disk.open(name)) {
            return file.size();
        } catch (DamagedException e) {
            return -1;
        }
    }

    private static long numberOf(String name) {
        long number = 0;
        for (int i = PREFIX.length(); i < name.length() && i < PREFIX.length() + 18; i++) {
            int digit = name.charAt(i) - '0';
            number = digit < 0 || digit > 9 ? number : 10 * number + digit;
        }
        return number;
    }

    /**
     * Whether there is no spare file for the next segment, and it is unknown whether there is space for one.
     */
    boolean isUsedUp() {
        return ordinary.isEmpty() && !full;
    }

    /** Whether any spare file is missing, and it is unknown whether there is space for it. */
    boolean areIncomplete() {
        return !full && (ordinary.isEmpty() || reserves.size() < limits.reserves() + FOR_ENTRIES);
    }

    /** Whether a spare file is filled in part. */
    boolean isFilling() {
        return unfinished != null;
    }

    /** Whether the last attempt to prepare a spare found no space. */
    boolean full() {
        return full;
    }

    /**
     * Takes a spare of at least {@code neededBytes}.
     *
     * @param forPromises whether every reserve may be taken; entries leave some to promises
     * @throws DiskFullException when there is none, and no space to make one
     */
    Spare take(int neededBytes, boolean forPromises) throws DiskFullException {
        for (int i = 0; i < ordinary.size(); i++) {
            if (ordinary.get(i).bytes >= neededBytes) {
                return ordinary.remove(i);
            }
        }
        int wholeBytes = (neededBytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        try {
            return create(Math.max(limits.segmentBytes(), wholeBytes));
        } catch (DiskFullException e) {
            full = true;
            int kept = forPromises ? 0 : limits.reserves();
            for (int i = 0; i < reserves.size() && reserves.size() > kept; i++) {
                if (reserves.get(i).bytes >= neededBytes) {
                    return reserves.remove(i);
                }
            }
            if (!forPromises) {
                throw e;
            }
            return create(Math.max(limits.reserveBytes(), wholeBytes));
        }
    }

    private Spare create(int bytes) throws DiskFullException {
        return fill(bytes, bytes);
    }

    /** Adds up to {@code stepBytes} to the unfinished spare or a new one, which is to have {@code bytes}. */
    private Spare fill(int bytes, int stepBytes) throws DiskFullException {
        Spare begun = unfinished == null ? new Spare(PREFIX + nextNumber++, 0) : unfinished;
        Spare grown = new Spare(begun.name, begun.bytes + Math.min(stepBytes, bytes - begun.bytes));
        unfinished = null;
        // If there is no space even for an empty file, there is nothing to delete.
        CheckedFile file = begun.bytes == 0 ? disk.create(begun.name) : disk.reopen(begun.name);
        try (file) {
            file.fill(begun.bytes, grown.bytes);
            file.syncGrown();
        } catch (DiskFullException e) {
            disk.delete(begun.name);
            throw e;
        }
        unfinished = grown.bytes < bytes ? grown : null;
        return grown;
    }

    /** How many bytes of entries the next segment can hold while the disk is full. */
    long spaceBytes() {
        return reserves.size() > limits.reserves() ? limits.reserveBytes() - OPENING_BYTES : 0;
    }

    /** Creates missing spare files as far as there is space, but at most {@code stepBytes} of a segment. */
    void replenish(int stepBytes) {
        try {
            while (reserves.size() < limits.reserves() + FOR_ENTRIES) {
                reserves.add(create(limits.reserveBytes()));
            }
            if (ordinary.isEmpty()) {
                Spare spare = fill(limits.segmentBytes(), stepBytes);
                if (isFilling()) {
                    return;
                }
                ordinary.add(spare);
            }
            full = false;
        } catch (DiskFullException e) {
            full = true;
        }
    }
}
