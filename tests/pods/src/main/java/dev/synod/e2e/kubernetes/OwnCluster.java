package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The Kubernetes cluster that tests/pods/cluster started only for this run. Its components may be stopped.
 */
public final class OwnCluster {
    private static final Path CLUSTER =
            Path.of(System.getProperty("synod.e2e.tree", "."), "tests/pods/cluster");

    private OwnCluster() {}

    /** Stops a component until {@link #up}. */
    public static void stop(String component) {
        command("stop", component);
    }

    /** Starts all components that do not run. */
    public static void up() {
        command("up");
    }

    static void command(String... arguments) {
        List<String> line = new ArrayList<>(List.of(CLUSTER.toString()));
        line.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(line).inheritIO();
        builder.environment().remove("KUBECONFIG");
        try {
            Process process = builder.start();
            if (!process.waitFor(5, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new AssertionError(line + " failed: " + process);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", ended);
        }
    }
}
