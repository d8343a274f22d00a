package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ReplicaState;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import dev.synod.group.GroupScan;
import dev.synod.node.front.grpc.Survey.Gauge;
import dev.synod.node.front.grpc.Survey.Sample;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A pass of a {@link Survey} over all groups. Those that get no name are added up in series without one. */
final class GroupSurvey implements Survey.Pass {
    private static final Gauge COUNT =
            new Gauge("synod_groups", "groups with replicas or a plan; only at the leader");
    private static final Gauge REPLICAS = new Gauge("synod_group_replicas", "replicas of a group");
    private static final Gauge SHARDS = new Gauge("synod_group_shards", "shards of a group, by state");
    private static final Gauge CRASHING =
            new Gauge("synod_group_crashing_shard", "the lowest shard of a group whose owners keep dying");
    private static final Gauge UNSERVED = new Gauge("synod_group_unserved_shards",
            "shards that no replica may take, unless the group only numbers its replicas");

    private static final int SLICE_GROUPS = 16;
    /** A slice ends when it has read this many replicas and shards. */
    private static final int SLICE_ITEMS = 256;
    private static final Set<ShardState> WELL = Set.of(ShardState.SHARD_STATE_RUNNING,
            ShardState.SHARD_STATE_NO_CAPACITY, ShardState.SHARD_STATE_MOVING,
            ShardState.SHARD_STATE_PAUSED, ShardState.SHARD_STATE_WAITING);
    /** Prometheus treats an empty label as a missing one. */
    private static final Labels UNNAMED = labels("", "");
    private static final Pattern SESSION = Pattern.compile("(\\d{1,18})-");

    private final TeamLabel teams;
    private final TroubleFindings findings;
    private final NamedSeries named = new NamedSeries();
    private final Map<Series, Double> unnamed = new HashMap<>();
    private String position = "";
    private int count;

    private record Series(Gauge gauge, Labels labels) {}

    GroupSurvey(TeamLabel teams, TroubleFindings findings) {
        this.teams = teams;
        this.findings = findings;
    }

    /** Whether a series has labels for names. The number of groups has none. */
    static boolean hasNames(Sample sample) {
        return !sample.gauge().equals(COUNT);
    }

    /** The replicas and shards that were read for a group. */
    static int items(Group group) {
        int held = group.getReplicasList().stream().mapToInt(GroupReplica::getShardsCount).sum();
        return group.getReplicasCount() + Math.max(group.getShards(), held);
    }

    @Override
    public boolean readSlice(StateMachine state) {
        var scan = new GroupScan(state, "", position);
        int items = 0;
        for (int groups = 0; groups < SLICE_GROUPS && items < SLICE_ITEMS; groups++) {
            String name = scan.next();
            if (name == null) {
                break;
            }
            Group group = GroupMessages.read(state, name, name);
            count(group, state);
            items += items(group);
        }
        position = scan.position();
        return !scan.isComplete();
    }

    private void count(Group group, StateMachine state) {
        if (!GroupMessages.exists(group)) {
            return;
        }
        count++;
        findings.group(group, unserved(group) > 0);
        ShardState worst = group.getExceptionsCount() == 0
                ? ShardState.SHARD_STATE_RUNNING
                : group.getExceptions(0).getState();
        boolean isWell = WELL.contains(worst) && unserved(group) == 0;
        Labels team = teams.of(group.getName(), () -> group.getReplicasList().stream()
                .map(replica -> TeamLabel.ofSession(session(replica, state))).reduce(TeamLabel::common)
                .orElse(""));
        for (Sample left : named.offer(group.getName(), isWell, 0, series(group, team))) {
            unnamed.merge(new Series(left.gauge(), withoutName(left.labels())), left.value(), Double::sum);
        }
    }

    /** The id of a replica begins with the number of its session. */
    private static @Nullable Session session(GroupReplica replica, StateMachine state) {
        Matcher id = SESSION.matcher(replica.getId());
        return id.lookingAt() ? state.session(Long.parseLong(id.group(1))) : null;
    }

    private static Labels withoutName(Labels labels) {
        Labels rest = UNNAMED;
        for (String kept : List.of("state", TeamLabel.NAME)) {
            String value = labels.get(kept);
            rest = value == null ? rest : rest.add(kept, value);
        }
        return rest;
    }

    /**
     * With one shard for each replica, the others are numbers that are not in use, and no work waits. If all
     * replicas have left, the group was scaled to zero.
     */
    private static int unserved(Group group) {
        if (group.getReplicasCount() == 0) {
            return 0;
        }
        List<GroupReplica> takers = group.getReplicasList().stream()
                .filter(replica -> replica.getShardCount() == group.getShards()
                        && replica.getState() != ReplicaState.REPLICA_STATE_LEAVING)
                .toList();
        if (!takers.isEmpty() && takers.stream().allMatch(replica -> replica.getMaxShards() == 1)) {
            return 0;
        }
        return group.getExceptionsList().stream()
                .filter(set -> set.getState() == ShardState.SHARD_STATE_NO_CAPACITY)
                .mapToInt(ShardSet::getShardsCount).sum();
    }

    private static List<Sample> series(Group group, Labels team) {
        Namespace namespace = Namespace.of(group.getName());
        Labels labels = labels(namespace.name(), namespace.shown(group.getName())).merge(team);
        List<Sample> samples = new ArrayList<>();
        samples.add(new Sample(REPLICAS, labels, group.getReplicasCount()));
        int running = group.getShards();
        for (ShardSet set : group.getExceptionsList()) {
            samples.add(shards(labels, set.getState(), set.getShardsCount()));
            if (set.getState() == ShardState.SHARD_STATE_CRASHING) {
                samples.add(new Sample(CRASHING, labels, set.getShards(0)));
            }
            running -= set.getShardsCount();
        }
        if (unserved(group) > 0) {
            samples.add(new Sample(UNSERVED, labels, unserved(group)));
        }
        // An alert takes the end of this series for the time at which the group has lost its replicas.
        if (group.getShards() > 0 && group.getReplicasCount() > 0) {
            samples.add(shards(labels, ShardState.SHARD_STATE_RUNNING, running));
        }
        return samples;
    }

    private static Sample shards(Labels group, ShardState state, int count) {
        String word = state.name().substring("SHARD_STATE_".length()).toLowerCase(Locale.ROOT);
        return new Sample(SHARDS, group.add("state", word), count);
    }

    /** Prometheus sets the label "namespace" itself. */
    private static Labels labels(String namespace, String name) {
        return Labels.of("group_namespace", namespace, "group_name", name);
    }

    @Override
    public List<Sample> samples() {
        List<Sample> samples = new ArrayList<>(named.samples().toList());
        unnamed.forEach((series, sum) -> samples.add(new Sample(series.gauge, series.labels, sum)));
        samples.add(new Sample(COUNT, Labels.EMPTY, count));
        return samples;
    }
}
