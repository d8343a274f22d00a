package dev.synod.node;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Closes a connection before the certificate of its client or of this process expires, because an expired
 * certificate proves nothing. Both are renewed long before, and the client connects again with the new ones.
 */
final class CertificateEnd {
    /** Connections close at different times, because members may share a certificate. */
    private static final int SPREAD_PART = 10;
    private static final long GRACE_MILLIS = 10_000;

    private CertificateEnd() {}

    /**
     * Schedules the end of a connection; does nothing without TLS. Call it on the event loop when the
     * connection has its handlers.
     */
    static void of(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    schedule(connection, tls);
                }
            });
        }
    }

    private static void schedule(Channel connection, SslHandler tls) {
        SSLSession session = tls.engine().getSession();
        Certificate[] own = session.getLocalCertificates();
        long end;
        try {
            end = Math.min(end(session.getPeerCertificates()), own == null ? Long.MAX_VALUE : end(own));
        } catch (SSLPeerUnverifiedException e) {
            connection.unsafe().closeForcibly(); // the client has ended TLS right after the handshake
            return;
        }
        long left = end - System.currentTimeMillis();
        if (left <= 0) {
            // TLS resumed an earlier session, and does not check the certificate again in that case.
            connection.unsafe().closeForcibly();
            return;
        }
        long early = ThreadLocalRandom.current().nextLong(Math.max(1, left / SPREAD_PART));
        // A graceful close accepts no new calls and lets open ones finish.
        at(connection, left - early - GRACE_MILLIS, connection::close);
        at(connection, left - early, () -> close(connection));
    }

    private static long end(Certificate[] chain) {
        return chain[0] instanceof X509Certificate certificate
                ? certificate.getNotAfter().toInstant().toEpochMilli()
                : Long.MAX_VALUE;
    }

    /** Closes a connection at once, with all calls on it. */
    static void close(Channel connection) {
        ChannelHandlerContext http = connection.pipeline().context(Http2ConnectionHandler.class);
        if (http != null) {
            http.close(); // bypasses the handler, which would wait for streams without an end
        }
    }

    private static void at(Channel connection, long millis, Runnable step) {
        var planned = connection.eventLoop().schedule(step, millis, TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(closed -> planned.cancel(false));
    }
}
