package dev.synod.cli.sidecar;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The stream of messages in which a sidecar reports the changes of one lock or election. After its first
 * message, a stream that breaks or falls silent is opened again, at any of the endpoints. Each stream begins
 * with the whole state.
 */
final class EventStream<Q, R> implements AutoCloseable {
    /** A sidecar sends a message at least every second, even when nothing has happened. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final SidecarOptions options;
    private final Outages outages;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private SidecarConnection sidecar;
    private @Nullable BlockingClientCall<Q, R> call;
    private boolean hasStarted;

    /** Opens the stream when the first message is read. */
    EventStream(SidecarOptions options, Outages outages, MethodDescriptor<Q, R> method, Q request) {
        this.sidecar = options.open();
        this.options = options;
        this.outages = outages;
        this.method = method;
        this.request = request;
    }

    /** Waits for the next message. */
    R next() throws InterruptedException {
        while (true) {
            try {
                R message = read();
                hasStarted = true;
                outages.over();
                return message;
            } catch (StatusRuntimeException e) {
                if (!hasStarted || !isTemporary(e.getStatus())) {
                    throw e;
                }
                outages.lasts(String.valueOf(e.getStatus().getDescription()));
            }
            // A silent connection may only look open, and the token may have been replaced.
            sidecar.close();
            call = null;
            Thread.sleep(RETRY_DELAY);
            sidecar = options.open();
        }
    }

    /** A connection can break with several codes, and all clients return together after an outage. */
    private static boolean isTemporary(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    private R read() throws InterruptedException {
        if (call == null) {
            call = ClientCalls.blockingV2ServerStreamingCall(
                    sidecar.channel(), method, CallOptions.DEFAULT, request);
        }
        try {
            R message = call.read(SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
            if (message == null) {
                throw Status.UNAVAILABLE
                        .withDescription(
                                "the sidecar at %s has ended the watch".formatted(options.endpoint()))
                        .asRuntimeException();
            }
            return message;
        } catch (StatusException e) {
            throw e.getStatus().asRuntimeException(e.getTrailers());
        } catch (TimeoutException e) {
            String why = "the sidecar at %s has sent nothing for %s s"
                    .formatted(options.endpoint(), SILENCE_MAX.toSeconds());
            throw Status.UNAVAILABLE.withCause(e).withDescription(why).asRuntimeException();
        }
    }

    @Override
    public void close() {
        sidecar.close();
    }
}
