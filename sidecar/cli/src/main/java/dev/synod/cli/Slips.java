package dev.synod.cli;

import dev.synod.admin.failure.EmptyArguments;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Refuses command lines that the parser accepts, although they would not do what they say. The usual cause is
 * a variable that is not set.
 */
final class Slips {
    /** The options that zero would turn off, as in {@code --token "${TOKEN:-0}"}. */
    private static final Set<String> POSITIVE =
            Set.of("--token", "--from", "--permits", "--attempts", "--time-limit", "--catch-up");

    private Slips() {}

    static void check(ParseResult parsed) {
        List<CommandLine> chain = parsed.asCommandLineList();
        CommandLine command = chain.getLast();
        List<String> words = parsed.originalArgs();
        List<String> own = words.stream().takeWhile(word -> !word.equals("--")).toList();
        if (chain.stream().anyMatch(each -> each.isUsageHelpRequested() || each.isVersionHelpRequested())) {
            refuseAccidentalHelp(command, own);
            return;
        }
        EmptyArguments.refuse(parsed);
        refuseZeros(command);
        refuseMisplacedName(command, Math.max(0, words.size() - own.size() - 1));
    }

    /** The parser reads the value in {@code kv put key -hello} as {@code -h}, and then ignores all errors. */
    private static void refuseAccidentalHelp(CommandLine command, List<String> words) {
        if (words.stream().noneMatch(word -> word.matches("--help.*|--version.*|-[hV]+"))) {
            throw new ParameterException(command,
                    "a word that begins with - is no option; write -- before such an argument");
        }
    }

    private static void refuseZeros(CommandLine command) {
        for (OptionSpec option : command.getParseResult().matchedOptionsSet()) {
            Object value = option.getValue();
            if (POSITIVE.contains(option.longestName())
                    && (value instanceof Number number && number.longValue() <= 0
                            || Duration.ZERO.equals(value))) {
                throw new ParameterException(command, "%s is %s; give a value above 0, or leave it out"
                        .formatted(option.longestName(), option.originalStringValues().getFirst()));
            }
        }
    }

    /**
     * If $NAME is not set, {@code lock run $NAME -- python job.py} would take the lock {@code python}, with
     * or without the dashes. So they must stand exactly between the name and the command.
     */
    private static void refuseMisplacedName(CommandLine command, int wordsAfterDashes) {
        List<PositionalParamSpec> all = command.getCommandSpec().positionalParameters();
        if (!all.stream().map(PositionalParamSpec::paramLabel).toList().equals(List.of("NAME", "COMMAND"))) {
            return;
        }
        int programWords = all.getLast().originalStringValues().size();
        if (programWords > wordsAfterDashes) {
            throw new ParameterException(command, "'%s' is not expected here; write NAME -- COMMAND"
                    .formatted(all.getLast().originalStringValues().getFirst()));
        }
        // A name that begins with - can only stand after the dashes.
        if (programWords < wordsAfterDashes
                && !all.getFirst().originalStringValues().getFirst().startsWith("-")) {
            throw new ParameterException(command, "the name is missing before --");
        }
    }
}
