package dev.synod.simulation.driver;

import dev.synod.paxos.Effects;
import dev.synod.paxos.WalRecord;
import dev.synod.simulation.port.DiskWork;
import dev.synod.simulation.port.Machine;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.Volume;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Group commit: while one batch is being written and synced, the next ones are collected and then written
 * together. Frames that depend on a batch are sent when it is durable, in their original order.
 */
public final class WritePipeline {
    /**
     * The maximum number of frames that wait for a stuck disk. Further frames are lost, which is allowed for
     * frames.
     */
    public static final int HELD_MAX = 512;

    private record Batch(long sequence, List<WalRecord> records) {}

    private final Machine machine;
    private final LongConsumer onDurable;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private final ArrayDeque<Effects.Outgoing> held = new ArrayDeque<>();
    private @Nullable Volume volume;
    private long durable;
    private boolean busy;
    private boolean sealed;
    private boolean silent;

    WritePipeline(Machine machine, LongConsumer onDurable) {
        this.machine = machine;
        this.onDurable = onDurable;
    }

    void use(Volume opened) {
        volume = opened;
    }

    /** Accepts a batch. */
    public void write(long sequence, List<WalRecord> records) {
        for (WalRecord record : records) {
            machine.count(nameOf(record));
        }
        waiting.add(new Batch(sequence, records));
        if (!busy) {
            writeAll();
        }
    }

    /** Sends a frame when the batch that it depends on is durable. */
    public void send(Effects.Outgoing outgoing) {
        if (silent) {
            return;
        }
        if (outgoing.afterSequence() > durable) {
            hold(outgoing);
        } else {
            machine.send(outgoing.to(), outgoing.frame(), outgoing.bulk());
        }
    }

    private void hold(Effects.Outgoing outgoing) {
        if (held.size() < HELD_MAX) {
            held.add(outgoing);
        } else {
            machine.count(Effect.FRAME_NOT_HELD.text());
        }
    }

    /** A FAULTY member sends nothing more, not even frames that were already waiting. */
    public void silence() {
        silent = true;
        held.clear();
    }

    /** Sends the frames whose data is durable now. */
    void release() {
        while (!held.isEmpty() && held.getFirst().afterSequence() <= durable) {
            Effects.Outgoing outgoing = held.removeFirst();
            machine.send(outgoing.to(), outgoing.frame(), outgoing.bulk());
        }
    }

    private void writeAll() {
        Volume disk = volume;
        if (waiting.isEmpty() || disk == null) {
            return;
        }
        busy = true;
        sealed = false;
        List<WalRecord> records = new ArrayList<>();
        boolean single = Failpoint.ONE_BATCH_AT_A_TIME.fires(machine);
        long last = 0;
        while (!waiting.isEmpty() && (last == 0 || !single)) {
            Batch batch = waiting.removeFirst();
            records.addAll(batch.records());
            last = batch.sequence();
        }
        long sequence = last;
        machine.onDiskThread(DiskWork.WRITE, () -> append(disk, records));
        machine.onDiskThread(DiskWork.SYNC, () -> sync(disk, sequence));
    }

    private void append(Volume disk, List<WalRecord> records) {
        try {
            disk.append(records);
        } catch (DiskFullException e) {
            // None of this was acknowledged. After a restart, the member knows that the disk is full, and
            // accepts no entries.
            machine.halt("disk full: " + e.getMessage());
        } catch (DiskFailedException e) {
            machine.halt(String.valueOf(e.getMessage()));
        }
    }

    private void sync(Volume disk, long sequence) {
        try {
            disk.sync();
        } catch (DiskFailedException e) {
            machine.halt(String.valueOf(e.getMessage()));
        }
        busy = false;
        durable = sequence;
        onDurable.accept(sequence);
        if (!busy) {
            writeAll();
        }
    }

    /** Writes the sealing batch, unless a write is in progress; then it is tried again after that. */
    void seal() {
        Volume disk = volume;
        if (disk != null && !disk.sealed()) {
            whenIdle(Volume::seal, this::sealed);
        }
    }

    private void sealed() {
        sealed = true;
        machine.count(Effect.SEALED.text());
    }

    /** Whether the volume is sealed and nothing was appended since then. */
    boolean isSealed() {
        return sealed && !busy;
    }

    /**
     * Runs an operation on the volume that must not come between a batch and its sync. It does not run if a
     * write is in progress.
     */
    void whenIdle(Consumer<Volume> work, Runnable then) {
        Volume disk = volume;
        if (busy || disk == null) {
            return;
        }
        busy = true;
        machine.onDiskThread(DiskWork.SYNC, () -> {
            try {
                work.accept(disk);
            } catch (DiskFailedException e) {
                machine.halt(String.valueOf(e.getMessage()));
            }
            busy = false;
            then.run();
            if (!busy) {
                writeAll();
            }
        });
    }

    /** The number of batches without entries that wait for the current write. */
    int waitingWithoutEntries() {
        int count = 0;
        for (Batch batch : waiting) {
            count += entryBytes(batch) == 0 ? 1 : 0;
        }
        return count;
    }

    /** The bytes of the entries that wait for the current write. */
    public long waitingEntryBytes() {
        long bytes = 0;
        for (Batch batch : waiting) {
            bytes += entryBytes(batch);
        }
        return bytes;
    }

    private static long entryBytes(Batch batch) {
        long bytes = 0;
        for (WalRecord record : batch.records()) {
            if (record instanceof WalRecord.Appended appended) {
                bytes += appended.entry().weightBytes();
            }
        }
        return bytes;
    }

    /** The number of frames that wait for a batch. */
    public int held() {
        return held.size();
    }

    private static String nameOf(WalRecord record) {
        return switch (record) {
            case WalRecord.Promised r -> Effect.WROTE_PROMISE.text();
            case WalRecord.Appended r -> Effect.WROTE_ENTRY.text();
            case WalRecord.Adopted r -> Effect.WROTE_SYNC.text();
            case WalRecord.Decided r -> Effect.WROTE_DECIDED.text();
            case WalRecord.SnapshotTaken r -> Effect.WROTE_SNAPSHOT_TAKEN.text();
            case WalRecord.SnapshotInstalled r -> Effect.WROTE_SNAPSHOT_INSTALLED.text();
            case WalRecord.EpochEntered r -> Effect.WROTE_EPOCH.text();
            case WalRecord.Activated r -> Effect.WROTE_ACTIVATED.text();
        };
    }
}
