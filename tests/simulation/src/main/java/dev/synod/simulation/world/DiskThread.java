package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.DiskWork;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.TraceKind;
import java.util.ArrayDeque;

/**
 * The thread of a process that performs its disk operations one after the other. Each takes as long as the
 * disk of the machine needs.
 */
final class DiskThread {
    private static final long TAIL_NANOS_MAX = 1_000_000_000;

    private final World world;
    private final SimProcess process;
    private final SimMachine machine;
    private final SeededRandom random;
    private final long latencyNanos;
    private final double tail;
    private final ArrayDeque<Piece> queue = new ArrayDeque<>();
    private boolean busy;
    private long beganNanos;
    /** Slow syncs take between 0.8 and 1.2 times their mean. */
    private double slowShare;

    private record Piece(DiskWork kind, Runnable work) {}

    DiskThread(World world, SimProcess process, SimMachine machine, SeededRandom random) {
        this.world = world;
        this.process = process;
        this.machine = machine;
        this.random = random;
        Knobs knobs = world.knobs();
        latencyNanos = knobs.get(Knob.DISK_LATENCY);
        tail = knobs.chance(Knob.DISK_TAIL);
    }

    /** Whether it is idle and the results of all operations have been processed. */
    boolean isIdle() {
        return !busy;
    }

    void add(DiskWork kind, Runnable work) {
        queue.add(new Piece(kind, work));
        if (!busy) {
            startNext();
        }
    }

    private void startNext() {
        Piece next = queue.poll();
        busy = next != null;
        if (next != null) {
            beganNanos = world.nowNanos();
            slowShare = next.kind() == DiskWork.SYNC ? 0.8 + 0.4 * random.unit() : 0;
            world.at(world.nowNanos() + latencyOf(next.kind()), () -> finish(next));
        }
    }

    private long latencyOf(DiskWork kind) {
        // Writes go to the page cache and most reads come from it; only a sync waits for the device.
        long mean = kind == DiskWork.SYNC ? latencyNanos : Math.min(latencyNanos / 10, 100_000);
        long latency = (mean / 2 + random.below(mean + 1)) * machine.diskSlowness();
        if (kind == DiskWork.SYNC && !machine.isCalm() && random.chance(tail)) {
            world.count(Consequence.DISK_WORK_LONG_DELAYED);
            double delayed = 4 * mean / (1 - random.unit()) * machine.diskSlowness();
            latency = Math.max(latency, (long) Math.min(TAIL_NANOS_MAX, delayed));
        }
        return latency;
    }

    private void finish(Piece piece) {
        if (!process.isAlive()) {
            return;
        }
        long heldUntil =
                Math.max(machine.diskStuckUntilNanos(), machine.syncEndsNanos(beganNanos, slowShare));
        if (heldUntil > world.nowNanos()) {
            // In steps, because the disk may be repaired earlier.
            world.at(Math.min(heldUntil, world.nowNanos() + TAIL_NANOS_MAX), () -> finish(piece));
            return;
        }
        process.handle(() -> {
            process.enter(TraceKind.DISK, piece.kind().name(), piece.work());
            if (process.isAlive()) {
                if (piece.kind() == DiskWork.SYNC) {
                    machine.noteSync();
                }
                startNext();
                world.diskWorkDone(machine, process);
            }
        });
    }
}
