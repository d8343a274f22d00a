package dev.synod.operator.model;

import java.util.Map;

/**
 * Settings of the operator that objects of clusters depend on.
 *
 * @param sidecarImage the image for clusters whose spec names none
 * @param namespace the namespace in which the operator runs
 * @param podLabels labels of the operator's own pods
 */
public record OperatorSettings(String sidecarImage, String namespace, Map<String, String> podLabels) {
    public OperatorSettings {
        podLabels = Map.copyOf(podLabels);
    }
}
