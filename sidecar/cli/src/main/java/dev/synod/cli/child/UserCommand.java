package dev.synod.cli.child;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a command of the user with the same environment as the user's shell would. */
public final class UserCommand {
    /**
     * The value of LC_ALL before the launcher changed it for Java: "=" and the value, or empty if it was not
     * set. The property is missing if no launcher started this program.
     */
    private static final String LOCALE = "synod.caller.locale";

    private UserCommand() {}

    /**
     * Looks for the program of a command that starts later.
     *
     * @throws CommandException if the program does not exist or is not executable
     */
    public static void check(List<String> command) {
        String program = command.getFirst();
        String path = program.contains(File.separator) ? "" : System.getenv("PATH");
        if (path != null && Stream.of(path.split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder).resolve(program))
                .noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))) {
            throw new CommandException(ExitStatus.USAGE,
                    "the command cannot be run: '%s' is not an executable file%s"
                            .formatted(program, path.isEmpty() ? "" : " on the PATH"));
        }
    }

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
        return start(builder);
    }

    static Process start(ProcessBuilder builder) {
        try {
            return Children.start(builder);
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
