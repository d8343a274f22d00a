package dev.synod.group;

import dev.synod.bytes.SeededRandom;
import dev.synod.group.Combination.Event;
import dev.synod.group.Combination.Rollout;
import dev.synod.group.Combination.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plays one {@link Combination}: the workload starts, its work goes wrong, the event happens, and the group
 * gets the time to recover. {@link Promises} looks at it every second.
 */
final class Story {
    /** The longest time for a start or a rollout. */
    static final int ROLLOUT_SECONDS = 1_200;
    /** The last part of each story, in which nothing more happens to the workload. */
    static final int CALM_SECONDS = 300;

    private static final int OUTAGE_SECONDS = 90;

    final Combination combination;
    final Fleet fleet = new Fleet();
    final Workload workload;
    final int badShard;
    /** The seconds since the beginning. */
    int now;
    /** The time between the last two processes that their work has ended. */
    int secondsBetweenCrashes;

    private final SeededRandom random;
    private final Promises promises;
    private final Consumer<Story> observer;
    private boolean hasFault;
    private int crashedAt;
    private @Nullable KubePod badPod;

    /** @param observer runs every second */
    Story(Combination combination, Consumer<Story> observer) {
        this.combination = combination;
        this.observer = observer;
        this.random = new SeededRandom(combination.toString().hashCode());
        this.workload = new Workload(fleet, combination, random);
        this.badShard = random.below(combination.shards());
        this.promises = new Promises(this);
        fleet.times = combination.times();
        fleet.onStart = (process, shard) -> {
            KubePod pod = workload.pods.stream().filter(each -> process.equals(each.process)).findFirst()
                    .orElseThrow();
            if (canRun(pod, shard)) {
                workload.pods.forEach(each -> each.failedInProcess.clear(shard));
            }
            pod.started(shard);
            promises.started(pod, shard);
            work(pod, shard);
        };
    }

    /** Plays it, and returns what has become of the promises. */
    Promises play() {
        if (combination.event() == Event.START) {
            workload.version = combination.work().hasBadVersion() ? 1 : 0;
            pass(1);
            beginFault();
        } else {
            awaitRollout();
            pass(90);
            beginFault();
            pass(List.of(1, 20, 70).get(random.below(3)));
            promises.beforeEvent();
            happen();
        }
        promises.afterRollout(awaitRollout());
        pass(Promises.recoverySeconds(combination)
                + (combination.work() == Work.OUTAGE ? OUTAGE_SECONDS : 0)
                + (combination.work().isSlow() ? 3 * Combination.SLOW_SECONDS : 0));
        promises.beforeCalm();
        pass(CALM_SECONDS);
        promises.afterCalm();
        return promises;
    }

    /** Whether the work of this shard would succeed in this pod now. */
    boolean canRun(KubePod pod, int shard) {
        return !hasFault || switch (combination.work()) {
            case WELL -> true;
            case SHARD_FAILS, SHARD_CRASHES, SHARD_FAILS_SLOWLY -> shard != badShard;
            case REPLICA_FAILS, REPLICA_CRASHES, REPLICA_FAILS_SLOWLY, VERSION_FAILS, VERSION_CRASHES ->
                    !isBroken(pod);
            case VERSION_FAILS_ONE -> !isBroken(pod) || shard != badShard;
            case VERSION_FAILS_MOST -> !isBroken(pod) || Math.floorMod(shard - badShard, 4) == 1;
            case OUTAGE -> false;
        };
    }

    boolean isBroken(KubePod pod) {
        return pod.equals(badPod) || combination.work().hasBadVersion() && pod.version == 1;
    }

    private void beginFault() {
        hasFault = true;
        if (combination.work().hasBadReplica()) {
            badPod = anyPods().getFirst();
        } else if (combination.work().hasBadVersion()) {
            workload.version = 1;
        } else if (combination.work() == Work.OUTAGE) {
            fleet.later(OUTAGE_SECONDS, () -> hasFault = false);
        }
        workload.pods.forEach(pod -> pod.shards().forEach(shard -> work(pod, shard)));
    }

    private void work(KubePod pod, int shard) {
        Fleet.Pod process = pod.process;
        if (process == null || canRun(pod, shard)) {
            return;
        }
        Long token = process.blocks.get(shard);
        boolean crashes = combination.work().crashes();
        double seconds = combination.work().isSlow() ? Combination.SLOW_SECONDS : 0.2;
        fleet.later(crashes ? 1 : seconds, () -> {
            if (pod.isFrozen || token == null || !token.equals(process.blocks.get(shard))) {
                return;
            }
            if (crashes) {
                secondsBetweenCrashes = now - crashedAt;
                crashedAt = now;
                pod.kill();
            } else {
                pod.failed.set(shard);
                pod.failedInProcess.set(shard);
                process.end(shard, new BlockEnd.Failed("broken"));
            }
        });
    }

    private void happen() {
        List<KubePod> chosen = anyPods();
        switch (combination.event()) {
            case START -> {}
            case ROLLOUT -> workload.version = 1;
            case UNDO -> undo();
            case DEATH -> chosen.stream().limit(1).forEach(KubePod::kill);
            case TWO_DEATHS -> chosen.stream().limit(2).forEach(KubePod::kill);
            case FREEZE -> chosen.stream().limit(1).forEach(KubePod::freeze);
            case SCALING -> {
                workload.scale(combination.replicas() + 2);
                pass(120);
                workload.scale(combination.replicas());
            }
            case ISOLATION -> chosen.stream().limit(1).forEach(this::isolate);
            case ORPHANS -> orphan(chosen);
            case REPLACEMENT -> replace(chosen);
            case ADOPTION -> {
                orphan(chosen);
                pass(20);
                chosen.forEach(pod -> pod.isInWorkload = true);
                workload.isDeleted = false;
            }
            case SHUTDOWN -> {
                chosen.stream().limit(1).forEach(this::isolate);
                pass(60);
                workload.scale(0);
            }
        }
        pass(30);
    }

    private void orphan(List<KubePod> pods) {
        workload.isDeleted = true;
        pods.forEach(pod -> pod.isInWorkload = false);
    }

    /** The pods of a StatefulSet keep their names, so it can only adopt them. */
    private void replace(List<KubePod> pods) {
        if (combination.rollout() != Rollout.STATEFUL_SET) {
            orphan(pods);
            pass(20);
            workload.createAgain();
        }
        workload.version = 1;
    }

    private void undo() {
        workload.version = 1;
        pass(10 + random.below(80));
        workload.version = 0;
        if (combination.rollout() == Rollout.STATEFUL_SET) {
            // A StatefulSet waits for a pod that is not ready, so the manual says to delete it.
            workload.members().stream().filter(pod -> pod.version == 1).forEach(KubePod::delete);
        }
    }

    private void isolate(KubePod pod) {
        pod.isInWorkload = false;
        if (combination.rollout() == Rollout.STATEFUL_SET) {
            pass(60);
            pod.delete(); // its successor needs its name
        }
    }

    /** The pods of the workload, in a random order. */
    private List<KubePod> anyPods() {
        List<KubePod> left = new ArrayList<>(workload.members());
        List<KubePod> chosen = new ArrayList<>();
        while (!left.isEmpty()) {
            chosen.add(left.remove(random.below(left.size())));
        }
        return chosen;
    }

    private boolean awaitRollout() {
        for (int left = ROLLOUT_SECONDS; left > 0 && !workload.isDeleted && !workload.isComplete(); left--) {
            pass(1);
        }
        return workload.isDeleted || workload.isComplete();
    }

    private void pass(int seconds) {
        for (int left = seconds; left > 0; left--) {
            fleet.pass(1);
            now++;
            workload.tick();
            promises.tick();
            observer.accept(this);
        }
    }
}
