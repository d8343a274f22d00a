package dev.synod.operator.act;

import dev.synod.crd.IssuerRef;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.RequestedSecret;
import dev.synod.operator.tls.AgentStage;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.Certificates;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.Issued;
import dev.synod.operator.tls.RequestedCertificates;
import dev.synod.operator.tls.RequestedCertificates.State;
import dev.synod.operator.tls.Subject;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and renews the shared Secrets of a cluster whose certificates come from an issuer of cert-manager;
 * {@link RequestedCertificates} has the rules. Each call does everything that is possible at that time, and
 * waits for nothing.
 */
final class RequestedSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(RequestedSecrets.class);

    private final KubernetesClient client;
    private final CertificateRequests requests;
    private final CertificateProblems problems;
    private final SecureRandom random;

    RequestedSecrets(KubernetesClient client, CertificateRequests requests, CertificateProblems problems,
            SecureRandom random) {
        this.client = client;
        this.requests = requests;
        this.problems = problems;
        this.random = random;
    }

    /**
     * The result of a call.
     *
     * @param waits whether an answer is missing
     * @param authorities the authorities that members' own certificates must come from
     * @param stage what agents with a name of their own need
     */
    record Looked(boolean waits, @Nullable Authorities authorities, AgentStage stage) {}

    /**
     * Requests missing and expiring certificates, and stores the answers.
     *
     * @param renewal a user's request for new certificates; empty if there is none
     * @param prober for the stage that the stored certificates have
     * @throws Obstacle if a new cluster cannot start because its certificates are refused
     * @throws NotYet if it cannot start because they have not been issued yet
     */
    Looked keep(DesiredObjects desired, String renewal, Instant now,
            Function<AgentStage, Certificates.Prober> prober) {
        Names names = desired.names();
        Map<String, Secret> stored = new TreeMap<>();
        Map<String, Subject> subjects = subjects(desired, stored);
        Map<String, Credentials> held = new TreeMap<>();
        stored.forEach((name, secret) -> {
            Credentials read = CertificateSecrets.credentials(secret);
            if (read != null) {
                held.put(name, read);
            }
        });
        RequestedCertificates certificates =
                new RequestedCertificates(subjects, names.operatorTls(), random, now);
        IssuerRef issuer = Objects.requireNonNull(desired.spec().tls().issuerRef());
        Place place = new Place(desired);
        Optional<Issued> met = requests.met(names);
        State asked = certificates.requesting(place.state(), held, RequestedSecret.issuer(issuer), renewal,
                met.orElse(null));
        // The operator may have ended after it wrote a Secret and before it deleted the request.
        place.state().open().keySet().stream().filter(name -> !asked.open().containsKey(name))
                .forEach(name -> requests.discard(names, name));
        place.write(asked);

        Map<String, Issued> answers = new TreeMap<>();
        place.state().open().forEach((name, open) -> requests.answer(desired, name, open.publicKey(),
                Objects.requireNonNull(subjects.get(name)), open::request)
                .ifPresent(answer -> answers.put(name, answer)));
        List<Issued> seen = new ArrayList<>(answers.values());
        met.ifPresent(seen::add);
        place.write(certificates.trusting(place.state(), seen));
        answers.entrySet().removeIf(answer -> {
            boolean isOver = !RequestedCertificates.isCurrent(place.state(), answer.getValue());
            if (isOver) {
                requests.discard(names, answer.getKey());
            }
            return isOver;
        });

        // It is called only if the stored certificates have had their content for a while.
        Certificates.Prober ofHeld = (shown, trusted) -> prober
                .apply(RequestedCertificates.agentStage(place.state(), held.values()))
                .unproven(shown, trusted);
        Map<String, Credentials> wanted = certificates.wanted(place.state(), held, answers, ofHeld);
        wanted.forEach((name, credentials) -> {
            Credentials before = held.get(name);
            if (!credentials.equals(before)) {
                SecretKeeper.write(client, stored.get(name),
                        CertificateSecrets.secret(desired, name, credentials));
                LOG.info("{}/{}: Secret {} is written, replacement of the authority: {}", names.namespace(),
                        names.cluster(), name, place.state().stage());
            }
            if (before == null || !credentials.own().equals(before.own())) {
                requests.discard(names, name);
            }
        });
        for (String needed : List.of(names.memberTls(), names.operatorTls(), names.client())) {
            if (!wanted.containsKey(needed)) {
                Obstacle problem = problems.of(names, needed);
                throw problem != null
                        ? problem
                        : new NotYet("cert-manager has not answered CertificateRequest " + needed + " yet");
            }
        }
        warnOfExpiry(names, wanted.values(), now);
        AgentStage stage = RequestedCertificates.agentStage(place.state(), wanted.values());
        place.write(certificates.settled(place.state(), wanted, ofHeld));
        return new Looked(!answers.keySet().containsAll(place.state().open().keySet()),
                RequestedCertificates.authorities(wanted.get(names.memberTls())), stage);
    }

    private void warnOfExpiry(Names names, Collection<Credentials> inUse, Instant now) {
        problems.report(names, "authority", inUse.stream().map(each -> each.own().expiringAuthority(now))
                .filter(Objects::nonNull).findFirst().map(text -> new Obstacle("AuthorityExpiring", """
                        %s. After that, no new connection to a member succeeds: renew the certificate of the \
                        issuer, and set the annotation synod.dev/renew-certificates""".formatted(text)))
                .orElse(null));
    }

    /**
     * The subjects of certificates by the names of their Secrets. Existing Secrets are added to
     * {@code stored}.
     */
    private Map<String, Subject> subjects(DesiredObjects desired, Map<String, Secret> stored) {
        Names names = desired.names();
        Map<String, Subject> subjects = new TreeMap<>();
        ClusterSecrets.subjects(names).forEach((holder, subject) -> {
            String name = CertificateSecrets.name(names, holder);
            read(desired, name, stored);
            subjects.put(name, subject);
        });
        return subjects;
    }

    private void read(DesiredObjects desired, String name, Map<String, Secret> stored) {
        Secret secret = client.secrets().inNamespace(desired.names().namespace()).withName(name).get();
        if (secret != null) {
            Ownership.check(desired, secret);
            stored.put(name, secret);
        }
    }

    /** The stored state, and the Secret that contains it. */
    private final class Place {
        private final DesiredObjects desired;
        private @Nullable Secret secret;
        private State state;

        Place(DesiredObjects desired) {
            this.desired = desired;
            Names names = desired.names();
            this.secret = client.secrets().inNamespace(names.namespace()).withName(names.authority()).get();
            if (secret != null) {
                Ownership.check(desired, secret);
            }
            this.state = RequestedSecret.read(secret);
        }

        State state() {
            return state;
        }

        void write(State next) {
            if (!next.equals(state)) {
                secret = SecretKeeper.write(client, secret, RequestedSecret.of(desired, next));
                state = next;
            }
        }
    }
}
