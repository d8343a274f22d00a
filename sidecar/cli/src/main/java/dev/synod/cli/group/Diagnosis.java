package dev.synod.cli.group;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ReplicaState;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
                    "the work on %s was asked to stop for a move or a pause, but still runs"
                            .formatted(names(owners)),
                    "restart that pod, and change the application so that its work stops when asked");
            case SHARD_STATE_FAILING -> failing(group, set);
            case SHARD_STATE_CRASHING -> crashing(group, set, owners);
            case SHARD_STATE_STARTING -> starting(group, set);
            case SHARD_STATE_RESHARDING -> resharding(group);
            case SHARD_STATE_UNCLAIMED -> unclaimed(group);
            case SHARD_STATE_NO_CAPACITY -> noCapacity(group);
            case SHARD_STATE_PAUSED -> new Diagnosis(owners, "nobody runs it until group resume"
                    + (owners.isEmpty() ? "" : "; the work on %s was asked to stop".formatted(names(owners))),
                    "");
            case SHARD_STATE_WAITING -> new Diagnosis(owners, story(details(group, set),
                    "the work has returned without an error, and starts again after a backoff"), "");
            default -> new Diagnosis(owners, "this release of synodctl does not know the state",
                    "upgrade synodctl to the release of the members");
        };
    }

    /** The shards of a set that have failed, but work again. They keep their state for a minute. */
    static List<Integer> recovered(Group group, ShardSet set) {
        if (set.getState() != ShardState.SHARD_STATE_FAILING) {
            return List.of();
        }
        Set<Integer> recovered = Stream.concat(
                details(group, set).stream().filter(ShardDetail::getIsRecovered)
                        .map(ShardDetail::getShardsList),
                group.getReplicasList().stream().map(GroupReplica::getRecoveredShardsList))
                .flatMap(List::stream).collect(toSet());
        return set.getShardsList().stream().filter(recovered::contains).toList();
    }

    /** What the plan says about shards of a set, as far as the answer had room for it. */
    private static List<ShardDetail> details(Group group, ShardSet set) {
        Set<Integer> shards = Set.copyOf(set.getShardsList());
        return group.getShardDetailsList().stream()
                .filter(detail -> !Collections.disjoint(shards, detail.getShardsList())).toList();
    }

    private static String story(List<ShardDetail> details, String otherwise) {
        if (details.isEmpty()) {
            return otherwise;
        }
        ShardDetail first = details.getFirst();
        return (details.size() == 1 ? "" : "for example " + Phrases.shards(first.getShardsList()) + ": ")
                + Phrases.story(first);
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
        List<GroupReplica> failed =
                those(group, replica -> !Collections.disjoint(shards, replica.getFailedShardsList()));
        boolean failsAtSeveral = failed.stream().flatMap(replica -> replica.getFailedShardsList().stream())
                .filter(shards::contains).count() > shards.size();
        List<GroupReplica> owners = owners(group, shards).stream().filter(failed::contains).toList();
        List<GroupReplica> last = owners.isEmpty() ? failed : owners;
        String cause = story(details(group, set).stream().filter(it -> !it.getIsRecovered()).toList(),
                "the work has failed on %s%s, and is retried with a backoff of up to a minute".formatted(
                        names(last), last.isEmpty() ? "" : " (" + last.getFirst().getError() + ")"));
        return new Diagnosis(last,
                cause + (recovered.isEmpty() ? "" : "; recovered so far: " + recovered.size()),
                failsAtSeveral
                        ? """
                                it fails on several replicas, so check the shard's data and the services \
                                it uses; if a new version fails, undo its rollout"""
                        : "read the log of that pod; if a new version fails, undo its rollout");
    }

    private static Diagnosis crashing(Group group, ShardSet set, List<GroupReplica> owners) {
        List<ShardDetail> details = details(group, set).stream().filter(it -> it.getCrashes() > 0).toList();
        Set<String> targets = details.stream().map(ShardDetail::getTarget).collect(toSet());
        return new Diagnosis(details.isEmpty() ? owners : those(group, it -> targets.contains(name(it))),
                story(details, """
                        several processes in a row have crashed soon after they started the work, which \
                        starts again after a backoff""" + (owners.isEmpty() ? "" : " on " + names(owners))),
                """
                        run kubectl logs --previous for the pods that have restarted; undo the rollout if \
                        they have a new version, or else check the data of these shards and the \
                        memory limit""");
    }

    private static Diagnosis starting(Group group, ShardSet set) {
        List<GroupReplica> starting =
                those(group, replica -> replica.getState() == ReplicaState.REPLICA_STATE_STARTING);
        List<ShardDetail> reserved =
                details(group, set).stream().filter(ShardDetail::hasReservedUntilTime).toList();
        return starting.isEmpty() || !reserved.isEmpty()
                ? new Diagnosis(starting,
                        "no owner: " + story(reserved,
                                "reserved for a replica that has left and may return (return_within)"),
                        """
                                if this lasts, find the pod that is missing or not ready, with kubectl get \
                                pods; group retry ends the wait""")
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
        if (group.getReplicasCount() == 0) {
            return new Diagnosis(List.of(), "no owner: all replicas have died", """
                    find out why with kubectl get pods and kubectl logs --previous; without a new replica, \
                    the cluster forgets these shards after 15 min""");
        }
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
        if (group.getReplicasCount() == 0) {
            return new Diagnosis(List.of(), "no owner: the group has no replica", "start a replica");
        }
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
