package dev.synod.cli.volume;

import dev.synod.admin.output.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The commands for volumes. Those that only read also work while a member runs. */
@Command(name = "volume",
        description = "Inspect volumes, and start a new cluster from a volume or a backup.",
        subcommands = {InspectCommand.class, VerifyCommand.class, RecoverCommand.class, RestoreCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:",
            "  synodctl volume inspect /var/lib/synod",
            "  synodctl volume verify /var/lib/synod -o json"})
public final class VolumeCommand implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        Output.help(spec);
    }
}
