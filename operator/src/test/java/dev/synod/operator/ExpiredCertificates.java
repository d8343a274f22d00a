package dev.synod.operator;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.Names;
import dev.synod.operator.tls.CertificateAuthority;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.KeyMaterial;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Replaces the certificates of a cluster by expired ones of its authority, as if months had passed. */
final class ExpiredCertificates {
    private final KubernetesClient client;
    private final Names names;
    private final CertificateAuthority authority;

    ExpiredCertificates(KubernetesClient client, Names names) {
        this.client = client;
        this.names = names;
        this.authority =
                new CertificateAuthority(ClusterSecrets.material(secret(names.authority()).get()),
                        new SecureRandom());
    }

    private Resource<Secret> secret(String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name);
    }

    private KeyMaterial expired(Holder holder) {
        return authority.issue(Objects.requireNonNull(ClusterSecrets.subjects(names).get(holder)),
                Instant.now().minus(CertificateAuthority.CERTIFICATE_LIFE.multipliedBy(2)));
    }

    void putIntoSecrets() {
        Base64.Encoder base64 = Base64.getEncoder();
        for (Holder holder : Holder.values()) {
            KeyMaterial expired = expired(holder);
            secret(CertificateSecrets.name(names, holder)).edit(it -> new SecretBuilder(it)
                    .addToData("tls.crt", base64.encodeToString(expired.certificate().getBytes(US_ASCII)))
                    .addToData("tls.key", base64.encodeToString(expired.key().getBytes(US_ASCII))).build());
        }
    }

    /** Replaces the member's own certificate on a volume, which must have one. */
    void putOnto(Path volume) throws IOException {
        List<Path> own;
        try (Stream<Path> files = Files.walk(volume)) {
            own = files.filter(file -> file.endsWith(".member-certificate.pem")).toList();
        }
        KeyMaterial expired = expired(Holder.MEMBERS);
        Files.writeString(own.getFirst(), expired.certificate() + expired.key());
    }

    /** Whether all Secrets have valid certificates. */
    boolean areRenewed() {
        return Stream.of(Holder.values()).map(holder -> secret(CertificateSecrets.name(names, holder)).get())
                .allMatch(it -> ClusterSecrets.material(it).parsed().getNotAfter().toInstant()
                        .isAfter(Instant.now()));
    }
}
