package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.FaultKind;
import java.util.ArrayList;
import java.util.List;

/** Draws the faults of a minority of the voters, which last to the end of the run. */
final class LastingFaults {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final World world;
    private final SeededRandom random;
    private final List<Fault> faults = new ArrayList<>();
    private long atNanos;

    private LastingFaults(World world, SeededRandom random, long nowNanos) {
        this.world = world;
        this.random = random;
        this.atNanos = nowNanos + millis(3_000, 8_000); // applications have their sessions by then
    }

    static List<Fault> draw(World world, SeededRandom random, long nowNanos, int leader) {
        var drawn = new LastingFaults(world, random, nowNanos);
        int first = random.chance(0.5) ? leader : random.below(world.machines());
        if (first != leader && random.chance(0.4)) {
            drawn.add(FaultKind.ALL_DISKS_SLOW, -1, drawn.millis(2_500, 4_500));
            drawn.add(FaultKind.DISK_STUCK, first, 0);
        } else {
            for (int i = 0; i < world.machines() / 2; i++) {
                drawn.breakMachine((first + i) % world.machines());
            }
        }
        return drawn.faults;
    }

    private void breakMachine(int machine) {
        switch (random.below(6)) {
            case 0, 1 -> add(FaultKind.DISK_STUCK, machine, 0);
            case 2, 3 -> add(FaultKind.DISK_FULL, machine, 0);
            case 4 -> add(FaultKind.STARVE, machine, millis(100, 3_000));
            default ->
                    add(FaultKind.PARTITION, -1, Partitioner.amountOf(Partitioner.Mode.ISOLATE_ONE, false));
        }
    }

    private void add(FaultKind kind, int target, long amount) {
        faults.add(new Fault(atNanos++, kind, target, -1, world.safetyNanos(), amount,
                random.nextLong() >>> 16));
    }

    private long millis(long low, long high) {
        return random.between(low, high) * MILLISECOND_NANOS;
    }
}
