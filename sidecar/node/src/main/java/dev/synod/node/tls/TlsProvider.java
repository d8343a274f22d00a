package dev.synod.node.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Chooses the implementation of TLS. Without C2, the JDK needs eight times the processor time of BoringSSL
 * for a handshake. With both, the same trust manager of the JDK checks the certificates of peers.
 */
final class TlsProvider {
    private static final int CURVE_BITS_MAX = 384;

    private TlsProvider() {}

    /** BoringSSL if its library can be loaded and supports the keys in the files, otherwise the JDK. */
    static SslProvider of(CertificateFiles.Loaded files) {
        boolean isSupported = Stream.of(files.chain(), files.authorities()).flatMap(Arrays::stream)
                .allMatch(TlsProvider::isSupportedByBoringSsl);
        return isSupported && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** Netty's BoringSSL accepts no signatures of P-521 or Ed25519, and has no option for them. */
    private static boolean isSupportedByBoringSsl(X509Certificate certificate) {
        return certificate.getPublicKey() instanceof ECPublicKey key
                ? key.getParams().getCurve().getField().getFieldSize() <= CURVE_BITS_MAX
                : certificate.getPublicKey().getAlgorithm().equals("RSA");
    }

    /** The name of an implementation in the log. */
    static String name(SslProvider provider) {
        return provider == SslProvider.JDK ? "the JDK" : "BoringSSL";
    }
}
