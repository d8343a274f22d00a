package dev.synod.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** The disk of one process, whose syncs {@code tests/harness/slowdisk} delays. Not thread-safe. */
public final class SlowDisk {
    /** A delay that ends only when another one is set. */
    public static final Duration STALLED = Duration.ofDays(2);

    private final Path program;
    private final Path file;

    /**
     * Creates a disk without a delay.
     *
     * @param program the built {@code tests/harness/slowdisk}
     * @param folder a folder for this disk alone
     */
    public SlowDisk(Path program, Path folder) throws IOException {
        this.program = program;
        file = Files.createDirectories(folder).resolve("sync-millis").toAbsolutePath();
        delay(Duration.ZERO);
    }

    /** The words before the command of the process. */
    public List<String> prefix() {
        return List.of(program.toString(), file.toString());
    }

    /** Makes each sync take this much longer from now on, also one that has already begun. */
    public void delay(Duration delay) throws IOException {
        Path next = Files.writeString(file.resolveSibling("next-sync-millis"), "" + delay.toMillis());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
