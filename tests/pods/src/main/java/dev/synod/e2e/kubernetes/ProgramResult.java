package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * A finished run of a program.
 *
 * @param status the exit status
 * @param out its standard output
 * @param err its standard error
 */
public record ProgramResult(int status, String out, String err) {
    private static final int MINUTES_MAX = 6;

    /** Runs a program, with its output in temporary files in a folder. */
    static ProgramResult of(ProcessBuilder builder, Path folder) {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        try {
            Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new AssertionError(
                        builder.command() + " did not end in " + MINUTES_MAX + " minutes");
            }
            return new ProgramResult(process.exitValue(), Files.readString(out), Files.readString(err));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", ended);
        }
    }

    /** The warnings of the API server and of the program. */
    public List<String> warnings() {
        return err.lines().filter(line -> line.toLowerCase(Locale.ROOT).contains("warning"))
                // This warning is about the file of the administrator, and not about the chart.
                .filter(line -> !line.contains("Kubernetes configuration file")).toList();
    }
}
