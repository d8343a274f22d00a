package dev.synod.cli.command;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Keeps the names that commands and arguments had in earlier releases. They work as before, but the help does
 * not list them.
 */
public final class FormerForms {
    private FormerForms() {}

    /** Adds {@code command} below {@code parent} under an earlier name. */
    public static CommandLine add(CommandLine parent, String name, Object command) {
        CommandLine former = new CommandLine(command);
        former.getCommandSpec().name(name).usageMessage().hidden(true);
        parent.addSubcommand(name, former);
        return former;
    }

    /** Hides the options and arguments of a command from the help, but not its subcommands. */
    public static void hideArguments(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        for (OptionSpec option : List.copyOf(spec.options())) {
            spec.remove(option);
            spec.addOption(option.toBuilder().hidden(true).build());
        }
        for (PositionalParamSpec parameter : List.copyOf(spec.positionalParameters())) {
            spec.remove(parameter);
            spec.addPositional(parameter.toBuilder().hidden(true).build());
        }
    }
}
