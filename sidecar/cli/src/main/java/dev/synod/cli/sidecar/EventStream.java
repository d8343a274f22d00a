package dev.synod.cli.sidecar;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The stream of messages in which a sidecar reports the changes of one lock or election. With several
 * endpoints, a stream that breaks or falls silent is opened again at another endpoint. Each stream begins
 * with the whole state.
 */
public final class EventStream<Q, R> {
    /** A sidecar sends a message at least every second, even when nothing has happened. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private final SidecarConnection sidecar;
    private final String endpoint;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private @Nullable BlockingClientCall<Q, R> call;

    /** Opens the stream when the first message is read; it ends when the sidecar is closed. */
    public EventStream(SidecarConnection sidecar, SidecarOptions options, MethodDescriptor<Q, R> method,
            Q request) {
        this.sidecar = sidecar;
        this.endpoint = options.endpoint();
        this.method = method;
        this.request = request;
    }

    /** Waits for the next message; null when the sidecar has ended the stream. */
    public @Nullable R next() throws InterruptedException {
        if (call != null && sidecar.hasOthers()) {
            try {
                return read(call);
            } catch (CommandException silent) {
                call.cancel("the sidecar is silent", silent);
            } catch (StatusException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw e.getStatus().asRuntimeException(e.getTrailers());
                }
            }
            call = null;
            sidecar.reconnect();
        }
        if (call == null) {
            call = ClientCalls.blockingV2ServerStreamingCall(
                    sidecar.channel(), method, CallOptions.DEFAULT, request);
        }
        try {
            return read(call);
        } catch (StatusException e) {
            throw e.getStatus().asRuntimeException(e.getTrailers());
        }
    }

    private R read(BlockingClientCall<Q, R> from) throws InterruptedException, StatusException {
        try {
            return from.read(SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "the sidecar at %s has sent nothing for %s s; run the command again"
                            .formatted(endpoint, SILENCE_MAX.toSeconds()),
                    e);
        }
    }
}
