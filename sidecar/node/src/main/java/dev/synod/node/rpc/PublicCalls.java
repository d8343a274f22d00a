package dev.synod.node.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The open calls of the health or the reflection service. They have their own limit, so that a full or
 * stopping process still serves them. Used on the event loop.
 */
final class PublicCalls {
    /** gRPC's implementations of these services keep a request, and repeat it in answers and errors. */
    private static final int REQUEST_BYTES_MAX = 1_024;

    private final String service;
    private final int callsMax;
    private int open;

    PublicCalls(String service, int callsMax) {
        this.service = service;
        this.callsMax = callsMax;
    }

    /** The reason why another call is refused; null if it is accepted. */
    @Nullable
    StatusRuntimeException refusal() {
        return open < callsMax ? null : Errors.tooManyCalls("calls of the " + service + " service", callsMax);
    }

    /**
     * Counts the current call, and returns its listener.
     *
     * @param close ends the call with an error
     * @param ended runs when the call has ended
     */
    <Q> ServerCall.Listener<Q> begin(ServerCall.Listener<Q> handler, Consumer<StatusRuntimeException> close,
            Runnable ended) {
        open++;
        return new Call<>(handler, close, ended);
    }

    /** After a refusal, the handler only learns of the end, because it must not write to a closed call. */
    private final class Call<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Consumer<StatusRuntimeException> close;
        private final Runnable ended;
        private final Runnable delivered = PartialRequests.onRefused(() -> refuse(Errors.tooManyRequests()));
        private boolean refused;

        Call(ServerCall.Listener<Q> handler, Consumer<StatusRuntimeException> close, Runnable ended) {
            super(handler);
            this.close = close;
            this.ended = ended;
        }

        private void refuse(StatusRuntimeException why) {
            if (!refused) {
                refused = true;
                close.accept(why);
            }
        }

        @Override
        public void onMessage(Q request) {
            delivered.run();
            if (Messages.exceeds(request, REQUEST_BYTES_MAX)) {
                refuse(Errors.requestTooLarge(service, REQUEST_BYTES_MAX));
            } else if (!refused) {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (!refused) {
                super.onReady();
            }
        }

        @Override
        public void onCancel() {
            leave();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            leave();
            super.onComplete();
        }

        private void leave() {
            open--;
            ended.run();
        }
    }
}
