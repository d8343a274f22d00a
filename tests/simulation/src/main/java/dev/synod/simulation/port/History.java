package dev.synod.simulation.port;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All requests of the clients and their answers, in the order of the requests, with the true time of the
 * simulation.
 */
public final class History {
    /** The end time of an operation that has not ended. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The result of an operation. */
    public enum Outcome {
        /** The client is still waiting. At the end of a run this means the same as {@link #UNKNOWN}. */
        OPEN,
        /** The operation was answered; {@link Operation#reply()} returns the answer. */
        DONE,
        /** The operation had no effect and will never have one. */
        FAILED,
        /**
         * The operation may have taken effect at any time after the request, may still do so, or may never do
         * so.
         */
        UNKNOWN
    }

    /** One operation, which may have been sent several times. */
    public static final class Operation {
        private final long client;
        private final long request;
        private final byte[] body;
        private final long invokedNanos;
        private long completedNanos = NEVER;
        private Outcome outcome = Outcome.OPEN;
        private byte @Nullable [] reply;

        private Operation(long client, long request, byte[] body, long invokedNanos) {
            this.client = client;
            this.request = request;
            this.body = body;
            this.invokedNanos = invokedNanos;
        }

        /** The client that sent the request. */
        public long client() {
            return client;
        }

        /** The number of the request, which increases for each client. */
        public long request() {
            return request;
        }

        /** The request from the workload. Do not change it. */
        public byte[] body() {
            return body;
        }

        /** When it was sent first. */
        public long invokedNanos() {
            return invokedNanos;
        }

        /**
         * When it was answered; {@link #NEVER} unless the outcome is {@link Outcome#DONE} or
         * {@link Outcome#FAILED}.
         */
        public long completedNanos() {
            return completedNanos;
        }

        /** The result. */
        public Outcome outcome() {
            return outcome;
        }

        /** The answer, if the outcome is {@link Outcome#DONE}. Do not change it. */
        public byte @Nullable [] reply() {
            return reply;
        }

        /** Ends the operation with its answer. */
        public void done(long nowNanos, byte[] answer) {
            close(Outcome.DONE, nowNanos);
            reply = answer;
        }

        /** Ends the operation, which had no effect. */
        public void failed(long nowNanos) {
            close(Outcome.FAILED, nowNanos);
        }

        /** Ends the operation, whose result the client will never know. */
        public void unknown() {
            close(Outcome.UNKNOWN, NEVER);
        }

        private void close(Outcome how, long nowNanos) {
            if (outcome != Outcome.OPEN) {
                throw new IllegalStateException(
                        "operation " + client + "." + request + " is already " + outcome);
            }
            outcome = how;
            completedNanos = nowNanos;
        }
    }

    private final List<Operation> operations = new ArrayList<>();

    /** Records a request of a client. The returned operation receives its result. */
    public Operation invoke(long client, long request, byte[] body, long nowNanos) {
        Operation operation = new Operation(client, request, body, nowNanos);
        operations.add(operation);
        return operation;
    }

    /** All operations, in the order in which they began. */
    public List<Operation> operations() {
        return Collections.unmodifiableList(operations);
    }
}
