package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.Printable;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Prints the logs of all members and, on a terminal, a status line below them. Thread-safe. */
public final class Console {
    private static final String RESET = "\033[0m";
    private static final int[] COLOURS = {36, 33, 35, 32, 34, 31, 96, 93, 95, 92, 94, 91};
    private static final int WIDTH_MAX = 200;

    private final PrintWriter out;
    private final boolean terminal;
    private final boolean coloured;
    private final boolean quiet;
    private String status = "";
    private boolean statusShown;
    private @Nullable CommandException failure;

    /** Prints to the standard output of a command. */
    public Console(CommandLine command, boolean quiet) {
        this(command.getOut(), quiet, Output.isTerminal(command));
    }

    Console(PrintWriter out, boolean quiet, boolean terminal) {
        this.out = out;
        this.quiet = quiet;
        this.terminal = terminal;
        this.coloured = terminal && System.getenv("NO_COLOR") == null;
    }

    boolean onTerminal() {
        return terminal;
    }

    /** Prints a line of a process's log. */
    synchronized void log(int place, String name, String text) {
        if (!quiet) {
            write(paint(COLOURS[place % COLOURS.length], String.format("%-10s │ ", name))
                    + (terminal ? Printable.line(text) : text));
        }
    }

    /** Prints a message of this program. */
    public synchronized void say(String text) {
        write(text);
    }

    /** Prints a warning of this program. */
    public synchronized void warn(String text) {
        write(paint(31, "! ") + text);
    }

    /** Replaces the status line. Does nothing without a terminal. */
    synchronized void status(String text) {
        if (!terminal || text.equals(status) && statusShown) {
            return;
        }
        print(() -> {
            hideStatus();
            status = text;
            showStatus();
        });
    }

    /**
     * Throws if something could not be written. The threads that read the members' logs must not fail,
     * because the members would block. So the thread that runs the command checks this.
     */
    public synchronized void ensureWritten() {
        if (failure != null) {
            throw failure;
        }
    }

    private void write(String line) {
        print(() -> {
            hideStatus();
            out.println(terminal ? Printable.colouredLine(line) : line);
            showStatus();
        });
    }

    private void print(Runnable printing) {
        if (failure != null) {
            return;
        }
        try {
            printing.run();
        } catch (CommandException e) {
            failure = e;
        }
    }

    private void hideStatus() {
        if (statusShown) {
            out.print("\r\033[K");
            statusShown = false;
        }
    }

    private void showStatus() {
        if (terminal && !status.isEmpty()) {
            // A line that wraps could not be erased, so the text is cut.
            String safe = Printable.colouredLine(status);
            String cut = safe.length() > WIDTH_MAX ? safe.substring(0, WIDTH_MAX) + RESET : safe;
            out.print("\033[?7l" + cut + "\033[?7h");
            statusShown = true;
        }
        out.flush();
    }

    /** Marks a text as good news. */
    public String good(String text) {
        return paint(32, text);
    }

    /** Marks a text as bad news. */
    public String bad(String text) {
        return paint(31, text);
    }

    /** Emphasizes a text. */
    public String strong(String text) {
        return coloured ? "\033[1m" + text + RESET : text;
    }

    String faint(String text) {
        return coloured ? "\033[2m" + text + RESET : text;
    }

    private String paint(int colour, String text) {
        return coloured ? "\033[" + colour + "m" + text + RESET : text;
    }
}
