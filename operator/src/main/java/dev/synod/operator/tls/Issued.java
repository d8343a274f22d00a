package dev.synod.operator.tls;

import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The response of an issuer outside the operator.
 *
 * @param certificate PEM, followed by intermediate certificates
 * @param authority PEM of the authority's certificate; empty if the issuer does not provide it
 */
public record Issued(String certificate, String authority) {
    private static final String ALLOW = """
            . The issuer must allow URIs that begin with urn:synod: and the host names of members as subject \
            alternative names, and keep them as they are""";

    /**
     * Why the certificate cannot be used, and what the issuer has to do; null if it is as requested.
     *
     * @param key the requested key
     * @param subject the requested subject
     */
    public @Nullable String problem(PublicKey key, Subject subject, Instant now) {
        KeyMaterial own = new KeyMaterial(certificate, "");
        PublicKey signed;
        try {
            signed = own.parsed().getPublicKey();
        } catch (IllegalArgumentException e) {
            return "the certificate cannot be read, or contains none of the requested names" + ALLOW;
        }
        if (!signed.equals(key)) {
            return "the certificate is not for the key of the request";
        }
        Set<String> missing = new TreeSet<>(subject.names());
        missing.removeAll(own.names());
        if (!missing.isEmpty()) {
            return "requested names are missing in the certificate: " + String.join(", ", missing) + ALLOW;
        }
        Set<String> added = new TreeSet<>(own.names());
        added.removeAll(subject.names());
        if (!added.isEmpty()) {
            return """
                    the certificate has names that were not requested: %s. The issuer must keep the names \
                    of a request as they are"""
                    .formatted(String.join(", ", added));
        }
        if (authority.isBlank()) {
            return """
                    the issuer does not provide the certificate of its authority (status.ca), which members \
                    need to trust each other: use an issuer that provides it, such as one of the type CA""";
        }
        if (!own.isOf(authority)) {
            return "the certificate is not from the authority in status.ca";
        }
        // Such an answer would be requested again at once, and without end.
        return own.isDueForRenewal(now)
                ? "the certificate or its intermediate is valid only until %s, so it is due for renewal"
                        .formatted(own.end())
                : null;
    }

    /** The start of the certificate's validity. */
    public Instant begin() {
        return new KeyMaterial(certificate, "").parsed().getNotBefore().toInstant();
    }

    /** Whether the issuer signed this answer after the certificate, and with another key. */
    boolean supersedes(KeyMaterial own) {
        String signer = signer(new KeyMaterial(certificate, ""), authority);
        return signer != null && !own.isIssuedBy(new KeyMaterial(signer, "").parsed())
                && !begin().isBefore(own.parsed().getNotBefore().toInstant());
    }

    /** The certificate that signed the first one: the authority itself, or an intermediate one. */
    static @Nullable String signer(KeyMaterial own, String trusted) {
        List<String> chain = KeyMaterial.split(own.certificate() + "\n" + trusted);
        return chain.stream().skip(1).filter(each -> own.isIssuedBy(new KeyMaterial(each, "").parsed()))
                .findFirst().orElse(null);
    }
}
