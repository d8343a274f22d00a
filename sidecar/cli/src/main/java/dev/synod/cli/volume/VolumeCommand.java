package dev.synod.cli.volume;

import picocli.CommandLine.Command;

/** The commands for volumes. Those that only read also work while a member runs. */
@Command(name = "volume",
        description = "Inspect volumes, and start a new cluster from a volume or a backup.",
        subcommands = {InspectCommand.class, VerifyCommand.class, RecoverCommand.class, RestoreCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:",
            "  synodctl volume inspect /var/lib/synod",
            "  synodctl volume verify /var/lib/synod -o json"})
public final class VolumeCommand {}
