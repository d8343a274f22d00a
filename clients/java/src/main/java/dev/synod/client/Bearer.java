package dev.synod.client;

import dev.synod.api.TextFile;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds the token to each call. Tokens are rotated, so the file is read again every second and after each
 * refusal: if it has another token by then, the call fails with {@link Replaced}, and can be repeated.
 */
final class Bearer implements ClientInterceptor {
    /** How long a token is used before the file is read again. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String SCHEME = "Bearer ";
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Path file;
    private final Time time;
    private volatile @Nullable Token last;

    /** The value of the header, and when it was read. */
    private record Token(String header, long readNanos) {}

    /**
     * The cause of a call's status if the sidecar refused a token that has been replaced. The sidecar has not
     * looked at the request.
     */
    static final class Replaced extends Exception {
        private static final long serialVersionUID = 1;

        Replaced() {
            super("the token file has another token now", null, false, false);
        }
    }

    Bearer(Path file, Time time) {
        this.file = file;
        this.time = time;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            protected void checkedStart(Listener<R> listener, Metadata headers) throws StatusException {
                String sent = header();
                headers.put(AUTHORIZATION, sent);
                delegate().start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNAUTHENTICATED && isReplaced(sent)) {
                            super.onClose(Status.UNAVAILABLE.withDescription(status.getDescription())
                                    .withCause(new Replaced()), new Metadata());
                        } else {
                            super.onClose(status, trailers);
                        }
                    }
                }, headers);
            }
        };
    }

    /** Reads the token again, for a message of a stream that may have begun with an earlier token. */
    String current() throws StatusException {
        last = null;
        return header().substring(SCHEME.length());
    }

    private String header() throws StatusException {
        Token known = last;
        if (known != null && time.nanos() - known.readNanos < FRESH_NANOS) {
            return known.header;
        }
        try {
            return read();
        } catch (IOException failure) {
            throw Status.UNAUTHENTICATED.withCause(failure).withDescription("""
                    the token file %s (SYNOD_TOKEN_FILE) cannot be read: %s; mount the token there, or \
                    unset the variable if no token is needed"""
                    .formatted(file, failure))
                    .asException();
        }
    }

    private String read() throws IOException {
        long now = time.nanos();
        String header = SCHEME + TextFile.read(file).strip();
        last = new Token(header, now);
        return header;
    }

    private boolean isReplaced(String sent) {
        try {
            return !read().equals(sent);
        } catch (IOException failure) {
            return false; // the next call reports this
        }
    }
}
