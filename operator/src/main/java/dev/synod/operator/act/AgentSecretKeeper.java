package dev.synod.operator.act;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.api.Key;
import dev.synod.operator.model.AgentCertificate;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.tls.AgentStage;
import dev.synod.operator.tls.Certificates;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.Issued;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.RequestedCertificates;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and renews the Secret of agents that have a name of their own. A Secret whose name is no longer in
 * any rule is renewed as long as it exists, because agents may still use it. Can be called on any thread, but
 * only once at a time for a Secret.
 */
public final class AgentSecretKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSecretKeeper.class);

    private final KubernetesClient client;
    private final CertificateRequests requests;
    private final InstantSource clock;
    private final SecureRandom random;
    /** The keys of open requests to an issuer. The next operator replaces these requests by its own. */
    private final Map<Key, RequestedCertificates.Open> open = new ConcurrentHashMap<>();

    /**
     * A Secret as it was read.
     *
     * @param secret null if it is missing, or if it belongs to something else and no agent needs its name
     * @param credentials null if agents cannot use it
     */
    record Stored(@Nullable Secret secret, @Nullable Credentials credentials) {}

    /**
     * The content after a turn.
     *
     * @param credentials null if the operator maintains none
     * @param hasStage whether nothing more is needed before the next stage
     * @param isWaiting whether a request to the issuer is open
     */
    record Kept(@Nullable Credentials credentials, boolean hasStage, boolean isWaiting) {}

    /** Creates keys with {@code random}. */
    public AgentSecretKeeper(KubernetesClient client, CertificateRequests requests, InstantSource clock,
            SecureRandom random) {
        this.client = client;
        this.requests = requests;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Reads the Secret, and adopts it if it has lost its owner.
     *
     * @throws Obstacle if agents need it, and it belongs to something else or a user has to provide it
     */
    Stored read(DesiredObjects desired, AgentCertificate agent, AgentStage stage) {
        Secret secret =
                client.secrets().inNamespace(desired.names().namespace()).withName(agent.secret()).get();
        if (stage instanceof AgentStage.Provided) {
            checkProvided(agent, secret);
            return new Stored(null, null);
        }
        if (secret == null) {
            return new Stored(null, null);
        }
        try {
            Ownership.check(desired, secret);
        } catch (Obstacle taken) {
            if (agent.isAsked()) {
                throw refused(agent, taken);
            }
            return new Stored(null, null);
        }
        if (Orphans.isOrphan(secret)) {
            new Orphans(client).adopt(secret, CoordinationCluster.class, desired.owner());
        }
        return new Stored(secret, CertificateSecrets.credentials(secret));
    }

    private void checkProvided(AgentCertificate agent, @Nullable Secret secret) {
        Obstacle problem =
                agent.isAsked() ? SecretKeeper.problem(agent.secret(), secret, clock.instant()) : null;
        if (problem != null) {
            throw new Obstacle(problem.reason(), "%s. The certificate needs the URIs %s"
                    .formatted(problem.getMessage(), String.join(" and ", agent.subject().allUris())));
        }
    }

    private static Obstacle refused(AgentCertificate agent, Obstacle why) {
        return why.reason().equals(Ownership.NAME_TAKEN)
                ? new Obstacle(why.reason(), """
                        Secret %s does not belong to this cluster, and %s needs that name: delete the \
                        Secret, or give the agent another name"""
                        .formatted(agent.secret(), agent.client()))
                : why;
    }

    /** Writes the Secret if it lacks the stage, or if its certificate is due. */
    Kept keep(DesiredObjects desired, AgentCertificate agent, AgentStage stage, Stored stored) {
        Names names = desired.names();
        Kept kept =
                stored.secret() == null && !agent.isAsked() ? new Kept(null, true, false) : switch (stage) {
                    case AgentStage.Provided _ -> new Kept(null, true, false);
                    case AgentStage.Requested requested ->
                            requested(desired, agent, requested, stored.credentials());
                    case AgentStage.Signed signed -> new Kept(
                            new Certificates(names.cluster(), ClusterSecrets.subjects(names), random)
                                    .wanted(stored.credentials(), agent.subject(), signed.authorities(),
                                            clock.instant()),
                            true, false);
                };
        Credentials wanted = kept.credentials();
        if (wanted != null && !wanted.equals(stored.credentials())) {
            SecretKeeper.write(client, stored.secret(),
                    CertificateSecrets.secret(desired, agent.secret(), wanted));
            LOG.info("{}/{}: Secret {} is written", names.namespace(), names.cluster(), agent.secret());
        }
        if (!kept.isWaiting() && open.containsKey(key(names, agent.secret()))) {
            requests.discard(names, agent.secret());
            forget(names, agent.secret());
        }
        return kept;
    }

    private Kept requested(DesiredObjects desired, AgentCertificate agent, AgentStage.Requested stage,
            @Nullable Credentials held) {
        Instant now = clock.instant();
        KeyMaterial own = held == null ? null : held.own();
        boolean isWaiting = false;
        if (stage.needsRequest(own, agent.subject(), now)) {
            KeyMaterial answered = answer(desired, agent, stage);
            isWaiting = answered == null;
            own = answered == null ? own : answered;
        }
        return own == null
                ? new Kept(null, true, isWaiting)
                : new Kept(Credentials.replacing(held, own, stage.trusted(), now), stage.accepts(own),
                        isWaiting);
    }

    /** The certificate from the issuer; null until there is one that agents may use. */
    private @Nullable KeyMaterial answer(DesiredObjects desired, AgentCertificate agent,
            AgentStage.Requested stage) {
        Names names = desired.names();
        RequestedCertificates.Open request = open.compute(key(names, agent.secret()),
                (_, before) -> RequestedCertificates.openFor(before, agent.subject(), random));
        Issued answer = requests.answer(desired, agent.secret(), request.publicKey(), agent.subject(),
                request::request).orElse(null);
        if (answer == null) {
            return null;
        }
        KeyMaterial own = new KeyMaterial(answer.certificate(), request.key());
        if (stage.accepts(own)) {
            return own;
        }
        // Either the issuer has another authority, which the shared Secrets get first, or the answer is old.
        requests.meet(names, agent.secret(), answer);
        return null;
    }

    /** Whether the issuer has refused the open request. */
    boolean isRefused(Names names, AgentCertificate agent) {
        return requests.isRefused(names, agent.secret());
    }

    /** Forgets the key of an open request. */
    void forget(Names names, String secret) {
        open.remove(key(names, secret));
    }

    private static Key key(Names names, String secret) {
        return new Key(names.namespace(), secret);
    }
}
