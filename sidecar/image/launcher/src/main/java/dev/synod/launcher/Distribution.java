package dev.synod.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A folder distribution of {@code sidecar/image/build}.
 *
 * @param home the folder that holds {@code bin}, {@code lib} and {@code runtime}
 */
public record Distribution(Path home) {
    /** How to start the JVM of a program. */
    public sealed interface Start {
        /** As shipped. */
        record Shipped() implements Start {}

        /** As shipped, with the size of the state and the heap for it. */
        record Sized(int stateMib) implements Start {}

        /** Without an AOT cache. */
        record Uncached() implements Start {}

        /** Writes an AOT cache at its end. The path must not contain spaces. */
        record Training(Path cache) implements Start {}
    }

    /** Finds the distribution in a folder. */
    public static Distribution in(String folder) {
        Path home = Path.of(folder).toAbsolutePath().normalize();
        if (!Files.isExecutable(home.resolve("bin/synod"))) {
            throw new IllegalArgumentException("""
                    '%s' is not a distribution, because it has no bin/synod; build one with \
                    sidecar/image/build"""
                    .formatted(home));
        }
        return new Distribution(home);
    }

    /**
     * Writes a distribution that has only the sidecar, and starts it through another program.
     *
     * @param prefix the words before the command of the sidecar, such as {@code nice -n 5}
     */
    public Distribution startedBy(List<String> prefix, Path folder) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(home.resolve("bin/synod").toString());
        Path file = Files.createDirectories(folder.resolve("bin")).resolve("synod");
        Files.writeString(file, "#!/bin/sh\nexec '" + String.join("' '", command) + "' \"$@\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return in(folder.toString());
    }

    /** The sidecar. */
    ProcessBuilder sidecar(Start start, List<String> arguments) {
        return program("synod", start, arguments);
    }

    /** synodctl. */
    public ProcessBuilder synodctl(Start start, List<String> arguments) {
        return program("synodctl", start, arguments);
    }

    private ProcessBuilder program(String name, Start start, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(home.resolve("bin").resolve(name).toString());
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(variable -> variable.startsWith("SYNOD_"));
        switch (start) {
            case Start.Shipped() -> {}
            case Start.Sized(int stateMib) -> environment.put("SYNOD_STATE_SIZE", stateMib + "MiB");
            case Start.Uncached() -> environment.put("SYNOD_AOT_CACHE", "none");
            case Start.Training(Path cache) -> {
                environment.put("SYNOD_AOT_CACHE", "none");
                // With low thresholds for the compiler, profiles of methods gain less than a tenth.
                environment.put("SYNOD_JAVA_OPTIONS",
                        "-XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining -XX:AOTCacheOutput=" + cache);
            }
        }
        return builder;
    }
}
