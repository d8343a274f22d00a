package dev.synod.cli;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Failure;
import dev.synod.admin.output.Output;
import dev.synod.cli.child.Children;
import dev.synod.cli.cluster.WaitCommand;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Version;
import dev.synod.cli.zookeeper.ZkCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Starts {@code synodctl}, or {@code kubectl synod}. */
public final class Main {
    static {
        Locale.setDefault(Locale.ROOT); // picocli sorts the options of its help by the default locale
    }

    private Main() {}

    /** Runs one command and ends the process with its {@link ExitStatus}. */
    public static void main(String[] arguments) {
        if (!isDebugging()) {
            // The logs of libraries are of no use in a shell.
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            LogManager.getLogManager().reset();
        }
        String[] words = withoutScript(arguments);
        CommandLine line = Version.isPlugin() ? plugin() : commandLine(words);
        if (isGarbled(words)) {
            Notices.say(line.getErr(), """
                    an argument is not valid %s text, and would be changed; pass a value on standard input; \
                    rename a file, or put its name in a script"""
                    .formatted(System.getProperty("sun.jnu.encoding")));
            System.exit(ExitStatus.USAGE.status());
        }
        Children.allowAdoption();
        System.exit(line.execute(words));
    }

    /**
     * Java replaces each byte that it cannot decode with U+FFFD. The user may also have typed that character,
     * so this looks at the original bytes.
    */
    private static boolean isGarbled(String[] arguments) {
        if (Arrays.stream(arguments).noneMatch(each -> each.contains("\uFFFD"))) {
            return false;
        }
        try {
            byte[] given = Files.readAllBytes(Path.of("/proc/self/cmdline"));
            Charset.forName(System.getProperty("sun.jnu.encoding")).newDecoder()
                    .decode(ByteBuffer.wrap(given));
            return false;
        } catch (CharacterCodingException e) {
            return true;
        } catch (IOException e) {
            return false; // not Linux: the original bytes are not available
        }
    }

    /**
     * In the image, {@code synodctl} is a script whose first line starts the JVM. The kernel then passes the
     * name of the script as the first argument.
     */
    private static String[] withoutScript(String[] arguments) {
        return Boolean.getBoolean("synod.script")
                ? Arrays.copyOfRange(arguments, 1, arguments.length)
                : arguments;
    }

    /** Creates the command line for these arguments. Without any, it has all commands. */
    public static CommandLine commandLine(String... arguments) {
        CommandLine line = new CommandLine(new Synodctl());
        for (Class<?> type : Synodctl.commandsFor(arguments.length == 0 ? "" : arguments[0])) {
            CommandLine command = new CommandLine(type);
            line.addSubcommand(command);
            if (type == ZkCommand.class) {
                ZkCommand.addUnlistedForms(command);
            } else if (type == WaitCommand.class) {
                WaitCommand.describeTimeout(command);
            }
        }
        return configured(line);
    }

    /** Creates the command line of {@code kubectl synod}. */
    public static CommandLine plugin() {
        return configured(new CommandLine(new KubectlSynod()));
    }

    private static CommandLine configured(CommandLine line) {
        line.setOut(Output.ofProcess());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExpandAtFiles(false); // lock run NAME -- curl -d @body.json passes @body.json to curl
        line.setUsageHelpAutoWidth(false);
        line.setUsageHelpWidth(100);
        line.setParameterExceptionHandler(Main::misused);
        line.setExecutionStrategy(Main::run);
        line.setExecutionExceptionHandler(Main::failed);
        line.setExitCodeExceptionMapper(failure -> ExitStatus.SOFTWARE.status());
        for (CommandLine each : Synodctl.everyCommand(line)) {
            if (each.getCommandSpec().findOption("--help") == null) {
                each.getCommandSpec().addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true).type(boolean.class)
                        .description("Show this help message and exit.").build());
            }
            each.getCommandSpec().exitCodeOnInvalidInput(ExitStatus.USAGE.status());
            each.getCommandSpec().exitCodeOnExecutionException(ExitStatus.SOFTWARE.status());
        }
        return line;
    }

    private static int run(ParseResult parsed) {
        CommandLine line = parsed.commandSpec().commandLine();
        try {
            Slips.check(parsed);
            int status = new CommandLine.RunLast().execute(parsed);
            line.getOut().flush();
            return status;
        } catch (CommandException e) { // an argument is empty, or the output could not be written
            throw new ExecutionException(line, String.valueOf(e.getMessage()), e);
        }
    }

    private static int misused(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        Notices.say(command.getErr(), whatIsWrong(failure) + "; see " + name + " --help");
        return ExitStatus.USAGE.status();
    }

    private static String whatIsWrong(ParameterException failure) {
        if (!(failure instanceof UnmatchedArgumentException unmatched)) {
            return String.valueOf(failure.getMessage());
        }
        String word = unmatched.getUnmatched().getFirst();
        if (unmatched.isUnknownOption()) {
            return "Unknown option: '" + word + "'";
        }
        boolean expectsCommand = !failure.getCommandLine().getSubcommands().isEmpty();
        return (expectsCommand ? "Unknown command: '" : "Unexpected argument: '") + word + "'";
    }

    private static int failed(Exception failure, CommandLine command, ParseResult parsed) {
        if (isDebugging()) {
            Output.trace(command, failure);
        }
        Failure said = Failure.of(failure);
        boolean ends = failure instanceof InterruptedException; // by a signal, which the exit status shows
        if (!ends && said.status() != ExitStatus.PIPE_CLOSED) {
            Notices.say(command.getErr(), said.message());
        }
        return said.status().status();
    }

    private static boolean isDebugging() {
        return System.getenv("SYNOD_DEBUG") != null;
    }
}
