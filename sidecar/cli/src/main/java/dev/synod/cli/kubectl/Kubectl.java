package dev.synod.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs kubectl. Its methods throw {@link CommandException} with the message of kubectl if that fails.
 *
 * @param start the program, and the options for all its runs
 */
record Kubectl(List<String> start) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int OUTPUT_BYTES_MAX = 16 << 20;
    private static final int ERROR_BYTES_MAX = 16 << 10;

    /** The same with a further option. */
    Kubectl with(String option) {
        List<String> longer = new ArrayList<>(start);
        longer.add(option);
        return new Kubectl(longer);
    }

    /** The output of a run. */
    String text(String... arguments) {
        try (Run run = run(arguments)) {
            return run.output();
        }
    }

    /** The objects that {@code kubectl get} lists. */
    List<Json> list(String kind, String... options) {
        List<String> arguments = new ArrayList<>(List.of("get", kind, "--output=json"));
        arguments.addAll(List.of(options));
        return Json.parse(text(arguments.toArray(String[]::new))).list("items");
    }

    /** Starts a run. */
    Run run(String... arguments) {
        List<String> command = new ArrayList<>(start);
        command.addAll(List.of(arguments));
        try {
            return new Run(new ProcessBuilder(command).start(), arguments[0]);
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
        private volatile boolean late;

        private interface Reading {
            String read() throws IOException;
        }

        private Run(Process process, String verb) {
            this.process = process;
            this.verb = verb;
            Thread.ofPlatform().daemon().name("kubectl").start(this::readErrors);
        }

        private void readErrors() {
            try (InputStream stream = process.getErrorStream()) {
                errors.complete(new String(stream.readNBytes(ERROR_BYTES_MAX), UTF_8).strip());
                stream.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                errors.complete(String.valueOf(e.getMessage()));
            }
        }

        private String output() {
            return inTime(() -> {
                process.getOutputStream().close();
                byte[] output = process.getInputStream().readNBytes(OUTPUT_BYTES_MAX + 1);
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

        /** Writes an empty line, and returns the next line of the output. */
        String nextLine() {
            return inTime(() -> {
                process.getOutputStream().write('\n');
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

        private String inTime(Reading reading) {
            var done = new CompletableFuture<Boolean>();
            var _ = done.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).whenComplete((_, error) -> {
                if (error instanceof TimeoutException) {
                    late = true;
                    kill();
                }
            });
            try {
                return reading.read();
            } catch (IOException e) {
                throw failure(e);
            } finally {
                done.complete(true);
            }
        }

        private CommandException failure(IOException cause) {
            String said = errors.completeOnTimeout("", PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            if (late) {
                said = "no answer within %s s. %s".formatted(PATIENCE.toSeconds(), said).strip();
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
