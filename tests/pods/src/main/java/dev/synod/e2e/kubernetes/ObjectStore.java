package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.node.testing.PortBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A real S3 server on the address of the node, which outlives namespaces. Each object is a file. */
public final class ObjectStore implements AutoCloseable {
    private static final String PROGRAM = System.getProperty("synod.e2e.rclone", "");

    private final String secret = UUID.randomUUID().toString();
    private final Path folder;
    private final InetAddress address;
    private final PortBlock block = PortBlock.reserve();
    private final int port = block.ports().getFirst();
    private volatile @Nullable Process process;

    /** Starts the server with the bucket {@code backups}. Skips the scenario if pods could not reach it. */
    public ObjectStore(Stage stage) throws IOException {
        assumeThat(PROGRAM).as("rclone, which tests/pods/cluster build rclone installs").isNotEmpty();
        address = InetAddress.getByName(stage.client().nodes().withoutLabel(AddedNodes.LABEL).list()
                .getItems().getFirst().getStatus().getAddresses().stream()
                .filter(it -> it.getType().equals("InternalIP")).findAny().orElseThrow().getAddress());
        assumeThat(NetworkInterface.getByInetAddress(address)).as("a node on this machine").isNotNull();
        folder = Files.createTempDirectory(stage.traces(), "s3-");
        Files.createDirectories(object(""));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "s3-end"));
        start();
    }

    /** Starts the server again, at the same address. */
    public void start() throws IOException {
        process = new ProcessBuilder(PROGRAM, "serve", "s3", folder.resolve("data").toString(),
                "--addr=" + address.getHostAddress() + ":" + port, "--auth-key=synod," + secret, "--config=",
                "--dir-cache-time=100ms", // with 0s, rclone keeps a processor busy
                "--cache-dir=" + folder.resolve("cache")).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile())).start();
        Waiting.until("the S3 server", Duration.ofMinutes(1), () -> {
            new Socket(address, port).close();
            return true;
        }, () -> "see " + folder.resolve("log"));
    }

    /** The URL for pods. */
    public String endpoint() {
        return "http://" + address.getHostAddress() + ":" + port;
    }

    /** The content of the Secret with the credentials. */
    public Map<String, String> credentials() {
        return Map.of("AWS_ACCESS_KEY_ID", "synod", "AWS_SECRET_ACCESS_KEY", secret);
    }

    /** The file of an object in the bucket. */
    public Path object(String name) {
        return folder.resolve("data/backups").resolve(name);
    }

    /** Stops the server, and keeps the objects. */
    @Override
    public void close() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }
}
