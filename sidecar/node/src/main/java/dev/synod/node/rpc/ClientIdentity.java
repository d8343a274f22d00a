package dev.synod.node.rpc;

import dev.synod.node.access.Caller;
import dev.synod.node.tls.PeerRole;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Identifies the client at the other end of a connection by its certificate or its Unix socket. */
final class ClientIdentity {
    private ClientIdentity() {}

    static Caller of(Attributes connection) {
        SSLSession tls = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (tls == null) {
            ApplicationSocket socket = ApplicationSocket.of(connection);
            return socket == null ? Caller.UNKNOWN : socket.user();
        }
        try {
            if (tls.getPeerCertificates()[0] instanceof X509Certificate own) {
                return PeerRole.of(own).contains(PeerRole.MEMBER) ? Caller.MEMBER : Caller.agent(own);
            }
        } catch (SSLPeerUnverifiedException e) {
            return Caller.UNKNOWN; // its calls are refused later
        }
        return Caller.UNKNOWN;
    }
}
