package dev.synod.cli.zookeeper;

import dev.synod.admin.output.Output;
import dev.synod.cli.command.FormerForms;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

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
public final class ZkCommand implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        Output.help(spec);
    }

    /** Adds {@code zk list}, for the verb of the other commands. The help shows {@code ls}, as zkCli does. */
    public static void addUnlistedForms(CommandLine zk) {
        FormerForms.add(zk, "list", new ZkList());
    }
}
