package dev.synod.operator.model;

/**
 * Whether nodes may pull {@code synod/sidecar} without a registry or a digest. They would ask their default
 * registry, where this name does not belong to the project.
 */
public enum Pulling {
    /** Nodes pull every missing image, for example because their default registry is a private mirror. */
    ANY_IMAGE,
    /** That image must be loaded into the nodes. They pull all others. */
    NOT_WITHOUT_REGISTRY;

    /** The {@code imagePullPolicy} for an image of the sidecar. */
    public String policy(String image) {
        return this == NOT_WITHOUT_REGISTRY && image.startsWith("synod/sidecar:") && !image.contains("@")
                ? "Never"
                : "IfNotPresent";
    }
}
