package dev.synod.cli.job;

import picocli.CommandLine.Command;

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
public final class JobCommand {}
