package dev.synod.node.tls;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Refuses calls of clients without an allowed role, and of members and agents that were removed. */
final class RoleCheck implements ServerInterceptor {
    private final Set<PeerRole> allowed;
    private final Function<String, StatusException> refusal;
    private final Membership membership;
    private final AllowedAgents agents;
    private final BooleanSupplier onlyOwn;

    /**
     * Creates a check.
     *
     * @param onlyOwn whether a certificate with the role member must name a member
     */
    RoleCheck(Set<PeerRole> allowed, Function<String, StatusException> refusal, Membership membership,
            AllowedAgents agents, BooleanSupplier onlyOwn) {
        this.allowed = allowed;
        this.refusal = refusal;
        this.membership = membership;
        this.agents = agents;
        this.onlyOwn = onlyOwn;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Set<PeerRole> shown = rolesOf(session);
        String wrong = shown.stream().anyMatch(allowed::contains)
                ? wrongClient(session, shown)
                : "this call requires a certificate with "
                        + String.join(" or ", allowed.stream().map(PeerRole::uri).toList())
                        + " in its subject alternative names; the certificate of the client has "
                        + (shown.isEmpty()
                                ? "no role"
                                : String.join(", ", shown.stream().map(PeerRole::uri).toList()));
        if (wrong == null) {
            return next.startCall(call, headers);
        }
        StatusException refused = refusal.apply(wrong);
        Metadata trailers = refused.getTrailers();
        call.close(refused.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<Q>() {};
    }

    private @Nullable String wrongClient(@Nullable SSLSession session, Set<PeerRole> shown) {
        String removed = agents.refusal(session);
        return removed == null ? wrongMember(session, shown) : removed;
    }

    private @Nullable String wrongMember(@Nullable SSLSession session, Set<PeerRole> shown) {
        NamedMember caller = NamedMember.of(session);
        if (caller.kind() != NamedMember.Kind.OWN) {
            return shown.equals(EnumSet.of(PeerRole.MEMBER)) && onlyOwn.getAsBoolean()
                    ? """
                            the certificate of the client names no member, but every member needs its own \
                            certificate"""
                    : null;
        }
        UUID member = caller.member();
        return member == null
                ? "the certificate of the client must contain " + NamedMember.PREFIX + "UUID exactly once"
                : membership.refusal(member);
    }

    private static Set<PeerRole> rolesOf(@Nullable SSLSession session) {
        X509Certificate shown = certificateOf(session);
        return shown == null ? EnumSet.noneOf(PeerRole.class) : PeerRole.of(shown);
    }

    /** The certificate of the other end; null if it has shown none. */
    static @Nullable X509Certificate certificateOf(@Nullable SSLSession session) {
        try {
            return session != null && session.getPeerCertificates()[0] instanceof X509Certificate own
                    ? own
                    : null;
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /** Creates a status without details. */
    static StatusException plain(String text) {
        return Status.PERMISSION_DENIED.withDescription(text).asException();
    }
}
