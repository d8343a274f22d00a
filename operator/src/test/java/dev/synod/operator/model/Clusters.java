package dev.synod.operator.model;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.operator.tls.CertificateAuthority;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.KeyMaterial;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Example clusters. */
public final class Clusters {
    static final OperatorSettings SETTINGS = new OperatorSettings("synod/sidecar:0.1.0", "synod-system",
            Map.of("app.kubernetes.io/name", "synod-operator"));

    static final String COMPACT = """
            template:
              metadata:
                labels: {team: a, synod.dev/cluster: stolen}
                annotations: {note: b}
              spec:
                serviceAccountName: orders
                initContainers:
                - {name: migrate, image: "app:1"}
                containers:
                - name: app
                  image: app:1
                  env:
                  - {name: SYNOD_NAMESPACE, value: mine}
                volumes:
                - {name: scratch, emptyDir: {}}
            """;

    private Clusters() {}

    static CoordinationCluster cluster(String spec) {
        return Serialization.unmarshal("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata:
                  name: orders
                  namespace: shop
                  uid: 5e1f1c1e-0000-4000-8000-000000000001
                spec:
                """ + spec.indent(2), CoordinationCluster.class);
    }

    /** The spec that this YAML describes. */
    public static CoordinationClusterSpec spec(String yaml) {
        return cluster(yaml).getSpec();
    }

    /** For a cluster named orders in the namespace shop. */
    public static DesiredObjects desired(String spec) {
        return desired(spec, SETTINGS);
    }

    /** The same for an operator with other settings. */
    public static DesiredObjects desired(String spec, OperatorSettings settings) {
        return DesiredObjects.of(cluster(spec), Optional.empty(), settings);
    }

    /** Issues the certificate of a holder. */
    public static KeyMaterial issue(Holder holder, Names names, CertificateAuthority authority, Instant now) {
        return authority.issue(Objects.requireNonNull(ClusterSecrets.subjects(names).get(holder)), now);
    }
}
