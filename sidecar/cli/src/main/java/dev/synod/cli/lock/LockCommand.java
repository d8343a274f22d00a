package dev.synod.cli.lock;

import picocli.CommandLine.Command;

/** The commands for locks. */
@Command(name = "lock",
        description = "Run a command while holding a lock; list, watch and break locks.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {LockRun.class, LockList.class, LockShow.class, LockWatch.class, LockBreak.class},
        footer = {"", "Examples:",
            "  synodctl lock run site -- ./publish.sh",
            "  synodctl lock list",
            "  synodctl lock watch site"})
public final class LockCommand {}
