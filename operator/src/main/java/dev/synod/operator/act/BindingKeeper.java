package dev.synod.operator.act;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.Labels;
import dev.synod.operator.model.AgentCertificate;
import dev.synod.operator.model.BindingObjects;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.tls.Credentials;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the objects beside a binding. {@link SecretKeeper} issues and renews the certificate of each allowed
 * namespace together with the others of the cluster, and this class copies it.
 */
public final class BindingKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(BindingKeeper.class);

    private final KubernetesClient client;

    /** Reads and writes with this client. */
    public BindingKeeper(KubernetesClient client) {
        this.client = client;
    }

    /** See {@link AgentImage#of}. */
    public String image(Names cluster, String desired) {
        return AgentImage.of(client, cluster, desired);
    }

    /** The Secret with the certificate for an entry; null until it is issued and the members accept it. */
    public @Nullable Secret issued(DesiredObjects cluster, Agents.Allowed entry) {
        Names names = cluster.names();
        AgentCertificate wanted = AgentCertificate.of(names, entry);
        Secret stored = client.secrets().inNamespace(names.namespace()).withName(wanted.secret()).get();
        Secret ofMembers = client.secrets().inNamespace(names.namespace()).withName(names.memberTls()).get();
        String listed =
                ofMembers == null ? null : CertificateSecrets.allowedAgents(ofMembers).get(entry.namespace());
        if (stored == null || !entry.agent().equals(listed)) {
            return null;
        }
        try {
            Ownership.check(cluster, stored);
        } catch (Obstacle ofAnother) {
            return null; // the status of the cluster reports it
        }
        // The key leaves the namespace of the cluster, so it must not have any other rights.
        Credentials read = CertificateSecrets.credentials(stored);
        return read != null && read.own().shows(wanted.subject()) ? stored : null;
    }

    /**
     * Writes what differs.
     *
     * @throws Obstacle if an object with the name belongs to something else
     */
    public void keep(CoordinationBinding binding, CoordinationBindingStatus.Agent agent, Secret issued) {
        ConfigMap settings = BindingObjects.settings(binding, agent);
        ConfigMap storedSettings = own(binding, settings);
        if (storedSettings == null) {
            client.resource(settings).create();
        } else if (!settings.getData().equals(storedSettings.getData())) {
            client.resource(new ConfigMapBuilder(storedSettings).withData(settings.getData()).build())
                    .update();
        }
        Secret secret = BindingObjects.secret(binding, issued);
        Secret stored = own(binding, secret);
        if (stored == null || !secret.getData().equals(stored.getData())) {
            SecretKeeper.write(client, stored, secret);
            LOG.info("{}/{}: the certificate of this binding is written",
                    binding.getMetadata().getNamespace(), binding.getMetadata().getName());
        }
    }

    /** Reads an object. One with the label but no owner is adopted, as after a restore of the namespace. */
    private <T extends HasMetadata> @Nullable T own(CoordinationBinding binding, T wanted) {
        T stored = client.resource(wanted).get();
        if (stored == null || stored.hasOwnerReferenceFor(binding)) {
            return stored;
        }
        ObjectMeta meta = stored.getMetadata();
        if (meta.getOwnerReferences().isEmpty()
                && binding.getMetadata().getName().equals(meta.getLabels().get(Labels.BINDING))) {
            if (Orphans.isOrphan(stored)) {
                new Orphans(client).adopt(stored, CoordinationBinding.class,
                        wanted.getMetadata().getOwnerReferences().getFirst());
            }
            return stored;
        }
        throw new Obstacle(Ownership.NAME_TAKEN, """
                %s %s belongs to something else, and this binding needs that name: delete it, or create the \
                binding under another name""".formatted(stored.getKind(), meta.getName()));
    }
}
