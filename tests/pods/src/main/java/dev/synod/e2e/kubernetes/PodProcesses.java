package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The processes of the pods of this run, if the node is this machine. */
public final class PodProcesses {
    private final KubernetesClient client;
    private final String namespace;
    private final PodAccess access;

    PodProcesses(KubernetesClient client, String namespace, PodAccess access) {
        this.client = client;
        this.namespace = namespace;
        this.access = access;
    }

    /**
     * Kills the process of a container with SIGKILL.
     *
     * @return false if that process does not run on this machine
     */
    public boolean kill(String pod, String container) {
        return process(pod, container).map(ProcessHandle::destroyForcibly).orElse(false);
    }

    /** Prepares killing the process of a container later, when the API server may be down. */
    public Runnable killer(String pod, String container) {
        ProcessHandle process = process(pod, container).orElseThrow();
        return process::destroyForcibly;
    }

    private Optional<ProcessHandle> process(String pod, String container) {
        return access.process(client.pods().inNamespace(namespace).withName(pod).require(), container);
    }

    /**
     * Runs a command in the network of a pod.
     *
     * @return false if its process does not run on this machine
     */
    public boolean inNetworkOf(String pod, String... command) {
        return outputInNetworkOf(pod, ClusterUnderTest.SIDECAR, List.of(command)).isPresent();
    }

    /** The same for any container, and a command that prints at most a few lines. */
    Optional<String> outputInNetworkOf(String pod, String container, List<String> command) {
        Optional<ProcessHandle> inside = process(pod, container);
        if (inside.isEmpty()) {
            return Optional.empty();
        }
        try {
            List<String> line = new ArrayList<>(
                    List.of("nsenter", "-t", Long.toString(inside.get().pid()), "-n"));
            line.addAll(command);
            Process process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            if (!process.waitFor(10, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new AssertionError(line + " failed: " + process);
            }
            return Optional.of(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", ended);
        }
    }
}
