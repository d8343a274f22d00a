package dev.synod.cli;

import dev.synod.cli.command.Notices;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Finds command lines that the parser accepts, although they would not do what they say. The usual cause is
 * a variable that is not set. A line that a script may use on purpose gets a warning, and others an error.
 */
final class Slips {
    /** The options for which an empty text selects something else. */
    private static final Set<String> NAMING = Set.of("--namespace", "--zone");

    private Slips() {}

    static void check(ParseResult parsed) {
        refuseSwallowedCommand(parsed);
        List<CommandLine> chain = parsed.asCommandLineList();
        CommandLine command = chain.getLast();
        List<String> words = parsed.originalArgs();
        List<String> own = words.stream().takeWhile(word -> !word.equals("--")).toList();
        if (chain.stream().anyMatch(each -> each.isUsageHelpRequested() || each.isVersionHelpRequested())) {
            refuseAccidentalHelp(command, own);
            return;
        }
        chain.subList(0, chain.size() - 1).forEach(above -> checkMisplaced(above.getParseResult(), command));
        warnOfEmptyOptions(command, own);
        if (runsCommands(command) && own.size() < words.size()) {
            warnOfMissingName(command, words.size() - own.size() - 1);
        }
    }

    /**
     * Rejects command lines such as {@code lock show -- ./job.sh}, where a lock has the name of a command.
     * Otherwise that command would run instead of the job, and exit with 0.
     */
    private static void refuseSwallowedCommand(ParseResult parsed) {
        List<CommandLine> chain = parsed.asCommandLineList();
        int above = chain.size() - 2;
        if (above < 0 || !parsed.originalArgs().contains("--") || !runsCommands(chain.get(above))
                || runsCommands(chain.getLast())) {
            return;
        }
        CommandLine meant = chain.get(above);
        String name = chain.getLast().getCommandName();
        String kind = meant.getCommandName().equals("lock") ? "lock" : "election";
        throw new ParameterException(meant, """
                %s %s is a command and takes nothing after --; if %s is the name of the %s, write synodctl \
                %s run %s -- ./job.sh"""
                .formatted(meant.getCommandSpec().qualifiedName(), name, name, kind, kind, name));
    }

    private static boolean runsCommands(CommandLine command) {
        return command.getCommandSpec().positionalParameters().stream()
                .anyMatch(each -> each.paramLabel().equals("COMMAND"));
    }

    /** The parser reads the value in {@code kv put key -hello} as {@code -h}, and then ignores all errors. */
    private static void refuseAccidentalHelp(CommandLine command, List<String> words) {
        if (words.stream().noneMatch(word -> word.matches("--help.*|--version.*|-[hV]+"))) {
            throw new ParameterException(command,
                    "a word that begins with - is no option; write -- before such an argument");
        }
    }

    /** {@code lock} and {@code elect} have options of their own, which their subcommands never see. */
    private static void checkMisplaced(ParseResult above, CommandLine command) {
        String name = command.getCommandName();
        if (!above.matchedPositionals().isEmpty()) {
            throw new ParameterException(command, """
                    '%s' has no effect before the command %s; write arguments after it, and a program after \
                    --""".formatted(above.matchedPositionals().getFirst().stringValues().getFirst(), name));
        }
        for (OptionSpec option : above.matchedOptionsSet()) {
            String flag = option.longestName();
            if (command.getCommandSpec().findOption(flag) != null) {
                throw new ParameterException(command,
                        "%s has no effect before the command %s; write it after it".formatted(flag, name));
            }
            warn(command, "%s has no effect on the command %s".formatted(flag, name));
        }
    }

    private static void warnOfEmptyOptions(CommandLine command, List<String> words) {
        for (OptionSpec option : command.getParseResult().matchedOptionsSet()) {
            String flag = option.longestName();
            Object value = option.getValue();
            if (option.arity().max() == 0 && words.contains(flag + "=")) {
                warn(command, "%s has an empty value, so it is off; write %s=false if you mean that"
                        .formatted(flag, flag));
            } else if (NAMING.contains(flag) && "".equals(value)) {
                warn(command, "%s is empty; give it a value, or leave it out".formatted(flag));
            } else if (flag.equals("--token") && Long.valueOf(0).equals(value)) {
                warn(command, "--token is 0, so no token is checked; give a fencing token, or leave it out");
            }
        }
    }

    /**
     * Without its name, {@code election run -- python job.py} takes part in the election {@code python}, and
     * {@code lock run -- ./job.sh} is the older form for the lock {@code run}.
     */
    private static void warnOfMissingName(CommandLine command, int wordsAfterDashes) {
        List<PositionalParamSpec> given = command.getParseResult().matchedPositionalsSet().stream().toList();
        if (given.size() != 2) {
            return;
        }
        String name = given.getFirst().stringValues().getFirst();
        boolean isAfterDashes = given.getLast().stringValues().size() < wordsAfterDashes;
        boolean isCommand = command.getSubcommands().containsKey(name);
        if (isAfterDashes ? !isCommand && !name.startsWith("-") : isCommand && name.equals("run")) {
            warn(command, "the name is missing before --, so '%s' is used as the name".formatted(name));
        }
    }

    private static void warn(CommandLine command, String message) {
        Notices.of(command.getCommandSpec()).accept("warning: " + message);
    }
}
