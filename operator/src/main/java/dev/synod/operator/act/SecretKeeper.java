package dev.synod.operator.act;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Tls;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.AgentCertificate;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.Teams;
import dev.synod.operator.tls.AgentStage;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.Certificates;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.StoredCertificates;
import dev.synod.spec.ClientToken;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and renews the Secrets of a cluster, and reads the one that the operator itself needs. Valid
 * Secrets are checked again after a minute, not in each pass. Those of single teams are left to
 * {@link AgentSecrets}. Can be called on any thread, but only once at a time for a cluster.
 */
public final class SecretKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SecretKeeper.class);

    static final Duration LOOK_AGAIN = Duration.ofMinutes(1);
    /**
     * The maximum number of steps: the authority, two for its certificates, and one for a concurrent change.
     */
    private static final int ROUNDS_MAX = 4;

    /** The problem of the Secret that agents share. */
    private static final String AGENTS = "agents";

    private final KubernetesClient client;
    private final InstantSource clock;
    private final SecureRandom random;
    private final AgentSecrets agents;
    private final CertificateRequests requests;
    private final CertificateProblems problems;
    private final RequestedSecrets requested;
    private final Map<Names, Kept> kept = new ConcurrentHashMap<>();
    private final Map<Names, TeamKeeper.Chosen> chosen = new ConcurrentHashMap<>();

    /** Creates keys with {@code random}. */
    public SecretKeeper(KubernetesClient client, CertificateRequests requests, CertificateProblems problems,
            AgentSecrets agents, InstantSource clock, SecureRandom random) {
        this.client = client;
        this.clock = clock;
        this.random = random;
        this.agents = agents;
        this.requests = requests;
        this.problems = problems;
        this.requested = new RequestedSecrets(client, requests, problems, random);
    }

    /**
     * The certificate that the operator presents to members, and the authorities that it trusts.
     *
     * @param operator its certificate and key
     * @param trusted PEM of authorities
     */
    public record Keys(KeyMaterial operator, String trusted) {}

    /**
     * The last valid result, with the cluster, the request and the names of agents for which it applies, and
     * the time until which it is used.
     */
    private record Kept(
            String owner, String request, List<String> agents, Teams allowed, Keys keys,
            @Nullable Authorities authorities, Instant until) {}

    /**
     * The result of a check.
     *
     * @param next the time of the next one
     * @param authorities null if the operator has none
     * @param stage null if the Secrets were changed too often meanwhile
     */
    private record Looked(Instant next, @Nullable Authorities authorities, @Nullable AgentStage stage) {}

    /**
     * Creates missing Secrets, renews certificates, and reads them.
     *
     * @param request a user's request for new certificates; empty if there is none
     * @param prober finds out which members use which certificates
     * @throws Obstacle if another owner manages the Secrets, and one that members need is missing or has an
     *     expired certificate, or if an issuer refuses the first certificates
     * @throws NotYet if a new cluster cannot start because an issuer has not answered yet
     */
    public Keys keep(DesiredObjects desired, String request, Certificates.Prober prober) {
        Names names = desired.names();
        Instant now = clock.instant();
        Kept before = kept.get(names);
        List<String> named = AccessObjects.agents(desired.spec());
        if (before != null && before.agents().equals(named)
                && before.allowed().equals(desired.teams())
                && before.owner().equals(desired.owner().getUid())
                && before.request().equals(request) && now.isBefore(before.until())) {
            return before.keys();
        }
        kept.remove(names);
        keepToken(desired);
        if (desired.spec().tls().provider() != Tls.Provider.Secret) {
            new AllowedAgentsKeeper(client).keep(desired);
        }
        Map<String, AgentCertificate> ofAgents = AgentSecrets.all(desired, AccessObjects
                .agentsSince(
                        client.configMaps().inNamespace(names.namespace()).withName(names.access()).get()));
        Function<AgentStage, Certificates.Prober> withAgents = stage -> (shown, trusted) -> {
            agents.follow(desired, ofAgents, stage);
            List<String> awaited = agents.awaited(names);
            return awaited.isEmpty() ? prober.unproven(shown, trusted) : awaited;
        };
        Looked looked = switch (desired.spec().tls().provider()) {
            case Auto -> keepCertificates(desired, request, withAgents);
            case CertManager -> requestCertificates(desired, request, withAgents);
            case Secret -> checkCertificates(names);
        };
        if (looked.stage() != null) {
            agents.follow(desired, ofAgents, looked.stage());
        }
        Keys keys = read(names);
        if (keys == null) {
            throw missing(names.operatorTls());
        }
        Instant until = now.plus(LOOK_AGAIN);
        kept.put(names, new Kept(desired.owner().getUid(), request, named, desired.teams(), keys,
                looked.authorities(), until.isBefore(looked.next()) ? until : looked.next()));
        return keys;
    }

    /**
     * The keeper of the teams for one pass. Its result belongs into the input of {@link #keep}.
     *
     * @param isCreated whether the cluster has its bootstrap record or its members
     */
    public TeamKeeper teams(CoordinationCluster cluster, DesiredObjects desired, boolean isCreated) {
        return new TeamKeeper(client, cluster, desired, isCreated, chosen, clock.instant());
    }

    /**
     * Checks that the key of encrypted volumes exists. Without it, no pod of the cluster starts.
     *
     * @throws Obstacle if it does not
     */
    public void checkVolumeKey(DesiredObjects desired) {
        String name = desired.spec().storage().encryptionKeySecret();
        Secret stored = name == null ? null : read(desired.names(), name);
        if (name != null
                && (stored == null || stored.getData() == null || !stored.getData().containsKey("key"))) {
            throw new Obstacle("SecretMissing", """
                    Secret %s %s. Without the key in it, members with encrypted volumes cannot start, so \
                    nothing is changed: create it, or restore it from your copy"""
                    .formatted(name, stored == null ? "does not exist" : "has no entry named key"));
        }
    }

    /** The authorities that {@link #keep} found; null if another owner manages the Secrets. */
    public @Nullable Authorities authorities(Names names) {
        Kept found = kept.get(names);
        return found == null ? null : found.authorities();
    }

    /** Reads a Secret without writing anything; null if it does not exist. */
    public @Nullable Keys read(Names names) {
        Secret stored = read(names, names.operatorTls());
        return stored == null
                ? null
                : new Keys(ClusterSecrets.material(stored), ClusterSecrets.trusted(stored));
    }

    /** Deletes the results for a cluster that no longer exists. */
    public void forget(Names names) {
        kept.remove(names);
        chosen.remove(names);
        agents.forget(names);
        requests.forget(names);
        problems.forget(names);
    }

    private void keepToken(DesiredObjects desired) {
        Secret stored = read(desired.names(), desired.names().token());
        if (stored == null) {
            client.resource(ClusterSecrets.token(desired, ClientToken.draw(random))).create();
        } else {
            Ownership.check(desired, stored);
        }
    }

    private Looked keepCertificates(DesiredObjects desired, String request,
            Function<AgentStage, Certificates.Prober> prober) {
        Names names = desired.names();
        Certificates certificates =
                new Certificates(names.cluster(), ClusterSecrets.subjects(names), random);
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Map<String, Secret> stored = stored(desired);
            StoredCertificates held = CertificateSecrets.read(names, stored);
            Certificates.Step step = certificates.next(held, clock.instant(), request,
                    (shown, trusted) -> prober.apply(held.agentStage()).unproven(shown, trusted));
            List<Secret> changes = CertificateSecrets.changes(desired, held, step.wanted());
            if (changes.isEmpty()) {
                return new Looked(step.nextLook(), held.authorities(), held.agentStage());
            }
            for (Secret change : changes) {
                write(client, stored.get(change.getMetadata().getName()), change);
            }
            LOG.info("{}/{}: {}", names.namespace(), names.cluster(), step.message());
        }
        return new Looked(clock.instant(), null, null);
    }

    private Looked requestCertificates(DesiredObjects desired, String request,
            Function<AgentStage, Certificates.Prober> prober) {
        Instant now = clock.instant();
        RequestedSecrets.Looked looked = requested.keep(desired, request, now, prober);
        return new Looked(looked.waits() ? now : Instant.MAX, looked.authorities(), looked.stage());
    }

    private Map<String, Secret> stored(DesiredObjects desired) {
        Names names = desired.names();
        Map<String, Secret> stored = new HashMap<>();
        for (String name : List.of(names.authority(), names.memberTls(), names.operatorTls(),
                names.client())) {
            Secret secret = read(names, name);
            if (secret != null) {
                Ownership.check(desired, secret);
                stored.put(name, secret);
            }
        }
        return stored;
    }

    /**
     * Creates the Secret, or replaces exactly the version that was read. If two operators write, only one
     * succeeds, and the other repeats its pass.
     */
    static Secret write(KubernetesClient client, @Nullable Secret before, Secret wanted) {
        return before == null
                ? client.resource(wanted).create()
                : client.resource(replaced(before, wanted)).update();
    }

    /**
     * Sets the fields of the operator, and keeps the labels and annotations of others, for example of a
     * program that copies the Secret to other namespaces. The owners stay as they are: see {@link Orphans}.
     */
    private static Secret replaced(Secret before, Secret wanted) {
        return new SecretBuilder(before).editMetadata()
                .addToLabels(wanted.getMetadata().getLabels())
                .addToAnnotations(wanted.getMetadata().getAnnotations())
                .endMetadata().withData(wanted.getData()).build();
    }

    private Looked checkCertificates(Names names) {
        Instant now = clock.instant();
        for (String name : List.of(names.memberTls(), names.operatorTls())) {
            Obstacle problem = problem(name, read(names, name), now);
            if (problem != null) {
                throw problem;
            }
        }
        Obstacle ofAgents = problem(names.client(), read(names, names.client()), now);
        problems.report(names, AGENTS, ofAgents); // members do not wait for agents
        return new Looked(ofAgents == null ? Instant.MAX : now, null, new AgentStage.Provided());
    }

    /**
     * What is wrong with a Secret that a user provides; null if nothing is. If the certificate cannot be
     * read, its holder reports that.
     */
    static @Nullable Obstacle problem(String name, @Nullable Secret stored, Instant now) {
        if (stored == null) {
            return missing(name);
        }
        try {
            Instant end = ClusterSecrets.material(stored).parsed().getNotAfter().toInstant();
            return end.isAfter(now)
                    ? null
                    : new Obstacle("CertificateExpired", """
                            the certificate in Secret %s expired at %s, and members refuse it. With \
                            spec.tls.provider: Secret, you provide the certificates: replace tls.crt and \
                            tls.key of this Secret"""
                            .formatted(name, end));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private @Nullable Secret read(Names names, String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name).get();
    }

    private static Obstacle missing(String name) {
        return new Obstacle("SecretMissing", """
                Secret %s does not exist. With spec.tls.provider: Secret, you provide the certificates: \
                create it with tls.crt, tls.key and ca.crt"""
                .formatted(name));
    }
}
