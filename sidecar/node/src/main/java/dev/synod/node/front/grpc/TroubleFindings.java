package dev.synod.node.front.grpc;

import dev.synod.admin.v1.Trouble.Kind;
import dev.synod.admin.v1.Trouble.Reason;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardSet;
import dev.synod.coordination.v1.ShardState;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.job.JobRecord;
import dev.synod.job.Run;
import dev.synod.member.Handovers;
import dev.synod.node.access.Access;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Proof;
import dev.synod.node.access.Verb;
import dev.synod.state.Limits;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The troubles that one pass of a {@link Survey} finds, each for the teams that take part in it. The team of
 * a session is the label that members have taken from its certificate. Runs on the event loop.
 */
final class TroubleFindings {
    /** The team of the clients in the namespace of the cluster, whose certificates name none. */
    private static final String OF_CLUSTER = "";

    private final StateMachine state;
    private final Access access;
    private final TroublesOfTeams found = new TroublesOfTeams();
    /** The teams of the sessions with each identity; null until a job needs them. */
    private @Nullable Map<String, Set<String>> identities;

    TroubleFindings(StateMachine state, Access access) {
        this.state = state;
        this.access = access;
    }

    TroublesOfTeams found() {
        return found;
    }

    void job(StoredJobs.Entry job) {
        Reason reason = switch (job.state()) {
            case JOB_STATE_FAILED, JOB_STATE_LOST -> Reason.REASON_FAILING;
            case JOB_STATE_OVERDUE, JOB_STATE_AHEAD, JOB_STATE_INVALID -> Reason.REASON_OVERDUE;
            case JOB_STATE_MISSED -> Reason.REASON_MISSED;
            case JOB_STATE_OK, JOB_STATE_PAUSED, JOB_STATE_UNSPECIFIED, UNRECOGNIZED -> null;
        };
        if (reason == null) {
            return;
        }
        JobRecord record = Objects.requireNonNullElse(job.record(), JobRecord.NONE);
        Set<Run.Outcome> causes = reason == Reason.REASON_FAILING
                ? Set.of(Run.Outcome.FAILED, Run.Outcome.LOST)
                : Set.of(Run.Outcome.RUNNING);
        String identity = record.runs().stream().filter(run -> causes.contains(run.outcome()))
                .map(Run::identity).findFirst().orElse(record.writer());
        for (String team : teamsOf(job.name(), record)) {
            found.add(TroublesOfTeams.trouble(team, Kind.KIND_JOB, job.name(), reason, identity));
        }
    }

    /**
     * A record has only identities, which its clients choose, and pods of two teams may have the same name.
     * So the session with such an identity counts only if its team may run the job.
     */
    private Set<String> teamsOf(String job, JobRecord record) {
        List<String> owners = ownersOf(job);
        Set<String> all = new HashSet<>(owners);
        Stream.concat(Stream.of(record.writer()), record.runs().stream().map(Run::identity))
                .filter(identity -> !identity.isEmpty()).distinct()
                .flatMap(identity -> identities().getOrDefault(identity, Set.of()).stream())
                .filter(team -> team.equals(OF_CLUSTER) ? owners.isEmpty() : mayHold(team, job))
                .forEach(all::add);
        return all;
    }

    private List<String> ownersOf(String stored) {
        String namespace = Namespace.of(stored).name();
        return access.teams().agents().entrySet().stream().filter(it -> it.getValue().equals(namespace))
                .map(it -> it.getKey().namespace()).toList();
    }

    private boolean mayHold(String team, String job) {
        Namespace namespace = Namespace.of(job);
        return access.teams().agents().keySet().stream().filter(agent -> agent.namespace().equals(team))
                .map(agent -> "agent:" + agent.name())
                .map(name -> access.rightsOf(new Caller(name, Proof.CERTIFICATE, name, team)))
                .anyMatch(rights -> rights.allow(Verb.HOLD, namespace.name(), namespace.shown(job)));
    }

    private Map<String, Set<String>> identities() {
        if (identities == null) {
            Map<String, Set<String>> all = new HashMap<>();
            for (Session session : state.sessions()) {
                teamOf(session).ifPresent(
                        team -> all.computeIfAbsent(session.identity(), _ -> new HashSet<>(2)).add(team));
            }
            identities = all;
        }
        return identities;
    }

    /** A client that uses all labels itself displaces the one with its team. */
    private static Optional<String> teamOf(@Nullable Session session) {
        return session == null
                ? Optional.empty()
                : Optional.of(Handovers.Client.of(session).namespace())
                        .filter(team -> !team.isEmpty() || session.labels().size() < Limits.LABELS_MAX);
    }

    /** @param isUnserved whether shards wait because no replica has capacity */
    void group(Group group, boolean isUnserved) {
        for (ShardSet set : group.getExceptionsList()) {
            switch (set.getState()) {
                case SHARD_STATE_CRASHING -> add(group, Reason.REASON_FAILING, _ -> false);
                case SHARD_STATE_FAILING -> failing(group);
                case SHARD_STATE_STUCK ->
                        addIfAny(group, Reason.REASON_STUCK, replica -> replica.getStuckShardsCount() > 0);
                case SHARD_STATE_UNCLAIMED -> unclaimed(group);
                default -> {}
            }
        }
        if (isUnserved) {
            add(group, Reason.REASON_UNSERVED, _ -> false);
        }
    }

    /** The details lack a failure that the plan has not counted yet, or for which they have no room. */
    private void failing(Group group) {
        Predicate<GroupReplica> isCause =
                replica -> replica.getFailedShardsCount() > replica.getRecoveredShardsCount();
        List<ShardDetail> details = group.getShardDetailsList().stream()
                .filter(detail -> detail.getState() == ShardState.SHARD_STATE_FAILING).toList();
        if (details.isEmpty()) {
            addIfAny(group, Reason.REASON_FAILING, isCause);
        } else if (!details.stream().allMatch(ShardDetail::getIsRecovered)) {
            add(group, Reason.REASON_FAILING, isCause);
        }
    }

    /** This state lasts only a moment, unless a replica has an obstacle or all have died. */
    private void unclaimed(Group group) {
        Predicate<GroupReplica> isCause = replica -> !replica.getObstacle().isEmpty();
        if (group.getReplicasCount() == 0 || group.getReplicasList().stream().anyMatch(isCause)) {
            add(group, Reason.REASON_UNSERVED, isCause);
        }
    }

    private void addIfAny(Group group, Reason reason, Predicate<GroupReplica> isCause) {
        if (group.getReplicasList().stream().anyMatch(isCause)) {
            add(group, reason, isCause);
        }
    }

    /**
     * Reports to the team of each replica, or without replicas to those that own the namespace. Only the team
     * of a replica that is a cause gets its pod.
     */
    private void add(Group group, Reason reason, Predicate<GroupReplica> isCause) {
        Map<String, String> pods = new HashMap<>();
        for (GroupReplica replica : group.getReplicasList()) {
            long session = Long.parseLong(replica.getId(), 0, replica.getId().indexOf('-'), 10);
            teamOf(state.session(session)).ifPresent(
                    team -> pods.merge(team, isCause.test(replica) ? replica.getIdentity() : "",
                            (first, next) -> first.isEmpty() ? next : first));
        }
        if (group.getReplicasCount() == 0) {
            List<String> owners = ownersOf(group.getName());
            (owners.isEmpty() ? List.of(OF_CLUSTER) : owners).forEach(team -> pods.put(team, ""));
        }
        pods.forEach((team, pod) -> found
                .add(TroublesOfTeams.trouble(team, Kind.KIND_GROUP, group.getName(), reason, pod)));
    }

    void stuck(StuckWork work) {
        Kind kind = switch (work.getKind()) {
            case KIND_JOB -> Kind.KIND_JOB;
            case KIND_SHARD -> Kind.KIND_GROUP;
            case KIND_ELECTION -> Kind.KIND_ELECTION;
            case KIND_LOCK, KIND_UNSPECIFIED, UNRECOGNIZED -> Kind.KIND_LOCK;
        };
        String name = new Namespace(work.getNamespace()).stored(work.getName());
        String pod = work.getClaimant().getLabelsOrDefault("pod", work.getClaimant().getIdentity());
        teamOf(state.session(work.getClaimant().getSessionId())).ifPresent(
                team -> found.add(TroublesOfTeams.trouble(team, kind, name, Reason.REASON_STUCK, pod)));
    }
}
