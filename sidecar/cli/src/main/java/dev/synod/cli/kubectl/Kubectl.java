package dev.synod.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Notices;
import dev.synod.spec.JvmNotices;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs kubectl. Its methods throw {@link CommandException} with the message of kubectl if that fails.
 *
 * <p>Any run may start a login: a credential plugin then prompts on the standard error of kubectl, and reads
 * its standard input if that is a terminal.
 *
 * @param start the program, and the options for all its runs
 */
record Kubectl(List<String> start) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** For a run in which a person may be logging in. The device codes of most providers last that long. */
    private static final Duration LOGIN_PATIENCE = Duration.ofMinutes(15);
    /** An error ends kubectl at once. If it still runs this long after a text, the text is a prompt. */
    private static final Duration PROMPT_DELAY = Duration.ofSeconds(1);
    private static final int OUTPUT_BYTES_MAX = 16 << 20;
    private static final int ERROR_BYTES_MAX = 16 << 10;

    /** The terminal at which a person can answer; null in a script or a pipeline. */
    @SuppressWarnings("SystemConsoleNull") // it is null if there is no terminal
    static @Nullable Console terminal() {
        Console console = System.console();
        return console != null && console.isTerminal() ? console : null;
    }

    /** The same with a further option. */
    Kubectl with(String option) {
        List<String> longer = new ArrayList<>(start);
        longer.add(option);
        return new Kubectl(longer);
    }

    /** The output of a run. */
    String text(String... arguments) {
        try (Run run = run(Redirect.INHERIT, arguments)) {
            return run.output();
        }
    }

    /** The objects that {@code kubectl get} lists. */
    List<Json> list(String kind, String... options) {
        List<String> arguments = new ArrayList<>(List.of("get", kind, "--output=json"));
        arguments.addAll(List.of(options));
        return Json.parse(text(arguments.toArray(String[]::new))).list("items");
    }

    /** Starts a run for {@link Run#nextLine}. */
    Run run(String... arguments) {
        return run(Redirect.PIPE, arguments);
    }

    /**
     * Runs kubectl without a time limit, passes on what it prints as text, and returns its exit status. With
     * {@code --stdin}, the input is empty, and ends with this process.
     */
    int pass(List<String> arguments, Consumer<String> out, Consumer<String> err) throws InterruptedException {
        Process process =
                process(arguments.contains("--stdin") ? Redirect.PIPE : Redirect.INHERIT, arguments);
        try {
            Thread errors = Thread.ofPlatform().daemon().name("kubectl")
                    .start(() -> copy(process.errorReader(UTF_8), err));
            copy(process.inputReader(UTF_8), out);
            int status = process.waitFor();
            errors.join();
            return status;
        } finally {
            process.destroy();
        }
    }

    private static void copy(Reader from, Consumer<String> to) {
        char[] part = new char[ERROR_BYTES_MAX];
        try (from) {
            for (int length = from.read(part); length >= 0; length = from.read(part)) {
                to.accept(new String(part, 0, length));
            }
        } catch (IOException e) {
            // The process has ended, and its exit status says how.
        }
    }

    private Run run(Redirect input, String... arguments) {
        return new Run(process(input, List.of(arguments)), arguments[0]);
    }

    private Process process(Redirect input, List<String> arguments) {
        List<String> command = new ArrayList<>(start);
        command.addAll(arguments);
        try {
            return new ProcessBuilder(command).redirectInput(input).start();
        } catch (IOException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "%s cannot be started; install it, and put it on the PATH".formatted(start.getFirst()),
                    e);
        }
    }

    /** A process of kubectl. */
    static final class Run implements AutoCloseable {
        private final Process process;
        private final String verb;
        private final CompletableFuture<String> errors = new CompletableFuture<>();
        private volatile boolean prompted;
        private volatile @Nullable Duration exceeded;

        private interface Reading {
            String read() throws IOException;
        }

        private Run(Process process, String verb) {
            this.process = process;
            this.verb = verb;
            Thread.ofPlatform().daemon().name("kubectl").start(this::readErrors);
        }

        /** Collects errors for the caller, which may expect them, and shows prompts, which end no line. */
        private void readErrors() {
            var said = new ByteArrayOutputStream();
            byte[] part = new byte[ERROR_BYTES_MAX];
            boolean shows = false;
            try (InputStream stream = process.getErrorStream()) {
                for (int length = stream.read(part); length >= 0; length = stream.read(part)) {
                    said.write(part, 0, Math.min(length, ERROR_BYTES_MAX - said.size()));
                    String text = JvmNotices.removeFrom(new String(part, 0, length, UTF_8));
                    if (text.isEmpty()) {
                        continue;
                    }
                    shows = shows || !process.waitFor(PROMPT_DELAY);
                    if (shows) {
                        prompted = true;
                        Notices.prompt(text);
                    }
                }
                errors.complete(JvmNotices.removeFrom(said.toString(UTF_8)).strip());
            } catch (IOException | InterruptedException e) {
                errors.complete(String.valueOf(e.getMessage()));
            }
        }

        private String output() {
            // A login in a browser, or with a prompt on /dev/tty, prints nothing that this class sees.
            return inTime(terminal() == null ? PATIENCE : LOGIN_PATIENCE, () -> {
                var stream = new PushbackInputStream(process.getInputStream());
                if (verb.equals("get")) {
                    refuseQuestion(stream);
                }
                byte[] output = stream.readNBytes(OUTPUT_BYTES_MAX + 1);
                if (output.length > OUTPUT_BYTES_MAX) {
                    throw new CommandException(ExitStatus.IO,
                            "kubectl %s prints more than %s bytes".formatted(verb, OUTPUT_BYTES_MAX));
                }
                if (process.onExit().join().exitValue() != 0) {
                    throw new IOException("exit status " + process.exitValue());
                }
                return new String(output, UTF_8);
            });
        }

        /** For a context without credentials, kubectl asks for a user name on its output, and waits. */
        private static void refuseQuestion(PushbackInputStream output) throws IOException {
            int first = output.read();
            if (Character.isLetter(first)) {
                throw new CommandException(ExitStatus.UNAVAILABLE, Json.NOT_JSON);
            }
            if (first >= 0) {
                output.unread(first);
            }
        }

        /** Writes a line, and returns the next line of the output. */
        String nextLine(String request) {
            return inTime(PATIENCE, () -> {
                process.getOutputStream().write((request + '\n').getBytes(UTF_8));
                process.getOutputStream().flush();
                BufferedReader output = process.inputReader(UTF_8);
                String line = output.readLine();
                if (line == null) {
                    throw new IOException("the connection to the pod has ended");
                }
                return line;
            });
        }

        boolean isAlive() {
            return process.isAlive();
        }

        private String inTime(Duration patience, Reading reading) {
            var done = new CompletableFuture<Boolean>();
            killAfter(patience, done, () -> !prompted);
            killAfter(LOGIN_PATIENCE, done, () -> true);
            try {
                return reading.read();
            } catch (IOException e) {
                throw failure(e);
            } finally {
                done.complete(true);
                prompted = false;
            }
        }

        private void killAfter(Duration limit, CompletableFuture<Boolean> done, BooleanSupplier applies) {
            var _ = done.copy().orTimeout(limit.toSeconds(), TimeUnit.SECONDS).whenComplete((_, error) -> {
                if (error instanceof TimeoutException && applies.getAsBoolean()) {
                    exceeded = limit;
                    kill();
                }
            });
        }

        private CommandException failure(IOException cause) {
            String said = errors.completeOnTimeout("", PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            Duration limit = exceeded;
            if (limit != null) {
                said = "no answer within %s s. %s".formatted(limit.toSeconds(), said).strip();
            }
            boolean denied = said.contains("(Forbidden)") || said.contains("is forbidden")
                    || said.contains("(Unauthorized)");
            return new CommandException(denied ? ExitStatus.DENIED : ExitStatus.UNAVAILABLE,
                    "kubectl %s failed: %s".formatted(verb, said.isEmpty() ? cause.getMessage() : said),
                    cause);
        }

        /** A wrapper of kubectl, or a plugin for the login, would keep the output open. */
        private void kill() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        }

        /** Closes the input first, so that a program in a pod ends too. */
        @Override
        public void close() {
            try {
                process.getOutputStream().close();
                process.waitFor(2, TimeUnit.SECONDS);
            } catch (IOException e) {
                // The process has closed its input, and is killed if it still runs.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            if (process.isAlive()) {
                kill();
            }
        }
    }
}
