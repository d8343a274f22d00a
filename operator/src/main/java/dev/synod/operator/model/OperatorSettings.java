package dev.synod.operator.model;

import java.util.Map;

/**
 * Settings of the operator that objects of clusters depend on.
 *
 * @param sidecarImage the image for clusters whose spec names none
 * @param namespace the namespace in which the operator runs
 * @param podLabels labels of the operator's own pods
 * @param fixedUser whether pods name the user and group of the image; otherwise the platform assigns them
 * @param pulling which images of the sidecar the nodes may pull
 * @param priorityClass the default class of members without an application; empty for none
 */
public record OperatorSettings(
        String sidecarImage, String namespace, Map<String, String> podLabels, boolean fixedUser,
        Pulling pulling, String priorityClass) {
    public OperatorSettings {
        podLabels = Map.copyOf(podLabels);
    }

    /** Settings with which nodes pull every missing image, which is the default. */
    public OperatorSettings(String sidecarImage, String namespace, Map<String, String> podLabels,
            boolean fixedUser) {
        this(sidecarImage, namespace, podLabels, fixedUser, Pulling.ANY_IMAGE, "");
    }

    /** Settings with the fixed user, which is the default. */
    public OperatorSettings(String sidecarImage, String namespace, Map<String, String> podLabels) {
        this(sidecarImage, namespace, podLabels, true);
    }

    /** Returns the same with another priority class. */
    public OperatorSettings withPriorityClass(String name) {
        return new OperatorSettings(sidecarImage, namespace, podLabels, fixedUser, pulling, name);
    }
}
