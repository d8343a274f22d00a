package dev.synod.node.tls;

import dev.synod.storage.VolumeKeys;
import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate that names this member, and the request for the next one.
 *
 * <p>Certificate and key are stored in one file on the volume, because a member must be able to restart while
 * the operator is not available. The file is written with a temporary name, synced and renamed. After a
 * crash, the volume therefore contains either the previous or the new certificate, each with its key. The key
 * of a request is only kept in memory. A process that ends before it receives the certificate makes a new
 * request.
 *
 * <p>Not thread-safe.
 */
final class OwnCertificate {
    /** The name of the file. The code for volumes ignores hidden files, also in earlier releases. */
    static final String NAME = ".member-certificate.pem";

    private static final Logger LOG = LoggerFactory.getLogger(OwnCertificate.class);
    private static final String KEY = "-----BEGIN PRIVATE KEY-----";

    /** A certificate with its intermediate certificates and its key. */
    record Held(X509Certificate[] chain, PrivateKey key) {}

    private final Path folder;
    private final VolumeKeys keys;
    private final Path file;
    private @Nullable Held held;
    /** The result of the last check. It is valid for the same authorities until a certificate expires. */
    private @Nullable Held trusted;
    private X509Certificate @Nullable [] trustedBy;
    private @Nullable CertificateRequest request;

    /** Reads the certificate from the folder of a volume, which may not exist yet. */
    OwnCertificate(Path volume, VolumeKeys keys) {
        this.folder = volume;
        this.keys = keys;
        this.file = volume.resolve(NAME);
        if (Files.exists(file)) {
            try {
                String text = new String(keys.decrypted(Files.readAllBytes(file)), StandardCharsets.US_ASCII);
                int key = Math.max(0, text.indexOf(KEY));
                held = new Held(chain(text.substring(0, key)),
                        CertificateUtils.getPrivateKey(stream(text.substring(key))));
            } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
                LOG.warn("""
                        {} cannot be used, so this member uses the certificate that all members share until \
                        the operator issues a new one: {}""",
                        file, e.toString());
            }
        }
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static X509Certificate[] chain(String pem) throws CertificateException {
        X509Certificate[] chain = CertificateUtils.getX509Certificates(stream(pem));
        if (chain.length == 0) {
            throw new CertificateException("it contains no certificate");
        }
        return chain;
    }

    /** The certificate if it is valid and was issued by one of these authorities; otherwise null. */
    @Nullable
    Held usable(X509Certificate[] authorities) {
        Held own = held;
        if (own == null || own.equals(trusted) && authorities == trustedBy && !hasEnded(own)) {
            return own;
        }
        trusted = wrong(own.chain(), authorities) == null ? own : null;
        trustedBy = authorities;
        return trusted;
    }

    private static boolean hasEnded(Held own) {
        Instant now = Instant.now();
        return Stream.of(own.chain()).anyMatch(each -> now.isAfter(each.getNotAfter().toInstant()));
    }

    /** Why the authorities do not vouch for a chain; null if they do. */
    static @Nullable String wrong(X509Certificate[] chain, X509Certificate[] authorities) {
        try {
            Set<TrustAnchor> anchors = Stream.of(authorities)
                    .map(authority -> new TrustAnchor(authority, null)).collect(Collectors.toSet());
            PKIXParameters parameters = new PKIXParameters(anchors);
            parameters.setRevocationEnabled(false);
            // A path ends below its anchor. Without a root, cert-manager also puts the anchor into the chain.
            List<X509Certificate> path = Stream.concat(Stream.of(chain[0]),
                    Stream.of(chain).skip(1).takeWhile(each -> !List.of(authorities).contains(each)))
                    .toList();
            CertPathValidator.getInstance("PKIX").validate(
                    CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
            return null;
        } catch (GeneralSecurityException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** The request for the next certificate, in PEM. */
    String request() {
        return open().pem();
    }

    /** A request for the same key that contains names, in PEM. */
    String request(List<String> dnsNames, List<String> uris) {
        return open().naming(dnsNames, uris);
    }

    private CertificateRequest open() {
        CertificateRequest open = request;
        if (open == null) {
            open = CertificateRequest.create();
            request = open;
        }
        return open;
    }

    /**
     * Installs the certificate for the current request. Does nothing if the member already has this
     * certificate.
     *
     * @throws CertificateException if the certificate is not for this member and its key
     * @throws IOException if it cannot be written; the previous certificate stays in use
     */
    void install(String pem, UUID self, X509Certificate[] authorities)
            throws CertificateException, IOException {
        X509Certificate[] chain = chain(pem);
        if (held != null && held.chain()[0].equals(chain[0])) {
            return;
        }
        if (!self.equals(NamedMember.of(chain[0]).member())) {
            throw new CertificateException("it does not contain the name of this member, "
                    + NamedMember.PREFIX + self);
        }
        if (!PeerRole.of(chain[0]).equals(EnumSet.of(PeerRole.MEMBER))) {
            throw new CertificateException("its only role must be " + PeerRole.MEMBER.uri());
        }
        CertificateRequest open = request;
        if (open == null || !open.keys().getPublic().equals(chain[0].getPublicKey())) {
            throw new CertificateException(
                    "it is not for the key of the current request; read the status again");
        }
        String untrusted = wrong(chain, authorities);
        if (untrusted != null) {
            throw new CertificateException("this member does not trust its authority: " + untrusted);
        }
        write(chain, open.keys().getPrivate());
        held = new Held(chain, open.keys().getPrivate());
        request = CertificateRequest.create();
    }

    private void write(X509Certificate[] chain, PrivateKey key)
            throws IOException, CertificateEncodingException {
        String text = pem(chain) + Pem.of("PRIVATE KEY", key.getEncoded());
        Path next = folder.resolve(NAME + ".new");
        Files.deleteIfExists(next); // left by a process that ended during the write
        try (FileChannel channel = FileChannel.open(next,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            ByteBuffer bytes = ByteBuffer.wrap(
                    keys.encrypted(text.getBytes(StandardCharsets.US_ASCII)));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        }
    }

    private static String pem(X509Certificate[] chain) throws CertificateEncodingException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            text.append(Pem.of("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    /** A certificate in PEM, with its intermediates, which may expire before it; empty if there is none. */
    static String pem(@Nullable Held own) {
        try {
            return own == null ? "" : pem(own.chain());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was decoded cannot be encoded", e);
        }
    }
}
