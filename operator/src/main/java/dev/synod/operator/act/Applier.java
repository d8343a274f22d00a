package dev.synod.operator.act;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies objects (server-side apply) if they differ from the desired ones. An object differs if its desired
 * form has changed since it was last applied, which an annotation shows, or if a field does not have its
 * desired value. Without the annotation, a field that is no longer desired would stay forever.
 *
 * <p>The API server writes nothing if an applied object is equal to the stored one. So an object that is
 * wrongly considered different costs one request and triggers no other pass.
 */
public final class Applier {
    /** The owner of the fields that the operator sets. */
    public static final String FIELD_MANAGER = "synod-operator";
    /** Hash of the last applied object. */
    static final String APPLIED = "synod.dev/applied";

    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);
    private static final ObjectMapper CANONICAL = JsonMapper.builder()
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

    private final KubernetesClient client;

    /** Creates an applier that uses this client. */
    public Applier(KubernetesClient client) {
        this.client = client;
    }

    /**
     * Applies the desired object if the existing one differs.
     *
     * @param live the existing object; null if there is none
     * @param wanted the desired object, to which this method adds the annotation
     * @param locked whether to fail if the object has changed since it was read
     * @return whether anything was written
     */
    public boolean apply(@Nullable HasMetadata live, HasMetadata wanted, boolean locked) {
        Map<String, String> annotations =
                new LinkedHashMap<>(
                        Objects.requireNonNullElse(wanted.getMetadata().getAnnotations(), Map.of()));
        annotations.put(APPLIED, hash(wanted));
        wanted.getMetadata().setAnnotations(annotations);
        if (live != null) {
            String difference = Difference.first(tree(wanted), tree(live));
            if (difference.isEmpty()) {
                return false;
            }
            LOG.info("{}/{}: {} {} is applied: {} differs", wanted.getMetadata().getNamespace(),
                    wanted.getMetadata().getLabels().getOrDefault("synod.dev/cluster", ""), wanted.getKind(),
                    wanted.getMetadata().getName(), difference.substring(1));
            if (locked) {
                wanted.getMetadata().setResourceVersion(live.getMetadata().getResourceVersion());
            }
        }
        client.resource(wanted).fieldManager(FIELD_MANAGER).forceConflicts().serverSideApply();
        return true;
    }

    private static JsonNode tree(HasMetadata object) {
        return CANONICAL.valueToTree(object);
    }

    private static String hash(HasMetadata wanted) {
        JsonNode tree = tree(wanted);
        if (tree.path("spec") instanceof ObjectNode spec) {
            // A StatefulSet's claim templates cannot be changed, and the API server adds defaults to them.
            spec.remove("volumeClaimTemplates");
        }
        try {
            byte[] text = CANONICAL.writeValueAsString(tree).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, 8);
        } catch (JsonProcessingException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("an object cannot be hashed", e);
        }
    }
}
