package dev.synod.simulation.agents;

import static dev.synod.simulation.agents.GroupEpisodes.require;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** The episodes of {@link GroupEpisodes} with pods that are copies, or not ready. */
final class StandingEpisodes {
    private final Pods pods;
    private final GroupPods group;
    private final GroupEpisodes episodes;

    StandingEpisodes(Pods pods, GroupPods group, GroupEpisodes episodes) {
        this.pods = pods;
        this.group = group;
        this.episodes = episodes;
    }

    private static GroupPod unready(GroupPod pod) {
        pod.standing.observe(false, false);
        return pod;
    }

    private void stopAndFinish(List<GroupPod> added) {
        added.forEach(group::stop);
        episodes.finish(() -> {});
    }

    /** A copy disturbs no block. */
    void copy() {
        GroupPod copy = episodes.start();
        copy.standing.observe(true, true);
        episodes.after(20_000, () -> {
            group.moves().checkUndisturbed(block -> false);
            stopAndFinish(List.of(copy));
        });
    }

    /** It gets no shard for a minute, and then one on trial. */
    void addUnready() {
        GroupPod added = unready(episodes.start());
        episodes.after(55_000, () -> group.moves().checkUndisturbed(block -> false));
        episodes.after(75_000, () -> {
            require(group.moves().started().size() == 1 && added.blocks().size() == 1, "group-trial",
                    "beside the unready " + added + ", these have started: " + group.moves().started());
            added.standing.observe(false, true);
            episodes.finish(() -> {});
        });
    }

    /** Each pod keeps its shards when it becomes unready. When none is ready, they still take over. */
    void makeAllUnready(GroupPod leaving) {
        group.staying().forEach(StandingEpisodes::unready);
        GroupPod ready = episodes.start();
        episodes.after(15_000, () -> {
            group.moves().checkUndisturbed(block -> false);
            group.stop(ready);
            group.stop(leaving);
            unready(episodes.start());
            episodes.after(15_000, () -> {
                require(group.blocks().size() == episodes.shardCount() && group.staying().stream()
                        .allMatch(
                                pod -> pod.blocks().size() >= episodes.shardCount() / group.staying().size()),
                        "group-unready", "no pod is ready, and these run: " + group.blocks());
                group.staying().forEach(pod -> pod.standing.observe(false, true));
                episodes.finish(() -> {});
            });
        });
    }

    /** As many ready pods, or more unready ones, ask for another number. It never comes into force. */
    void restartBesideOtherNumber(GroupPod restarting) {
        boolean areReady = pods.random().chance(0.5);
        List<GroupPod> others = new ArrayList<>();
        for (int left = group.staying().size() + (areReady ? 0 : 1); left > 0; left--) {
            others.add(group.start(episodes.shardCount() + 1, 0));
            others.getLast().standing.observe(false, areReady);
        }
        episodes.after(12_000, () -> {
            group.stop(restarting);
            episodes.after(pods.random().between(3_000, 20_000), episodes::start);
            episodes.after(45_000, () -> {
                require(group.moves().started().stream().noneMatch(block -> others.contains(block.pod())),
                        "group-vote", "the number has changed: " + group.moves().started());
                stopAndFinish(others);
            });
        });
    }

    /**
     * The probe of a new version needs the share of an old pod. It never passes if all shards are broken
     * there, or the second one that it gets. It can also need shards that have failed in an earlier version.
     */
    void rollOutWithProbe() {
        int share = episodes.shardCount() / group.staying().size();
        BitSet failedBefore = group.failedShards();
        group.newVersion();
        GroupPod next = unready(episodes.start());
        int firstBroken = pods.any(List.of(0, 0, 1, Integer.MAX_VALUE, Integer.MAX_VALUE));
        List<Integer> tried = new ArrayList<>();
        group.work = block -> {
            if (block.pod() != next) {
                return;
            }
            tried.add(block.shard);
            if (firstBroken == 0 || tried.size() > firstBroken && tried.get(firstBroken) == block.shard) {
                block.endAfter(pods.random().below(3_000), GroupPods.FAILED);
            }
        };
        probe(next, 40, passes -> {
            long most = share + 1 + tried.stream().distinct().filter(failedBefore::get).count();
            // Further trials follow after 1, 4 and 16 s.
            boolean isRight = tried.size() > firstBroken
                    ? !passes && tried.size() <= (firstBroken == 0 ? 4 : most + 3)
                    : passes && tried.size() >= share && tried.size() <= most;
            require(isRight, "group-probe",
                    "the probe of " + next + " gives " + passes + " after the shards " + tried);
        });
    }

    private void probe(GroupPod pod, int seconds, Consumer<Boolean> check) {
        boolean passes = pod.probe();
        if (!passes && seconds > 0) {
            episodes.after(1_000, () -> probe(pod, seconds - 1, check));
            return;
        }
        check.accept(passes);
        group.stop(pod);
        episodes.cure();
    }
}
