package dev.synod.operator.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The authority of one cluster. A holder of one of its certificates belongs to that cluster and to no other.
 * Keys are EC P-256. Thread-safe.
 */
public final class CertificateAuthority {
    /** Long, because all members have to trust a new authority before any holder uses a certificate of it. */
    public static final Duration AUTHORITY_LIFE = Duration.ofDays(3_650);
    /**
     * Certificates are renewed when a third of this time is left. Members read new files without a restart.
     */
    public static final Duration CERTIFICATE_LIFE = Duration.ofDays(90);

    /** Certificates are valid from an earlier time, because the clocks of nodes differ. */
    private static final Duration BACKDATED = Duration.ofMinutes(5);
    private static final int SERIAL_BITS = 159;

    private final KeyMaterial own;
    private final SecureRandom random;

    /** Uses a stored authority. */
    public CertificateAuthority(KeyMaterial own, SecureRandom random) {
        this.own = own;
        this.random = random;
    }

    /** Creates a new authority. */
    public static CertificateAuthority create(String cluster, Instant now, SecureRandom random) {
        KeyPair keys = newKeys(random);
        X500Name name = name("Synod authority of " + cluster);
        try {
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(name, serial(random),
                    Date.from(now.minus(BACKDATED)), Date.from(now.plus(AUTHORITY_LIFE)), name,
                    keys.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true,
                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(Extension.subjectKeyIdentifier, false,
                    new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
            return new CertificateAuthority(new KeyMaterial(signed(builder, keys.getPrivate()),
                    KeyMaterial.pem("PRIVATE KEY", keys.getPrivate().getEncoded())), random);
        } catch (GeneralSecurityException | CertIOException e) {
            throw new IllegalStateException("the certificate authority cannot be created", e);
        }
    }

    /** The certificate, which others have to trust, and the key. */
    public KeyMaterial material() {
        return own;
    }

    /** Issues a certificate with a new key. It expires with the authority at the latest. */
    public KeyMaterial issue(Subject subject, Instant now) {
        KeyPair keys = newKeys(random);
        return new KeyMaterial(issue(subject, keys.getPublic(), now),
                KeyMaterial.pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    /**
     * Issues a certificate for an existing key.
     *
     * @return PEM
     */
    String issue(Subject subject, PublicKey key, Instant now) {
        if (!subject.hasRole()) {
            throw new IllegalArgumentException("""
                    a certificate for %s needs at least one of the roles member, agent and operator"""
                    .formatted(subject.text()));
        }
        try {
            PublicKey authority = own.parsed().getPublicKey();
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    X500Name.getInstance(own.parsed().getSubjectX500Principal().getEncoded()), serial(random),
                    Date.from(now.minus(BACKDATED)), end(now), name(subject.text()), key);
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            // A member uses the same certificate as a client and as a server.
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(
                    new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
            builder.addExtension(Extension.subjectAlternativeName, false, names(subject));
            builder.addExtension(Extension.authorityKeyIdentifier, false,
                    identifiers.createAuthorityKeyIdentifier(authority));
            return signed(builder, own.privateKey());
        } catch (GeneralSecurityException | CertIOException e) {
            throw new IllegalStateException("the authority cannot issue a certificate for " + subject.text(),
                    e);
        }
    }

    static GeneralNames names(Subject subject) {
        List<GeneralName> names = new ArrayList<>();
        subject.dnsNames().forEach(dns -> names.add(new GeneralName(GeneralName.dNSName, dns)));
        subject.allUris().forEach(
                uri -> names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private Date end(Instant now) {
        Instant wanted = now.plus(CERTIFICATE_LIFE);
        return Date.from(own.end().isBefore(wanted) ? own.end() : wanted);
    }

    private static String signed(JcaX509v3CertificateBuilder builder, PrivateKey signer) {
        try {
            X509CertificateHolder holder =
                    builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer));
            return KeyMaterial.pem("CERTIFICATE", holder.getEncoded());
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException("a certificate cannot be signed", e);
        }
    }

    static KeyPair newKeys(SecureRandom random) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot create EC keys", e);
        }
    }

    /** The name as one attribute, whatever characters the text contains. */
    private static X500Name name(String common) {
        return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, common).build();
    }

    private static BigInteger serial(SecureRandom random) {
        return new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE);
    }
}
