package dev.synod.node.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The open calls of the health and reflection services. They have their own limits, so that a full or
 * stopping process still serves them. Used on the event loop.
 */
final class PublicCalls {
    /** gRPC's implementations of these services keep a request, and repeat it in answers and errors. */
    private static final int REQUEST_BYTES_MAX = 1_024;

    /** One for each agent that a member serves. */
    static final int HEALTH_CALLS_MAX = 2_048;
    /** It is low, because unread answers of this service are large and are not counted. */
    static final int REFLECTION_CALLS_MAX = 64;

    private final Map<Group, Integer> open = new HashMap<>();

    /**
     * Calls with a common limit. So watches cannot shut out checks, and applications cannot shut out agents.
     */
    record Group(String method, MethodType type, boolean isOfAgents) {}

    /** The reason why another call is refused; null if it is accepted. */
    @Nullable
    StatusRuntimeException refusal(Group group) {
        boolean isHealth = group.method.startsWith(HealthGrpc.SERVICE_NAME);
        int callsMax = isHealth ? HEALTH_CALLS_MAX : REFLECTION_CALLS_MAX;
        return open.getOrDefault(group, 0) < callsMax
                ? null
                : Errors.tooManyCalls("calls of " + group.method, callsMax);
    }

    /**
     * Counts the current call, and returns its listener.
     *
     * @param close ends the call with an error
     * @param ended runs when the call has ended
     */
    <Q> ServerCall.Listener<Q> begin(Group group, ServerCall.Listener<Q> handler,
            Consumer<StatusRuntimeException> close,
            Runnable ended) {
        open.merge(group, 1, Integer::sum);
        return new Call<>(group, handler, close, ended);
    }

    /** After a refusal, the handler only learns of the end, because it must not write to a closed call. */
    private final class Call<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Consumer<StatusRuntimeException> close;
        private final Runnable ended;
        private final Group group;
        private final Runnable delivered;
        private boolean refused;

        Call(Group group, ServerCall.Listener<Q> handler, Consumer<StatusRuntimeException> close,
                Runnable ended) {
            super(handler);
            this.close = close;
            this.ended = ended;
            this.group = group;
            this.delivered = PartialRequests.onRefused(group.type, this::refuse);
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
            if (Messages.bytes(request) > REQUEST_BYTES_MAX) {
                refuse(Errors.requestTooLarge(group.method, REQUEST_BYTES_MAX));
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
            open.merge(group, -1, Integer::sum);
            ended.run();
        }
    }
}
