package dev.synod.operator.model;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.Labels;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the objects beside a binding. Pods read everything from them, so running agents need neither the
 * operator nor the API server.
 */
public final class BindingObjects {
    private static final String MEMBERS = "SYNOD_MEMBERS";
    private static final String NAMESPACE = "SYNOD_NAMESPACE";
    private static final String DEFAULT_NAMESPACE = "SYNOD_DEFAULT_NAMESPACE";

    private BindingObjects() {}

    /** The certificate of the agents, with these encoded files. */
    static Secret secret(CoordinationBinding binding, Map<String, String> data) {
        return Flagger.exempt(new SecretBuilder().withMetadata(meta(binding))
                .withType(ClusterSecrets.TLS_TYPE).withData(data).build());
    }

    /**
     * The environment variables of the agents and their applications.
     *
     * @param isSeparate whether the team has its own Synod namespace. The requests of any other team that
     *     name none must keep reaching {@code default}
     */
    public static ConfigMap settings(CoordinationBinding binding, CoordinationBindingStatus.Agent agent,
            boolean isSeparate) {
        Map<String, String> data = new TreeMap<>(Map.of(
                "SYNOD_CLUSTER_NAME", binding.getSpec().cluster().name(),
                MEMBERS, agent.members(),
                NAMESPACE, agent.synodNamespace()));
        if (isSeparate) {
            data.put(DEFAULT_NAMESPACE, agent.synodNamespace());
        }
        return Flagger.exempt(new ConfigMapBuilder().withMetadata(meta(binding)).withData(data).build());
    }

    /** Where the pods of a binding hold their locks, as {@code NAMESPACE/CLUSTER/SYNOD-NAMESPACE}. */
    public static String target(CoordinationBinding binding, String synodNamespace) {
        var cluster = binding.getSpec().cluster();
        return cluster.namespace() + "/" + cluster.name() + "/" + synodNamespace;
    }

    /** The Synod namespace in stored settings; null if they have none. */
    public static @Nullable String synodNamespace(ConfigMap settings) {
        return settings.getData() == null ? null : settings.getData().get(NAMESPACE);
    }

    /** The host that identifies the cluster in these settings, without its port; empty if they have none. */
    public static String membersHost(ConfigMap settings) {
        String members = settings.getData() == null ? "" : settings.getData().getOrDefault(MEMBERS, "");
        return members.replaceFirst(":\\d+$", "");
    }

    /** Whether these settings give a Synod namespace to requests that name none. */
    public static boolean hasDefaultNamespace(ConfigMap settings) {
        return settings.getData() != null && settings.getData().containsKey(DEFAULT_NAMESPACE);
    }

    private static ObjectMeta meta(CoordinationBinding binding) {
        ObjectMeta owner = binding.getMetadata();
        return new ObjectMetaBuilder().withName(CoordinationBinding.objectName(owner.getName()))
                .withNamespace(owner.getNamespace())
                .addToLabels(Labels.BINDING, owner.getName())
                .addToLabels("app.kubernetes.io/name", "synod")
                .addToLabels("app.kubernetes.io/managed-by", "synod-operator")
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(binding.getApiVersion())
                        .withKind(binding.getKind()).withName(owner.getName()).withUid(owner.getUid())
                        .withController(true).build())
                .build();
    }
}
