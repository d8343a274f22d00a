package dev.synod.cli.inject;

/**
 * How containers get their Synod namespace. This command cannot ask the cluster, and does not know whether a
 * workload runs already. So by default it refers to a ConfigMap, in which the operator keeps the namespace
 * that the agents of the cluster use.
 *
 * @param cluster the name of the cluster
 * @param fixed the namespace that the user has chosen; empty for that of the cluster
 */
record SynodNamespace(String cluster, String fixed) {
    static final String VARIABLE = "SYNOD_NAMESPACE";

    String configMap() {
        return cluster + "-synod-namespace";
    }

    /** An element of {@code envFrom}. It is not optional: a pod that started without it could lead twice. */
    String source() {
        return """
                configMapRef:
                  name: "%s"
                """.formatted(configMap());
    }

    /** An element of {@code env}. */
    String variable() {
        return """
                name: SYNOD_NAMESPACE
                value: "%s"
                """.formatted(fixed);
    }
}
