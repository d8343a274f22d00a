package dev.synod.operator.model;

import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.ArrayList;
import java.util.List;

/**
 * Mounts rules and tokens into a pod whose cluster has rules in {@code spec.access}. The sidecar gets all
 * tokens, and each container gets its own in a separate volume: with a subPath of a common volume, a
 * container would never see a changed token. Without rules, the pod has none of this.
 */
final class AccessMounts {
    private static final String RULES_VOLUME = "synod-access";
    private static final String RULES_FOLDER = "/etc/synod/access";
    private static final String TOKENS_VOLUME = "synod-tokens";
    private static final String TOKENS_FOLDER = "/var/run/synod/tokens";

    private final List<String> containers;
    private final Names names;
    private final boolean used;

    AccessMounts(DesiredObjects desired) {
        this.containers = AccessObjects.containers(desired.spec());
        this.names = desired.names();
        this.used = AccessObjects.policy(desired.spec()).exists();
    }

    /** Additional arguments of the sidecar. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        if (used) {
            arguments.add("--access-file=" + RULES_FOLDER + "/" + AccessObjects.RULES);
        }
        if (used && !containers.isEmpty()) {
            arguments.add("--client-tokens=" + TOKENS_FOLDER);
        }
        return arguments;
    }

    /** Additional mounts of the sidecar. */
    List<VolumeMount> ofSidecar() {
        List<VolumeMount> mounts = new ArrayList<>();
        if (used) {
            mounts.add(SidecarContainer.mount(RULES_VOLUME, RULES_FOLDER, true));
        }
        if (used && !containers.isEmpty()) {
            mounts.add(SidecarContainer.mount(TOKENS_VOLUME, TOKENS_FOLDER, true));
        }
        return mounts;
    }

    /** The volume with the token of a container. */
    String tokenVolume(String container) {
        // A number, because the name of a volume may not be longer than that of a container.
        return used
                ? SidecarContainer.TOKEN_VOLUME + "-" + containers.indexOf(container)
                : SidecarContainer.TOKEN_VOLUME;
    }

    /** Additional volumes of the pod. */
    List<Volume> volumes() {
        List<Volume> volumes = new ArrayList<>();
        if (!used) {
            return volumes;
        }
        volumes.add(new VolumeBuilder().withName(RULES_VOLUME).withNewConfigMap().withName(names.access())
                .withDefaultMode(MemberPod.READABLE_BY_GROUP).endConfigMap().build());
        if (!containers.isEmpty()) {
            volumes.add(MemberPod.secret(TOKENS_VOLUME, names.containerTokens()));
        }
        for (String container : containers) {
            volumes.add(new VolumeBuilder(MemberPod.secret(tokenVolume(container), names.containerTokens()))
                    .editSecret().withItems(new KeyToPath(container, null, SidecarContainer.TOKEN_NAME, null))
                    .endSecret().build());
        }
        return volumes;
    }
}
