package dev.synod.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.api.TolerantReading;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds fields of the status that are missing in the CustomResourceDefinition of this Kubernetes cluster,
 * which may be older than the operator if it is installed separately. The API server then refuses a status
 * with a new field completely, and names the field. The operator leaves out such fields, and tries them again
 * every ten minutes, because the definition may have been upgraded. Thread-safe.
 */
final class OlderDefinition {
    private static final Logger LOG = LoggerFactory.getLogger(OlderDefinition.class);
    private static final Duration TRIED_AGAIN = Duration.ofMinutes(10);
    /** Such as {@code .status.members[name="orders-0"].zone: field not declared in schema}. */
    private static final Pattern REFUSAL =
            Pattern.compile("\\.status\\.((?:\\w+|\\[[^\\]]*\\]|\\.)+): field not declared in schema");

    private final KubernetesSerialization json = TolerantReading.serialization();
    private final Set<String> missing = new TreeSet<>();
    private final Set<String> logged = new TreeSet<>();
    private @Nullable Instant learned;

    /** Whether a response of the API server names such fields. They are left out from now on. */
    synchronized boolean isCauseOf(KubernetesClientException answer, Instant now) {
        Matcher fields = REFUSAL.matcher(String.valueOf(answer.getMessage()));
        boolean found = false;
        boolean isNew = false;
        while (fields.find()) {
            String path = fields.group(1).replaceAll("\\[[^\\]]*\\]", "");
            found = true;
            missing.add(path);
            isNew |= logged.add(path);
        }
        if (found) {
            learned = now;
        }
        if (isNew) {
            LOG.warn("""
                    the CustomResourceDefinition of CoordinationCluster is older than the operator: the \
                    status has no field {}. The operator works without it. Apply the definition of its \
                    release: kubectl apply --server-side --field-manager=helm --force-conflicts -f \
                    coordinationclusters.synod.dev-v1.yml""",
                    String.join(", ", missing));
        }
        return found;
    }

    /** Returns the status without these fields. */
    synchronized CoordinationClusterStatus fitting(CoordinationClusterStatus status, Instant now) {
        if (learned != null && now.isAfter(learned.plus(TRIED_AGAIN))) {
            learned = null;
            missing.clear();
        }
        if (missing.isEmpty()) {
            return status;
        }
        ObjectNode tree = json.convertValue(status, ObjectNode.class);
        missing.forEach(path -> remove(tree, List.of(path.split("\\.", -1))));
        return json.convertValue(tree, CoordinationClusterStatus.class);
    }

    private static void remove(JsonNode from, List<String> path) {
        if (from.isArray()) {
            from.forEach(each -> remove(each, path));
        } else if (path.size() > 1) {
            remove(from.path(path.getFirst()), path.subList(1, path.size()));
        } else if (from instanceof ObjectNode object) {
            object.remove(path.getFirst());
        }
    }
}
