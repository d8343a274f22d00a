package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Format;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Notices;
import dev.synod.cli.group.GroupViews;
import dev.synod.cli.overview.OverviewSource;
import dev.synod.cli.overview.OverviewViews;
import dev.synod.cli.overview.PageOptions;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetOverviewResponse.Entry;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.StuckWork;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that shows the overview of a cluster, or a part of it. */
public abstract class OverviewCommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private ClusterOptions options = new ClusterOptions();

    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "Show only names that begin with PREFIX, which begins with the Synod namespace.")
    private String prefix = "";
    // spotless:on

    abstract void show(OverviewSource source) throws IOException, InterruptedException;

    /** Whether stuck work belongs to the list of this command. */
    boolean isListed(StuckWork work) {
        return !work.getLock().isEmpty();
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try (PodSource source = new PodSource(options.select().sidecars(), prefix)) {
            show(source);
        }
        return ExitStatus.OK.status();
    }

    final void print(OutputOption output, GetOverviewResponse overview, StuckViews views, String kind,
            List<?> entries, Supplier<String> table, boolean more, String none) {
        List<StuckWork> stuck = overview.getStuckWorkList().stream().filter(this::isListed).toList();
        output.print(new Tree().with(kind + "s", entries).with("more", more)
                .with("revision", overview.getRevision()).with("confirmed", overview.getConfirmed())
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)),
                () -> entries.isEmpty() ? "" : table.get());
        views.explain(spec, output, stuck);
        if (entries.isEmpty() && output.format() == Format.TABLE) {
            Notices.of(spec).accept(prefix.isEmpty()
                    ? none
                    : "%s with the prefix %s; a prefix begins with the Synod namespace, as in default/orders/"
                            .formatted(none, prefix));
        }
        if (more) {
            Notices.of(spec).accept("only the first %s %ss are shown; give a PREFIX to see the others"
                    .formatted(entries.size(), kind));
        }
        if (!overview.getConfirmed()) {
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "no quorum confirmed this list, so it may be outdated; see kubectl synod status");
        }
    }

    /** On standard error, so that scripts can still read the table. */
    final void explain(OutputOption output, List<String> problems) {
        if (output.format() == Format.TABLE) {
            problems.forEach(Notices.of(spec));
        }
    }

    /** Lists locks. */
    @Command(name = "locks",
            description = "List the locks that you may read, with their holders and queues.",
            footer = {"", "Examples:",
                "  kubectl synod locks",
                "  kubectl synod locks -n platform default/billing/ -o json"})
    public static final class Locks extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        @Override
        void show(OverviewSource source) {
            GetOverviewResponse overview = source.read();
            List<Entry> locks = overview.getLocksList();
            print(output, overview, source.stuckViews(), "lock", OverviewViews.trees(locks),
                    () -> OverviewViews.table(locks, "lock", "holder"), overview.getMoreLocks(),
                    "no lock is held");
        }
    }

    /** Lists elections. */
    @Command(name = "elections",
            description = "List the elections that you may read, with their leaders and queues.",
            footer = {"", "Examples:",
                "  kubectl synod elections"})
    public static final class Elections extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        @Override
        boolean isListed(StuckWork work) {
            return work.getKind() == StuckWork.Kind.KIND_ELECTION;
        }

        @Override
        void show(OverviewSource source) {
            GetOverviewResponse overview = source.read();
            List<Entry> elections = overview.getElectionsList();
            print(output, overview, source.stuckViews(), "election", OverviewViews.trees(elections),
                    () -> OverviewViews.table(elections, "election", "leader"), overview.getMoreElections(),
                    "there is no election");
        }
    }

    /** Lists jobs. */
    @Command(name = "jobs",
            description = "List the jobs that you may read, with their next time and last runs.",
            footer = {"", "Examples:",
                "  kubectl synod jobs",
                "  kubectl synod jobs default/billing/report --runs 10"})
    public static final class Jobs extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        // spotless:off
        @Option(names = "--runs", paramLabel = "N", defaultValue = "1",
                description = "Show the last N runs of each job, of ten at most; default ${DEFAULT-VALUE}.")
        private int runsMax;
        // spotless:on

        @Override
        boolean isListed(StuckWork work) {
            return work.getKind() == StuckWork.Kind.KIND_JOB;
        }

        @Override
        void show(OverviewSource source) {
            if (runsMax < 1) {
                throw new CommandException(ExitStatus.USAGE,
                        "--runs is %s; allowed: 1 or more".formatted(runsMax));
            }
            GetOverviewResponse overview = source.read();
            List<Job> jobs = overview.getJobsList();
            print(output, overview, source.stuckViews(), "job",
                    jobs.stream().map(job -> OverviewViews.jobTree(job).fields()).toList(),
                    () -> OverviewViews.jobTable(jobs, runsMax), overview.getMoreJobs(), "there is no job");
            explain(output, OverviewViews.problems(List.of(), jobs));
        }
    }

    /** Lists groups. */
    @Command(name = "groups",
            description = "List the groups that you may read, with the states of their shards.",
            footer = {"", "Examples:",
                "  kubectl synod groups",
                "  kubectl synod groups default/orders --details"})
    public static final class Groups extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        // spotless:off
        @Option(names = "--details",
                description = """
                        Show the replicas of each group with their shards, and why a shard does not run.""")
        private boolean withDetails;
        // spotless:on

        @Override
        boolean isListed(StuckWork work) {
            return work.getKind() == StuckWork.Kind.KIND_SHARD;
        }

        @Override
        void show(OverviewSource source) {
            GetOverviewResponse overview = source.read();
            List<Group> groups = overview.getGroupsList();
            print(output, overview, source.stuckViews(), "group", OverviewViews.groupTrees(groups),
                    () -> withDetails
                            ? groups.stream().map(group -> GroupViews.text(group, false))
                                    .collect(Collectors.joining("\n"))
                            : OverviewViews.groupTable(groups),
                    overview.getMoreGroups(), "there is no group");
            explain(output, withDetails ? List.of() : OverviewViews.problems(groups, List.of()));
        }
    }

    /** Serves the live page. */
    @Command(name = "ui",
            description = {"Serve a live page with the members, jobs, groups, locks, elections and sessions.",
                "",
                "The page is read-only, and only this machine can reach it.",
                ""},
            footer = {"", "Examples:",
                "  kubectl synod ui",
                "  kubectl synod ui -n platform --port 8080"})
    public static final class Ui extends OverviewCommand {
        @Mixin private PageOptions page = new PageOptions();

        @Override
        void show(OverviewSource source) throws IOException, InterruptedException {
            page.serve(source, true);
        }
    }
}
