package dev.synod.node.tls;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.StartException;
import dev.synod.spec.ClientToken;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other users of the machine from a port without TLS: each call must have a secret from the
 * {@link OwnerFolder}. The secret is valid for one port of one process, so it is useless to a program that
 * gets it by listening on that port at another time. Thread-safe.
 */
public final class OwnerCheck implements ServerInterceptor, AutoCloseable {
    /** A call can have several values. */
    static final Metadata.Key<String> HEADER =
            Metadata.Key.of("synod-owner-secret", Metadata.ASCII_STRING_MARSHALLER);

    private static final Logger LOG = LoggerFactory.getLogger(OwnerCheck.class);

    private final InetSocketAddress address;
    private final OwnerFolder.Entry entry;
    private @Nullable Path file;

    /**
     * Draws the secret of a port.
     *
     * @param hasRules whether the member has access rules
     */
    public OwnerCheck(InetSocketAddress address, boolean hasRules) {
        this.address = address;
        this.entry = new OwnerFolder.Entry(ClientToken.draw(new SecureRandom()), hasRules);
    }

    /**
     * Lets the programs of this user find the secret.
     *
     * @throws StartException if there is no folder for it
     */
    public synchronized void publish() throws StartException {
        try {
            file = OwnerFolder.USUAL.publish(address, entry);
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIGURATION,
                    "the secret of port %s cannot be stored: %s; make /tmp or the home folder writable"
                            .formatted(address.getPort(), e.getMessage()),
                    e);
        }
    }

    /** Publishes the secret again if its file was deleted, as systems do with old temporary files. */
    public synchronized void refresh() {
        if (file != null && Files.notExists(file)) {
            OwnerFolder.USUAL.withdraw(file);
            try {
                publish();
            } catch (StartException e) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        Iterable<String> shown = headers.getAll(HEADER);
        byte[] secret = entry.secret().getBytes(StandardCharsets.US_ASCII);
        for (String value : shown == null ? List.<String>of() : shown) {
            if (MessageDigest.isEqual(secret, value.getBytes(StandardCharsets.US_ASCII))) {
                return next.startCall(call, headers);
            }
        }
        call.close(Status.PERMISSION_DENIED.withDescription("""
                only the user who started this local cluster may use the port %s: run the program as that \
                user, with the same folder /tmp, and connect without a proxy"""
                .formatted(HostPort.text(address))), new Metadata());
        return new ServerCall.Listener<Q>() {};
    }

    @Override
    public synchronized void close() {
        if (file != null) {
            OwnerFolder.USUAL.withdraw(file);
            file = null;
        }
    }
}
