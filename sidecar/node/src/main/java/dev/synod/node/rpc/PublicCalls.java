package dev.synod.node.rpc;

import dev.synod.node.core.SharedLimit;
import io.grpc.Context.CancellableContext;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The open calls of the health and reflection services. They have their own limits, so that a full or
 * stopping process still serves them. Used on the event loop.
 */
final class PublicCalls {
    /** gRPC's implementations of these services keep a request, and repeat it in answers and errors. */
    private static final int REQUEST_BYTES_MAX = 1_024;

    /** The limit for applications. Agents get at least as many, and one for each of them. */
    static final int HEALTH_CALLS_MAX = 2_048;
    /** It is low, because unread answers of this service are large and are not counted. */
    static final int REFLECTION_CALLS_MAX = 64;

    private final Map<Group, SharedLimit> open = new HashMap<>();
    private final int agentsMax;

    /**
     * Calls with a common limit. So watches cannot shut out checks, and applications cannot shut out agents.
     */
    private record Group(String method, boolean isOfAgents) {}

    PublicCalls(int agentsMax) {
        this.agentsMax = agentsMax;
    }

    private int max(Group group) {
        if (!group.method.startsWith(HealthGrpc.SERVICE_NAME)) {
            return REFLECTION_CALLS_MAX;
        }
        return group.isOfAgents ? Math.max(HEALTH_CALLS_MAX, agentsMax) : HEALTH_CALLS_MAX;
    }

    /**
     * Accepts or refuses the current call, and returns its listener.
     *
     * @param start starts the handler
     * @param close ends the call with an error
     * @param ended runs when the call has ended, or was refused
     */
    <Q> ServerCall.Listener<Q> enter(ServerCall<Q, ?> call, boolean isOfAgent, List<Object> client,
            Supplier<ServerCall.Listener<Q>> start, Consumer<StatusRuntimeException> close, Runnable ended) {
        String method = call.getMethodDescriptor().getFullMethodName();
        SharedLimit limit =
                open.computeIfAbsent(new Group(method, isOfAgent), group -> new SharedLimit(max(group)));
        var listener = new Call<Q>(method, limit, client, close, ended);
        if (!listener.place.take(1)) {
            ended.run();
            close.accept(Errors.tooManyCalls("calls of " + method, limit.max()));
            return new ServerCall.Listener<>() {};
        }
        listener.progress = PartialRequests.onRefused(client, listener::refuse);
        listener.handler = start.get();
        return listener;
    }

    /** After a refusal, the handler only learns of the end, because it must not write to a closed call. */
    private static final class Call<Q> extends ForwardingServerCallListener<Q> {
        private final String method;
        private final SharedLimit.Use place;
        private final Consumer<StatusRuntimeException> close;
        private final Runnable ended;
        private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};
        private PartialRequests.Progress progress = PartialRequests.Progress.NONE;
        private boolean refused;

        Call(String method, SharedLimit limit, List<Object> client, Consumer<StatusRuntimeException> close,
                Runnable ended) {
            this.method = method;
            // A status cannot end it, because its handler may have closed it, or may write later.
            CancellableContext context = PartialRequests.contextOfCall();
            this.place = limit.use(client, context == null ? null : () -> PartialRequests.reset(context));
            this.close = close;
            this.ended = ended;
        }

        @Override
        protected ServerCall.Listener<Q> delegate() {
            return handler;
        }

        private void refuse(StatusRuntimeException why) {
            if (!refused) {
                refused = true;
                close.accept(why);
            }
        }

        @Override
        public void onMessage(Q request) {
            progress.delivered();
            progress.endTurn();
            if (Messages.bytes(request) > REQUEST_BYTES_MAX) {
                refuse(Errors.requestTooLarge(method, REQUEST_BYTES_MAX));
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
            place.release();
            ended.run();
        }
    }
}
