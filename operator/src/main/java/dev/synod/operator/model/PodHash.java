package dev.synod.operator.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Stream;

/**
 * Shows whether a pod was created from the current template. The hash covers the template as the operator
 * wrote it, without the API server's defaults. It is the same on every machine, and in every release that
 * writes the same template.
 */
public final class PodHash {
    /** Annotation of pods: the hash of the template from which they were created. */
    public static final String ANNOTATION = "synod.dev/pod-hash";

    private static final ObjectMapper CANONICAL = JsonMapper.builder()
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

    private PodHash() {}

    /**
     * Hash of a template without five parts. The images of the application's containers can be changed in a
     * running pod. One variable is unknown to members of the first release, which do not need it and must not
     * restart for it. No member restarts for the Synod namespace of synodctl in its container either, for the
     * pull policy of an image that it already runs, or for the timeout of its liveness probe.
     */
    static String of(PodTemplateSpec template) {
        PodTemplateSpec bare = new PodTemplateSpecBuilder(template).build();
        for (Container container : bare.getSpec().getContainers()) {
            if (!container.getName().equals(SidecarContainer.NAME)) {
                container.setImage("");
            }
        }
        Stream.concat(bare.getSpec().getInitContainers().stream(), bare.getSpec().getContainers().stream())
                .filter(container -> container.getName().equals(SidecarContainer.NAME))
                .forEach(sidecar -> {
                    sidecar.getEnv().removeIf(it -> it.getName().equals(SidecarContainer.UPGRADE_AFTER));
                    sidecar.getEnvFrom().clear();
                    sidecar.setImagePullPolicy("IfNotPresent");
                    sidecar.getLivenessProbe().setTimeoutSeconds(SidecarContainer.PROBE_SECONDS);
                });
        try {
            byte[] text = CANONICAL.writeValueAsString(bare).getBytes(StandardCharsets.UTF_8);
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text);
            return HexFormat.of().formatHex(hash, 0, 8);
        } catch (JsonProcessingException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("the hash of a pod template cannot be computed", e);
        }
    }
}
