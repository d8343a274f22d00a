package dev.synod.cli.election;

import dev.synod.admin.output.Output;
import dev.synod.cli.command.FormerForms;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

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
public final class ElectionCommand implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    /**
     * Adds {@code synodctl elect} of earlier releases, which runs a command itself, and has other names for
     * some of its subcommands.
     */
    public static void keepFormerForms(CommandLine synodctl) {
        CommandLine elect = FormerForms.add(synodctl, "elect", new ElectionRun());
        FormerForms.add(elect, "leader", new ElectionShow());
        FormerForms.add(elect, "observe", new ElectionWatch());
        FormerForms.add(elect, "transfer", new ElectionTransfer());
        FormerForms.add(elect, "resign", new ElectionResign());
    }

    @Override
    public void run() {
        Output.help(spec);
    }
}
