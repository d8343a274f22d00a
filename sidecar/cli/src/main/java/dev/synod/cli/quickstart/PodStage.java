package dev.synod.cli.quickstart;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the quickstart with members that are pods of a Kubernetes cluster, which it controls with kubectl.
 * Applications connect through agents in separate pods, whose loopback ports are forwarded to this machine.
 */
final class PodStage implements Stage {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final List<String> kubectl;
    private final String cluster;
    private final List<String> endpoints;
    private final Duration startup;
    private String killed = "";

    /**
     * For a cluster that already works.
     *
     * @param kubectl the program
     * @param namespace the namespace of the cluster
     * @param cluster the name of the CoordinationCluster
     * @param endpoints forwarded from agents
     * @param startup time from the creation of the cluster until it was ready
     */
    PodStage(String kubectl, String namespace, String cluster, List<String> endpoints, Duration startup) {
        this.kubectl = List.of(kubectl, "--namespace", namespace);
        this.cluster = cluster;
        this.endpoints = List.copyOf(endpoints);
        this.startup = startup;
    }

    /** Runs kubectl, which must succeed, and returns its output. */
    private String kubectl(String... arguments) {
        List<String> command = new ArrayList<>(kubectl);
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() != 0) {
                throw new CommandException(ExitStatus.UNAVAILABLE, String.join(" ", command) + ": " + text);
            }
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(ExitStatus.UNAVAILABLE, "interrupted", e);
        }
    }

    private String field(String object, String path) {
        return kubectl("get", object, "--ignore-not-found", "-o", "jsonpath={" + path + "}");
    }

    @Override
    public String title() {
        return "Three members start, each in a pod with its own volume";
    }

    @Override
    public Duration start(Figures figures, Report report) {
        String each = "range .status.members[*]}{.name}{\"  member \"}{.id}{\"  \"}{.health}{\"\\n\"}{end";
        for (String line : field("coordinationcluster/" + cluster, each).lines().toList()) {
            report.say("%s", line);
        }
        return startup;
    }

    @Override
    public List<String> endpoints() {
        return endpoints;
    }

    @Override
    public @Nullable String leader() {
        String leader = field("coordinationcluster/" + cluster, ".status.leader");
        return leader.isEmpty() ? null : leader;
    }

    @Override
    public String weapon(String pod) {
        return "its pod is deleted with a grace period of one second";
    }

    /** A forced deletion could start the next pod on the volume while this one still runs. */
    @Override
    public void kill(String pod) {
        killed = field("pod/" + pod, ".metadata.uid");
        kubectl("delete", "pod", pod, "--grace-period=1", "--wait=false");
    }

    @Override
    public void bringBack(String pod) throws InterruptedException {
        String ready = ".status.conditions[?(@.type==\"Ready\")].status";
        String health = ".status.members[?(@.name==\"" + pod + "\")].health";
        await(pod + " to restart and catch up", PATIENCE,
                () -> !field("pod/" + pod, ".metadata.uid").equals(killed)
                        && field("pod/" + pod, ready).equals("True")
                        && field("coordinationcluster/" + cluster, health).equals("Healthy"));
    }

    @Override
    public List<Figures.Footprint> footprints() {
        return List.of();
    }

    /** Only the operator may use the administration port. */
    @Override
    public boolean comparesStates() {
        return false;
    }

    @Override
    public List<Digest> digests() {
        return List.of();
    }

    @Override
    public String whereLogsAre() {
        return String.join(" ", kubectl) + " logs -l synod.dev/cluster=" + cluster + " -c synod";
    }
}
