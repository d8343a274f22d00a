package dev.synod.node.agent;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.synod.node.api.Errors;
import dev.synod.node.api.Uncaught;
import dev.synod.node.api.Viewer;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request that is forwarded to a member, with its deadline, its cancellation and its flow
 * control.
 *
 * <p>If the connection to the member is lost before the answer, the call is repeated if it was never sent, or
 * if a repetition is harmless: it only reads, or the session remembers it by its request id. Otherwise the
 * call fails with an error that says that it may have been applied.
 *
 * <p>A grant is reported only while the session is ACTIVE by the clock of this agent. Until then the answer
 * waits, because the call may have taken longer than the TTL of the session.
 */
final class ForwardedCall extends ServerCall.Listener<byte[]> {
    private static final int ATTEMPTS_MAX = 5;
    private static final long AGAIN_MILLIS = 50;
    private static final String READS = "Get|List|Check|Watch|Observe|WhoAmI";

    private final Forwarding forwarding;
    private final ServerCall<byte[], byte[]> call;
    private final MethodDescriptor<byte[], byte[]> method;
    private final Forwarding.@Nullable Grants grants;
    private final Viewer application;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private byte @Nullable [] request;
    private @Nullable Attempt attempt;
    private int attempts;
    private boolean over;

    ForwardedCall(Forwarding forwarding, ServerCall<byte[], byte[]> call,
            MethodDescriptor<byte[], byte[]> method, Forwarding.@Nullable Grants grants,
            Viewer application) {
        this.forwarding = forwarding;
        this.call = call;
        this.method = method;
        this.grants = grants;
        this.application = application;
    }

    @Override
    public void onMessage(byte[] message) {
        request = message;
    }

    @Override
    public void onHalfClose() {
        byte[] whole = request;
        if (whole == null) {
            over = true;
            StatusRuntimeException why = Errors.malformed("the call ended without a request");
            call.close(why.getStatus(), trailers(why));
            return;
        }
        begin(whole);
    }

    @Override
    public void onCancel() {
        over = true;
        if (attempt != null) {
            attempt.cancel();
        }
    }

    @Override
    public void onReady() {
        if (attempt != null) {
            attempt.pull();
        }
    }

    private void begin(byte[] whole) {
        attempts++;
        Uncaught.then(forwarding.upstream().ready(patience()), link -> {
            if (over) {
                return;
            }
            if (link == null) {
                end(Errors.unreachable("""
                        no member of the cluster answers: this agent keeps trying all known members; \
                        try again""", false));
                return;
            }
            AgentSession session = grants == null ? null : session(whole);
            if (session == null) {
                send(link, whole, null);
                return;
            }
            Uncaught.then(session.attachedOver(link), attached -> {
                if (!over) {
                    send(link, whole, session);
                }
            });
        });
    }

    private Duration patience() {
        return deadline == null
                ? forwarding.patience()
                : Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    private void send(Link link, byte[] whole, @Nullable AgentSession session) {
        var sending = new Attempt(link, session);
        attempt = sending;
        sending.start(whole);
    }

    private void end(StatusRuntimeException why) {
        over = true;
        call.close(why.getStatus(), trailers(why));
    }

    private static Metadata trailers(StatusRuntimeException why) {
        Metadata trailers = why.getTrailers();
        return trailers == null ? new Metadata() : trailers;
    }

    private void closed(Attempt ended, Status status, Metadata trailers) {
        if (over || attempt != ended) {
            return;
        }
        if (!isLost(status, trailers)) {
            over = true;
            call.close(status, trailers);
            return;
        }
        byte[] whole = request;
        boolean repeatable = !ended.answered
                && (!ended.sent || isRead() || whole != null && isRemembered(whole));
        boolean inTime = deadline == null || !deadline.isExpired();
        if (repeatable && inTime && attempts < ATTEMPTS_MAX && whole != null) {
            again(whole);
            return;
        }
        boolean maybeApplied = ended.sent && !isRead();
        end(Errors.unreachable("the member " + ended.link.address() + " was lost while it had this call: "
                + status.getDescription() + (maybeApplied
                        ? "; it may have been applied: check the result, or use request ids"
                        : "; try again"),
                maybeApplied));
    }

    private void again(byte[] whole) {
        long millis = AGAIN_MILLIS / 2 + ThreadLocalRandom.current().nextLong(AGAIN_MILLIS);
        forwarding.eventLoop().schedule(() -> {
            if (!over) {
                begin(whole);
            }
        }, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * The session has moved since the call was sent, and a grant from before may have been lost without a
     * notice. If the call is repeated at the new member, its answer shows the current state.
     */
    private void outdated(Attempt by) {
        attempt = null;
        by.cancel();
        byte[] whole = request;
        if (!by.answered && attempts < ATTEMPTS_MAX && whole != null) {
            again(whole);
        } else {
            end(Errors.unreachable("""
                    the session was attached to another member while the member %s had this call; it may \
                    have been applied: call again"""
                    .formatted(by.link.address()), true));
        }
    }

    /**
     * The session that must be ACTIVE before its grants are reported; null if the answer contains no known
     * grant.
     */
    private @Nullable AgentSession toldOnlyActive(byte[] answer, Attempt by) {
        byte[] whole = request;
        if (grants == null || whole == null) {
            return null;
        }
        try {
            if (!grants.isGrant(answer)) {
                return null;
            }
        } catch (InvalidProtocolBufferException e) {
            return null; // the caller cannot read it either
        }
        return by.session == null ? session(whole) : by.session;
    }

    /** Whether the call ended because of its connection. Errors from a member have a reason. */
    static boolean isLost(Status status, @Nullable Metadata trailers) {
        return (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.CANCELLED)
                && Errors.info(status.asRuntimeException(trailers)) == null;
    }

    /** Whether a repetition of the call is harmless. */
    private boolean isRead() {
        String name = method.getBareMethodName();
        return name != null && name.matches("(" + READS + ").*");
    }

    // The relevant fields of the request.

    private static @Nullable Message parse(MethodDescriptor<?, ?> method, byte[] whole) {
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier supplier)) {
            return null;
        }
        Descriptor type = supplier.getMethodDescriptor().getInputType();
        try {
            return DynamicMessage.parseFrom(type, whole);
        } catch (InvalidProtocolBufferException e) {
            return null; // the member reports the error with its details
        }
    }

    private boolean isRemembered(byte[] whole) {
        Message parsed = parse(method, whole);
        FieldDescriptor field =
                parsed == null ? null : parsed.getDescriptorForType().findFieldByName("request");
        if (parsed == null || field == null || !(parsed.getField(field) instanceof Message of)) {
            return false;
        }
        FieldDescriptor id = of.getDescriptorForType().findFieldByName("request_id");
        return id != null && of.getField(id) instanceof Long number && number != 0;
    }

    private @Nullable AgentSession session(byte[] whole) {
        Message parsed = parse(method, whole);
        FieldDescriptor field =
                parsed == null ? null : parsed.getDescriptorForType().findFieldByName("session_id");
        return parsed != null && field != null && parsed.getField(field) instanceof Long id
                ? forwarding.sessions().find(id)
                : null;
    }

    /** The call to one member. */
    private final class Attempt extends ClientCall.Listener<byte[]> {
        private final Link link;
        private final @Nullable AgentSession session;
        /** The attachment of the session when the call was made. */
        private final long generation;
        private final ClientCall<byte[], byte[]> upstream;
        private boolean sent;
        private boolean answered;
        private boolean asked;
        private boolean holdsBack;
        /** How it ended, while an answer is still waiting. */
        private @Nullable Metadata ended;

        Attempt(Link link, @Nullable AgentSession session) {
            this.link = link;
            this.session = session;
            this.generation = session == null ? 0 : session.generation();
            CallOptions options =
                    CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
                        @Override
                        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info,
                                Metadata headers) {
                            return new ClientStreamTracer() {
                                @Override
                                public void outboundHeaders() {
                                    sent = true;
                                }
                            };
                        }
                    });
            this.upstream = link.channel().newCall(method,
                    deadline == null ? options : options.withDeadline(deadline));
        }

        void start(byte[] whole) {
            upstream.start(this, Viewer.headers(application.name()));
            upstream.sendMessage(whole);
            upstream.halfClose();
            // A unary call needs one message more than it has, because the end of the call comes with the
            // second one.
            upstream.request(method.getType() == MethodType.UNARY ? 2 : 1);
        }

        void cancel() {
            upstream.cancel("the client cancelled the call", null);
        }

        /** Requests the next message when the client can receive it. */
        void pull() {
            if (asked && call.isReady()) {
                asked = false;
                upstream.request(1);
            }
        }

        @Override
        public void onMessage(byte[] message) {
            if (over || attempt != this) {
                return;
            }
            AgentSession granted = toldOnlyActive(message, this);
            if (granted == null) {
                pass(message);
                return;
            }
            holdsBack = true;
            Uncaught.then(granted.active(), whyNot -> {
                if (holdsBack && !over && attempt == this) {
                    holdsBack = false;
                    decided(message, whyNot);
                }
            });
        }

        /** The session is ACTIVE again, or has ended. */
        private void decided(byte[] message, @Nullable StatusRuntimeException whyNot) {
            if (whyNot != null) {
                cancel();
                end(whyNot);
            } else if (session != null && session.generation() != generation) {
                outdated(this);
            } else {
                pass(message);
                if (ended != null) {
                    closed(this, Status.OK, ended);
                }
            }
        }

        private void pass(byte[] message) {
            if (!answered) {
                answered = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(message);
            asked = method.getType() != MethodType.UNARY;
            pull();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (holdsBack && status.isOk()) {
                ended = trailers;
                return;
            }
            // If the member is lost, so is a grant that was not reported yet. The call is repeated.
            holdsBack = false;
            closed(this, status, trailers);
        }
    }
}
