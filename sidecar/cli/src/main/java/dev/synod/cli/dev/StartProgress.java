package dev.synod.cli.dev;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The progress of a process that does not respond yet: the processor time that it has used, in steps. */
final class StartProgress {
    /** The progress of a process that has started. A process in an endless loop also stops here. */
    static final long COMPLETE = 120;

    /** More than an idle JVM uses in a minute. */
    private static final Duration STEP = Duration.ofMillis(500);

    private StartProgress() {}

    static long of(@Nullable ProcessHandle process) {
        return process == null ? 0 : steps(process.info().totalCpuDuration().orElseGet(() -> askPs(process)));
    }

    static long steps(Duration used) {
        return Math.min(COMPLETE, used.dividedBy(STEP));
    }

    /** On macOS, Java knows only the processor time of its own process. */
    private static Duration askPs(ProcessHandle process) {
        var ps = new ProcessBuilder("ps", "-o", "time=", "-p", Long.toString(process.pid()));
        ps.environment().put("LC_ALL", "C");
        try (InputStream out = ps.start().getInputStream()) {
            return parse(new String(out.readAllBytes(), StandardCharsets.US_ASCII));
        } catch (IOException | NumberFormatException e) {
            return Duration.ZERO; // the process has ended, or this system does not report it
        }
    }

    /** Reads a time such as {@code 1:02.50} or {@code 00:01:02}. */
    static Duration parse(String time) {
        double seconds = 0;
        for (String part : time.split(":", -1)) {
            seconds = seconds * 60 + Double.parseDouble(part);
        }
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }
}
