package dev.synod.operator.reconcile;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationBindingStatus.Agent;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.model.BindingObjects;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.spec.inject.AgentPod;
import io.fabric8.kubernetes.api.model.ConfigMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the ConfigMap of a binding, unless its pods must not get the Synod namespace in it. A container
 * reads the ConfigMap whenever it starts. If the namespace changed while a pod runs, two pods could hold the
 * same lock in two namespaces: a rule, or a member that lags, may leave the old pod its rights.
 *
 * @param entry the entry of the team in the spec of the cluster
 * @param own the Synod namespace that the members give to the team; null if it has none
 */
record BindingSettings(BindingKeeper keeper, CoordinationBinding binding, ClusterOffer cluster,
        Agents.Allowed entry, @Nullable String own) {
    private static final String CHANGED = "NamespaceChanged";
    private static final String DEFAULT = "default";

    /**
     * Why the binding is not ready.
     *
     * @param endsByItself whether it can end without a change of the cluster or the binding
     */
    record Refusal(String reason, String message, boolean endsByItself) {}

    boolean isSeparate() {
        return own != null;
    }

    /** Writes the settings for this agent, or returns why they stay as they are. */
    @Nullable
    Refusal keep(Agent agent) {
        String wanted = agent.synodNamespace();
        if (own != null && !wanted.equals(own) && !cluster.grants(entry, wanted)) {
            return new Refusal("NamespaceNotAllowed", """
                    spec.agent.synodNamespace is %s, but this team has the Synod namespace %s: create the \
                    binding without this field, or ask the owners of the cluster for a rule in \
                    spec.access.rules with the client agent:%s and the namespace %1$s"""
                    .formatted(wanted, own, entry.agent()), false);
        }
        ConfigMap settings = BindingObjects.settings(binding, agent, isSeparate());
        Refusal refusal = ofChange(wanted, settings);
        if (refusal == null) {
            keeper.keepSettings(binding, mustKeepDefault(wanted, settings)
                    ? BindingObjects.settings(binding, agent, false)
                    : settings);
        }
        return refusal;
    }

    /** Whether the pods that the binding waits for are known to use another cluster. */
    boolean hasOtherCluster(Agent agent) {
        return keeper.hasOtherCluster(binding, BindingObjects.settings(binding, agent, isSeparate()))
                || keeper.hasPodsOfOtherCluster(binding);
    }

    /** A restarted agent must send requests that name no Synod namespace where the running ones send them. */
    private boolean mustKeepDefault(String wanted, ConfigMap settings) {
        return mayAlsoUseDefault(wanted) && keeper.lacksDefaultNamespace(binding, settings)
                && keeper.hasPods(binding);
    }

    private boolean mayAlsoUseDefault(String wanted) {
        return isSeparate() && !wanted.equals(DEFAULT) && cluster.grants(entry, DEFAULT);
    }

    /** Whether pods whose ConfigMap is gone may still work in another Synod namespace or cluster. */
    private boolean mayRunElsewhere(String wanted) {
        // The annotation of a pod does not say where its agent sends requests that name no Synod namespace.
        return keeper.hasPodsElsewhere(binding, wanted)
                || keeper.hasStartedPods(binding, !mayAlsoUseDefault(wanted));
    }

    private @Nullable Refusal ofChange(String wanted, ConfigMap settings) {
        CoordinationBindingStatus status = binding.getStatus();
        Agent served = status == null ? null : status.agent();
        String used = served == null ? keeper.storedNamespace(binding, settings) : served.synodNamespace();
        // After a deletion with --cascade=orphan, the ConfigMap is that of the previous binding.
        boolean isSame =
                wanted.equals(used) && (served != null || !keeper.hasOtherCluster(binding, settings));
        if (used == null ? !mayRunElsewhere(wanted) : isSame) {
            return null;
        }
        // The cluster has lost its record of the team, or the binding is in a copy of its namespace. The team
        // can write the ConfigMap, so its value must not give any rights.
        if (used != null && !used.equals(wanted) && wanted.equals(own) && entry.synodNamespace() == null) {
            return new Refusal("NamespaceNotConfirmed", """
                    this binding has used the Synod namespace %s, but the cluster has chosen %s for this \
                    team: ask the owners of the cluster to set synodNamespace in its entry of \
                    spec.agents.allow, to %1$s to keep the values, or to %2$s to start without them"""
                    .formatted(used, wanted), false);
        }
        // The status must refuse new pods before the list of pods can show that none is left.
        return served == null && !keeper.hasPods(binding)
                ? null
                : new Refusal(CHANGED, """
                        this binding gets the Synod namespace %s, but its pods may use another one, or \
                        another cluster. Old and new pods would hold the same locks in two places, so it \
                        applies when no pod with the label %s=%s runs: stop these pods"""
                        .formatted(wanted, AgentPod.AGENT_OF, binding.getMetadata().getName()), true);
    }
}
