package dev.synod.cli.values;

import dev.synod.admin.output.Output;
import dev.synod.cli.command.FormerForms;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The commands for values. */
@Command(name = "kv",
        description = "Read, write and watch values.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {KvGet.class, KvPut.class, KvDelete.class, KvTxn.class, KvWatch.class},
        footer = {"", "Examples:",
            "  synodctl kv put config/level debug",
            "  synodctl kv get config/ --prefix",
            "  synodctl kv watch config/ --prefix"})
public final class KvCommand implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        Output.help(spec);
    }

    /** Adds the earlier name of {@code kv delete}. */
    public static void keepFormerForms(CommandLine kv) {
        FormerForms.add(kv, "del", new KvDelete());
    }
}
