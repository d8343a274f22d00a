package dev.synod.cli.job;

import dev.synod.admin.output.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The commands for scheduled jobs. */
@Command(name = "job",
        description = "Run a command on a schedule, on one replica; show and control jobs.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {JobRunCommand.class, JobList.class, JobShow.class, JobControl.Trigger.class,
            JobControl.Pause.class, JobControl.Resume.class, JobControl.Stop.class, JobDelete.class,
            JobPrune.class},
        footer = {"", "Examples:",
            "  synodctl job run report --schedule '0 3 * * *' -- ./report.sh",
            "  synodctl job list",
            "  synodctl job show report"})
public final class JobCommand implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        Output.help(spec);
    }
}
