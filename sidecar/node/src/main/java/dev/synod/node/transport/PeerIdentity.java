package dev.synod.node.transport;

import dev.synod.node.tls.NamedMember;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Identifies the member at the other end of a link by its certificate. */
final class PeerIdentity {
    /** The member that opened the link. */
    static final Context.Key<NamedMember> CALLER = Context.key("caller");
    /** The address of the caller. */
    static final Context.Key<SocketAddress> ADDRESS = Context.key("address");
    /** The address at which its connection has arrived. */
    static final Context.Key<SocketAddress> OWN_ADDRESS = Context.key("own address");
    /** All that is known about its connection. */
    static final Context.Key<Attributes> CONNECTION = Context.key("connection");

    private PeerIdentity() {}

    /** Sets these keys for incoming calls. */
    static final class Incoming implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
                ServerCallHandler<Q, R> next) {
            NamedMember caller = NamedMember.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            SocketAddress own = call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
            Context context = Context.current().withValues(CALLER, caller, ADDRESS, address, OWN_ADDRESS, own,
                    CONNECTION, call.getAttributes());
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    /** Identifies the server of the only call for which it is used. */
    static final class Outgoing implements ClientInterceptor {
        private @Nullable ClientCall<?, ?> call;

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
                Channel next) {
            ClientCall<Q, R> made = next.newCall(method, options);
            call = made;
            return made;
        }

        /** Available when the first answer has arrived. */
        NamedMember answerer() {
            return NamedMember.of(
                    call == null ? null : call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        }
    }
}
