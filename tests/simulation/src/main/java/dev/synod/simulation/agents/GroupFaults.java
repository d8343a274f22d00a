package dev.synod.simulation.agents;

import dev.synod.group.BlockEnd;
import dev.synod.group.GroupControl.Action;
import dev.synod.group.GroupOwner.Signal;
import dev.synod.group.ReplicaTimes;
import dev.synod.group.Timing;
import dev.synod.state.Command;
import dev.synod.state.Request;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes to the group in {@link Theme#GROUPS}. They come at any time, beside all other faults. */
final class GroupFaults {
    private static final int PODS_MAX = 5;
    private static final int ATTEMPTS = 5;

    private enum Change {
        POD_STARTS,
        POD_STOPS,
        POD_IS_REPLACED,
        POD_RESTARTS,
        POD_STOPS_AT_ONCE,
        POD_CRASHES_IN_A_LOOP,
        POD_CANNOT_WATCH,
        NUMBER_CHANGES,
        TWO_NUMBERS_RACE,
        BLOCK_ENDS,
        LOCK_IS_BROKEN,
        KEY_IS_DELETED,
        STANDING_CHANGES,
        CLIENT_HANGS,
        NEW_VERSION_IS_PROBED,
        SHARD_IS_PAUSED,
        SHARD_IS_RETRIED;

        String text() {
            return "group: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Pods pods;
    private final GroupPods group;
    private final long restMillisMax;
    private final boolean hasLimits;
    private final boolean hasFailures;
    private final boolean breaksLocks;
    private final boolean hasRaces;
    private int shardCount;

    GroupFaults(Pods pods, GroupPods group) {
        this.pods = pods;
        this.group = group;
        this.restMillisMax = 1_000L << pods.random().below(4);
        this.hasLimits = pods.random().chance(0.4);
        this.hasFailures = pods.random().chance(0.3);
        this.breaksLocks = pods.random().chance(0.4);
        this.hasRaces = pods.random().chance(0.4);
        this.shardCount = anyCount();
    }

    /** The names under which the changes and their effects are counted. */
    static List<String> effects() {
        return Stream.of(Arrays.stream(Change.values()).map(Change::text),
                Arrays.stream(Signal.values()).map(GroupPods::effect),
                Stream.of(GroupClient.UNCERTAIN, GroupClient.LOSES, GroupClient.STUCK, GroupPod.RETURNS))
                .flatMap(names -> names).toList();
    }

    void begin() {
        if (pods.random().chance(0.3)) {
            group.times = new ReplicaTimes(pods.random().below(15) * 1_000_000_000L, Timing.STUCK_NANOS,
                    pods.random().below(10));
        }
        group.work = block -> {
            if (hasFailures && (block.shard == 0 || pods.random().chance(0.1))) {
                block.endAfter(pods.random().below(2_000), anyEnd());
            }
        };
        group.stopping = block -> block.endAfter(
                pods.random().below(pods.random().chance(0.85) ? 500 : 20_000), anyEnd());
        for (int i = 0; i < 3; i++) {
            start();
        }
        strikeLater();
    }

    private int anyCount() {
        return 1 + pods.random().below(pods.random().chance(0.95) ? 8 : 40);
    }

    private BlockEnd anyEnd() {
        return hasFailures && pods.random().chance(0.7) ? GroupPods.FAILED : GroupPods.RETURNED;
    }

    private GroupPod start() {
        int count = pods.random().chance(0.05) ? 0 : shardCount;
        return group.start(count, hasLimits ? pods.random().below(4) : 0);
    }

    private void strikeLater() {
        pods.after(pods.random().below(restMillisMax), () -> {
            if (!pods.outside().isHealed()) {
                strike(pods.any(List.of(Change.values())));
                strikeLater();
            }
        });
    }

    private void strike(Change change) {
        if (group.staying().isEmpty()) {
            start();
        }
        GroupPod pod = pods.any(group.staying());
        pods.count(change.text());
        pods.outside().note(change.ordinal(), () -> "!! " + change.text());
        switch (change) {
            case POD_STARTS -> {
                if (group.staying().size() < PODS_MAX) {
                    start();
                }
            }
            case POD_STOPS -> group.stop(pod);
            case POD_IS_REPLACED -> replace(pod);
            case POD_RESTARTS -> {
                group.kill(pod);
                group.start(pod.name(), pod.shardCount(), pod.capacity());
            }
            case POD_STOPS_AT_ONCE -> {
                GroupPod brief = start();
                brief.writesLate = pods.random().chance(0.5);
                pods.after(pods.random().below(1_500), () -> group.stop(brief));
            }
            case POD_CRASHES_IN_A_LOOP -> crash(3);
            case POD_CANNOT_WATCH -> {
                pod.isBlind = true;
                pods.after(pods.random().below(15_000), () -> pod.isBlind = false);
            }
            case NUMBER_CHANGES -> {
                group.newVersion();
                shardCount = anyCount();
                group.staying().stream().filter(old -> pods.random().chance(0.6)).forEach(this::replace);
            }
            case TWO_NUMBERS_RACE -> {
                if (hasRaces) {
                    race();
                }
            }
            case BLOCK_ENDS ->
                    pod.blocks().stream().findFirst().ifPresent(block -> block.endAfter(0, anyEnd()));
            case LOCK_IS_BROKEN -> {
                List<String> locks = group.oracle().locks();
                if (breaksLocks && !locks.isEmpty()) {
                    pods.send(group.administrator(),
                            new Command.BreakLock(Request.NONE, pods.any(locks), 0, "a test"));
                }
            }
            case KEY_IS_DELETED -> group.deleteAnyKey();
            case STANDING_CHANGES ->
                    pod.standing.observe(pods.random().chance(0.2), pods.random().chance(0.5));
            case CLIENT_HANGS -> {
                pod.hang(true);
                pods.after(pods.random().below(15_000), () -> pod.hang(false));
            }
            case NEW_VERSION_IS_PROBED -> {
                if (group.staying().size() < PODS_MAX) {
                    group.newVersion();
                    probe(start());
                }
            }
            case SHARD_IS_PAUSED -> {
                Integer shard = anyShard();
                control(Action.PAUSE, shard, ATTEMPTS);
                pods.after(pods.random().below(15_000), () -> control(Action.RESUME, shard, ATTEMPTS));
            }
            case SHARD_IS_RETRIED -> control(Action.RETRY, anyShard(), ATTEMPTS);
        }
    }

    /** Null stands for all shards. */
    private @Nullable Integer anyShard() {
        return pods.random().chance(0.2) ? null : Integer.valueOf(pods.random().below(shardCount));
    }

    private void control(Action action, @Nullable Integer shard, int attempts) {
        if (attempts > 0 && !pods.outside().isHealed() && group.control(action, shard)) {
            pods.after(pods.random().below(300), () -> control(action, shard, attempts - 1));
        }
    }

    /** The pod is ready when it has passed its probe. */
    private void probe(GroupPod pod) {
        boolean passes = pod.probe();
        if (!pods.outside().isHealed()) {
            pod.standing.observe(false, passes);
        }
        if (!passes && group.staying().contains(pod)) {
            pods.after(1_000, () -> probe(pod));
        }
    }

    private void replace(GroupPod old) {
        if (group.staying().size() > PODS_MAX) {
            group.stop(old);
        }
        start();
        pods.after(pods.random().below(3_000), () -> group.stop(old));
    }

    /** A pod asks for the lock of its number, and another number begins before that request arrives. */
    private void race() {
        group.staying().forEach(group::stop);
        GroupPod late = start();
        late.countDelayMillis = pods.random().between(5_000, 10_000);
        pods.after(12_000, () -> late.isBlind = false);
        pods.after(1_500, () -> {
            if (!pods.outside().isHealed()) {
                shardCount = anyCount();
                start();
                start();
            }
        });
    }

    private void crash(int times) {
        if (times > 0 && !pods.outside().isHealed()) {
            GroupPod pod = start();
            pods.after(pods.random().below(2_000), () -> {
                group.kill(pod);
                crash(times - 1);
            });
        }
    }
}
