package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.Scheduling;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.StatusDetails;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Names the fields of the spec that make the API server refuse a StatefulSet. The API server validates the
 * parts of a pod only there, and its message names fields of the StatefulSet, which the user did not write.
 */
final class RefusedFields {
    private static final String POD = "spec.template.spec.";
    private static final Pattern METADATA =
            Pattern.compile("spec\\.template\\.(?:metadata\\.)?(labels|annotations)(.*)");
    private static final Pattern INIT_CONTAINER =
            Pattern.compile("spec\\.template\\.spec\\.initContainers\\[(\\d{1,5})](.*)");

    private RefusedFields() {}

    /** Empty unless the API server has refused the pod template of a StatefulSet as invalid. */
    static Optional<PassResult.Failed> of(RuntimeException thrown, CoordinationClusterSpec spec) {
        StatusDetails details = thrown instanceof KubernetesClientException answer
                && answer.getStatus() != null && "Invalid".equals(answer.getStatus().getReason())
                        ? answer.getStatus().getDetails()
                        : null;
        if (details == null || !"StatefulSet".equals(details.getKind())) {
            return Optional.empty();
        }
        String problems = details.getCauses().stream()
                .filter(cause -> cause.getField() != null && cause.getField().startsWith("spec.template."))
                .map(cause -> field(cause.getField(), spec) + ": " + cause.getMessage()).distinct()
                .collect(Collectors.joining("; "));
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(new PassResult.Failed("InvalidSpec",
                        problems + ". No pod is changed until this is corrected"));
    }

    private static String field(String ofSet, CoordinationClusterSpec spec) {
        Matcher metadata = METADATA.matcher(ofSet);
        if (metadata.matches()) {
            String name = metadata.group(1) + metadata.group(2);
            return "spec.pods." + name
                    + (spec.template() == null ? "" : " or spec.template.metadata." + name);
        }
        for (Map.Entry<String, String> source : sources(spec).entrySet()) {
            if (ofSet.startsWith(POD + source.getKey())) {
                return source.getValue() + ofSet.substring((POD + source.getKey()).length());
            }
        }
        Matcher init = INIT_CONTAINER.matcher(ofSet);
        int index = init.matches() ? Integer.parseInt(init.group(1)) : 0;
        // The sidecar is the first init container.
        return index == 0 ? ofSet : POD + "initContainers[" + (index - 1) + "]" + init.group(2);
    }

    /** The fields of the pod that do not come from {@code spec.template}, with the fields that set them. */
    private static Map<String, String> sources(CoordinationClusterSpec spec) {
        Map<String, String> sources = new LinkedHashMap<>();
        String sidecar = spec.template() == null ? "containers[0]." : "initContainers[0].";
        sources.put(sidecar + "resources", "spec.sidecar.resources");
        sources.put(sidecar + "image", "spec.image");
        Scheduling scheduling = spec.scheduling();
        Map.of("scheduling.affinity", scheduling.affinity() != null,
                "scheduling.nodeSelector", !scheduling.nodeSelector().isEmpty(),
                "scheduling.tolerations", !scheduling.tolerations().isEmpty(),
                "scheduling.topologySpreadConstraints", scheduling.topologySpreadConstraints() != null,
                "scheduling.priorityClassName", scheduling.priorityClassName() != null,
                "pods.serviceAccountName", spec.pods().serviceAccountName() != null)
                .forEach((field, isSet) -> {
                    if (isSet) {
                        sources.put(field.substring(field.indexOf('.') + 1), "spec." + field);
                    }
                });
        return sources;
    }
}
