package dev.synod.node.rpc;

import dev.synod.node.access.Access;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Mode;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Identifies the client of a call by its token or its connection. */
public final class Callers {
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of(
            "authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String SCHEME = "Bearer ";

    private static final Context.Key<Caller> CONTEXT = Context.key("synod-caller");

    private final Access access;

    Callers(Access access) {
        this.access = access;
    }

    /** The context of a call that asks for {@link #current}. */
    static Context context(Caller caller) {
        return Context.current().withValue(CONTEXT, caller);
    }

    /** The client of the current call. */
    public static Caller current() {
        return Objects.requireNonNull(CONTEXT.get(), "every call passes the gate");
    }

    /** The client at the other end of a connection to the port for members and agents. */
    public static Caller ofPeer(Attributes connection) {
        return ofPeer(ClientIdentity.of(connection));
    }

    private static Caller ofPeer(Caller proved) {
        return proved.isNamed() ? proved : Caller.AGENT;
    }

    /**
     * Returns the client of a call, or throws the status of a refused call.
     *
     * @param peer the client that the connection itself proves
     */
    Caller of(ServedApi.Trust trust, Metadata headers, Caller peer) {
        return switch (trust) {
            case PROBE -> Caller.MEMBER;
            case CONNECTION -> ofPeer(peer);
            case TOKEN -> onLoopback(access.asksForToken() ? headers.get(AUTHORIZATION) : null, peer);
        };
    }

    private Caller onLoopback(@Nullable String shown, Caller peer) {
        if (shown != null) {
            Caller caller = shown.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                    ? access.callerOf(shown.substring(SCHEME.length()).strip())
                    : null;
            if (caller == null) {
                throw Errors
                        .unauthenticated("""
                                the token of the call is wrong; read the token file again and send its \
                                content as "authorization: Bearer <token>\"""");
            }
            return caller;
        }
        // Without rules, a token that is set is also required on the Unix socket.
        if (access.hasRules() && peer.isNamed()) {
            return peer;
        }
        if (access.asksForToken()) {
            throw Errors.unauthenticated("""
                    the call has no token: set SYNOD_TOKEN_FILE to the token file of the client, or send \
                    the content of that file as "authorization: Bearer <token>". This sidecar reads the \
                    tokens of its clients from %s"""
                    .formatted(access.tokenPlaces()));
        }
        if (access.rightsOf(peer).mode() == Mode.ENFORCE) {
            throw Errors.unauthenticated("""
                    the client has no name, but this sidecar has access rules for named clients: call over \
                    its Unix socket, or give each client a token (--client-tokens, --token-file)""");
        }
        return peer;
    }
}
