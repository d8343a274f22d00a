package dev.synod.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Accepts the options of a command also before its name, as in {@code synodctl --endpoint ADDRESS kv get
 * KEY}. The parser expects them after it, so this moves the name of the command to the front.
 */
final class CommandFirst implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli hands over a Stack; its last element is the next argument
    public boolean preprocess(Stack<String> arguments, CommandSpec synodctl, @Nullable ArgSpec none,
            Map<String, Object> info) {
        List<String> words = new ArrayList<>(arguments.reversed());
        List<String> ofGroups = new ArrayList<>(); // options that a command above the last one also has
        CommandLine command = synodctl.commandLine();
        int names = 0;
        for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
            String word = words.get(i);
            CommandLine below = command.getSubcommands().get(word);
            if (below != null) {
                command = below;
                words.add(names++, words.remove(i));
            } else if (word.startsWith("-")) {
                String option = nameOf(word);
                if (command.getCommandSpec().findOption(option) != null) {
                    ofGroups.add(option);
                }
                i += option.equals(word) && takesValue(command, option) ? 1 : 0;
            } else {
                break;
            }
        }
        // synodctl --version status stays as it is
        if (ofGroups.stream().allMatch(command.getCommandSpec().optionsMap()::containsKey)) {
            arguments.clear();
            arguments.addAll(words.reversed());
        }
        return false; // picocli then parses the arguments
    }

    /** The option in a word such as {@code --output=json} or {@code -ojson}. */
    private static String nameOf(String word) {
        return word.startsWith("--")
                ? word.replaceFirst("=.*", "")
                : word.substring(0, Math.min(2, word.length()));
    }

    private static boolean takesValue(CommandLine command, String name) {
        return Synodctl.everyCommand(command).stream().map(each -> each.getCommandSpec().findOption(name))
                .filter(Objects::nonNull).findFirst().map(option -> option.arity().max() > 0).orElse(false);
    }
}
