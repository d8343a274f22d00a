package dev.synod.operator.tls;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/**
 * Plays an issuer of cert-manager with the type CA. It signs the names in a request, for 90 days, even if its
 * own certificate expires earlier.
 */
public final class PlayedIssuer {
    private static final Duration LIFE = Duration.ofDays(90);

    private static final Duration LONG = Duration.ofDays(3_650);

    private final String name;
    private final Form form;
    private final KeyPair root = keys();
    private final String rootCertificate;
    private KeyPair below = root;
    private String belowCertificate = "";

    /** What the issuer's Secret contains, and so what cert-manager puts into the chain and into status.ca. */
    public enum Form {
        /** A root. The chain is the certificate alone. */
        ROOT,
        /** An intermediate and its root. The chain ends with the intermediate, and status.ca is the root. */
        INTERMEDIATE,
        /** Only an intermediate. It is both in the chain and in status.ca. */
        WITHOUT_ROOT
    }

    /** Creates a new authority with an intermediate that is valid for ten years from that time on. */
    public PlayedIssuer(String name, Instant now) {
        this(name, Form.INTERMEDIATE, LONG, now);
    }

    /** Creates a new authority whose intermediate, if it has one, is valid for this long. */
    public PlayedIssuer(String name, Form form, Duration life, Instant now) {
        this.name = name;
        this.form = form;
        this.rootCertificate = signed("root " + name, root, "root " + name,
                SubjectPublicKeyInfo.getInstance(root.getPublic().getEncoded()), true, List.of(), now, LONG);
        if (form != Form.ROOT) {
            renewIntermediate(life, now);
        }
    }

    /** Gives the intermediate a new key under the same root, as cert-manager does by default. */
    public void renewIntermediate(Duration life, Instant now) {
        below = keys();
        belowCertificate = signed("root " + name, root, name,
                SubjectPublicKeyInfo.getInstance(below.getPublic().getEncoded()), true, List.of(), now, life);
    }

    /** The authority in status.ca as PEM. */
    public String authority() {
        return form == Form.WITHOUT_ROOT ? belowCertificate : rootCertificate;
    }

    /** The certificate and the intermediate ones as PEM. */
    public String sign(String request, Predicate<String> allowed, Instant now) {
        try (PEMParser parser = new PEMParser(new StringReader(request))) {
            PKCS10CertificationRequest read = (PKCS10CertificationRequest) parser.readObject();
            List<GeneralName> names = Stream.of(GeneralNames.fromExtensions(read.getRequestedExtensions(),
                    Extension.subjectAlternativeName).getNames())
                    .filter(each -> allowed.test(each.getName().toString())).toList();
            return signed(form == Form.ROOT ? "root " + name : name, below, "",
                    read.getSubjectPublicKeyInfo(),
                    false, names, now, LIFE)
                    + belowCertificate;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Answers a CertificateRequest. */
    public GenericKubernetesResource answer(GenericKubernetesResource asked, Predicate<String> allowed,
            Instant now) {
        String request = new String(Base64.getDecoder().decode(
                Objects.requireNonNull(asked.get("spec", "request")).toString()), StandardCharsets.US_ASCII);
        asked.setAdditionalProperty("status", Map.of(
                "certificate", encoded(sign(request, allowed, now)), "ca", encoded(authority()),
                "conditions", List.of(condition("Approved", "True", "cert-manager.io", "approved"),
                        condition("Ready", "True", "Issued", "Certificate fetched from issuer"))));
        return asked;
    }

    /** A condition of a CertificateRequest. */
    public static Map<String, String> condition(String type, String status, String reason, String message) {
        return Map.of("type", type, "status", status, "reason", reason, "message", message,
                "lastTransitionTime", "2026-11-23T12:00:00Z");
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static KeyPair keys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static String signed(String issuer, KeyPair signer, String subject, SubjectPublicKeyInfo key,
            boolean authority, List<GeneralName> names, Instant now, Duration life) {
        try {
            X509v3CertificateBuilder builder = new X509v3CertificateBuilder(new X500Name("CN=" + issuer),
                    BigInteger.valueOf(System.nanoTime()), Date.from(now),
                    Date.from(now.plus(life)),
                    new X500Name(subject.isEmpty() ? "" : "CN=" + subject), key);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
            if (!names.isEmpty()) {
                builder.addExtension(Extension.subjectAlternativeName, subject.isEmpty(),
                        new GeneralNames(names.toArray(GeneralName[]::new)));
            }
            return KeyMaterial.pem("CERTIFICATE", builder.build(
                    new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate())).getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }
}
