package dev.synod.operator.model;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Mounts the key of encrypted volumes into each pod that reads such a volume or backs it up. Without
 * {@code spec.storage.encryptionKeySecret}, the pod has none of this.
 */
final class KeyMount {
    private static final String FOLDER = "/etc/synod/volume-key";
    private static final String FILE = FOLDER + "/key";

    private final @Nullable String secret;

    KeyMount(DesiredObjects desired) {
        this.secret = desired.spec().storage().encryptionKeySecret();
    }

    /** Additional arguments of the sidecar. */
    List<String> arguments() {
        return secret == null ? List.of() : List.of("--volume-key=" + FILE);
    }

    /** Additional arguments of synod-backup if the backups have no key of their own. */
    List<String> backupArguments() {
        return secret == null ? List.of() : List.of("--key=" + FILE);
    }

    /** Additional variables for synodctl in the same container. */
    List<EnvVar> environment() {
        return secret == null ? List.of() : List.of(SidecarContainer.variable("SYNOD_VOLUME_KEY", FILE));
    }

    /** Additional mounts of the container. */
    List<VolumeMount> mounts() {
        return secret == null ? List.of() : List.of(SidecarContainer.mount(Names.KEY_VOLUME, FOLDER, true));
    }

    /** Additional volumes of the pod. */
    List<Volume> volumes() {
        return secret == null ? List.of() : List.of(MemberPod.secret(Names.KEY_VOLUME, secret));
    }
}
