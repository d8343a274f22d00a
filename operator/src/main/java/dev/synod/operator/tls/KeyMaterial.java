package dev.synod.operator.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A certificate and its private key, as PEM. The key is PKCS#8, which members can read. {@link #toString}
 * does not contain the key, so it is safe for logs and messages.
 *
 * @param certificate PEM
 * @param key PEM, PKCS#8
 */
public record KeyMaterial(String certificate, String key) {
    private static final Duration WARNING_MAX = Duration.ofDays(7);
    private static final Pattern CERTIFICATES = Pattern.compile(
            "-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----\\n?");

    /** The parsed certificate. */
    public X509Certificate parsed() {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(
                    new ByteArrayInputStream(certificate.getBytes(StandardCharsets.US_ASCII)));
        } catch (CertificateException e) {
            throw new IllegalArgumentException("""
                    the certificate is not an X.509 certificate in PEM. Restore the Secret; or delete it, \
                    and the operator creates another one""", e);
        }
    }

    PrivateKey privateKey() {
        String base64 = key.replaceAll("-----[A-Z ]+-----", "").replaceAll("\\s", "");
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(base64)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the private key is not an EC key as PKCS#8 in PEM: restore the Secret", e);
        }
    }

    /** Whether a third of its life or less is left, which is early enough for many failed attempts. */
    public boolean isDueForRenewal(Instant now) {
        return !now.isBefore(renewal());
    }

    /** Whether half of the time for renewal has passed, so that a longer wait could let it expire. */
    boolean isLateForRenewal(Instant now) {
        Instant end = end();
        return !now.isBefore(end.minus(Duration.between(renewal(), end).dividedBy(2)));
    }

    /** The start of its validity. */
    Instant begin() {
        return parsed().getNotBefore().toInstant();
    }

    /** The time at which the certificate is due for renewal. */
    Instant renewal() {
        Instant end = end();
        return end.minus(Duration.between(begin(), end).dividedBy(3));
    }

    /** The earliest end in the chain. Issuers sign certificates that outlive their own. */
    Instant end() {
        return firstToExpire().getNotAfter().toInstant();
    }

    private X509Certificate firstToExpire() {
        return Stream.concat(Stream.of(parsed()),
                split(certificate).stream().skip(1).map(each -> new KeyMaterial(each, "").parsed()))
                .min(Comparator.comparing(X509Certificate::getNotAfter)).orElseThrow();
    }

    /**
     * Says that an intermediate authority of the certificate expires soon; null if none does. By then,
     * renewals would have brought its successor.
     */
    public @Nullable String expiringAuthority(Instant now) {
        X509Certificate first = firstToExpire();
        Instant end = first.getNotAfter().toInstant();
        Duration left = Duration.between(now, end);
        boolean soon = left.compareTo(WARNING_MAX) < 0
                && left.multipliedBy(10).compareTo(Duration.between(first.getNotBefore().toInstant(), end))
                        < 0;
        return soon && !first.equals(parsed())
                ? "the intermediate authority %s is valid only until %s"
                        .formatted(first.getSubjectX500Principal(), end)
                : null;
    }

    /** Whether this authority signed the certificate. */
    boolean isIssuedBy(X509Certificate authority) {
        try {
            parsed().verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Whether the certificate is from this authority, directly or through the intermediate certificates after
     * it.
     */
    boolean isOf(String authority) {
        if (authority.isBlank()) {
            return false;
        }
        X509Certificate last = new KeyMaterial(authority, "").parsed();
        KeyMaterial end = this;
        for (String next : split(certificate).stream().skip(1).toList()) {
            KeyMaterial above = new KeyMaterial(next, "");
            if (end.isIssuedBy(last) || !end.isIssuedBy(above.parsed())) {
                break;
            }
            end = above;
        }
        return end.isIssuedBy(last);
    }

    /** Only the first certificate, in the form in which this program writes it. */
    String normalised() {
        try {
            return pem("CERTIFICATE", parsed().getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was read cannot be written", e);
        }
    }

    /** Whether the key belongs to the certificate. */
    boolean isPair() {
        byte[] text = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(privateKey());
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(parsed().getPublicKey());
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether the certificate has exactly these names and roles. */
    public boolean shows(Subject subject) {
        return names().equals(subject.names());
    }

    /** Its subject alternative names; empty if they cannot be read. */
    Set<String> names() {
        Set<String> found = new HashSet<>();
        try {
            Collection<List<?>> names = parsed().getSubjectAlternativeNames();
            if (names != null) {
                names.forEach(name -> found.add(String.valueOf(name.get(1))));
            }
        } catch (CertificateParsingException e) {
            return Set.of();
        }
        return Set.copyOf(found);
    }

    /** Splits a text with several certificates. */
    static List<String> split(String bundle) {
        List<String> found = new ArrayList<>();
        Matcher each = CERTIFICATES.matcher(bundle);
        while (each.find()) {
            found.add(each.group());
        }
        return found;
    }

    static String pem(String what, byte[] bytes) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END " + what + "-----\n";
    }

    @Override
    public String toString() {
        return "KeyMaterial[" + parsed().getSubjectX500Principal() + "]";
    }
}
