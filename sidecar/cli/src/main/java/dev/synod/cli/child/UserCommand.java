package dev.synod.cli.child;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Starts a command of the user with the same environment as the user's shell would. */
final class UserCommand {
    /**
     * The value of LC_ALL before the launcher changed it for Java: "=" and the value, or empty if it was not
     * set. The property is missing if no launcher started this program.
     */
    private static final String LOCALE = "synod.caller.locale";

    private UserCommand() {}

    /**
     * Starts the command with the input and output of this process.
     *
     * @param command the command and its arguments
     * @param variables the variables to add to its environment
     * @throws CommandException if the program does not exist or cannot be run
     */
    static Process start(List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        restoreLocale(builder.environment(), System.getProperty(LOCALE));
        builder.environment().putAll(variables);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new CommandException(ExitStatus.USAGE, "the command cannot be run: " + e.getMessage(), e);
        }
    }

    static void restoreLocale(Map<String, String> environment, @Nullable String before) {
        if (before == null) {
            return;
        }
        if (before.isEmpty()) {
            environment.remove("LC_ALL");
        } else {
            environment.put("LC_ALL", before.substring(1));
        }
    }
}
