package dev.synod.cli.group;

import static dev.synod.cli.group.Diagnosis.name;
import static dev.synod.cli.group.Phrases.ranges;
import static dev.synod.cli.group.Phrases.shards;
import static java.util.stream.Collectors.joining;

import dev.synod.admin.output.Printable;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.values.Values;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows groups as text, and as trees for JSON, YAML and the live page. */
public final class GroupViews {
    /** In other states, such as stuck, the row of the plan does not explain the state. */
    private static final Set<ShardState> TOLD_BY_PLAN =
            Set.of(ShardState.SHARD_STATE_FAILING, ShardState.SHARD_STATE_CRASHING,
                    ShardState.SHARD_STATE_STARTING, ShardState.SHARD_STATE_PAUSED,
                    ShardState.SHARD_STATE_WAITING);
    private static final String OF_TWIN = "another replica has the same identity and value";
    private static final String FOR_TWIN =
            "if this lasts, give each process its own address, or run one in each pod";
    private static final String FOR_FAILED_PROBE =
            "read the log of that pod; if it has a new version, undo the rollout with kubectl rollout undo";

    /** Shards that go from one replica to another. {@code from} is null if they have no owner. */
    private record Move(@Nullable GroupReplica from, GroupReplica to, List<Integer> shards) {}

    private GroupViews() {}

    /** The columns for {@link #addRow}, after those that name a group. */
    public static String[] columns(String... names) {
        return Stream.concat(Stream.of(names), Stream.of("replicas", "shards", "per-replica", "state"))
                .toArray(String[]::new);
    }

    /** Adds the row of a group. */
    public static void addRow(Table table, List<String> names, Group group) {
        table.row(Stream.concat(names.stream(),
                Stream.of(group.getReplicasCount(), group.getShards(), shares(group), summary(group)))
                .toArray());
    }

    /** The smallest and the greatest number of shards that a replica holds. */
    private static String shares(Group group) {
        if (group.getShards() == 0 || group.getReplicasCount() == 0) {
            return "";
        }
        IntSummaryStatistics shares =
                group.getReplicasList().stream().mapToInt(GroupReplica::getShardsCount).summaryStatistics();
        return shares.getMin() + (shares.getMin() == shares.getMax() ? "" : "-" + shares.getMax());
    }

    private static String summary(Group group) {
        StringJoiner parts = new StringJoiner(", ").setEmptyValue("ok");
        group.getExceptionsList().forEach(set -> parts.add(set.getShardsCount() + " " + shown(group, set)));
        long others = group.getReplicasList().stream().filter(replica -> !isInForce(group, replica)).count();
        if (others > 0) {
            parts.add("%s %s a different number of shards".formatted(others,
                    others == 1 ? "replica is set to" : "replicas are set to"));
        }
        int failedProbes = withFailedProbe(group).size();
        if (failedProbes > 0) {
            parts.add("%s %s /healthz/work".formatted(failedProbes,
                    failedProbes == 1 ? "replica fails" : "replicas fail"));
        }
        long hindered = group.getReplicasList().stream()
                .filter(replica -> !replica.getObstacle().isEmpty() && failedInProbe(replica).isEmpty())
                .count();
        if (hindered > 0) {
            parts.add("%s %s fewer shards".formatted(hindered,
                    hindered == 1 ? "replica takes" : "replicas take"));
        }
        int twins = twins(group).size();
        if (twins > 0) {
            parts.add(twins + " replicas have the same identity and value");
        }
        return parts.toString();
    }

    private static List<GroupReplica> withFailedProbe(Group group) {
        return group.getReplicasList().stream().filter(replica -> !failedInProbe(replica).isEmpty()).toList();
    }

    /** The shards that keep a pod unready. They usually run on an old pod, so their state is normal. */
    private static List<Integer> failedInProbe(GroupReplica replica) {
        Set<Integer> failed = new HashSet<>(replica.getFailedShardsList());
        replica.getRecoveredShardsList().forEach(failed::remove);
        return replica.getProbeShardsList().stream().filter(failed::contains).toList();
    }

    private static String failedProbe(GroupReplica replica) {
        return "its pod stays unready and stops a rollout, because the work of %s fails there. Next step: %s"
                .formatted(shards(failedInProbe(replica)), FOR_FAILED_PROBE);
    }

    private static List<GroupReplica> twins(Group group) {
        return group.getReplicasList().stream().filter(GroupReplica::getHasTwin).toList();
    }

    /** Whether the number of shards of a replica is that of its group, or the replica wants no shards. */
    private static boolean isInForce(Group group, GroupReplica replica) {
        return replica.getShardCount() == 0 || replica.getShardCount() == group.getShards();
    }

    /**
     * The state of a group, and tables of its replicas, its moves and the shards that do not run.
     *
     * @param withValues false for a group of an overview, which has none
     */
    public static String text(Group group, boolean withValues) {
        var text = new StringBuilder("group     %s\nshards    %s\nstate     %s\n\n"
                .formatted(Printable.line(group.getName()), group.getShards(), summary(group)));
        text.append(
                group.getReplicasCount() == 0 ? "the group has no replica\n" : replicas(group, withValues));
        if (group.getExceptionsCount() + group.getShardDetailsCount() > 0) {
            text.append('\n').append(reasons(group));
        }
        List<Move> moves = moves(group);
        if (!moves.isEmpty()) {
            Table table = new Table("from", "to", "shards");
            moves.forEach(move -> table.row(move.from == null ? "" : name(move.from), name(move.to),
                    ranges(move.shards)));
            text.append('\n').append(table);
        }
        String notes = group.getReplicasList().stream()
                .flatMap(replica -> notes(group, replica).stream()
                        .map(note -> Printable.line(name(replica) + ": " + note) + "\n"))
                .collect(joining());
        return text + (notes.isEmpty() ? "" : "\n" + notes);
    }

    /** A row for each story in the plan, and one for the other shards of each state; then the next steps. */
    private static String reasons(Group group) {
        Table table = new Table("state", "shards", "reason");
        var steps = new StringBuilder();
        List<ShardDetail> untold = new ArrayList<>(group.getShardDetailsList());
        for (ShardSet set : group.getExceptionsList()) {
            Set<Integer> rest = new LinkedHashSet<>(set.getShardsList());
            for (ShardDetail detail : group.getShardDetailsList()) {
                if (detail.getState() == set.getState() && TOLD_BY_PLAN.contains(set.getState())) {
                    addStory(table, detail);
                    untold.remove(detail);
                    detail.getShardsList().forEach(rest::remove);
                }
            }
            if (!rest.isEmpty()) {
                ShardSet others = set.toBuilder().clearShards().addAllShards(rest).build();
                table.row(shown(group, others), ranges(others.getShardsList()),
                        Diagnosis.of(group, others).cause());
            }
            String nextStep = Diagnosis.of(group, set).nextStep();
            if (!nextStep.isEmpty()) {
                steps.append("next step for %s: %s\n".formatted(state(set), nextStep));
            }
        }
        untold.forEach(detail -> addStory(table, detail));
        return table + (steps.isEmpty() ? "" : "\n" + steps);
    }

    private static void addStory(Table table, ShardDetail detail) {
        boolean isRecovered = detail.getIsRecovered() && detail.getState() == ShardState.SHARD_STATE_FAILING;
        table.row(isRecovered ? "recovered" : state(detail.getState()), ranges(detail.getShardsList()),
                Phrases.story(detail));
    }

    /** A paragraph with the commands that help now; empty if there are none. */
    static String commands(Group group, RepeatCommand command) {
        List<Integer> failing = new ArrayList<>();
        List<Integer> paused = new ArrayList<>();
        for (ShardSet set : group.getExceptionsList()) {
            switch (set.getState()) {
                case SHARD_STATE_FAILING, SHARD_STATE_CRASHING -> {
                    failing.addAll(set.getShardsList());
                    failing.removeAll(Set.copyOf(Diagnosis.recovered(group, set)));
                }
                case SHARD_STATE_PAUSED -> paused.addAll(set.getShardsList());
                default -> {}
            }
        }
        var lines = new StringJoiner("\n", "\n", "\n").setEmptyValue("");
        boolean awaitsTrial = group.getReplicasList().stream().anyMatch(GroupReplica::hasNextTrialTime);
        if (!failing.isEmpty() || awaitsTrial) {
            lines.add("to try now, after a fix:")
                    .add(command.ofGroup("retry", awaitsTrial ? null : only(failing)));
        }
        if (!failing.isEmpty()) {
            lines.add("to stop the attempts of a shard:")
                    .add(command.ofGroup("pause", Integer.toString(worst(group, failing))));
        }
        if (!paused.isEmpty()) {
            lines.add("to end the pause:").add(command.ofGroup("resume", only(paused)));
        }
        return group.getHasPlan() ? lines.toString() : "";
    }

    /** Healthy shards crash together with the one that is the cause, but less often. */
    private static int worst(Group group, List<Integer> failing) {
        Set<Integer> shards = Set.copyOf(failing);
        return group.getShardDetailsList().stream()
                .sorted(Comparator.comparingInt(ShardDetail::getCrashes).reversed())
                .filter(detail -> detail.getCrashes() > 0).flatMap(detail -> detail.getShardsList().stream())
                .filter(shards::contains).findFirst().orElse(failing.getFirst());
    }

    private static @Nullable String only(List<Integer> shards) {
        return shards.size() == 1 ? shards.getFirst().toString() : null;
    }

    /** One sentence for each state of shards that needs attention, with its cause and the next step. */
    public static List<String> problems(Group group) {
        List<String> problems = new ArrayList<>();
        for (ShardSet set : group.getExceptionsList()) {
            Diagnosis diagnosis = Diagnosis.of(group, set);
            if (!diagnosis.nextStep().isEmpty()) {
                problems.add("%s %s: %s. Next step: %s".formatted(shards(set.getShardsList()), state(set),
                        diagnosis.cause(), diagnosis.nextStep()));
            }
        }
        withFailedProbe(group).forEach(replica -> problems.add(name(replica) + ": " + failedProbe(replica)));
        twins(group).stream().map(Diagnosis::name).distinct()
                .forEach(twin -> problems.add("%s: %s. Next step: %s".formatted(twin, OF_TWIN, FOR_TWIN)));
        return problems;
    }

    private static Table replicas(Group group, boolean withValues) {
        List<String> columns = new ArrayList<>(List.of("replica", "state", "owned", "max", "shards"));
        if (withValues) {
            columns.add(columns.size() - 1, "value");
        }
        Table table = new Table(columns.toArray(String[]::new));
        for (GroupReplica replica : group.getReplicasList()) {
            List<Object> cells = new ArrayList<>(List.of(name(replica), state(replica),
                    replica.getShardsCount(), replica.getMaxShards() == 0 ? "" : replica.getMaxShards()));
            if (withValues) {
                cells.add(Values.text(replica.getValue()));
            }
            cells.add(ranges(replica.getShardsList()));
            table.row(cells.toArray());
        }
        return table;
    }

    private static List<String> notes(Group group, GroupReplica replica) {
        List<String> notes = new ArrayList<>();
        if (!isInForce(group, replica)) {
            notes.add("it is set to %s shards, and gets none while the group has %s; %s".formatted(
                    replica.getShardCount(), group.getShards(),
                    replica.getShardsCount() > 0 || replica.getUsesShardCount()
                            ? "the other replicas wait until its work has ended"
                            : "the group uses the number that most ready replicas are set to"));
        }
        if (!replica.getObstacle().isEmpty()) {
            notes.add(replica.getObstacle());
        }
        if (replica.hasNextTrialTime()) {
            notes.add("its next trial is at " + Phrases.time(replica.getNextTrialTime()));
        }
        if (replica.getIsProbed()) {
            notes.add(probe(replica));
        }
        if (replica.getHasTwin()) {
            notes.add(OF_TWIN + "; " + FOR_TWIN);
        }
        if (replica.getStuckShardsCount() > 0) {
            notes.add("the work of %s was asked to stop, but still runs"
                    .formatted(shards(replica.getStuckShardsList())));
        }
        if (replica.getFailedShardsCount() > 0) {
            notes.add(shards(replica.getFailedShardsList()) + " recently failed here"
                    + (replica.getError().isEmpty() ? "" : "; the last error: " + replica.getError()));
        }
        if (!failedInProbe(replica).isEmpty()) {
            notes.add(failedProbe(replica));
        }
        return notes;
    }

    private static String probe(GroupReplica replica) {
        if (replica.getProbeShardsCount() == 0) {
            return "its pod passes /healthz/work when any shard has worked here";
        }
        Set<Integer> held = Set.copyOf(replica.getShardsList());
        List<Integer> missing =
                replica.getProbeShardsList().stream().filter(shard -> !held.contains(shard)).toList();
        return "its pod passes /healthz/work when the work of %s has succeeded here%s".formatted(
                shards(replica.getProbeShardsList()),
                missing.isEmpty() ? "" : "; not running here now: " + ranges(missing));
    }

    private static List<Move> moves(Group group) {
        record Shard(int count, int number) {}
        Map<Shard, GroupReplica> owners = new HashMap<>();
        group.getReplicasList().forEach(replica -> replica.getShardsList()
                .forEach(shard -> owners.put(new Shard(replica.getShardCount(), shard), replica)));
        List<Move> moves = new ArrayList<>();
        for (GroupReplica next : group.getReplicasList()) {
            Map<String, Move> byOwner = new LinkedHashMap<>();
            for (int shard : next.getAwaitedShardsList()) {
                GroupReplica owner = owners.get(new Shard(next.getShardCount(), shard));
                byOwner.computeIfAbsent(owner == null ? "" : owner.getId(),
                        _ -> new Move(owner, next, new ArrayList<>())).shards.add(shard);
            }
            moves.addAll(byOwner.values());
        }
        return moves;
    }

    /**
     * A group with its replicas, its moves and the shards that do not run.
     *
     * @param withValues false for a group of an overview, which has none
     */
    public static Tree tree(Group group, boolean withValues) {
        return new Tree()
                .with("name", group.getName())
                .with("shards", group.getShards())
                .with("replicas", group.getReplicasList().stream()
                        .map(replica -> tree(group, replica, withValues).fields()).toList())
                .with("exceptions",
                        group.getExceptionsList().stream().map(set -> tree(group, set).fields()).toList())
                .with("shardDetails",
                        group.getShardDetailsList().stream().map(detail -> tree(detail).fields()).toList())
                .with("moves", moves(group).stream().map(move -> new Tree()
                        .with("from", move.from == null ? null : name(move.from))
                        .with("to", name(move.to))
                        .with("shards", move.shards).fields()).toList());
    }

    private static Tree tree(ShardDetail detail) {
        return new Tree()
                .with("state", state(detail.getState()))
                .with("shards", detail.getShardsList())
                .with("failures", detail.getFailures())
                .with("crashes", detail.getCrashes())
                .with("failedAt", detail.getFailedAt())
                .with("error", detail.getError())
                .with("recovered", detail.getIsRecovered())
                .with("target", detail.getTarget())
                .with("trial", detail.getIsTrial())
                .with("nextAttempt",
                        detail.hasNextAttemptTime() ? Phrases.instant(detail.getNextAttemptTime()) : null)
                .with("reservedUntil", detail.hasReservedUntilTime()
                        ? Phrases.instant(detail.getReservedUntilTime())
                        : null);
    }

    private static Tree tree(Group group, ShardSet set) {
        Diagnosis diagnosis = Diagnosis.of(group, set);
        return new Tree()
                .with("state", state(set))
                .with("shards", set.getShardsList())
                .with("recoveredShards", Diagnosis.recovered(group, set))
                .with("reason", diagnosis.cause())
                .with("replicas", diagnosis.replicas().stream().map(Diagnosis::name).toList())
                .with("nextStep", diagnosis.nextStep());
    }

    private static Tree tree(Group group, GroupReplica replica, boolean withValues) {
        Tree tree = new Tree().with("id", replica.getId()).with("identity", replica.getIdentity());
        return (withValues ? Values.with(tree, replica.getValue()) : tree)
                .with("state", state(replica))
                .with("shards", replica.getShardsList())
                .with("shardCount", replica.getShardCount())
                .with("shardCountInForce", isInForce(group, replica))
                .with("maxShards", replica.getMaxShards())
                .with("awaitedShards", replica.getAwaitedShardsList())
                .with("failedShards", replica.getFailedShardsList())
                .with("error", replica.getError())
                .with("obstacle", replica.getObstacle())
                .with("stuckShards", replica.getStuckShardsList())
                .with("crashes", replica.getCrashes())
                .with("nextTrial",
                        replica.hasNextTrialTime() ? Phrases.instant(replica.getNextTrialTime()) : null)
                .with("probeShards", replica.getIsProbed() ? replica.getProbeShardsList() : null)
                .with("hasTwin", replica.getHasTwin())
                .with("joinRevision", replica.getJoinRevision());
    }

    private static String state(GroupReplica replica) {
        return Claims.word(replica.getState(), "REPLICA_STATE_");
    }

    /** The state for people, who would read "failing" as an outage that continues. */
    static String shown(Group group, ShardSet set) {
        return Diagnosis.recovered(group, set).size() == set.getShardsCount() ? "recovered" : state(set);
    }

    private static String state(ShardSet set) {
        return state(set.getState());
    }

    private static String state(ShardState state) {
        return Claims.word(state, "SHARD_STATE_");
    }
}
