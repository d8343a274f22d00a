package dev.synod.e2e.kubernetes;

import dev.synod.e2e.judge.History;
import dev.synod.e2e.workload.Workload;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reads the logs of the containers with the workload. A log is deleted with its pod, so it is read while the
 * pod exists. The history ignores duplicate lines.
 */
final class PodLogs implements AutoCloseable {
    private static final long AGAIN_MILLIS = 200;

    private final KubernetesClient client;
    private final PodAccess access;
    private final String container;
    private final History history;
    private final Set<String> followed = ConcurrentHashMap.newKeySet();
    private final Map<String, String> ready = new ConcurrentHashMap<>();
    private final Set<String> heard = ConcurrentHashMap.newKeySet();
    private final Set<String> excused = ConcurrentHashMap.newKeySet();
    /** Pods whose only run of the workload was stopped before its first line. */
    private final Set<String> neverBegun = ConcurrentHashMap.newKeySet();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    PodLogs(KubernetesClient client, PodAccess access, String container, History history) {
        this.client = client;
        this.access = access;
        this.container = container;
        this.history = history;
    }

    /**
     * Follows the log of a pod until the pod is deleted, if it has the container. Further calls have no
     * effect.
     */
    void follow(Pod pod) {
        String uid = pod.getMetadata().getUid();
        String name = pod.getMetadata().getName();
        if (pod.getSpec().getContainers().stream().noneMatch(each -> each.getName().equals(container))) {
            return;
        }
        if (PodView.isReady(pod)) {
            ready.put(uid, name);
        }
        if (PodView.status(pod, container).filter(status -> status.getRestartCount() == 0)
                .map(ContainerStatus::getState).map(ContainerState::getTerminated)
                .filter(end -> end.getExitCode() == Workload.NEVER_BEGUN).isPresent()) {
            neverBegun.add(uid);
        }
        if (followed.add(uid)) {
            Thread.ofPlatform().daemon().name("log-of-" + name).start(() -> followOrTell(pod));
        }
    }

    /** Announces that the scenario deletes this pod without a grace period, so that lines may be lost. */
    void excuse(String uid) {
        excused.add(uid);
    }

    /** Reports ready pods without any line of a run, and readers that failed. */
    List<String> missing() {
        List<String> missing = new ArrayList<>(faults);
        ready.forEach((uid, name) -> {
            if (!heard.contains(uid) && !excused.contains(uid) && !neverBegun.contains(uid)) {
                missing.add(
                        "no line of the workload was collected from " + name + " (" + uid
                                + "), although it was ready");
            }
        });
        return missing;
    }

    /** The number of pods without a single collected line that may have run the workload. */
    int unheard() {
        return (int) followed.stream().filter(uid -> !heard.contains(uid) && !neverBegun.contains(uid))
                .count();
    }

    /**
     * Follows a log and reports exceptions, because otherwise a part of the history could be missing
     * unnoticed.
     */
    private void followOrTell(Pod pod) {
        String name = pod.getMetadata().getName();
        try {
            follow(pod.getMetadata().getNamespace(), name, pod.getMetadata().getUid());
        } catch (RuntimeException | Error fault) {
            faults.add("reading the log of " + name + " failed: " + fault);
            throw fault;
        }
    }

    private void add(String uid, String line) {
        if (history.add(line)) {
            heard.add(uid);
        }
    }

    private void follow(String namespace, String name, String uid) {
        String before = "";
        while (!closed) {
            try {
                Pod pod = client.pods().inNamespace(namespace).withName(name).get();
                if (pod == null || !pod.getMetadata().getUid().equals(uid)) {
                    return;
                }
                String now = begun(pod);
                if (!before.isEmpty() && !now.equals(before)) {
                    access.logBefore(pod, container).lines().forEach(line -> add(uid, line));
                }
                if (!now.isEmpty()) {
                    read(pod, uid);
                    before = now;
                }
            } catch (KubernetesClientException | IOException passing) {
                // The API server or the pod does not answer; the next try shows which.
            }
            pause();
        }
    }

    private void read(Pod pod, String uid) throws IOException {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(access.log(pod, container), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null && !closed; line = lines.readLine()) {
                add(uid, line);
            }
        }
    }

    /** The id of the container start that has a log; empty before the first start. */
    private String begun(Pod pod) {
        return PodView.status(pod, container)
                .filter(status -> status.getState() != null && (status.getState().getRunning() != null
                        || status.getState().getTerminated() != null))
                .map(ContainerStatus::getContainerID).orElse("");
    }

    private static void pause() {
        try {
            Thread.sleep(AGAIN_MILLIS);
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
