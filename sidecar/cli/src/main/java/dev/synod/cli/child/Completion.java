package dev.synod.cli.child;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a command that exits with 0 has done all its work. After a signal, the status does not
 * show that, so the command must create a file.
 *
 * <p>A terminal or a supervisor may signal the command directly, together with this process. An idle shell
 * beside the command gets such a signal too, and its exit status reports it.
 */
public final class Completion implements AutoCloseable {
    /** The variable with the name of the file. */
    public static final String VARIABLE = "SYNOD_FINISHED_FILE";
    private static final String SHELL = "/bin/sh";

    private final Path file = writableFolder().resolve("synod-finished-" + UUID.randomUUID());
    private final @Nullable Process probe;

    /** Call it before the command starts. */
    public Completion() {
        probe = !Files.isExecutable(Path.of(SHELL))
                ? null
                : UserCommand.start(new ProcessBuilder(SHELL, "-c", "read -r line; exit 0", "synod-probe")
                        .redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD));
    }

    /** A container with a read-only root can still write to /dev/shm. */
    private static Path writableFolder() {
        String usual = System.getProperty("java.io.tmpdir");
        return Path.of(Stream.of(System.getenv().getOrDefault("TMPDIR", ""), usual, "/dev/shm")
                .filter(folder -> !folder.isEmpty() && Files.isWritable(Path.of(folder))).findFirst()
                .orElse(usual)).toAbsolutePath();
    }

    /** The file that the command creates when its work is complete. */
    public Path file() {
        return file;
    }

    /** Whether the command has created its file. */
    public boolean isDeclared() {
        return Files.exists(file);
    }

    /** Whether another program has signalled all processes. Call it after the command has ended. */
    public boolean wasSignalledByOthers() {
        if (probe == null) {
            return false;
        }
        try {
            probe.getOutputStream().close();
            return probe.waitFor() != 0;
        } catch (IOException e) {
            return true; // the shell has ended before its input
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true; // this process was asked to end
        }
    }

    @Override
    public void close() {
        if (probe != null) {
            probe.destroyForcibly();
        }
        var _ = file.toFile().delete(); // it need not exist, and its name is not used again
    }
}
