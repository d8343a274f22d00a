package dev.synod.spec.inject;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The volume in which an agent sees labels and annotations of its pod. */
public final class PodFilesVolume {
    public static final String NAME = "synod-pod";
    /** The operator gives this annotation to a pod that is not ready. */
    public static final String NOT_READY = "synod.dev/not-ready";
    public static final String NOT_READY_FILE = "not-ready";
    /** The value of {@link #NOT_READY} in a pod that has left its workload, and must hand its work over. */
    public static final String LEFT_WORKLOAD = "left-workload";
    /** With a gate, the file that shows the label {@link AgentPod#AGENT_OF}. */
    public static final String AGENT_OF_FILE = "agent-of";
    /**
     * The labels by which Deployments, StatefulSets, DaemonSets and Argo Rollouts tell the versions of their
     * pods apart. Each is shown in a file of the same name.
     */
    public static final List<String> VERSION_LABELS =
            List.of("pod-template-hash", "controller-revision-hash", "rollouts-pod-template-hash");

    private static final String VARIABLE = "SYNOD_POD_FILES";
    private static final String FOLDER = "/etc/synod/pod";
    /** This file shows a label of the injection. A copy of the pod has no labels, so its file is empty. */
    private static final String ORIGINAL = "candidate";

    private PodFilesVolume() {}

    /** Adds or replaces the volume, its mount and its variable. */
    static void write(Map<String, Object> spec, Map<String, Object> agent, boolean hasGate) {
        Object present = Fields.named(Fields.list(spec, "volumes"), NAME);
        if (present != null && !hasGate && Fields.named(Fields.list(agent, "env"), VARIABLE) == null) {
            return; // the pod has a volume of its own with this name
        }
        List<Object> files = new ArrayList<>();
        files.add(file(ORIGINAL, "labels", hasGate ? LeaderInjection.CANDIDATE : AgentPod.AGENT_OF));
        if (hasGate) {
            files.add(file(AGENT_OF_FILE, "labels", AgentPod.AGENT_OF));
            files.add(file("leader", "labels", LeaderInjection.LEADER));
            files.add(file("handover", "annotations", LeaderInjection.HANDOVER));
        }
        files.add(file(NOT_READY_FILE, "annotations", NOT_READY));
        VERSION_LABELS.forEach(label -> files.add(file(label, "labels", label)));
        Fields.put(Fields.createdList(agent, "env"), Fields.of("name", VARIABLE, "value", FOLDER));
        Fields.put(Fields.createdList(agent, "volumeMounts"),
                Fields.of("name", NAME, "mountPath", FOLDER, "readOnly", true));
        Fields.put(Fields.createdList(spec, "volumes"),
                Fields.of("name", NAME, "downwardAPI", Fields.of("items", files)));
    }

    private static Map<String, Object> file(String path, String kind, String name) {
        return Fields.of("path", path,
                "fieldRef", Fields.of("fieldPath", "metadata.%s['%s']".formatted(kind, name)));
    }
}
