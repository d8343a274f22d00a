package dev.synod.storage;

import dev.synod.paxos.DurableState;
import dev.synod.paxos.Entry;
import dev.synod.paxos.InvariantViolation;
import dev.synod.paxos.WalRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log and changes nothing. Each step rejects states that a crash cannot have caused:
 *
 * <ol>
 *   <li>Every segment with an intact header must belong to this volume.
 *   <li>The head is the newest segment whose first batch, which holds its STATE, is intact. A newer one was
 *   never acknowledged, unless a later batch in it is intact: then it is damaged.
 *   <li>The head's batches count up to the first that is not intact. If a later one is intact, that is
 *   damage; if not, it is a torn tail, which was never acknowledged: batch k+1 is written only after the
 *   fsync of batch k returned.
 *   <li>Back from the head, each header says where the log ends in the segment before: up to there it must be
 *   intact. The search ends at the first segment that no longer exists.
 *   <li>It determines the base of the log after the last record (the floor). Only entries up to this base may
 *   be missing, because their segments were deleted.
 *   <li>The records are applied, beginning with the oldest segment. A segment's STATE replaces all but the
 *   entries.
 * </ol>
 */
final class LogRecovery {
    private final CheckedDisk disk;
    private final Identity owner;
    private final List<SealedSegment> chain = new ArrayList<>();
    private final List<SealedSegment> older = new ArrayList<>();
    private final List<WalRecord> lastBatch = new ArrayList<>();
    private long floor;
    private @Nullable DurableState fold;
    private @Nullable SegmentState beforeLast;
    private @Nullable SegmentImage latest;

    private LogRecovery(CheckedDisk disk, Identity owner) {
        this.disk = disk;
        this.owner = owner;
    }

    /**
     * Reads the log of a volume.
     *
     * @param names the names of all files
     * @throws DamagedException when the log has lost, or may have lost, acknowledged data
     */
    static RecoveredLog run(CheckedDisk disk, Identity owner, List<String> names)
            throws DamagedException {
        List<Long> sequences = new ArrayList<>();
        for (String name : names) {
            if (SegmentNames.sequence(name) > 0) {
                sequences.add(SegmentNames.sequence(name));
            }
        }
        return new LogRecovery(disk, owner).run(sequences);
    }

    private RecoveredLog run(List<Long> sequences) throws DamagedException {
        for (long sequence : sequences) {
            checkOwner(sequence);
        }
        SegmentImage head = head(sequences);
        long newest = head.sequence();
        long ordinals = scanHead(head);
        SegmentHeader header = head.header();
        long incarnation = header == null ? 0 : header.incarnation();
        while (header != null && header.previous() > 0 && sequences.contains(header.previous())) {
            header = scanPrevious(header);
        }
        for (int i = chain.size() - 1; i > 0; i--) {
            SealedSegment segment = chain.get(i);
            SegmentImage image = load(segment.sequence());
            while (image.end() < segment.end() && image.next()) {
                fold(image, lastBatch);
            }
            older.add(sealed(image));
        }
        foldHead(load(newest), ordinals);
        if (fold == null || beforeLast == null || fold.base() != floor) {
            throw new DamagedException("the base of the log does not match its records: " + floor);
        }
        return new RecoveredLog(
                fold,
                older,
                beforeLast,
                lastBatch,
                chain.getFirst().batch(),
                incarnation,
                newest,
                chain.getFirst().end(),
                sequences.getLast());
    }

    /** Reads a segment, or begins again with the one that was read last. Only one is in memory at a time. */
    private SegmentImage load(long sequence) throws DamagedException {
        SegmentImage image = latest;
        if (image != null && image.sequence() == sequence) {
            image.rewind();
            return image;
        }
        latest = null;
        image = SegmentImage.load(disk, owner, sequence);
        latest = image;
        return image;
    }

    private void checkOwner(long sequence) throws DamagedException {
        String name = SegmentNames.of(sequence);
        byte[] bytes = new byte[SegmentHeader.BYTES];
        try (CheckedFile file = disk.open(name)) {
            SegmentHeader.read(bytes, file.read(0, bytes, bytes.length), name, owner, sequence);
        }
    }

    private SegmentImage head(List<Long> sequences) throws DamagedException {
        for (int i = sequences.size() - 1; i >= 0; i--) {
            SegmentImage image = load(sequences.get(i));
            if (image.next()) {
                return image;
            }
            if (image.intactBeyond()) {
                throw new DamagedException(
                        "the first batch of %s is damaged: a later one, written after its fsync, is intact"
                                .formatted(image.name()));
            }
        }
        throw new DamagedException("none of " + sequences.size() + " segments begins with an intact batch");
    }

    /** Walks to the end of the head, whose first batch was walked over; returns how many batches it holds. */
    private long scanHead(SegmentImage head) throws DamagedException {
        do {
            raiseFloor(head);
        } while (head.next());
        if (head.intactBeyond()) {
            throw new DamagedException(
                    "batch %s at %s of %s is damaged: a later one, written after its fsync, is intact"
                            .formatted(head.batch() + 1, head.end(), head.name()));
        }
        chain.add(sealed(head));
        return head.ordinal();
    }

    private @Nullable SegmentHeader scanPrevious(SegmentHeader next) throws DamagedException {
        SegmentImage image = load(next.previous());
        while (image.end() < next.previousEnd() && image.next()) {
            raiseFloor(image);
        }
        if (image.end() != next.previousEnd()
                || image.batch() != next.previousBatch()
                || image.chain() != next.previousChain()) {
            throw new DamagedException(
                    "%s is intact only up to %s, batch %s; segment %s follows on %s, batch %s"
                            .formatted(image.name(), image.end(), image.batch(), next.sequence(),
                                    next.previousEnd(), next.previousBatch()));
        }
        chain.add(sealed(image));
        return image.header();
    }

    private static SealedSegment sealed(SegmentImage image) {
        return new SealedSegment(image.sequence(), image.end(), image.batch(), image.chain(),
                image.entriesUpTo());
    }

    private void raiseFloor(SegmentImage image) throws DamagedException {
        for (int i = 0; i < image.records(); i++) {
            int type = image.type(i);
            if (type == RecordFormat.STATE || type == RecordFormat.TAKEN || type == RecordFormat.INSTALLED) {
                floor = Math.max(floor, baseOf(image.record(i)));
            }
        }
    }

    private static long baseOf(LogRecord record) {
        return switch (record) {
            case LogRecord.Opening opening -> opening.state().base();
            case LogRecord.Change(WalRecord.SnapshotTaken taken) -> taken.base();
            case LogRecord.Change(WalRecord.SnapshotInstalled installed) -> installed.snapshot().index();
            case LogRecord.Change change -> 0;
        };
    }

    private void foldHead(SegmentImage image, long ordinals) throws DamagedException {
        while (image.ordinal() < ordinals && image.next()) {
            boolean last = image.ordinal() == ordinals;
            if (last && fold != null && image.ordinal() > 1) {
                beforeLast = SegmentState.of(fold);
            }
            fold(image, lastBatch);
            if (image.ordinal() == ordinals - 1) {
                older.add(sealed(image));
            }
        }
    }

    /** Applies the batch that was read last, and stores its changes in {@code changes}. */
    private void fold(SegmentImage image, List<WalRecord> changes) throws DamagedException {
        changes.clear();
        for (int i = 0; i < image.records(); i++) {
            switch (image.record(i)) {
                case LogRecord.Opening opening -> {
                    fold = resume(opening.state(), image);
                    beforeLast = opening.state();
                }
                case LogRecord.Change change -> {
                    apply(change.record(), image);
                    changes.add(change.record());
                }
            }
        }
    }

    private void apply(WalRecord record, SegmentImage image) throws DamagedException {
        try {
            if (fold != null) {
                fold.apply(record);
            }
        } catch (InvariantViolation e) {
            throw new DamagedException(
                    "batch %s of %s does not follow from those before it: %s"
                            .formatted(image.batch(), image.name(), e.getMessage()),
                    e);
        }
    }

    private DurableState resume(SegmentState state, SegmentImage image) throws DamagedException {
        List<Entry> kept = new ArrayList<>();
        long from = Math.max(state.base(), floor) + 1;
        if (fold != null) {
            for (Entry entry : fold.log()) {
                if (entry.index() >= from && entry.index() <= state.last()) {
                    kept.add(entry);
                }
            }
        }
        if (kept.size() != Math.max(0, state.last() - from + 1)) {
            throw new DamagedException(
                    "%s follows entries up to %s, but of entries %s..%s only %s exist"
                            .formatted(image.name(), state.last(), from, state.last(), kept.size()));
        }
        return state.resume(kept, floor);
    }
}
