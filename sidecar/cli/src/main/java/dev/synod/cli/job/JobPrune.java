package dev.synod.cli.job;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.api.ScopedNames;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.IdleJob;
import dev.synod.coordination.v1.PruneJobsRequest;
import dev.synod.coordination.v1.PruneJobsResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes the jobs of workloads that are gone. */
@Command(name = "prune",
        description = {"List and delete the jobs that no replica has run for some time.",
            "",
            """
                    A job is kept if it is paused or running, or if its next planned time has not passed. It \
                    is also kept if it has replicas that cannot start a run, for example because their \
                    server fails its check, or because the cluster's state is full. This command works even \
                    if the state is full. A replica that returns creates its job again.""",
            ""},
        footer = {"", "Examples:",
            "  synodctl job prune --idle 7d --all-namespaces --dry-run",
            "  synodctl job prune billing/ --idle 30d"})
final class JobPrune implements Callable<Integer> {
    private static final int PAGES_BETWEEN_NOTICES = 10;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "Examine only jobs whose names begin with PREFIX.")
    private String prefix = "";

    @Option(names = "--idle", paramLabel = "DURATION", required = true, converter = Spans.class,
            description = "How long a job must have had no run, such as 12h or 7d.")
    private Duration idle = Duration.ZERO;

    @Option(names = {"-A", "--all-namespaces"}, description = "Examine the jobs of all Synod namespaces.")
    private boolean isEverywhere;

    @Option(names = "--dry-run", description = "Only list the jobs.")
    private boolean isDryRun;
    // spotless:on

    private final List<IdleJob> found = new ArrayList<>();
    private int kept;

    @Override
    public Integer call() {
        if (isEverywhere && !options.givenNamespace().isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, "use either --namespace or --all-namespaces");
        }
        if (prefix.isEmpty() && spec.commandLine().getParseResult().hasMatchedPositional(0)) {
            throw new CommandException(ExitStatus.USAGE,
                    "the prefix is empty; leave it out to examine all jobs");
        }
        if (ScopedNames.isScoped(prefix) && ScopedNames.local(prefix).isEmpty()) {
            throw new CommandException(ExitStatus.USAGE,
                    "the prefix is empty after %s; to examine all jobs there, use --namespace %s instead"
                            .formatted(prefix, ScopedNames.namespace("", prefix)));
        }
        try (SidecarConnection sidecar = options.open()) {
            prune(sidecar);
        } catch (StatusRuntimeException e) {
            if (!found.isEmpty()) {
                print();
                Notices.of(spec).accept(counts() + " so far; run the command again for the rest");
            }
            throw e;
        }
        print();
        Notices.of(spec).accept(isEverywhere
                ? counts()
                : "%s in the namespace %s; --all-namespaces also examines the others".formatted(counts(),
                        ScopedNames.namespace(options.namespace(), prefix)));
        return ExitStatus.OK.status();
    }

    private void prune(SidecarConnection sidecar) {
        var request = PruneJobsRequest.newBuilder().setNamespace(options.namespace()).setPrefix(prefix)
                .setAllNamespaces(isEverywhere).setDryRun(isDryRun);
        request.getIdleBuilder().setSeconds(idle.toSeconds());
        for (int pages = 1;; pages++) {
            PruneJobsResponse page = sidecar.jobs().pruneJobs(request.build());
            found.addAll(page.getJobsList());
            kept += page.getKept();
            if (page.getNextPageToken().isEmpty()) {
                return;
            }
            request.setPageToken(page.getNextPageToken());
            if (pages % PAGES_BETWEEN_NOTICES == 0) {
                Notices.of(spec).accept(counts() + " so far");
            }
        }
    }

    private String counts() {
        return (isDryRun ? "would delete %s of %s jobs" : "deleted %s of %s jobs").formatted(found.size(),
                found.size() + kept);
    }

    private void print() {
        var table = new Table("namespace", "job", "due");
        List<Object> trees = new ArrayList<>();
        for (IdleJob job : found) {
            String due = JobViews.time(job.getDue());
            table.row(job.getNamespace(), job.getName(), due);
            trees.add(new Tree().with("namespace", job.getNamespace()).with("name", job.getName())
                    .with("due", due).fields());
        }
        Receipt.print(output, new Tree().with("jobs", trees).with("kept", kept).with("dryRun", isDryRun),
                table::toString);
    }
}
