package dev.synod.cli.quickstart;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Measures the resident memory of a process. */
final class ResidentMemory {
    private ResidentMemory() {}

    /** The resident memory of a process in KiB; 0 if it is unknown. */
    static long kibOf(long pid) {
        Path status = Path.of("/proc", Long.toString(pid), "status");
        try {
            if (Files.exists(status)) {
                for (String line : Files.readAllLines(status)) {
                    if (line.startsWith("VmRSS:")) {
                        return Long.parseLong(line.replaceAll("[^0-9]", ""));
                    }
                }
                return 0;
            }
            Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", Long.toString(pid)).start();
            String text = new String(ps.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return ps.waitFor(5, TimeUnit.SECONDS) && !text.isEmpty() ? Long.parseLong(text) : 0;
        } catch (IOException | NumberFormatException e) {
            return 0; // the process has ended, or this system does not report it
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }
}
