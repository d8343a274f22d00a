package dev.synod.admin.failure;

import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * Refuses empty options and arguments. They usually come from a shell variable that is not set, and would
 * select a default, the current folder, or no condition at all.
 */
public final class EmptyArguments {
    /** Options whose value is text that selects nothing, or the prefix of a list. */
    private static final Set<String> TEXT_OPTIONS = Set.of("--proclaim", "--value", "--by", "--prefix");
    /** The same for arguments. A command that changes all names with a prefix checks that prefix itself. */
    private static final Set<String> TEXT_ARGUMENTS = Set.of("VALUE", "DATA", "COMMAND", "PREFIX", "KEY");

    private EmptyArguments() {}

    /**
     * Checks a command line.
     *
     * @throws CommandException if a value is empty, and the option or argument is not free text
     */
    public static void refuse(ParseResult parsed) {
        List<String> words = parsed.originalArgs().stream().takeWhile(word -> !word.equals("--")).toList();
        for (CommandLine command : parsed.asCommandLineList()) {
            for (OptionSpec option : command.getParseResult().matchedOptionsSet()) {
                if (isEmpty(option, words)) {
                    throw new CommandException(ExitStatus.USAGE,
                            "%s is empty; give it a value, or leave it out".formatted(option.longestName()));
                }
            }
            for (PositionalParamSpec argument : command.getParseResult().matchedPositionalsSet()) {
                String label = argument.paramLabel();
                if (!TEXT_ARGUMENTS.contains(label) && argument.originalStringValues().contains("")) {
                    throw new CommandException(ExitStatus.USAGE,
                            "the argument %s is empty".formatted(label));
                }
            }
        }
    }

    private static boolean isEmpty(OptionSpec option, List<String> words) {
        if (option.arity().max() == 0) { // the parser reads --dry-run= as false
            return List.of(option.names()).stream().anyMatch(name -> words.contains(name + "="));
        }
        return !TEXT_OPTIONS.contains(option.longestName()) && option.originalStringValues().contains("");
    }
}
