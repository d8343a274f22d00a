package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Manifests of the workload: in the pods of members, and in separate pods with an agent. */
public final class Workloads {
    /** The image of the workload. */
    static final String IMAGE = "synod.e2e/workload:1";
    /** The same image with another tag, for updates. */
    public static final String IMAGE_AGAIN = "synod.e2e/workload:again";

    /** The lock that one pod of {@link #keepers} holds as long as it can. */
    public static final String KEPT = "kept/0";

    /** The load decides how many clusters the processor can run side by side. */
    private static final int RATE = Scenario.FULL ? 5 : 2;

    private static final String KEEP = "SYNOD_WORKLOAD_KEEP";
    private static final String ONE_UNAVAILABLE = "{rollingUpdate: {maxUnavailable: 1}}";

    private Workloads() {}

    private static String pod(String variable, Object value) {
        return """
                terminationGracePeriodSeconds: 25
                securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
                containers:
                  - name: app
                    image: synod.e2e/workload:1
                    imagePullPolicy: IfNotPresent
                    env:
                      - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                      - {name: SYNOD_WORKLOAD_RATE, value: "%d"}
                      - {name: %s, value: "%s"}
                    resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 192Mi}}
                    securityContext:
                      allowPrivilegeEscalation: false
                      readOnlyRootFilesystem: true
                      capabilities: {drop: [ALL]}
                """.formatted(RATE, variable, value);
    }

    /** The part of the spec of a cluster. The workload runs until its pod is deleted. */
    static String template() {
        return "template:\n  spec:\n" + pod(KEEP, false).indent(4);
    }

    /** A Job with this number of pods, which work for this number of seconds. */
    public static String job(int pods, int seconds) {
        return """
                apiVersion: batch/v1
                kind: Job
                metadata:
                  name: workload
                spec:
                  completions: %d
                  parallelism: %d
                  backoffLimit: 0
                  template:
                    metadata:
                      labels: {app: workload}
                    spec:
                      restartPolicy: Never
                """.formatted(pods, pods) + pod("SYNOD_WORKLOAD_SECONDS", seconds).indent(6);
    }

    /**
     * A Deployment with one pod, which gets its agent from the label with this binding. It uses the Synod
     * namespace {@code default}, so a team needs a rule for it.
     */
    public static String labelled(String name, String binding) {
        return deployment(name, 1, ONE_UNAVAILABLE, ", synod.dev/inject: " + binding,
                pod("SYNOD_NAMESPACE", "default"));
    }

    /**
     * A Deployment whose pods also compete for {@link #KEPT}, each on another node.
     *
     * @param binding the binding for the label that adds an agent; empty for no label
     * @param more more fields of the pods, as YAML
     */
    public static String keepers(int pods, String binding, String more) {
        return deployment("keeper", pods, ONE_UNAVAILABLE,
                binding.isEmpty() ? "" : ", synod.dev/inject: " + binding, pod(KEEP, true) + more + """
                        affinity:
                          podAntiAffinity:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              - topologyKey: kubernetes.io/hostname
                                labelSelector: {matchLabels: {app: workload}}
                        """);
    }

    /**
     * A Deployment with the default strategy, whose pods only share the shards of a group.
     *
     * @param more more fields of the pods, as YAML
     */
    public static String group(String name, int pods, int shards, String binding, String more) {
        return deployment(name, pods, "{}", ", synod.dev/inject: " + binding,
                pod("SYNOD_WORKLOAD_SHARDS", shards) + more);
    }

    private static String deployment(String name, int pods, String strategy, String labels, String pod) {
        return """
                apiVersion: apps/v1
                kind: Deployment
                metadata:
                  name: %s
                spec:
                  replicas: %d
                  strategy: %s
                  selector:
                    matchLabels: {app: workload}
                  template:
                    metadata:
                      labels: {app: workload%s}
                    spec:
                """.formatted(name, pods, strategy, labels) + pod.indent(6);
    }

    /** Adds an agent to the pods in a manifest with synodctl inject. */
    public static String besideAgent(String manifest, String cluster) {
        return besideAgent(manifest, cluster, Stage.sidecarImage());
    }

    /** The same with the agent of this image. */
    public static String besideAgent(String manifest, String cluster, String image) {
        try {
            Process inject = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                    System.getProperty("java.class.path"), dev.synod.cli.Main.class.getName(), "inject", "-f",
                    "-", "--cluster", cluster, "--image", image)
                    .redirectError(ProcessBuilder.Redirect.INHERIT).start();
            try (var input = inject.getOutputStream()) {
                input.write(manifest.getBytes(StandardCharsets.UTF_8));
            }
            String result = new String(inject.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (inject.waitFor() != 0) {
                throw new AssertionError("synodctl inject exited with status " + inject.exitValue());
            }
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", ended);
        }
    }
}
