package dev.synod.node;

import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority for one test, with the certificates that it issues. Nothing remains after the test.
 */
public final class Certificates {
    private static final X500Name AUTHORITY = new X500Name("CN=Authority");
    private static final Duration LIFETIME = Duration.ofDays(2);
    private static final String CLIENT = "urn:synod:client:";

    private final Path folder;
    private final String keyKind;
    private final KeyPair authorityKeys;
    private final String authority;
    private int issued;

    /** Creates a new authority. */
    public Certificates(Path folder) throws Exception {
        this(folder, "secp256r1", "secp256r1");
    }

    /** Creates a new authority. A kind of key is the name of a curve or of another algorithm. */
    public Certificates(Path folder, String authorityKeyKind, String keyKind) throws Exception {
        this.keyKind = keyKind;
        this.folder = folder;
        authorityKeys = keys(authorityKeyKind);
        authority = pem("CERTIFICATE", sign(draft(AUTHORITY, authorityKeys.getPublic(), LIFETIME)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(Extension.keyUsage, false, new KeyUsage(KeyUsage.keyCertSign))).getEncoded());
        Files.writeString(folder.resolve("ca.pem"), authority);
    }

    /** Writes the files of a certificate for localhost with {@code roles}. */
    public CertificateFiles issue(PeerRole... roles) throws Exception {
        CertificateFiles files = files("issued-" + issued++);
        issue(files, roles);
        return files;
    }

    /** The same for files that may already exist. */
    public void issue(CertificateFiles files, PeerRole... roles) throws Exception {
        write(files, LIFETIME, uris(roles));
    }

    /** Returns the certificate of an agent for the client with that name. */
    public X509Certificate issueToClient(String client) throws Exception {
        return certify(keys(keyKind).getPublic(), LIFETIME, PeerRole.AGENT.uri(), CLIENT + client);
    }

    /** Writes the files of the certificate of the client {@code agent:NAME}. */
    public CertificateFiles issueToAgent(String name) throws Exception {
        return write(files(name), LIFETIME, CLIENT + name, PeerRole.AGENT.uri());
    }

    /** Writes the files of the certificate of agents in another Kubernetes namespace. */
    CertificateFiles issueToNamespace(String namespace, String name) throws Exception {
        return write(files(namespace), LIFETIME, PeerRole.AGENT.uri() + ":" + namespace, CLIENT + name);
    }

    /** Writes the files of a certificate that expires after this number of seconds. */
    public CertificateFiles issueFor(int seconds, PeerRole... roles) throws Exception {
        return write(files("short-" + issued++), Duration.ofSeconds(seconds), uris(roles));
    }

    private static String[] uris(PeerRole... roles) {
        return Stream.of(roles).map(PeerRole::uri).toArray(String[]::new);
    }

    private CertificateFiles files(String name) {
        return new CertificateFiles(
                folder.resolve(name + ".pem"), folder.resolve(name + ".key"), folder.resolve("ca.pem"));
    }

    private CertificateFiles write(CertificateFiles files, Duration left, String... uris) throws Exception {
        KeyPair keys = keys(keyKind);
        String chain = pem("CERTIFICATE", certify(keys.getPublic(), left, uris).getEncoded()) + authority;
        Files.writeString(files.key(), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        Files.writeString(files.certificate(), chain);
        return files;
    }

    private static KeyPair keys(String kind) throws GeneralSecurityException {
        if (kind.equals("RSA")) {
            KeyPairGenerator rsa = KeyPairGenerator.getInstance(kind);
            rsa.initialize(2_048); // a key of the default size takes seconds
            return rsa.generateKeyPair();
        }
        if (!kind.startsWith("secp")) {
            return KeyPairGenerator.getInstance(kind).generateKeyPair();
        }
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(kind));
        return generator.generateKeyPair();
    }

    private X509Certificate certify(PublicKey key, Duration left, String... uris) throws Exception {
        GeneralName[] names = Stream.concat(
                Stream.of(new GeneralName(GeneralName.dNSName, "localhost"),
                        new GeneralName(GeneralName.iPAddress, "127.0.0.1")),
                Stream.of(uris).map(uri -> new GeneralName(GeneralName.uniformResourceIdentifier, uri)))
                .toArray(GeneralName[]::new);
        return sign(draft(new X500Name("CN=key-" + issued++), key, left)
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names)));
    }

    /** All authorities have the same name, so only the identifiers of their keys tell them apart. */
    private X509v3CertificateBuilder draft(X500Name subject, PublicKey key, Duration left)
            throws IOException, GeneralSecurityException {
        var identifiers = new JcaX509ExtensionUtils();
        Instant end = Instant.now().plus(left);
        return new JcaX509v3CertificateBuilder(AUTHORITY, new BigInteger(63, new SecureRandom()),
                Date.from(end.minus(LIFETIME)), Date.from(end), subject, key)
                .addExtension(Extension.subjectKeyIdentifier, false,
                        identifiers.createSubjectKeyIdentifier(key))
                .addExtension(Extension.authorityKeyIdentifier, false,
                        identifiers.createAuthorityKeyIdentifier(authorityKeys.getPublic()));
    }

    private X509Certificate sign(X509v3CertificateBuilder draft) throws Exception {
        String algorithm = switch (authorityKeys.getPublic().getAlgorithm()) {
            case "EC" -> "SHA384withECDSA";
            case "RSA" -> "SHA384withRSA";
            default -> "Ed25519";
        };
        return new JcaX509CertificateConverter().getCertificate(
                draft.build(new JcaContentSignerBuilder(algorithm).build(authorityKeys.getPrivate())));
    }

    private static String pem(String what, byte[] bytes) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END " + what + "-----\n";
    }
}
