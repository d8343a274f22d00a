package dev.synod.cli.group;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.synod.cli.command.Spans;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ReplicaState;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Why the shards of one state do not simply run. All views of groups show these sentences.
 *
 * @param replicas the replicas that cause this state, or at which a person should look
 * @param nextStep empty if nothing needs to be done
 */
record Diagnosis(List<GroupReplica> replicas, String cause, String nextStep) {
    private static final int NAMES_MAX = 3;

    static Diagnosis of(Group group, ShardSet set) {
        List<GroupReplica> owners = owners(group, Set.copyOf(set.getShardsList()));
        return switch (set.getState()) {
            case SHARD_STATE_MOVING -> new Diagnosis(owners,
                    "the next owner waits until the work has ended on " + names(owners), "");
            case SHARD_STATE_STUCK -> new Diagnosis(owners,
                    "the work on %s was asked to stop for a move, but still runs".formatted(names(owners)),
                    "restart that pod, and change the application so that its work stops when asked");
            case SHARD_STATE_FAILING -> failing(group, set);
            case SHARD_STATE_CRASHING -> crashing(owners);
            case SHARD_STATE_STARTING -> starting(group);
            case SHARD_STATE_RESHARDING -> resharding(group);
            case SHARD_STATE_UNCLAIMED -> unclaimed(group);
            case SHARD_STATE_NO_CAPACITY -> noCapacity(group);
            default -> new Diagnosis(owners, "this release of synodctl does not know the state",
                    "upgrade synodctl to the release of the members");
        };
    }

    /** The shards of a set that have failed, but work again. They keep their state for a minute. */
    static List<Integer> recovered(Group group, ShardSet set) {
        if (set.getState() != ShardState.SHARD_STATE_FAILING) {
            return List.of();
        }
        Set<Integer> recovered = group.getReplicasList().stream()
                .flatMap(replica -> replica.getRecoveredShardsList().stream()).collect(toSet());
        return set.getShardsList().stream().filter(recovered::contains).toList();
    }

    private static Diagnosis failing(Group group, ShardSet set) {
        List<Integer> recovered = recovered(group, set);
        Set<Integer> shards = new HashSet<>(set.getShardsList());
        if (recovered.size() == shards.size()) {
            List<GroupReplica> owners = owners(group, shards);
            return new Diagnosis(owners,
                    "the work runs again on %s, after a failure in the last minute".formatted(names(owners)),
                    "");
        }
        recovered.forEach(shards::remove);
        List<GroupReplica> owners = owners(group, shards);
        boolean failsAtSeveral = group.getReplicasList().stream()
                .flatMap(replica -> replica.getFailedShardsList().stream()).filter(shards::contains)
                .count() > shards.size();
        return new Diagnosis(owners,
                "the work has failed on %s%s, and is retried with a backoff of up to a minute%s".formatted(
                        names(owners), owners.isEmpty() ? "" : " (" + owners.getFirst().getError() + ")",
                        recovered.isEmpty() ? "" : "; recovered so far: " + recovered.size()),
                failsAtSeveral
                        ? """
                                it fails on several replicas, so check the shard's data and the services \
                                it uses; if a new version fails, undo its rollout"""
                        : "read the log of that pod; if a new version fails, undo its rollout");
    }

    private static Diagnosis crashing(List<GroupReplica> owners) {
        int crashes = owners.stream().mapToInt(GroupReplica::getCrashes).max().orElse(0);
        long seconds = owners.stream().mapToLong(it -> it.getCrashBackoff().getSeconds()).max().orElse(0);
        String attempt = seconds > 0
                ? "%s starts the work again, up to %s after it got the shard".formatted(names(owners),
                        Spans.text(Duration.ofSeconds(seconds)))
                : "the current owner is " + names(owners);
        return new Diagnosis(owners,
                "%s replicas in a row have crashed soon after they started the work; %s"
                        .formatted(crashes > 0 ? crashes : "several", attempt),
                """
                        run kubectl logs --previous for the pods that have restarted; undo the rollout if \
                        they have a new version, or else check the data of these shards and the \
                        memory limit""");
    }

    private static Diagnosis starting(Group group) {
        List<GroupReplica> starting =
                those(group, replica -> replica.getState() == ReplicaState.REPLICA_STATE_STARTING);
        return starting.isEmpty()
                ? new Diagnosis(starting,
                        "no owner: reserved for a replica that has left and may return (return_within)",
                        "if this lasts, find the pod that is missing or not ready, with kubectl get pods")
                : new Diagnosis(starting,
                        "no owner: %s just joined, and a new group waits 3 s for more replicas"
                                .formatted(names(starting)),
                        "if this lasts, the pods keep restarting; run kubectl logs --previous");
    }

    private static Diagnosis resharding(Group group) {
        List<GroupReplica> old = those(group,
                replica -> replica.getShardCount() != group.getShards() && replica.getUsesShardCount());
        return old.isEmpty()
                ? new Diagnosis(old,
                        "no owner: the group still has %s shards, as set by a replica that has just left"
                                .formatted(group.getShards()),
                        "wait 30 s; the group then changes to the new number of shards")
                : new Diagnosis(old,
                        "no owner: work with the previous number of shards still runs on " + names(old),
                        "if this lasts, restart that pod");
    }

    private static Diagnosis unclaimed(Group group) {
        List<GroupReplica> hindered = those(group, replica -> !replica.getObstacle().isEmpty());
        if (!hindered.isEmpty()) {
            return new Diagnosis(hindered, "no owner; " + firstObstacle(hindered),
                    "if this lasts, read the log of that pod, or add replicas");
        }
        List<GroupReplica> takers = takers(group);
        int fewest = takers.stream().mapToInt(GroupReplica::getShardsCount).min().orElse(0);
        List<GroupReplica> next = takers.stream().filter(it -> it.getShardsCount() == fewest).toList();
        return new Diagnosis(next, "no owner, although %s should take more shards".formatted(names(next)),
                "if this lasts, read the log of that pod: it may be frozen, or its requests are refused");
    }

    private static Diagnosis noCapacity(Group group) {
        List<GroupReplica> takers = takers(group);
        if (takers.isEmpty()) {
            List<GroupReplica> hindered = those(group, replica -> !replica.getObstacle().isEmpty());
            return new Diagnosis(group.getReplicasList(), "no owner; " + (hindered.isEmpty()
                    ? "all remaining replicas are leaving: " + names(group.getReplicasList())
                    : firstObstacle(hindered)), "start a replica");
        }
        boolean areNumbers = takers.stream().allMatch(replica -> replica.getMaxShards() == 1);
        return new Diagnosis(takers, "no owner: the limit max_shards is reached on " + names(takers),
                areNumbers ? "" : "add replicas, or raise max_shards");
    }

    private static String firstObstacle(List<GroupReplica> hindered) {
        return name(hindered.getFirst()) + ": " + hindered.getFirst().getObstacle();
    }

    private static List<GroupReplica> owners(Group group, Set<Integer> shards) {
        return those(group, replica -> replica.getShardCount() == group.getShards()
                && !Collections.disjoint(shards, replica.getShardsList()));
    }

    private static List<GroupReplica> takers(Group group) {
        return those(group, replica -> replica.getShardCount() == group.getShards()
                && replica.getState() != ReplicaState.REPLICA_STATE_LEAVING);
    }

    private static List<GroupReplica> those(Group group, Predicate<GroupReplica> wanted) {
        return group.getReplicasList().stream().filter(wanted).toList();
    }

    private static String names(List<GroupReplica> replicas) {
        String first = replicas.stream().limit(NAMES_MAX).map(Diagnosis::name).collect(joining(", "));
        if (replicas.size() > NAMES_MAX) {
            return "%s and %s more".formatted(first, replicas.size() - NAMES_MAX);
        }
        return replicas.isEmpty() ? "a replica" : first;
    }

    /** The identity of a replica is the name of its pod, unless its client sets another one. */
    static String name(GroupReplica replica) {
        return replica.getIdentity().isEmpty() ? replica.getId() : replica.getIdentity();
    }
}
