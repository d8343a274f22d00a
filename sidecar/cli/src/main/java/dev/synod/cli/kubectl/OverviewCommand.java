package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Format;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Notices;
import dev.synod.cli.overview.OverviewSource;
import dev.synod.cli.overview.OverviewViews;
import dev.synod.cli.overview.PageOptions;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetOverviewResponse.Entry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try (PodSource source = new PodSource(options.find(), prefix)) {
            show(source);
        }
        return ExitStatus.OK.status();
    }

    final void print(OutputOption output, GetOverviewResponse overview, String kind, String holder,
            List<Entry> entries, boolean more, String none) {
        output.print(new Tree().with(kind + "s", OverviewViews.trees(entries)).with("more", more)
                .with("revision", overview.getRevision()).with("confirmed", overview.getConfirmed()),
                () -> entries.isEmpty() ? "" : OverviewViews.table(entries, kind, holder));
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

    /** Lists locks. */
    @Command(name = "locks",
            description = "List the locks of all Synod namespaces, with their holders and queues.",
            footer = {"", "Examples:",
                "  kubectl synod locks",
                "  kubectl synod locks -n platform default/billing/ -o json"})
    public static final class Locks extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        @Override
        void show(OverviewSource source) {
            GetOverviewResponse overview = source.read();
            print(output, overview, "lock", "holder", overview.getLocksList(), overview.getMoreLocks(),
                    "no lock is held");
        }
    }

    /** Lists elections. */
    @Command(name = "elections",
            description = "List the elections of all Synod namespaces, with their leaders and queues.",
            footer = {"", "Examples:",
                "  kubectl synod elections"})
    public static final class Elections extends OverviewCommand {
        @Mixin private OutputOption output = new OutputOption();

        @Override
        void show(OverviewSource source) {
            GetOverviewResponse overview = source.read();
            print(output, overview, "election", "leader", overview.getElectionsList(),
                    overview.getMoreElections(), "there is no election");
        }
    }

    /** Serves the live page. */
    @Command(name = "ui",
            description = {"Serve a live page with the members, locks, elections and sessions.",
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
            page.serve(source);
        }
    }
}
