package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotRef;
import dev.synod.storage.VolumeReport.Condition;
import dev.synod.storage.VolumeReport.FileReport;
import org.jspecify.annotations.Nullable;

/** Checks the files of a volume one by one, for {@link VolumeInspection}. */
final class FileInspection {
    private static final int PIECE_BYTES = 64 << 10;

    private final CheckedDisk disk;
    private final @Nullable Identity owner;
    private final @Nullable RecoveredLog log;
    private final boolean unfinished;
    private final boolean everything;

    /**
     * Prepares the checks.
     *
     * @param owner the member that the files must belong to; null when it is unknown
     * @param log the recovered log; null when it cannot be recovered
     * @param unfinished whether the formatting did not finish, so that no file matters
     * @param everything whether to read also data that a start does not need
     */
    FileInspection(CheckedDisk disk, @Nullable Identity owner, @Nullable RecoveredLog log,
            boolean unfinished, boolean everything) {
        this.disk = disk;
        this.owner = owner;
        this.log = log;
        this.unfinished = unfinished;
        this.everything = everything;
    }

    /** Describes the content of a file; never throws because of that content. */
    FileReport at(String name) {
        if (!VolumeFiles.isOwn(name)) {
            return new FileReport(name, sizeOf(name), Condition.FOREIGN, "not a file of a volume");
        }
        if (unfinished) {
            return new FileReport(name, sizeOf(name), Condition.UNUSED, "left by an interrupted formatting");
        }
        try {
            return look(name);
        } catch (DamagedException e) {
            return new FileReport(name, sizeOf(name), Condition.DAMAGED, String.valueOf(e.getMessage()));
        }
    }

    private long sizeOf(String name) {
        try (CheckedFile file = disk.open(name)) {
            return file.size();
        } catch (DamagedException e) {
            return -1;
        }
    }

    private FileReport look(String name) throws DamagedException {
        if (SegmentNames.sequence(name) > 0) {
            return segment(name);
        }
        if (SnapshotNames.isSnapshot(name)) {
            return snapshot(name);
        }
        if (Spares.isSpare(name)) {
            return spare(name);
        }
        return switch (name) {
            case IdentityFile.NAME -> slots(name, IdentityFile.SLOT_BYTES);
            case PromiseFile.NAME -> slots(name, PromiseFile.SLOT_BYTES);
            case SnapshotNames.WRITING -> report(
                    name, Condition.UNUSED,
                    "an unfinished snapshot; the next start deletes it");
            default -> staging(name);
        };
    }

    private FileReport report(String name, Condition condition, String what) {
        return new FileReport(name, sizeOf(name), condition, what);
    }

    private FileReport slots(String name, int slotBytes) throws DamagedException {
        try (SlotFile file = SlotFile.open(disk, name, slotBytes)) {
            for (int i = 0; i < 2; i++) {
                if (file.slot(i) == null) {
                    return report(name, Condition.TORN,
                            "copy " + (i + 1) + " of 2 is torn, as after a crash; the other copy is used");
                }
            }
            return report(name, Condition.INTACT, "both copies are intact");
        }
    }

    private FileReport segment(String name) throws DamagedException {
        Identity whose = owner;
        if (whose == null) {
            return report(name, Condition.UNCHECKED, "not checked: the identity of the volume is unknown");
        }
        long sequence = SegmentNames.sequence(name);
        SegmentImage image = SegmentImage.load(disk, whose, sequence);
        long end = endOf(sequence);
        boolean walking = true;
        while (walking && image.end() < end) {
            walking = image.next();
        }
        boolean onlyZeros = isZeroFrom(name, image.ordinal() == 0 ? 0 : image.end());
        if (log != null && end == 0) {
            return report(name, Condition.UNUSED,
                    onlyZeros
                            ? "no batch was written to it"
                            : "no longer needed; the next start deletes it");
        }
        String holds = words(image);
        if (end < Long.MAX_VALUE) {
            return report(name, Condition.INTACT, holds);
        }
        if (image.intactBeyond()) {
            return report(name, Condition.DAMAGED, holds + "; then damage, followed by intact batches");
        }
        if (onlyZeros) {
            return report(name, Condition.INTACT, holds);
        }
        return log != null
                ? report(name, Condition.TORN, holds + "; then a torn write")
                : report(name, Condition.UNCHECKED, holds + "; then a torn write, or damage");
    }

    /**
     * Where the log ends in a segment: 0 when the segment contains no part of the log, and
     * {@link Long#MAX_VALUE} when the end must be searched.
     */
    private long endOf(long sequence) {
        if (log == null || log.headSequence() == sequence) {
            return Long.MAX_VALUE;
        }
        for (SealedSegment segment : log.older()) {
            if (segment.sequence() == sequence) {
                return segment.end();
            }
        }
        return 0;
    }

    private static String words(SegmentImage image) {
        SegmentHeader header = image.header();
        if (header == null) {
            return "a segment without an intact header";
        }
        if (image.ordinal() == 0) {
            return "a segment of incarnation " + header.incarnation() + " without an intact batch";
        }
        return "batches " + header.firstBatch() + " to " + image.batch()
                + (image.entriesUpTo() == 0
                        ? " without entries"
                        : " with entries up to " + image.entriesUpTo())
                + ", written in incarnation " + header.incarnation() + ", up to byte " + image.end();
    }

    private FileReport snapshot(String name) throws DamagedException {
        SnapshotHeader header = headerOf(name);
        long size = sizeOf(name);
        if (header == null || header.bytes() + header.stateBytes() != size) {
            return new FileReport(name, size, Condition.DAMAGED,
                    "a snapshot that is cut off or has a damaged header");
        }
        String holds = "snapshot up to entry %s, in epoch %s"
                .formatted(header.index(), header.configuration().epoch());
        if (owner != null && !owner.cluster().equals(header.cluster())) {
            return new FileReport(
                    name, size, Condition.DAMAGED, holds + ", of another cluster: " + header.cluster());
        }
        Snapshot referenced = log == null ? null : log.fold().snapshot();
        SnapshotRef expected = referenced == null ? null : referenced.ref();
        boolean isReferenced = expected != null && SnapshotNames.of(expected).equals(name);
        if (!everything) {
            return new FileReport(name, size, Condition.UNCHECKED,
                    holds + (isReferenced ? ", which the log refers to" : "; its digest was not verified"));
        }
        SnapshotRef found = new SnapshotRef(header.index(), size, digestOf(name, header.format()));
        boolean intact = isReferenced ? found.equals(expected) : SnapshotNames.of(found).equals(name);
        return new FileReport(name, size, intact ? Condition.INTACT : Condition.DAMAGED,
                holds + (intact ? "" : ", with a wrong digest")
                        + (isReferenced ? ", which the log refers to" : ""));
    }

    private @Nullable SnapshotHeader headerOf(String name) throws DamagedException {
        try (CheckedFile file = disk.open(name)) {
            return SnapshotHeader.of(file);
        }
    }

    private Bytes digestOf(String name, SnapshotFormat format) throws DamagedException {
        try (CheckedFile file = disk.open(name)) {
            return SnapshotDigest.of(file, format);
        }
    }

    private boolean isZeroFrom(String name, long from) throws DamagedException {
        byte[] piece = new byte[PIECE_BYTES];
        try (CheckedFile file = disk.open(name)) {
            long size = file.size();
            int any = 0;
            for (long at = from; at < size; at += piece.length) {
                int count = file.read(at, piece, piece.length);
                for (int i = 0; i < count; i++) {
                    any |= piece[i];
                }
            }
            return any == 0;
        }
    }

    private FileReport spare(String name) throws DamagedException {
        boolean zeros = !everything || isZeroFrom(name, 0);
        return report(name, Condition.UNUSED, zeros
                ? "reserved for a segment"
                : "reserved for a segment; not all zeros, which is harmless");
    }

    private FileReport staging(String name) {
        Recovered.Staged staged = Staging.peek(disk, VolumeLimits.DEFAULT);
        return staged == null
                ? report(name, Condition.UNUSED, "part of a snapshot that was being received")
                : report(name, Condition.INTACT,
                        "a snapshot up to entry %s is being received: %s of %s bytes are intact"
                                .formatted(staged.ref().index(), staged.receivedBytes(),
                                        staged.ref().lengthBytes()));
    }
}
