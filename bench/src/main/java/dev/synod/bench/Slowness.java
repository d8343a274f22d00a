package dev.synod.bench;

import dev.synod.launcher.SlowDisk;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The scenarios of {@code bench/run --slow}, in the order in which they run. */
enum Slowness {
    HUNG_LEADER("the leader's disk hangs"),
    // Early, because members need the most processor time until their code is compiled.
    STARVED_ALL("all members have 30 millicores"),
    STARVED_LEADER("the leader has 20 millicores"),
    SYNCS_700("every sync takes 0.7 s"),
    SYNCS_1500("every sync takes 1.5 s"),
    SYNCS_5000("every sync takes 5 s"),
    STALL_20("all disks stall for 20 s"),
    STALL_120("all disks stall for two minutes"),
    STALLS("all disks stall for 4 s in every 10"),
    ONE_DOWN("one member is down, the other disks stall for 2 s in turn"),
    PAUSES("all members pause for 3 s in every 10"),
    KILLED_LEADER("the leader is killed while every sync takes 1.5 s");

    private static final Duration LONG_STALL = Duration.ofMinutes(2);
    private static final Duration BEFORE_THE_KILL = Duration.ofSeconds(5);

    final String id = name().toLowerCase(Locale.ROOT).replace('_', '-');
    final String title;

    Slowness(String title) {
        this.title = title;
    }

    static Slowness of(String id) {
        List<Slowness> all = List.of(values());
        return all.stream().filter(each -> each.id.equals(id)).findFirst()
                .orElseThrow(
                        () -> new UsageException("--slow has no scenario '%s'; there are %s".formatted(id,
                                String.join(", ", all.stream().map(each -> each.id).toList()))));
    }

    boolean needsQuotas() {
        return this == STARVED_ALL || this == STARVED_LEADER;
    }

    /** How long it is measured. A single stall is followed by the rest of this time. */
    Duration length(Duration usual) {
        return switch (this) {
            case STALL_20 -> Duration.ofSeconds(30);
            case STALL_120 -> LONG_STALL.plusSeconds(10);
            default -> usual;
        };
    }

    /** The members that keep running, as distances from the leader. */
    List<Integer> survivors() {
        return switch (this) {
            case ONE_DOWN -> List.of(0, 1);
            case KILLED_LEADER -> List.of(1, 2);
            default -> List.of(0, 1, 2);
        };
    }

    /** Makes the members slow. What it leaves in place lasts until the end of the measurement. */
    void inject(SlowMembers members, Duration length) throws Exception {
        switch (this) {
            case HUNG_LEADER -> members.delaySyncs(SlowDisk.STALLED, 0);
            case SYNCS_700 -> members.delaySyncs(Duration.ofMillis(700), 0, 1, 2);
            case SYNCS_1500 -> members.delaySyncs(Duration.ofMillis(1_500), 0, 1, 2);
            case SYNCS_5000 -> members.delaySyncs(Duration.ofSeconds(5), 0, 1, 2);
            case STALL_20 -> members.stall(Duration.ofSeconds(20), 0, 1, 2);
            case STALL_120 -> members.stall(LONG_STALL, 0, 1, 2);
            case STALLS -> every(10, length, turn -> members.stall(Duration.ofSeconds(4), 0, 1, 2));
            case ONE_DOWN -> {
                members.kill(2);
                every(6, length, turn -> members.stall(Duration.ofSeconds(2), turn % 2));
            }
            case PAUSES -> every(10, length, turn -> members.pause(Duration.ofSeconds(3)));
            case KILLED_LEADER -> {
                members.delaySyncs(Duration.ofMillis(1_500), 0, 1, 2);
                Thread.sleep(BEFORE_THE_KILL);
                members.kill(0);
            }
            case STARVED_ALL -> members.limit(30, 0, 1, 2);
            case STARVED_LEADER -> members.limit(20, 0);
        }
    }

    private static void every(int seconds, Duration length, Parallel.Task task) throws Exception {
        long began = System.nanoTime();
        for (int turn = 0; (long) turn * seconds < length.toSeconds(); turn++) {
            Thread.sleep(Duration.ofSeconds((long) turn * seconds).minusNanos(System.nanoTime() - began));
            task.run(turn);
        }
    }
}
