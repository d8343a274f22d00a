package dev.synod.cli.job;

import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.ListCommand;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListJobsResponse;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists jobs. */
@Command(name = "list",
        description = "List the jobs, with their next time and their last run.",
        footer = {"", "Examples:",
            "  synodctl job list",
            "  synodctl job list billing/ -o json"})
final class JobList extends ListCommand<Job> {
    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "List only jobs whose names begin with PREFIX.")
    private String prefix = "";
    // spotless:on

    JobList() {
        super("jobs", JobViews.columns("job"));
    }

    @Override
    protected Page<Job> page(SidecarConnection sidecar, String namespace, String token) {
        ListJobsResponse page = sidecar.jobs().listJobs(ListJobsRequest.newBuilder()
                .setNamespace(namespace).setPrefix(prefix).setPageSize(Pages.SIZE).setPageToken(token)
                .build());
        return new Page<>(page.getJobsList(), page.getNextPageToken(), page.getRevision());
    }

    @Override
    protected List<StuckWork> stuck(SidecarConnection sidecar, String namespace) {
        return StuckViews.read(sidecar, namespace, prefix,
                work -> work.getKind() == StuckWork.Kind.KIND_JOB);
    }

    @Override
    protected Tree add(Job job, Table rows) {
        JobViews.addRows(rows, List.of(job.getSpec().getName()), job, 1);
        return JobViews.tree(job);
    }
}
