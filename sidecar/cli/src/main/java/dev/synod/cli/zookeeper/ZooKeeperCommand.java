package dev.synod.cli.zookeeper;

import picocli.CommandLine.Command;

/** The commands for moving from ZooKeeper and back. */
@Command(name = "zookeeper",
        description = "Copy nodes from a ZooKeeper server and back, and repair access lists.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ImportCommand.class, ExportCommand.class, SetAclCommand.class},
        footer = {"", "Examples:",
            "  synodctl zookeeper import zookeeper:2181/orders",
            "  synodctl zookeeper export zookeeper:2181/orders"})
public final class ZooKeeperCommand {}
