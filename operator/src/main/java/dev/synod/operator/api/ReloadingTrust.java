package dev.synod.operator.api;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusts the authorities that a file has at the time of each handshake. The kubelet replaces {@code ca.crt}
 * of a running pod when Kubernetes gets a new authority, but the library reads it only once. Thread-safe.
 */
final class ReloadingTrust extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTrust.class);

    private final Config config;
    private final Path file;
    /** The content of the file when it was last read, even if that was not usable. */
    private byte[] content;
    private X509ExtendedTrustManager current;

    ReloadingTrust(Config config) throws IOException, GeneralSecurityException {
        this.config = config;
        this.file = Path.of(config.getCaCertFile());
        this.content = Files.readAllBytes(file);
        this.current = trusting(config, content);
    }

    /** Whether this configuration takes its authorities from a file. */
    static boolean appliesTo(Config config) {
        return config.getCaCertFile() != null && config.getCaCertData() == null && !config.isTrustCerts();
    }

    private static X509ExtendedTrustManager trusting(Config config, byte[] pem)
            throws IOException, GeneralSecurityException {
        if (CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))
                .isEmpty()) {
            throw new CertificateException("the file has no certificate");
        }
        return (X509ExtendedTrustManager) SSLUtils.trustManagers(Base64.getEncoder().encodeToString(pem),
                null, false, config.getTrustStoreFile(), config.getTrustStorePassphrase())[0];
    }

    private synchronized X509ExtendedTrustManager current() {
        try {
            byte[] now = Files.readAllBytes(file);
            if (!Arrays.equals(now, content)) {
                content = now;
                current = trusting(config, now);
                LOG.info("the operator trusts the new authorities of the API server in {}", file);
            }
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn("{} cannot be read, so the operator trusts the previous authorities: {}", file,
                    e.toString());
        }
        return current;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        current().checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        current().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current().checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current().getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("the client of the API server accepts no connections");
    }
}
