package dev.synod.e2e.kubernetes;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The operator as a process on this machine, limited to one namespace and to the permissions of an installed
 * operator. It starts fast, and can be killed at an exact moment.
 */
public final class LocalOperator implements AutoCloseable {
    private static final String MAIN = "dev.synod.operator.Main";
    private static final List<String> OPTIONS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-Xmx160m", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");
    private static final String LISTENS = "probes and metrics are served on ";

    private final Path kubeconfig;
    private final String namespace;
    private final String sidecarImage;
    private final Path log;
    private volatile @Nullable Process process;
    private boolean over;
    private int linesTold;

    LocalOperator(Path kubeconfig, String namespace, String sidecarImage, Path log) {
        this.kubeconfig = kubeconfig;
        this.namespace = namespace;
        this.sidecarImage = sidecarImage;
        this.log = log;
        // Stops the operator even if the run is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(this::endForGood, "operator-end"));
    }

    /**
     * Stops the operator permanently, because other threads continue during shutdown and could start it
     * again.
     */
    private synchronized void endForGood() {
        over = true;
        kill();
    }

    /** Starts the operator if it does not run. */
    public synchronized void start() {
        Process before = process;
        if (over || before != null && before.isAlive()) {
            return;
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("KUBECONFIG", kubeconfig.toString());
        builder.environment().put("SYNOD_OPERATOR_NAMESPACE", namespace);
        builder.environment().put("SYNOD_OPERATOR_WATCH_NAMESPACES", namespace);
        builder.environment().put("SYNOD_OPERATOR_POD", "local");
        builder.environment().put("SYNOD_OPERATOR_SIDECAR_IMAGE", sidecarImage);
        builder.environment().put("SYNOD_OPERATOR_LISTEN", "127.0.0.1:0");
        File output = log.toFile();
        try {
            process =
                    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(output))
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the operator with SIGKILL. */
    public void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            await(running);
        }
    }

    /** Its metrics. */
    public Metrics metrics() throws IOException {
        String said = lines().stream().filter(line -> line.contains(LISTENS)).toList().getLast();
        String port = said.substring(said.lastIndexOf(':') + 1).replaceAll("[^0-9]", "");
        return Metrics.at(Integer.parseInt(port));
    }

    /** Fails if the operator has ended by itself. */
    void requireAlive() {
        Process running = process;
        if (running != null && !running.isAlive() && running.exitValue() != 137) {
            throw new AssertionError("the operator exited by itself with status " + running.exitValue()
                    + "; its log is " + log + ": " + tail(30));
        }
    }

    /**
     * Whether a line in the log of an operator reports a fault: an error, or a warning of the API server.
     */
    static boolean isFault(String line) {
        // After a restart, an API server refuses watches until its caches are filled. The client tries again.
        boolean isRefusedWatch = line.contains(" logger=AbstractWatchManager ") && line.contains("code=429");
        return (line.contains(" level=error ") && !isRefusedWatch) || line.contains("Exception in thread")
                || line.contains("the API server warns about");
    }

    /** The faults in its log since the last call. */
    List<String> faults() {
        List<String> all = lines();
        List<String> fresh = all.subList(linesTold, all.size());
        linesTold = all.size();
        return fresh.stream().filter(LocalOperator::isFault).toList();
    }

    /** The end of its log. */
    public String tail(int count) {
        List<String> lines = lines();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - count), lines.size()));
    }

    private List<String> lines() {
        try {
            return Files.exists(log) ? Files.readAllLines(log) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(Process process) {
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                throw new AssertionError("the operator did not end: " + process);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        Process running = process;
        if (running != null) {
            running.destroy();
            await(running);
        }
    }
}
