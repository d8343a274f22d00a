package dev.synod.node.pod;

import dev.synod.spec.inject.PodFilesVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;

/**
 * What the downward API shows of this pod. Only users who may change the pod can change it, whereas every pod
 * can reach the agent's probe port.
 *
 * @param isCopy whether it lacks a label of its injection, as a pod from {@code kubectl debug} does
 * @param handover the annotation {@code synod.dev/handover}; each new value asks a leader to hand over
 * @param isReady whether it lacks the annotation {@code synod.dev/not-ready}
 * @param hasLeftWorkload whether that annotation says that other pods take over its work
 * @param isLeader whether it has the label {@code synod.dev/leader}
 */
public record PodFiles(boolean isCopy, String handover, boolean isReady, boolean hasLeftWorkload,
        boolean isLeader) {
    /** For a sidecar without these files. */
    static final PodFiles NONE = new PodFiles(false, "", true, false, false);

    static PodFiles read(Path folder) throws IOException {
        Path agentOf = folder.resolve(PodFilesVolume.AGENT_OF_FILE);
        boolean isCopy = Files.readString(folder.resolve("candidate")).isBlank()
                || Files.exists(agentOf) && Files.readString(agentOf).isBlank();
        String mark = optional(folder.resolve(PodFilesVolume.NOT_READY_FILE)).strip();
        return new PodFiles(isCopy, optional(folder.resolve("handover")), mark.isEmpty(),
                mark.equals(PodFilesVolume.LEFT_WORKLOAD),
                !optional(folder.resolve("leader")).isBlank());
    }

    /** The version of the pod's template; empty if no label shows one. */
    static String readVersion(Path folder) throws IOException {
        var version = new StringJoiner("/");
        for (String label : PodFilesVolume.VERSION_LABELS) {
            String value = optional(folder.resolve(label)).strip();
            if (!value.isEmpty()) {
                version.add(value);
            }
        }
        return version.toString();
    }

    /** Pods without a gate, and manifests that people have written, lack some files. */
    private static String optional(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
