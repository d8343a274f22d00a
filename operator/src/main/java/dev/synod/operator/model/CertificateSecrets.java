package dev.synod.operator.model;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.Authorities.Stage;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.StoredCertificates;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores the certificates of a cluster in Secrets. */
public final class CertificateSecrets {
    /** Annotation: when the content of a Secret was written. Processes see it some time later. */
    static final String WRITTEN = "synod.dev/written";
    /** Annotation: stage of the replacement of the authority. */
    static final String STAGE = "synod.dev/rotation-stage";
    /** Annotation: the user's request for which the last replacement was started. */
    static final String RENEWED = "synod.dev/renewed-certificates";

    static final String HURRIED = "synod.dev/rotation-hurried";
    private static final String PREVIOUS = "previous.crt";
    private static final String PREVIOUS_KEY = "previous.key";

    /** The file from which members read {@code spec.agents.allow}. */
    private static final String ALLOWED_AGENTS = "allowed-agents";
    /** Begins a line of that file that reserves a Synod namespace, and admits nobody. */
    private static final String NOBODY = "- - ";

    private CertificateSecrets() {}

    /** The name of a holder's Secret. */
    public static String name(Names names, Holder holder) {
        return switch (holder) {
            case MEMBERS -> names.memberTls();
            case OPERATOR -> names.operatorTls();
            case CLIENTS -> names.client();
        };
    }

    /**
     * Reads all four Secrets. An incomplete Secret of a holder is treated as missing, and its certificate is
     * issued again.
     *
     * @param stored Secrets of the cluster by name
     * @throws IllegalArgumentException if the authority's Secret is incomplete, with what to do, because it
     *     is not recreated automatically
     */
    public static StoredCertificates read(Names names, Map<String, Secret> stored) {
        Map<Holder, Credentials> credentials = new EnumMap<>(Holder.class);
        for (Holder holder : Holder.values()) {
            Secret secret = stored.get(name(names, holder));
            Credentials read = secret == null ? null : credentials(secret);
            if (read != null) {
                credentials.put(holder, read);
            }
        }
        Secret authority = stored.get(names.authority());
        return new StoredCertificates(authority == null ? null : authorities(authority), credentials);
    }

    /** Reads the Secret of agents; null if they cannot use it. */
    public static @Nullable Credentials credentials(Secret secret) {
        try {
            KeyMaterial own = ClusterSecrets.material(secret);
            own.parsed();
            return new Credentials(own, text(secret, ClusterSecrets.AUTHORITY),
                    Instant.parse(annotation(secret, WRITTEN)));
        } catch (IllegalArgumentException | DateTimeParseException e) {
            return null; // its holder cannot read it either
        }
    }

    private static Authorities authorities(Secret secret) {
        KeyMaterial issuing = ClusterSecrets.material(secret);
        issuing.parsed();
        String previous = text(secret, PREVIOUS);
        // If the annotation is missing, the replacement starts again, which only costs time.
        Stage stage = previous.isEmpty()
                ? Stage.STEADY
                : annotation(secret, STAGE).equals(Stage.ISSUED.name()) ? Stage.ISSUED : Stage.TRUSTING;
        return new Authorities(issuing, stage, previous, text(secret, PREVIOUS_KEY),
                annotation(secret, HURRIED).equals("true"), annotation(secret, RENEWED));
    }

    /**
     * The Secrets that differ from the desired ones, in the order in which they have to be written, one after
     * the other. Each replaces the whole content.
     */
    public static List<Secret> changes(DesiredObjects desired, StoredCertificates stored,
            StoredCertificates wanted) {
        List<Secret> changes = new ArrayList<>();
        Authorities authorities = wanted.authorities();
        if (authorities != null && !authorities.equals(stored.authorities())) {
            changes.add(secret(desired, authorities));
        }
        wanted.credentials().forEach((holder, credentials) -> {
            if (!credentials.equals(stored.credentials().get(holder))) {
                changes.add(secret(desired, holder, credentials));
            }
        });
        return changes;
    }

    private static Secret secret(DesiredObjects desired, Authorities authorities) {
        Secret plain = ClusterSecrets.authority(desired, authorities.issuing());
        Map<String, String> data = new TreeMap<>(plain.getData());
        if (!authorities.previous().isEmpty()) {
            data.put(PREVIOUS, encoded(authorities.previous()));
        }
        if (!authorities.previousKey().isEmpty()) {
            data.put(PREVIOUS_KEY, encoded(authorities.previousKey()));
        }
        return annotated(new SecretBuilder(plain).withData(data).build(),
                Map.of(STAGE, authorities.stage().name(),
                        HURRIED, String.valueOf(authorities.hurried()),
                        RENEWED, authorities.request()));
    }

    private static Secret secret(DesiredObjects desired, Holder holder, Credentials credentials) {
        return secret(desired, name(desired.names(), holder), credentials);
    }

    /** The Secret with this name. */
    public static Secret secret(DesiredObjects desired, String name, Credentials credentials) {
        Secret secret = annotated(ClusterSecrets.tls(desired, name, credentials.own(), credentials.trusted()),
                Map.of(WRITTEN, credentials.written().toString()));
        if (name.equals(desired.names().memberTls())) {
            return withAllowedAgents(secret, desired.teams());
        }
        return name.equals(desired.names().operatorTls()) ? secret : Flagger.exempt(secret);
    }

    /** The Secret beside a binding, which is written now. */
    public static Secret copy(CoordinationBinding binding, Credentials issued, Instant now) {
        Map<String, String> data = Map.of(ClusterSecrets.CERTIFICATE, encoded(issued.own().certificate()),
                ClusterSecrets.KEY, encoded(issued.own().key()),
                ClusterSecrets.AUTHORITY, encoded(issued.trusted()));
        return annotated(BindingObjects.secret(binding, data),
                Map.of(WRITTEN, now.truncatedTo(ChronoUnit.SECONDS).toString()));
    }

    /** The Secret of the members with a line for each team. */
    public static Secret withAllowedAgents(Secret ofMembers, Teams teams) {
        SecretBuilder secret = new SecretBuilder(ofMembers).removeFromData(ALLOWED_AGENTS);
        Stream<String> accepted = teams.accepted().allow().stream().map(team -> team.namespace() + " "
                + team.agent() + (team.synodNamespace() == null ? "" : " " + team.synodNamespace()));
        String lines = Stream.concat(accepted, teams.reserved().stream().map(name -> NOBODY + name))
                .map(line -> line + "\n").sorted().collect(Collectors.joining());
        return (lines.isEmpty() ? secret : secret.addToData(ALLOWED_AGENTS, encoded(lines))).build();
    }

    /** The teams that the Secret of the members lists, by their Kubernetes namespaces. */
    public static Map<String, Agents.Allowed> allowedAgents(Secret ofMembers) {
        Map<String, Agents.Allowed> allowed = new TreeMap<>();
        text(ofMembers, ALLOWED_AGENTS).lines().filter(line -> !line.startsWith(NOBODY))
                .map(line -> line.split(" ", 3))
                .filter(words -> words.length >= 2).forEach(words -> allowed.put(words[0],
                        new Agents.Allowed(words[0], words[1], words.length == 3 ? words[2] : null)));
        return allowed;
    }

    /** The Synod namespaces in the Secret of the members, also those of removed teams. */
    public static Stream<String> synodNamespaces(Secret ofMembers) {
        return text(ofMembers, ALLOWED_AGENTS).lines().map(line -> line.split(" ", 3))
                .filter(words -> words.length == 3).map(words -> words[2]);
    }

    private static Secret annotated(Secret secret, Map<String, String> annotations) {
        return new SecretBuilder(secret).editMetadata().addToAnnotations(new TreeMap<>(annotations))
                .endMetadata().build();
    }

    static String annotation(Secret secret, String name) {
        Map<String, String> annotations = secret.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }

    static String text(Secret secret, String field) {
        String value = secret.getData() == null ? null : secret.getData().get(field);
        return value == null ? "" : new String(Base64.getDecoder().decode(value), StandardCharsets.US_ASCII);
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
