package dev.synod.operator.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.crd.Pods;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The labels and annotations of {@code spec.pods}. They are not part of the hash of a pod, and running pods
 * are patched when they change. Each pod records which ones it got, so that removed ones are found, and a
 * value that an admission webhook has rewritten stays until the spec changes it.
 */
public final class PodMetadata {
    /** Annotation of pods: their labels and annotations from {@code spec.pods}, as JSON. */
    static final String ANNOTATION = "synod.dev/pod-metadata";

    private static final String LABELS = "labels";
    private static final String ANNOTATIONS = "annotations";
    private static final ObjectMapper JSON = new ObjectMapper();

    private PodMetadata() {}

    /** Adds them to the metadata of a template. */
    static void add(Pods pods, ObjectMeta template) {
        template.getLabels().putAll(new TreeMap<>(pods.labels()));
        template.getAnnotations().putAll(new TreeMap<>(pods.annotations()));
        record(pods).ifPresent(text -> template.getAnnotations().put(ANNOTATION, text));
    }

    /** The JSON merge patch for the metadata of a running pod; empty if the pod needs none. */
    public static Optional<ObjectNode> patch(DesiredObjects desired, PodSet set, Pod pod) {
        Pods pods = desired.spec().pods();
        String recorded = pod.getMetadata().getAnnotations().get(ANNOTATION);
        String wanted = record(pods).orElse("");
        if (wanted.equals(recorded == null ? "" : recorded)) {
            return Optional.empty();
        }
        JsonNode old = recorded == null ? MissingNode.getInstance() : parsed(recorded);
        ObjectMeta template = MemberPod.of(desired, set).getMetadata();
        ObjectNode patch = JSON.createObjectNode();
        patch.set(LABELS, changes(old.path(LABELS), pods.labels(), template.getLabels()));
        patch.set(ANNOTATIONS, changes(old.path(ANNOTATIONS), pods.annotations(), template.getAnnotations())
                .put(ANNOTATION, wanted.isEmpty() ? null : wanted));
        return Optional.of(patch);
    }

    /** A removed entry gets the value of the template again. Without one it gets null, which deletes it. */
    private static ObjectNode changes(JsonNode old, Map<String, String> wanted,
            Map<String, String> template) {
        ObjectNode changes = JSON.createObjectNode();
        old.propertyStream().map(Map.Entry::getKey).filter(key -> !wanted.containsKey(key))
                .forEach(key -> changes.put(key, template.get(key)));
        wanted.forEach((key, value) -> {
            if (!value.equals(old.path(key).textValue())) {
                changes.put(key, value);
            }
        });
        return changes;
    }

    private static Optional<String> record(Pods pods) {
        if (pods.labels().isEmpty() && pods.annotations().isEmpty()) {
            return Optional.empty();
        }
        ObjectNode record = JSON.createObjectNode();
        record.set(LABELS, JSON.valueToTree(new TreeMap<>(pods.labels())));
        record.set(ANNOTATIONS, JSON.valueToTree(new TreeMap<>(pods.annotations())));
        return Optional.of(record.toString());
    }

    private static JsonNode parsed(String recorded) {
        try {
            return JSON.readTree(recorded);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance(); // somebody edited it, and the patch replaces it
        }
    }
}
