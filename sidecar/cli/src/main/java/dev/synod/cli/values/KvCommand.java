package dev.synod.cli.values;

import picocli.CommandLine.Command;

/** The commands for values. */
@Command(name = "kv",
        description = "Read, write and watch values.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {KvGet.class, KvPut.class, KvDelete.class, KvTxn.class, KvWatch.class},
        footer = {"", "Examples:",
            "  synodctl kv put config/level debug",
            "  synodctl kv get config/ --prefix",
            "  synodctl kv watch config/ --prefix"})
public final class KvCommand {}
