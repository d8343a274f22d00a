package dev.synod.node.tls;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import io.grpc.ServerInterceptor;
import io.grpc.StatusException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS with files that may change. New connections use the current content of the files, and existing
 * connections continue. A member uses its own certificate as soon as it has one, and the certificate of the
 * files before. It returns to the certificate of the files if its own one has expired or its authority is no
 * longer trusted.
 */
final class FileSecurity implements PeerSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(FileSecurity.class);
    private static final String VERSION = "TLSv1.3";
    /**
     * The cipher suites, in the order that the JDK prefers. Without C2, AES takes it two to five times as
     * long as ChaCha20. BoringSSL ignores the order, and prefers AES if the processor supports it.
     */
    private static final List<String> CIPHERS = List.of(
            "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");
    /**
     * URI in the certificate of a member. It means that all members have their own certificate, so the shared
     * one is no longer accepted.
     */
    private static final String ALL_OWN = "urn:synod:members:own-certificates";

    /**
     * The TLS contexts of new connections. Each change of certificates or authorities creates new contexts,
     * because a TLS session can only be resumed within its context.
     *
     * @param own the member's own certificate; null if it uses the certificate of the files
     */
    private record InUse(SslContext client, SslContext server, OwnCertificate.@Nullable Held own) {}

    private final CertificateFiles files;
    private final AllowedAgents agents;
    private final @Nullable OwnCertificate own;
    private final SslContext client = new LatestContext(() -> inUse().client());
    private final SslContext server = new LatestContext(() -> inUse().server());
    /**
     * The result of the check that key and certificate match, which runs in parallel with the rest of the
     * start of a member. An agent opens its ports first, because its application waits for them.
     */
    private final Supplier<Optional<StartException>> pair;
    private volatile CertificateFiles.Loaded loaded;
    private volatile InUse inUse;
    private volatile String request = "";
    private volatile Membership membership = member -> null;
    private String lastRefusal = "";

    private FileSecurity(CertificateFiles files, @Nullable OwnCertificate own) throws StartException,
            GeneralSecurityException, IOException {
        this.files = files;
        this.agents = new AllowedAgents(files.authorities());
        this.own = own;
        CertificateFiles.Loaded first = files.load();
        this.loaded = first;
        warnOfUse(first);
        Supplier<Optional<StartException>> check = () -> refusalOf(files, first);
        this.pair = own == null ? check : CompletableFuture.supplyAsync(check)::join;
        this.inUse = contexts(first, own == null ? null : own.usable(first.authorities()));
        LOG.info("TLS is provided by {}", TlsProvider.name(TlsProvider.of(first)));
    }

    private void warnOfUse(CertificateFiles.Loaded next) {
        String serverOnly = files.serverOnly(next);
        if (serverOnly != null) {
            LOG.warn(serverOnly);
        }
    }

    private InUse inUse() {
        return inUse;
    }

    private static InUse contexts(CertificateFiles.Loaded loaded, OwnCertificate.@Nullable Held own)
            throws GeneralSecurityException, IOException {
        AdvancedTlsX509TrustManager trust = AdvancedTlsX509TrustManager.newBuilder()
                .setSslSocketAndEnginePeerVerifier(new OnlyMembersAreCalled()).build();
        trust.updateTrustCredentials(loaded.authorities());
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        if (own == null) {
            keys.updateIdentityCredentials(loaded.chain(), loaded.key());
        } else {
            keys.updateIdentityCredentials(own.chain(), own.key());
        }
        SslProvider provider = TlsProvider.of(loaded);
        return new InUse(
                GrpcSslContexts.configure(SslContextBuilder.forClient(), provider)
                        .keyManager(keys).trustManager(trust).protocols(VERSION)
                        .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE).build(),
                GrpcSslContexts.configure(SslContextBuilder.forServer(keys), provider)
                        .trustManager(trust).clientAuth(ClientAuth.REQUIRE).protocols(VERSION)
                        .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE).build(),
                own);
    }

    static FileSecurity open(CertificateFiles files, @Nullable OwnCertificate own) throws StartException {
        try {
            return new FileSecurity(files, own);
        } catch (SSLException e) {
            throw new StartException(ExitCode.CONFIGURATION, "TLS cannot be set up: " + e.getMessage(), e);
        } catch (GeneralSecurityException | IOException e) {
            throw new StartException(ExitCode.CONFIGURATION,
                    "the certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private static Optional<StartException> refusalOf(CertificateFiles files,
            CertificateFiles.Loaded loaded) {
        try {
            files.checkPair(loaded);
            return Optional.empty();
        } catch (StartException e) {
            return Optional.of(e);
        }
    }

    @Override
    public void ensureSound() throws StartException {
        Optional<StartException> refusal = pair.get();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    @Override
    public synchronized boolean refresh() {
        agents.refresh();
        if (own != null) {
            request = own.request();
        }
        try {
            return choose(readAgain());
        } catch (GeneralSecurityException | IOException e) {
            refused(e);
            return false;
        }
    }

    /** Reads the files again; returns true if they have changed and can be used. */
    private boolean readAgain() {
        try {
            if (files.mark() == loaded.mark()) {
                return false;
            }
            CertificateFiles.Loaded next = files.load();
            files.checkPair(next);
            loaded = next;
            lastRefusal = "";
            warnOfUse(next);
            LOG.info("the certificate files have changed; the new certificate is valid until {}",
                    next.chain()[0].getNotAfter());
            return true;
        } catch (StartException e) {
            refused(e);
            return false;
        }
    }

    private void refused(Exception e) {
        String refusal = String.valueOf(e.getMessage());
        if (!refusal.equals(lastRefusal)) {
            lastRefusal = refusal;
            LOG.error("""
                    the certificate files have changed but cannot be used, so the previous certificates \
                    stay in use: {}""", refusal);
        }
    }

    /** Uses the member's own certificate if it is valid, otherwise the certificate of the files. */
    private boolean choose(boolean changed) throws GeneralSecurityException, IOException {
        OwnCertificate.Held usable = own == null ? null : own.usable(loaded.authorities());
        OwnCertificate.Held before = inUse.own();
        if (!changed && Objects.equals(usable, before)) {
            return false;
        }
        inUse = contexts(loaded, usable);
        if (usable != null && !usable.equals(before)) {
            LOG.info("this member has received its own certificate, valid until {}",
                    usable.chain()[0].getNotAfter());
        } else if (usable == null && before != null) {
            LOG.warn("""
                    this member's own certificate was not renewed in time, so the member uses the \
                    certificate that all members share; check that the operator runs and can reach this \
                    member""");
        }
        return true;
    }

    @Override
    public synchronized void install(String certificate, UUID self) throws CertificateException, IOException {
        if (own == null) {
            throw new CertificateException("only members have their own certificates");
        }
        own.install(certificate, self, loaded.authorities());
        request = own.request();
        try {
            choose(false);
        } catch (GeneralSecurityException e) {
            throw new CertificateException("it cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public String certificate() {
        return OwnCertificate.pem(inUse.own());
    }

    @Override
    public List<X509Certificate> chain() {
        OwnCertificate.Held held = inUse.own();
        return List.of(held == null ? loaded.chain() : held.chain());
    }

    @Override
    public byte[] sign(byte[] text) throws GeneralSecurityException {
        return TeamSignature.sign(text, loaded);
    }

    @Override
    public void verifyTeam(byte[] text, byte[] signature) throws GeneralSecurityException {
        TeamSignature.verify(text, signature, loaded);
    }

    @Override
    public String request() {
        return request;
    }

    @Override
    public synchronized String request(List<String> dnsNames, List<String> uris) {
        if (own == null) {
            throw new IllegalArgumentException("only members have their own certificates");
        }
        return own.request(dnsNames, uris);
    }

    @Override
    public boolean onlyOwn() {
        OwnCertificate.Held shown = inUse.own();
        return shown != null && !CertificateNames.after(ALL_OWN, shown.chain()[0]).isEmpty();
    }

    @Override
    public void members(Membership asked) {
        membership = asked;
    }

    @Override
    public SslContext client() {
        return client;
    }

    @Override
    public SslContext server() {
        return server;
    }

    @Override
    public ServerInterceptor allow(Set<PeerRole> roles, Function<String, StatusException> refusal) {
        return new RoleCheck(roles, refusal, member -> membership.refusal(member), agents, () -> false);
    }

    @Override
    public ServerInterceptor allowPeers(Set<PeerRole> roles) {
        return new RoleCheck(roles, RoleCheck::plain, member -> membership.refusal(member), agents,
                this::onlyOwn);
    }

    @Override
    public Predicate<SSLSession> reviewAgents() {
        agents.apply();
        return client -> agents.refusal(client) != null;
    }

    @Override
    public Teams teams() {
        return agents.teams();
    }

    /**
     * Requires that the server at the address of a member has the certificate of a member, not of an agent.
     */
    private static final class OnlyMembersAreCalled implements SslSocketAndEnginePeerVerifier {
        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            throw new CertificateException("connections are made by engines only");
        }

        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            if (engine.getUseClientMode() && !PeerRole.of(chain[0]).contains(PeerRole.MEMBER)) {
                throw new CertificateException(
                        "the certificate of %s does not show %s"
                                .formatted(engine.getPeerHost(), PeerRole.MEMBER.uri()));
            }
        }
    }
}
