package dev.synod.cli.group;

import picocli.CommandLine.Command;

/** The commands for groups. */
@Command(name = "group",
        description = "Spread shards of work over all replicas; show and steer groups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {GroupRun.class, GroupList.class, GroupShow.class, GroupControl.Pause.class,
            GroupControl.Resume.class, GroupControl.Retry.class},
        footer = {"", "Examples:",
            "  synodctl group run orders --shards 64 -- ./consume",
            "  synodctl group list",
            "  synodctl group show orders",
            "  synodctl group pause orders --shard 7"})
public final class GroupCommand {}
