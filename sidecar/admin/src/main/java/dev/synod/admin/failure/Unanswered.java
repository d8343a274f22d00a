package dev.synod.admin.failure;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;

/**
 * Replaces the message of the transport for a call without an answer: the new message names the address and
 * says what to do. Errors that a sidecar or a member returned are not changed.
 *
 * @param receiver the kind and the address of the server
 * @param advice what to do if the server does not answer
 * @param patience what to do if the server is slow
 */
public record Unanswered(String receiver, String advice, String patience) implements ClientInterceptor {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** The first words in the names of calls that change nothing. */
    private static final List<String> READS =
            List.of("Get", "List", "Range", "Watch", "Observe", "Check", "Confirm", "Stream");

    /** For calls to a sidecar, which may have several endpoints, separated by commas. */
    public static Unanswered ofSidecar(String endpoint) {
        return new Unanswered("the sidecar at " + endpoint.replace(",", " or "), """
                if no cluster is running, start one with synodctl dev -f FILE; to use another sidecar, set \
                --endpoint or SYNOD_ENDPOINT""",
                "use --timeout to wait longer, and synodctl status to see the state of a member");
    }

    /** Creates the interceptor for calls to the admin port of a member. */
    public static Unanswered ofMember(String address) {
        return new Unanswered("the member's admin port at " + address,
                "if no member runs there, set --admin or SYNOD_ADMIN to the address of another member",
                "try again, or use --admin to ask another member");
    }

    /** The message if the connection failed. */
    public String silent(String why) {
        return receiver + " does not answer (" + why + "): " + advice;
    }

    /** The message if the answer did not arrive in time. */
    public String late() {
        return receiver + " did not answer in time: it hangs, or the cluster has no leader; " + patience;
    }

    private String foreign() {
        return receiver + " does not support this request: check the port, and the version of Synod";
    }

    private Status described(Status status, Metadata trailers, String method) {
        if (trailers.containsKey(DETAILS)) {
            return status;
        }
        String text = switch (status.getCode()) {
            case UNAVAILABLE -> silent(why(status));
            case CANCELLED, INTERNAL, UNKNOWN -> "the call to %s has failed (%s)".formatted(receiver,
                    Objects.requireNonNullElse(status.getDescription(), status.getCode().name()));
            case DEADLINE_EXCEEDED -> late();
            case UNIMPLEMENTED -> foreign();
            default -> null;
        };
        if (status.getCode() == Status.Code.INTERNAL
                && "http2 exception".equals(status.getDescription())) {
            return Status.UNIMPLEMENTED.withDescription(foreign()).withCause(status.getCause());
        }
        if (text == null) {
            return status;
        }
        boolean maybe = status.getCode() != Status.Code.UNIMPLEMENTED && !isRefused(status)
                && READS.stream().noneMatch(method::startsWith);
        return status.withDescription(maybe ? text + CallFailure.MAYBE : text);
    }

    /** Whether the connection failed before anything was sent. */
    private static boolean isRefused(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException || cause instanceof UnknownHostException) {
                return true;
            }
        }
        return false;
    }

    private static String why(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return "unknown host";
            }
            if (cause instanceof ConnectException) {
                return "connection refused";
            }
        }
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (!message.startsWith("null")) {
                return message;
            }
        }
        return "connection lost";
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
            Channel next) {
        String name = String.valueOf(method.getBareMethodName());
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(new SimpleForwardingClientCallListener<R>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        super.onClose(described(status, trailers, name), trailers);
                    }
                }, headers);
            }
        };
    }
}
