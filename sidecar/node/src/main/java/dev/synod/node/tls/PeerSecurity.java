package dev.synod.node.tls;

import dev.synod.node.core.StartException;
import dev.synod.storage.VolumeKeys;
import io.grpc.ServerInterceptor;
import io.grpc.StatusException;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The security of connections between processes: TLS with certificates, or none. */
public interface PeerSecurity {
    /** No security: every client that can reach the ports has all rights. Only for loopback addresses. */
    PeerSecurity NONE = new PeerSecurity() {
        @Override
        public @Nullable SslContext client() {
            return null;
        }

        @Override
        public @Nullable SslContext server() {
            return null;
        }

        @Override
        public @Nullable ServerInterceptor allow(Set<PeerRole> roles,
                Function<String, StatusException> refusal) {
            return null;
        }

        @Override
        public void ensureSound() {}

        @Override
        public boolean refresh() {
            return false;
        }
    };

    /** The context for connections to members, always with the current certificates; null without TLS. */
    @Nullable
    SslContext client();

    /** The context for incoming connections; null without TLS. */
    @Nullable
    SslContext server();

    /**
     * Accepts only clients with one of the roles; null if clients are not checked.
     *
     * @param refusal creates the status of a refused call from a message
     */
    @Nullable
    ServerInterceptor allow(Set<PeerRole> roles, Function<String, StatusException> refusal);

    /**
     * Returns the check for the port of members and agents. If {@link #onlyOwn}, this port no longer accepts
     * the certificate that all members share.
     */
    default @Nullable ServerInterceptor allowPeers(Set<PeerRole> roles) {
        return null;
    }

    /**
     * Applies a change of the allowed Kubernetes namespaces, and returns which clients are agents of other
     * ones. Call it on the event loop, and close their connections at once.
     */
    default Predicate<SSLSession> reviewAgents() {
        return client -> false;
    }

    /** The teams that {@link #reviewAgents} has put into force. */
    default Teams teams() {
        return Teams.NONE;
    }

    /**
     * Waits for the result of the check that key and certificate match, which runs in parallel with the rest
     * of the start.
     *
     * @throws StartException if they do not match
     */
    void ensureSound() throws StartException;

    /**
     * Reads the files again if they have changed. If the new files are invalid, this is logged and the
     * previous certificates stay in use. May block.
     *
     * @return whether new certificates are in use
     */
    boolean refresh();

    /**
     * The certificate in PEM that names this member; empty while the member uses the one that all members
     * share.
     */
    default String certificate() {
        return "";
    }

    /** The certificate in use and its intermediates; empty without TLS. Any thread may call it. */
    default List<X509Certificate> chain() {
        return List.of();
    }

    /** Signs a text with the certificate of the files; without TLS, the result is empty. */
    default byte[] sign(byte[] text) throws GeneralSecurityException {
        return new byte[0];
    }

    /** Throws unless a process with the same role and client name has {@linkplain #sign signed} the text. */
    default void verifyTeam(byte[] text, byte[] signature) throws GeneralSecurityException {}

    /** The request in PEM for this member's own certificate; empty if there is none, or not yet. */
    default String request() {
        return "";
    }

    /**
     * Returns a request in PEM for the same key that contains these subject alternative names. May block.
     *
     * @throws IllegalArgumentException if such a request is not possible
     */
    default String request(List<String> dnsNames, List<String> uris) {
        throw new IllegalArgumentException("this member runs without TLS");
    }

    /**
     * Installs the certificate for {@link #request()}, or the current certificate again. May block.
     *
     * @throws CertificateException if the certificate is not for this member and its key
     * @throws IOException if the certificate cannot be written
     */
    default void install(String certificate, UUID self) throws CertificateException, IOException {
        throw new CertificateException("this member runs without TLS");
    }

    /**
     * Whether every member has its own certificate, so that the shared one no longer proves that a client is
     * a member.
     */
    default boolean onlyOwn() {
        return false;
    }

    /** Sets the check that each call with a member's own certificate must pass. */
    default void members(Membership asked) {}

    /**
     * Uses TLS with these files. Call {@link #ensureSound} afterwards.
     *
     * @throws StartException if a file cannot be used
     */
    static PeerSecurity of(CertificateFiles files) throws StartException {
        return FileSecurity.open(files, null);
    }

    /**
     * Uses TLS for a member, which stores its own certificate in the folder of its volume, encrypted if there
     * is a key.
     */
    static PeerSecurity ofMember(CertificateFiles files, Path volume, VolumeKeys keys)
            throws StartException {
        return FileSecurity.open(files, new OwnCertificate(volume, keys));
    }
}
