package dev.synod.node.agent;

import com.google.rpc.ErrorInfo;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.Opaque;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.node.rpc.Errors;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One call to a member. It reports its end to the core.
 *
 * @param <R> the type of the answers
 */
sealed class MemberRequest<R> extends ClientCall.Listener<R> permits MemberStream {
    /** The status with which a member, or the connection to it, ended a call. */
    record End(Status status, Metadata trailers) implements Opaque {
        StatusRuntimeException error() {
            return status.asRuntimeException(trailers);
        }
    }

    /** An answer that is passed on without decoding. */
    @SuppressWarnings("ArrayRecordComponent") // messages are never compared
    record Message(byte[] bytes, MemberRequest<byte[]> source) implements Opaque {}

    final Link link;
    private final CoreDriver driver;
    private final long number;
    private final BiConsumer<MemberRequest<R>, R> answers;
    private final ClientCall<byte[], R> call;
    private final boolean unary;
    private final boolean campaigns;
    private boolean sent;
    private boolean isCancelled;
    private String whyLost = "the agent has changed to another member";

    /** @param answers receives the first answer, and one more after each {@link #readOn} */
    MemberRequest(CoreDriver driver, long number, Link link, MethodDescriptor<byte[], R> method,
            @Nullable Deadline deadline, BiConsumer<MemberRequest<R>, R> answers) {
        this.driver = driver;
        this.number = number;
        this.link = link;
        this.answers = answers;
        this.unary = method.getType() == MethodType.UNARY;
        this.campaigns =
                method.getFullMethodName()
                        .equals(ElectionServiceGrpc.getCampaignMethod().getFullMethodName());
        this.call = link.newCall(method,
                CallOptions.DEFAULT.withDeadline(deadline).withStreamTracerFactory(new Tracers()));
    }

    void start(Metadata headers, byte[] request) {
        call.start(this, headers);
        call.sendMessage(request);
        // A unary call needs one message more than it has, because its end comes with the second one.
        call.request(unary ? 2 : 1);
    }

    void send(byte[] message) {
        call.sendMessage(message);
    }

    void readOn(int messages) {
        if (!unary) {
            call.request(messages);
        }
    }

    void halfClose() {
        call.halfClose();
    }

    void cancel() {
        isCancelled = true;
        call.cancel("the agent no longer needs the call", null);
    }

    /** The name of the member, for errors. */
    String member() {
        return link.name();
    }

    /** Why the call has ended without its result, for errors. */
    String whyLost() {
        return whyLost;
    }

    @Override
    public void onMessage(R answer) {
        answers.accept(this, answer);
    }

    @Override
    public void onClose(Status last, Metadata trailers) {
        if (isCancelled) {
            return;
        }
        var end = new End(last, trailers);
        Ending ending = Ending.COMPLETED;
        if (!last.isOk()) {
            ErrorInfo info = Errors.info(end.error());
            ending = ending(last, info);
            // The text of a member would advise the application to leave this agent.
            whyLost = info == null ? String.valueOf(last.getDescription()) : "it is stopping";
        }
        driver.ended(new AgentEvent.Ended(number, ending, end));
    }

    /** Errors of a member have a reason, and those of the connection have none. */
    private Ending ending(Status last, @Nullable ErrorInfo info) {
        if (info == null) {
            return switch (last.getCode()) {
                case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN -> sent ? Ending.LOST : Ending.NOT_SENT;
                default -> Ending.FAILED;
            };
        }
        return switch (info.getReason()) {
            case "SESSION_EXPIRED", "SESSION_NOT_FOUND" -> Ending.SESSION_GONE;
            case "PERMISSION_DENIED" -> Ending.DENIED;
            case "DRAINING" -> campaigns ? Ending.INTERRUPTED : Ending.NOT_SENT;
            case "REVISION_MISMATCH", "LOCK_KIND_MISMATCH", "LOCK_MODE_MISMATCH", "LOCK_NOT_HELD",
                    "FENCING_TOKEN_STALE", "FENCING_TOKEN_UNKNOWN", "NOT_LEADER", "CANDIDATE_NOT_FOUND" ->
                    Ending.REFUSED;
            default -> Ending.FAILED;
        };
    }

    /** Notes when the call leaves this process. */
    private final class Tracers extends ClientStreamTracer.Factory {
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
    }
}
