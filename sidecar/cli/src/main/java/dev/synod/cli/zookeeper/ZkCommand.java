package dev.synod.cli.zookeeper;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The commands for nodes. */
@Command(name = "zk",
        description = {"Read and change the nodes of ZooKeeper's protocol, as zkCli does.",
            "",
            """
                    The sidecar must serve the protocol: set spec.sidecar.ports.zookeeper, or start \
                    synodctl dev with --zookeeper.""",
            ""},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ZkList.class, ZkGet.class, ZkStat.class, ZkCreate.class, ZkSet.class, ZkDelete.class,
            ZkAcl.class},
        footer = {"", "Examples:",
            "  synodctl zk create /config debug",
            "  synodctl zk ls /",
            "  synodctl zk get /config"})
public final class ZkCommand {
    /** Adds {@code zk list}, for the verb of the other commands. The help shows {@code ls}, as zkCli does. */
    public static void addUnlistedForms(CommandLine zk) {
        CommandLine list = new CommandLine(new ZkList());
        list.getCommandSpec().name("list").usageMessage().hidden(true);
        zk.addSubcommand("list", list);
    }
}
