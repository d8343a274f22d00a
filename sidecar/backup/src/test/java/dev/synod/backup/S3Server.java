package dev.synod.backup;

import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** A real S3 server on loopback, which keeps each object as a file. */
final class S3Server implements AutoCloseable {
    static final String BUCKET = "backups";
    static final String KEY_ID = "synod";
    static final String SECRET = "only-for-this-test";
    static final Map<String, String> CREDENTIALS =
            Map.of("AWS_ACCESS_KEY_ID", KEY_ID, "AWS_SECRET_ACCESS_KEY", SECRET);

    final Path bucket;
    final String endpoint;
    private final Process process;

    /** Skips the test if rclone is not installed. */
    S3Server(Path folder, String... options) throws IOException {
        assumeThat(program()).as("rclone, which tests/pods/cluster build rclone installs").isExecutable();
        bucket = Files.createDirectories(folder.resolve("s3").resolve(BUCKET));
        Path log = folder.resolve("rclone.log");
        List<String> command = new ArrayList<>(List.of(program().toString(), "serve", "s3",
                folder.resolve("s3").toString(), "--addr=127.0.0.1:0", "--auth-key=" + KEY_ID + "," + SECRET,
                "--config=", "--cache-dir=" + folder.resolve("cache"),
                "--dir-cache-time=100ms")); // with 0s, rclone keeps a processor busy
        command.addAll(List.of(options));
        process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            endpoint = await().atMost(Duration.ofMinutes(1))
                    .until(() -> Pattern.compile("https?://127\\.0\\.0\\.1:\\d+(?=/)")
                            .matcher(Files.readString(log)).results().findFirst(), Optional::isPresent)
                    .orElseThrow().group();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static Path program() {
        Map<String, String> variables = System.getenv();
        String cache = variables.getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        return Path.of(Objects.requireNonNullElse(variables.get("SYNOD_RCLONE"),
                variables.getOrDefault("SYNOD_E2E_CACHE", cache + "/synod-e2e") + "/bin/rclone"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
