package dev.synod.cli.election;

import picocli.CommandLine.Command;

/** The commands for elections. */
@Command(name = "election",
        description = "Run a command only while it leads; list, watch and change elections.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ElectionRun.class, ElectionList.class, ElectionShow.class, ElectionWatch.class,
            ElectionTransfer.class, ElectionResign.class},
        footer = {"", "Examples:",
            "  synodctl election run scheduler -- ./run-scheduler",
            "  synodctl election show scheduler",
            "  synodctl election transfer scheduler --to pod-2"})
public final class ElectionCommand {}
