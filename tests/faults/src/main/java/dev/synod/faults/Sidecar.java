package dev.synod.faults;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A member or an agent: a process of the distribution that is started again and again. Not thread-safe. */
final class Sidecar {
    private static final int FIRST_PORT = 7400;
    private static final int PORTS = 10;

    /** The ports, in the order of their numbers. */
    enum Port {
        NATIVE, PEERS, ADMIN, PROBES, HTTP, ZOOKEEPER
    }

    private final String name;
    private final int number;
    private final ProcessBuilder builder;
    private @Nullable Process process;

    /** Does not start the process yet. Its log and its other files go to {@code folder}. */
    Sidecar(String name, int number, Distribution distribution, Path folder, List<String> flags)
            throws IOException {
        this.name = name;
        this.number = number;
        List<String> command = new ArrayList<>(
                List.of(distribution.home().resolve("bin/synod").toString(), "--member-name=" + name));
        for (Port port : Port.values()) {
            command.add("--listen-%s=%s:%s".formatted(port.name().toLowerCase(Locale.ROOT),
                    port == Port.PEERS ? "0.0.0.0" : "127.0.0.1", port(port)));
        }
        command.addAll(flags);
        Files.writeString(folder.resolve(name + ".hosts"),
                "127.0.0.1 localhost\n%s %s\n".formatted(dialled(), Certificate.HOST));
        builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(name + ".log").toFile()));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("SYNOD_"));
        builder.environment().put("SYNOD_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + name + ".hosts");
    }

    int port(Port port) {
        return FIRST_PORT + PORTS * number + port.ordinal();
    }

    /** The address for applications and administrators. */
    String address(Port port) {
        return "127.0.0.1:" + port(port);
    }

    /** The address for other sidecars. */
    String peerAddress() {
        return Certificate.HOST + ":" + port(Port.PEERS);
    }

    /**
     * The IP address to which this sidecar resolves the host name of its peers. Each sidecar has another one,
     * so that the packet filter can tell their connections apart.
     */
    String dialled() {
        return "127.0.1." + (number + 1);
    }

    void start() throws IOException {
        process = builder.start();
    }

    /** Whether the process has opened its port for applications. */
    boolean listens() {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port(Port.NATIVE))) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Sends a signal, such as {@code STOP}. */
    void signal(String signal) throws IOException, InterruptedException {
        Programs.run("", "sh", "-c", "kill -s %s %s".formatted(signal, running().pid()));
    }

    /** Sends SIGTERM, and does not wait. */
    void terminate() {
        running().destroy();
    }

    /** Kills the process if it has not ended after SIGTERM, or without one. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    /** Returns the process, and throws if it has ended although no fault has ended it. */
    Process running() {
        if (process == null || !process.isAlive()) {
            throw new IllegalStateException("%s has ended by itself with status %s; see %s.log"
                    .formatted(name, process == null ? "unknown" : process.exitValue(), name));
        }
        return process;
    }

    @Override
    public String toString() {
        return name;
    }
}
