package dev.synod.cli.group;

import picocli.CommandLine.Command;

/** The commands for groups. */
@Command(name = "group",
        description = "Spread shards of work over all replicas; show groups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {GroupRun.class, GroupList.class, GroupShow.class},
        footer = {"", "Examples:",
            "  synodctl group run orders --shards 64 -- ./consume",
            "  synodctl group list",
            "  synodctl group show orders"})
public final class GroupCommand {}
