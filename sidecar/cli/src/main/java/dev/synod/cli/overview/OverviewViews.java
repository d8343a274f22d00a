package dev.synod.cli.overview;

import static java.util.stream.Collectors.joining;

import dev.synod.admin.output.Printable;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Spans;
import dev.synod.cli.group.GroupViews;
import dev.synod.cli.group.ShardCauses;
import dev.synod.cli.job.JobDiagnosis;
import dev.synod.cli.job.JobViews;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetOverviewResponse.Age;
import dev.synod.coordination.v1.GetOverviewResponse.Entry;
import dev.synod.coordination.v1.GetOverviewResponse.Grant;
import dev.synod.coordination.v1.GetOverviewResponse.Handover;
import dev.synod.coordination.v1.GetOverviewResponse.Member;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.LockMode;
import dev.synod.coordination.v1.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Shows an overview as tables, and as trees for JSON and YAML. */
public final class OverviewViews {
    private static final int WAITERS_NAMED_MAX = 3;

    private OverviewViews() {}

    /** The table of locks or elections, with one row for each holder. */
    public static String table(List<Entry> entries, String kind, String holder) {
        Table table = new Table("synod-namespace", kind, holder, "session", "age", "token", "queue");
        for (Entry entry : entries) {
            int slash = entry.getName().indexOf('/');
            String namespace = entry.getName().substring(0, Math.max(0, slash));
            String mode = mode(entry);
            String name = entry.getName().substring(slash + 1) + (mode.isEmpty() ? "" : " (" + mode + ")");
            for (Grant grant : entry.getHoldersList()) {
                table.row(namespace, name, text(grant.getClaimant()), grant.getClaimant().getSessionId(),
                        text(grant.getAge()), grant.getFencingToken(), queue(entry));
            }
            int others = entry.getHolderCount() - entry.getHoldersCount();
            if (others > 0) {
                table.row(namespace, name, "and " + others + " more", "", "", "", queue(entry));
            }
        }
        return table.toString();
    }

    /** The table of jobs, with one row for each of their last runs. */
    public static String jobTable(List<Job> jobs, int runsMax) {
        Table table = new Table(JobViews.columns("synod-namespace", "job"));
        jobs.forEach(job -> JobViews.addRows(table, cells(job.getSpec().getName()), job, runsMax));
        return table.toString();
    }

    /** A job with its diagnosis, for JSON, YAML and the live page. */
    public static Tree jobTree(Job job) {
        JobDiagnosis diagnosis = JobDiagnosis.of(job).orElse(new JobDiagnosis("", ""));
        return JobViews.tree(job).with("reason", diagnosis.cause()).with("nextStep", diagnosis.nextStep());
    }

    /** One sentence for each job, and for each state of shards, that needs attention. */
    public static List<String> problems(List<Group> groups, List<Job> jobs) {
        List<String> problems = new ArrayList<>();
        groups.forEach(group -> GroupViews.problems(group)
                .forEach(problem -> problems.add("group %s: %s".formatted(group.getName(), problem))));
        jobs.forEach(job -> JobDiagnosis.of(job).ifPresent(it -> problems
                .add("job %s: %s. Next step: %s".formatted(job.getSpec().getName(), it.cause(),
                        it.nextStep()))));
        return problems.stream().map(Printable::line).toList();
    }

    /** The table of groups. */
    public static String groupTable(List<Group> groups) {
        Table table = new Table(GroupViews.columns("synod-namespace", "group"));
        groups.forEach(group -> GroupViews.addRow(table, cells(group.getName()), group));
        return table.toString();
    }

    /** Groups, for JSON and YAML. */
    public static List<Object> groupTrees(List<Group> groups) {
        return each(groups, group -> GroupViews.tree(group, false));
    }

    /** The namespace of a stored name, and the rest. */
    private static List<String> cells(String name) {
        int slash = name.indexOf('/');
        return List.of(name.substring(0, Math.max(0, slash)), name.substring(slash + 1));
    }

    private static String queue(Entry entry) {
        if (entry.getQueueLength() == 0) {
            return "";
        }
        return entry.getQueueLength() + ": "
                + entry.getQueueList().stream().limit(WAITERS_NAMED_MAX).map(OverviewViews::text)
                        .collect(joining(", "))
                + (entry.getQueueLength() > WAITERS_NAMED_MAX ? ", ..." : "");
    }

    /** Empty for an exclusive lock and for an election. */
    private static String mode(Entry entry) {
        if (entry.getMode() == LockMode.LOCK_MODE_PERMIT) {
            return "%s of %s permits".formatted(entry.getHolderCount(), entry.getMaxHolders());
        }
        return entry.getMode() == LockMode.LOCK_MODE_SHARED ? "shared" : "";
    }

    /** Clients use the name of their pod as their identity, unless the application sets another one. */
    private static String pod(Claimant claimant) {
        String pod = claimant.getLabelsOrDefault("pod", claimant.getIdentity());
        return pod.isEmpty() ? "session " + claimant.getSessionId() : pod;
    }

    private static String text(Claimant claimant) {
        return Claims.withNamespace(claimant, pod(claimant));
    }

    private static String text(Age age) {
        return (age.getAtLeast() ? ">" : "") + Spans.rough(Duration.ofMillis(millis(age.getDuration())));
    }

    private static long millis(com.google.protobuf.Duration span) {
        return span.getSeconds() * 1_000 + span.getNanos() / 1_000_000;
    }

    /** Everything that the page shows. Its script declares the same fields. */
    static Tree tree(GetOverviewResponse overview, StuckViews stuck) {
        return new Tree()
                .with("clusterName", overview.getClusterName())
                .with("revision", overview.getRevision())
                .with("confirmed", overview.getConfirmed())
                .with("scope", overview.hasTime() ? overview.getScopeList() : null)
                .with("scopeSize", overview.getScopeSize())
                .with("members", each(overview.getMembersList(), OverviewViews::member))
                .with("stuckWork", stuck.trees(overview.getStuckWorkList()))
                .with("moreStuckWork", overview.getMoreStuckWork())
                .with("locks", trees(overview.getLocksList()))
                .with("moreLocks", overview.getMoreLocks())
                .with("elections", trees(overview.getElectionsList()))
                .with("moreElections", overview.getMoreElections())
                .with("jobs", each(overview.getJobsList(), OverviewViews::jobTree))
                .with("moreJobs", overview.getMoreJobs())
                .with("groups", each(overview.getGroupsList(),
                        group -> GroupViews.tree(group, false).with("causes", ShardCauses.trees(group))))
                .with("moreGroups", overview.getMoreGroups())
                .with("sessions", each(overview.getSessionsList(), OverviewViews::session))
                .with("moreSessions", overview.getMoreSessions())
                .with("sessionsDenied", overview.getSessionsDenied())
                .with("boundKeys", overview.getBoundKeysList())
                .with("moreBoundKeys", overview.getMoreBoundKeys())
                .with("handovers", each(overview.getHandoversList(), OverviewViews::handover));
    }

    /** Locks or elections, for JSON and YAML. */
    public static List<Object> trees(List<Entry> entries) {
        return each(entries, entry -> new Tree()
                .with("name", entry.getName())
                .with("mode", mode(entry))
                .with("holders", each(entry.getHoldersList(), grant -> aged(client(grant.getClaimant())
                        .with("fencingToken", grant.getFencingToken()), grant.getAge())))
                .with("holderCount", entry.getHolderCount())
                .with("queue", each(entry.getQueueList(), OverviewViews::client))
                .with("queueLength", entry.getQueueLength()));
    }

    private static Tree member(Member member) {
        return new Tree()
                .with("address", member.getAddress())
                .with("voter", member.getVoter())
                .with("leader", member.getLeader())
                .with("answering", member.getAnswering())
                .with("connected", member.getConnected())
                .with("slowness", member.getSlowness());
    }

    private static Tree session(Session session) {
        return new Tree()
                .with("sessionId", session.getSessionId())
                .with("identity", session.getIdentity())
                .with("ttlMillis", millis(session.getTtl()))
                .with("labels", session.getLabelsMap());
    }

    private static Tree handover(Handover handover) {
        return aged(new Tree()
                .with("name", handover.getName())
                .with("kind", Claims.word(handover.getKind(), "CLAIM_KIND_"))
                .with("previous", handover.hasPrevious() ? client(handover.getPrevious()).fields() : null)
                .with("cause", Claims.word(handover.getCause(), "CAUSE_"))
                .with("next", handover.hasNext() ? client(handover.getNext()).fields() : null)
                .with("fencingToken", handover.getFencingToken()), handover.getAge());
    }

    private static Tree client(Claimant claimant) {
        return new Tree()
                .with("pod", pod(claimant))
                .with("kubernetesNamespace", Claims.namespace(claimant))
                .with("identity", claimant.getIdentity())
                .with("sessionId", claimant.getSessionId())
                .with("ownerId", claimant.getOwnerId());
    }

    private static Tree aged(Tree tree, Age age) {
        return tree.with("ageMillis", millis(age.getDuration())).with("ageIsMinimum", age.getAtLeast());
    }

    private static <T> List<Object> each(List<T> items, Function<T, Tree> tree) {
        return items.stream().<Object>map(item -> tree.apply(item).fields()).toList();
    }
}
