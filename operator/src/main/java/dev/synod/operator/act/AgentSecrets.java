package dev.synod.operator.act;

import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.AgentCertificate;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.tls.Certificates;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.StoredCertificates;
import dev.synod.operator.tls.Subject;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and renews the Secrets of agents that have a name in the access rules or in
 * {@code spec.agents.allow}, each with a certificate for that name.
 */
final class AgentSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSecrets.class);

    private final KubernetesClient client;

    AgentSecrets(KubernetesClient client) {
        this.client = client;
    }

    /**
     * The result.
     *
     * @param last when the last of these Secrets was written; {@link Instant#MIN} if there are none
     * @param obstacle why an agent has no certificate; null if all have one
     */
    record Kept(Instant last, @Nullable Obstacle obstacle) {}

    /**
     * Creates missing Secrets and renews certificates. A Secret whose name is no longer in any rule is
     * renewed as long as it exists, because agents may still use it. A Secret that belongs to another owner
     * is not changed, and does not delay the others, because without certificates the whole cluster would
     * stop.
     *
     * @param held the stored certificates of the cluster
     */
    Kept keep(DesiredObjects desired, Certificates certificates, StoredCertificates held, Instant now) {
        Names names = desired.names();
        Map<String, Secret> stored = new TreeMap<>();
        Map<String, Credentials> before = new TreeMap<>();
        Map<String, Subject> subjects = new TreeMap<>();
        Obstacle obstacle = null;
        for (AgentCertificate agent : all(desired)) {
            Secret secret = client.secrets().inNamespace(names.namespace()).withName(agent.secret()).get();
            if (secret != null) {
                try {
                    Ownership.check(desired, secret);
                } catch (Obstacle taken) {
                    obstacle = agent.isAsked() ? refused(agent, taken) : obstacle;
                    continue;
                }
                stored.put(agent.secret(), secret);
                Credentials read = CertificateSecrets.credentials(secret);
                if (read != null) {
                    before.put(agent.secret(), read);
                }
            }
            if (secret != null || agent.isAsked()) {
                subjects.put(agent.secret(), agent.subject());
            }
        }
        Instant last = Instant.MIN;
        for (var wanted : certificates.agents(held, before, subjects, now).entrySet()) {
            String name = wanted.getKey();
            if (!wanted.getValue().equals(before.get(name))) {
                SecretKeeper.write(client, stored.get(name),
                        CertificateSecrets.secret(desired, name, wanted.getValue()));
                LOG.info("{}/{}: Secret {} is written", names.namespace(), names.cluster(), name);
            }
            last = wanted.getValue().written().isAfter(last) ? wanted.getValue().written() : last;
        }
        return new Kept(last, obstacle);
    }

    static Obstacle refused(AgentCertificate agent, Obstacle why) {
        return why.reason().equals(Ownership.NAME_TAKEN)
                ? new Obstacle(why.reason(), """
                        Secret %s does not belong to this cluster, and %s needs that name: delete the \
                        Secret, or give the agent another name"""
                        .formatted(agent.secret(), agent.client()))
                : why;
    }

    /** The certificates of the names in the current rules and in earlier ones, and of allowed namespaces. */
    List<AgentCertificate> all(DesiredObjects desired) {
        Names names = desired.names();
        List<String> asked = AccessObjects.agents(desired.spec());
        List<String> since = AccessObjects.agentsSince(
                client.configMaps().inNamespace(names.namespace()).withName(names.access()).get());
        return Stream.concat(
                Stream.concat(asked.stream(), since.stream()).distinct()
                        .map(agent -> AgentCertificate.ofRules(names, agent, asked.contains(agent))),
                desired.agents().allow().stream().map(entry -> AgentCertificate.of(names, entry)))
                .toList();
    }
}
