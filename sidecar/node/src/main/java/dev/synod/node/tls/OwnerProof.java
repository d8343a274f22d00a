package dev.synod.node.tls;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Adds the secret that an {@link OwnerCheck} requires to the calls of a channel without TLS. It is read once
 * for each connection, and only for the address that this connection has reached. Thread-safe.
 */
public final class OwnerProof extends CallCredentials implements ClientInterceptor {
    /** More would exceed the size that gRPC allows for headers. */
    private static final int SECRETS_MAX = 32;

    private final UnaryOperator<InetSocketAddress> behind;
    private final boolean isRequired;
    private @Nullable Attributes connection;
    private List<OwnerFolder.Entry> entries = List.of();

    private OwnerProof(UnaryOperator<InetSocketAddress> behind, boolean isRequired) {
        this.behind = behind;
        this.isRequired = isRequired;
    }

    /** For a client, which also calls members that need no secret. */
    public static OwnerProof ifKnown() {
        return new OwnerProof(UnaryOperator.identity(), false);
    }

    /**
     * For a member. It sends nothing to a port without a secret, which another user may have taken while the
     * peer was down.
     *
     * @param behind returns the address of the peer for that of a proxy
     */
    public static OwnerProof required(UnaryOperator<InetSocketAddress> behind) {
        return new OwnerProof(behind, true);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
            Channel next) {
        return next.newCall(method, options.withCallCredentials(this));
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        List<OwnerFolder.Entry> known = entries(request.getTransportAttrs());
        if (isRequired && known.isEmpty()) {
            applier.fail(Status.UNAVAILABLE.withDescription("no member of this user listens on its port"));
            return;
        }
        Metadata headers = new Metadata();
        known.forEach(entry -> headers.put(OwnerCheck.HEADER, entry.secret()));
        applier.apply(headers);
    }

    private synchronized List<OwnerFolder.Entry> entries(Attributes current) {
        if (!current.equals(connection)) {
            connection = current;
            entries = current.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address
                    && address.getAddress().isLoopbackAddress()
                            ? OwnerFolder.USUAL.find(behind.apply(address)).stream().limit(SECRETS_MAX)
                                    .toList()
                            : List.of();
        }
        return entries;
    }
}
