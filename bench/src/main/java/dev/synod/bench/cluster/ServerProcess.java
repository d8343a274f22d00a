package dev.synod.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of a member, which can be started several times with the same command. */
final class ServerProcess {
    private final Path folder;
    private final List<String> command;
    private @Nullable Process process;

    /**
     * Does not start the process yet.
     *
     * @param folder the working folder, which also contains the log
     * @param prefix the words before the command
     */
    ServerProcess(Path folder, List<String> prefix, List<String> command) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.command = OwnUser.command(Stream.concat(prefix.stream(), command.stream()).toList());
    }

    void start() throws IOException {
        process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                .start();
    }

    ProcessHandle handle() {
        if (process == null) {
            throw new IllegalStateException(folder + ": no process was started");
        }
        return process.toHandle();
    }

    void end() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
