package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.FaultKind;
import dev.synod.simulation.port.Knob;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws episodes of slowness, one at a time. A quorum runs in each of them, and others may treat a paused
 * process as dead only while all disks stall. With {@link LastingFaults}, the first episode never ends.
 */
final class SlowEpisodes {
    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long REST_NANOS = 5_000 * MILLISECOND_NANOS;

    private final World world;
    private final SeededRandom random;
    private long nextNanos = REST_NANOS;

    SlowEpisodes(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
    }

    long nextNanos() {
        return nextNanos;
    }

    /** The faults of the episode that begins now. */
    List<Fault> next() {
        long now = nextNanos;
        int leader = world.leadingMachine();
        List<Fault> faults = leader < 0 || !world.operator().isBootstrapped() ? List.of() : draw(now, leader);
        nextNanos = REST_NANOS + faults.stream().mapToLong(fault -> fault.atNanos() + fault.durationNanos())
                .max().orElse(now);
        return faults;
    }

    private List<Fault> draw(long now, int leader) {
        if (world.knobs().isOn(Knob.LASTING_FAULTS)) {
            return LastingFaults.draw(world, random, now, leader);
        }
        int others = world.machines() - 1;
        int follower = others == 0 ? leader : (leader + 1 + random.below(others)) % world.machines();
        long length = millis(2_000, 30_000);
        long sync = millis(300, 5_000);
        List<Fault> faults = new ArrayList<>();
        switch (random.below(others == 0 ? 4 : 7)) {
            case 0 -> faults.add(fault(now, FaultKind.ALL_DISKS_SLOW, -1, length, sync));
            case 1 -> faults.add(fault(now, FaultKind.ALL_DISKS_STUCK, -1, length, 0));
            case 2 -> faults.add(fault(now, FaultKind.DISK_STUCK, random.chance(0.7) ? leader : follower,
                    length, 0));
            case 3 -> {
                return List.of(fault(now, FaultKind.PAUSE_ALL, -1, millis(300, 3_000), 0));
            }
            case 4 -> {
                return List.of(fault(now, FaultKind.ALL_DISKS_SLOW, -1, 20 * sync, sync),
                        fault(now + millis(0, 3_000), FaultKind.KILL, leader, length, 0));
            }
            case 5 -> {
                return List.of(fault(now, FaultKind.ALL_DISKS_STUCK, -1, length + REST_NANOS, 0),
                        fault(now + 1, FaultKind.PAUSE, leader, millis(700, 2_500), 0));
            }
            default -> {
                // With three voters, the leader now needs every disk that is left.
                long down = length + 2_000 * MILLISECOND_NANOS;
                return List.of(fault(now, FaultKind.KILL, follower, down, 0), world.machines() == 3
                        ? fault(now + 1, FaultKind.DISK_STUCK, leader, length, 0)
                        : fault(now + 1, FaultKind.ALL_DISKS_STUCK, -1, length, 0));
            }
        }
        if (random.chance(0.4)) {
            for (int machine = 0; machine < world.machines(); machine++) {
                faults.add(fault(now + 1 + machine, FaultKind.STARVE, machine, length, millis(20, 150)));
            }
        }
        return List.copyOf(faults);
    }

    private long millis(long low, long high) {
        return random.between(low, high) * MILLISECOND_NANOS;
    }

    private Fault fault(long now, FaultKind kind, int target, long durationNanos, long amount) {
        return new Fault(now, kind, target, -1, durationNanos, amount, random.nextLong() >>> 16);
    }
}
