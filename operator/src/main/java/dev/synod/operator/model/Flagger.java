package dev.synod.operator.model;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;

/**
 * Flagger gives the serving pods a copy of each Secret and ConfigMap that their manifest names, and updates
 * it only when it promotes a canary. Agents from {@code synodctl inject} would then miss renewed
 * certificates, and each renewal would start a canary. An annotation makes Flagger use the original.
 */
public final class Flagger {
    private static final String TRACKING = "flagger.app/config-tracking";
    private static final String DISABLED = "disabled";

    private Flagger() {}

    /** Adds the annotation to this object, and returns it. */
    public static <T extends HasMetadata> T exempt(T object) {
        object.setMetadata(
                new ObjectMetaBuilder(object.getMetadata()).addToAnnotations(TRACKING, DISABLED).build());
        return object;
    }
}
