package dev.synod.cli.job;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.api.ScopedNames;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListJobsResponse;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows one job. */
@Command(name = "show",
        description = "Show the settings and the state of a job, and its last ten runs with their errors.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the job exists", "1:there is no such job"},
        footer = {"", "Examples:",
            "  synodctl job show report",
            "  synodctl job show report -o json"})
final class JobShow implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the job.")
    private String name = "";
    // spotless:on

    @Override
    public Integer call() {
        ListJobsResponse response;
        List<StuckWork> stuck;
        try (SidecarConnection sidecar = options.open()) {
            response = read(sidecar, options.namespace(), name);
            stuck = StuckViews.read(sidecar, options.namespace(), name,
                    work -> work.getKind() == StuckWork.Kind.KIND_JOB && work.getName().equals(name));
        }
        Job job = response.getJobs(0);
        StuckViews views = StuckViews.of(spec);
        output.print(JobViews.tree(job).with("revision", response.getRevision())
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)),
                () -> JobViews.text(job) + new PastTimes(job)
                        .repetitions(new RepeatCommand("synodctl", name, spec)) + views.text(stuck));
        return ExitStatus.OK.status();
    }

    /** Returns a page with exactly this job. */
    static ListJobsResponse read(SidecarConnection sidecar, String namespace, String name) {
        return find(sidecar, namespace, name).orElseThrow(() -> new CommandException(ExitStatus.NO,
                "there is no job %s in the namespace %s; see synodctl job list"
                        .formatted(name, ScopedNames.namespace(namespace, name))));
    }

    /** The same, but empty if the job does not exist. */
    static Optional<ListJobsResponse> find(SidecarConnection sidecar, String namespace, String name) {
        ListJobsResponse response = sidecar.jobs().listJobs(
                ListJobsRequest.newBuilder().setNamespace(namespace).setPrefix(name).setPageSize(1).build());
        return Optional.of(response)
                .filter(page -> page.getJobsCount() > 0 && page.getJobs(0).getSpec().getName().equals(name));
    }
}
