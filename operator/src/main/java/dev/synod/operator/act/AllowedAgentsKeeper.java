package dev.synod.operator.act;

import dev.synod.operator.api.Selection;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a change of {@code spec.agents.allow} to the members, in the Secret of their certificate. */
final class AllowedAgentsKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(AllowedAgentsKeeper.class);
    /** An annotation of the members' pods: the version of the Secret with the last change. */
    private static final String CHANGED = "synod.dev/allowed-agents";

    private final KubernetesClient client;

    AllowedAgentsKeeper(KubernetesClient client) {
        this.client = client;
    }

    /** Does nothing if the Secret is missing, because it is created with the list. */
    void keep(DesiredObjects desired) {
        Names names = desired.names();
        Secret stored = client.secrets().inNamespace(names.namespace()).withName(names.memberTls()).get();
        if (stored == null) {
            return;
        }
        Ownership.check(desired, stored);
        Secret wanted = CertificateSecrets.withAllowedAgents(stored, desired.teams());
        if (!wanted.getData().equals(stored.getData())) {
            hurry(desired, client.resource(wanted).update().getMetadata().getResourceVersion());
            LOG.info("{}/{}: the members allow the agents of {} other namespaces", names.namespace(),
                    names.cluster(), desired.agents().allow().size());
        }
    }

    /** A kubelet updates the volumes of a pod at once when the pod changes, and otherwise after a minute. */
    private void hurry(DesiredObjects desired, String version) {
        for (Pod pod : Selection.labelled(client, Pod.class, desired.names().namespace(), desired.selector())
                .items(desired.names()::isPod)) {
            try {
                new Patches(client).annotation(pod, CHANGED, version);
            } catch (KubernetesClientException e) {
                LOG.debug("pod {} gets the allowed agents later", pod.getMetadata().getName(), e);
            }
        }
    }
}
