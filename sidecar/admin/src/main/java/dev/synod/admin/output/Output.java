package dev.synod.admin.output;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Standard output, for text and for bytes that must not be changed. If it cannot be written, the command ends
 * with a {@link CommandException}, so that an incomplete result is never reported as a success.
 */
public final class Output extends PrintWriter {
    private static final Path STANDARD_OUTPUT = Path.of("/proc/self/fd/1");
    private static final Pattern TERMINAL = Pattern.compile("/dev/(pts/|tty|console)");

    private final OutputStream bytes;
    private final boolean terminal;

    /**
     * Prints to a stream, and flushes it after each line.
     *
     * @param charset the encoding of text
     * @param terminal whether the stream is a terminal
     */
    public Output(OutputStream bytes, Charset charset, boolean terminal) {
        this(new Checked(bytes), charset, terminal);
    }

    private Output(Checked bytes, Charset charset, boolean terminal) {
        super(bytes, true, charset);
        this.bytes = bytes;
        this.terminal = terminal;
    }

    /** The standard output of this process. It is UTF-8, except on a terminal with another encoding. */
    public static Output ofProcess() {
        boolean terminal = isTerminal();
        return new Output(new FileOutputStream(FileDescriptor.out),
                terminal ? System.out.charset() : StandardCharsets.UTF_8, terminal);
    }

    /**
     * Java has a console only if standard input is a terminal, too; Linux also shows the file behind the
     * output.
     */
    @SuppressWarnings("SystemConsoleNull") // it is null if there is no terminal
    private static boolean isTerminal() {
        java.io.Console console = System.console();
        if (console != null && console.isTerminal()) {
            return true;
        }
        try {
            return TERMINAL.matcher(Files.readSymbolicLink(STANDARD_OUTPUT).toString()).lookingAt();
        } catch (IOException e) {
            return false; // the output is closed, or this is not Linux
        }
    }

    /** Whether a command prints to a terminal. */
    public static boolean isTerminal(CommandLine command) {
        return command.getOut() instanceof Output output && output.terminal;
    }

    /** Prints the help of a command. */
    public static void help(CommandSpec command) {
        command.commandLine().usage(command.commandLine().getOut());
    }

    /** Prints a result of one line. On a terminal, control characters are replaced. */
    public static void line(CommandSpec command, String text) {
        command.commandLine().getOut().println(
                isTerminal(command.commandLine()) ? Printable.line(text) : text);
    }

    /**
     * Prints a result of several lines, which ends with a line break. On a terminal, control characters are
     * replaced.
     */
    public static void text(CommandSpec command, String text) {
        PrintWriter out = command.commandLine().getOut();
        out.print(isTerminal(command.commandLine()) ? Printable.text(text) : text);
        out.flush();
    }

    /** Prints a line that is not part of the result to standard error, with control characters replaced. */
    public static void note(CommandSpec command, String text) {
        command.commandLine().getErr().println(Printable.line(text));
    }

    /** Prints a stack trace to standard error. */
    public static void trace(CommandLine command, Exception failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace, true));
        command.getErr().print(Printable.text(trace.toString()));
    }

    /** The stream for bytes that must not be changed. The caller must not close it. */
    public static OutputStream bytes(CommandLine command) {
        return of(command).bytes;
    }

    /**
     * Prints a value byte for byte. On a terminal, control characters are replaced, and a line break follows.
     */
    public static void value(CommandLine command, byte[] value) throws IOException {
        Output output = of(command);
        if (output.terminal) {
            String text = Printable.text(new String(value, StandardCharsets.UTF_8));
            output.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
            output.flush();
        } else {
            output.bytes.write(value);
            output.bytes.flush();
        }
    }

    private static Output of(CommandLine command) {
        if (!(command.getOut() instanceof Output output)) {
            throw new IllegalStateException("the output of this command line is not an Output");
        }
        output.flush();
        return output;
    }

    /** Turns each IOException into a CommandException, because a PrintWriter hides an IOException. */
    private static final class Checked extends OutputStream {
        private final OutputStream out;

        Checked(OutputStream out) {
            this.out = out;
        }

        private interface Writing {
            void run() throws IOException;
        }

        private static void checked(Writing writing) {
            try {
                writing.run();
            } catch (IOException e) {
                String why = String.valueOf(e.getMessage());
                if (why.contains("Broken pipe")) {
                    throw new CommandException(ExitStatus.PIPE_CLOSED,
                            "the reader of standard output has ended", e);
                }
                throw new CommandException(ExitStatus.IO,
                        "standard output cannot be written: %s; the output is incomplete".formatted(why), e);
            }
        }

        @Override
        public void write(int value) {
            checked(() -> out.write(value));
        }

        @Override
        public void write(byte[] values, int from, int count) {
            checked(() -> out.write(values, from, count));
        }

        @Override
        public void flush() {
            checked(out::flush);
        }
    }
}
