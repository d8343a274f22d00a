package dev.synod.cli;

import static java.util.Objects.requireNonNull;

import dev.synod.cli.zookeeper.ZkCommand;
import java.lang.reflect.Method;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Creates the parser for one run of {@code synodctl}. Reading the annotations of all commands takes longer
 * than most runs, and a parser cannot be used twice, because commands have state.
 */
final class CommandLines {
    /** One prints all commands, and {@link Main#commandLine} changes the other. */
    private static final Set<String> NEED_ALL = Set.of("completion", "wait");

    private CommandLines() {}

    /** A parser with only the command that the first word names, or else with all commands. */
    static CommandLine of(Object... arguments) {
        String first = arguments.length == 0 ? "" : arguments[0].toString();
        for (Class<?> type : annotation(Synodctl.class).subcommands()) {
            if (annotation(type).name().equals(first) && !NEED_ALL.contains(first)) {
                return withOnly(type);
            }
        }
        return Main.commandLine();
    }

    private static Command annotation(Class<?> type) {
        return requireNonNull(type.getAnnotation(Command.class));
    }

    private static CommandLine withOnly(Class<?> type) {
        CommandLine command = new CommandLine(type);
        if (type == ZkCommand.class) {
            ZkCommand.addUnlistedForms(command);
        }
        CommandLine line =
                new CommandLine(CommandSpec.create().name("synodctl").preprocessor(new CommandFirst()));
        line.addSubcommand(command);
        try {
            Method configured = Main.class.getDeclaredMethod("configured", CommandLine.class);
            configured.setAccessible(true);
            return (CommandLine) requireNonNull(configured.invoke(null, line));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Main.configured cannot be called", e);
        }
    }
}
