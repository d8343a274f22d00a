package dev.synod.node.agent;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.rpc.CallKind;
import dev.synod.node.rpc.Method;
import dev.synod.node.rpc.Methods;
import dev.synod.node.rpc.SessionKeyFilter;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a method, and reads from their bytes the few facts that the core needs. */
final class ForwardedMethod {
    private final MethodDescriptor<byte[], byte[]> descriptor;
    private final Summaries summaries;
    private final boolean watchesValues;
    private final boolean watches;
    private final boolean reads;
    private final boolean opensSession;
    private final boolean acquires;
    private final boolean campaigns;
    /** The tags of three fields of the request; 0 if the core does not need them. */
    private final int sessionTag;
    private final int requestTag;
    private final int foreverTag;

    ForwardedMethod(MethodDescriptor<byte[], byte[]> descriptor, Summaries summaries) {
        Method method = Methods.of(descriptor);
        this.descriptor = descriptor;
        this.summaries = summaries;
        this.watchesValues = descriptor.getFullMethodName()
                .equals(ValueServiceGrpc.getWatchValuesMethod().getFullMethodName());
        this.reads = method.repetition() == Method.Repetition.READS;
        this.watches = method.kind() == CallKind.WATCH;
        this.opensSession = method.kind() == CallKind.CREATE_SESSION;
        this.acquires = method.kind() == CallKind.ACQUIRE;
        this.campaigns = method.kind() == CallKind.CAMPAIGN;
        this.sessionTag = acquires || campaigns ? tag("session_id", WireFormat.WIRETYPE_VARINT) : 0;
        this.foreverTag = acquires ? tag("wait_forever", WireFormat.WIRETYPE_LENGTH_DELIMITED) : 0;
        this.requestTag = method.repetition() == Method.Repetition.BY_REQUEST_ID
                ? tag("request", WireFormat.WIRETYPE_LENGTH_DELIMITED)
                : 0;
    }

    private int tag(String name, int wireType) {
        FieldDescriptor field = descriptor.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier p
                ? p.getMethodDescriptor().getInputType().findFieldByName(name)
                : null;
        return field == null ? 0 : field.getNumber() << 3 | wireType;
    }

    /** The tag of the field {@code namespace} of the request; 0 if it has none. */
    int namespaceTag() {
        return tag("namespace", WireFormat.WIRETYPE_LENGTH_DELIMITED);
    }

    boolean watches() {
        return watches;
    }

    boolean watchesValues() {
        return watchesValues;
    }

    MethodDescriptor<byte[], byte[]> descriptor() {
        return descriptor;
    }

    Summaries summaries() {
        return summaries;
    }

    /**
     * The event for a call with this request, unless it is a watch.
     *
     * @param resumes see {@link dev.synod.node.rpc.Resumption}
     */
    AgentEvent.Called called(long call, byte[] request, long timeoutNanos, boolean resumes) {
        boolean lasts = descriptor.getType() != MethodDescriptor.MethodType.UNARY;
        if (reads) {
            return new AgentEvent.Called(call, Repetition.READS, 0, timeoutNanos, false);
        }
        long claimant = 0;
        Request.Builder id = Request.newBuilder();
        try {
            CodedInputStream in = CodedInputStream.newInstance(request);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                lasts |= tag == foreverTag;
                if (tag == sessionTag) {
                    claimant = in.readInt64();
                } else if (tag == requestTag) {
                    id.mergeFrom(in.readBytes());
                } else if (!in.skipField(tag)) {
                    break;
                }
            }
        } catch (IOException e) {
            // The member reports the error with its details.
            return new AgentEvent.Called(call, Repetition.HARMFUL, 0, timeoutNanos, false);
        }
        return new AgentEvent.Called(call,
                id.getRequestId() == 0 ? Repetition.HARMFUL : Repetition.REMEMBERED, claimant, timeoutNanos,
                resumes && lasts);
    }

    /** Sends a request, and reports its answers to the core. */
    MemberRequest<byte[]> send(CoreDriver driver, Link link, long number, @Nullable Deadline deadline,
            long application, byte[] request) {
        var sending = new MemberRequest<>(driver, number, link, descriptor, deadline,
                (source, answer) -> driver.happened(new AgentEvent.Answered(number,
                        new MemberRequest.Message(answer, source), isGrant(answer), progress(answer))));
        sending.start(SessionKeyFilter.headers(application), request);
        sending.halfClose();
        return sending;
    }

    /** If the answer has opened a session, notes that it belongs to this application. */
    void noteSession(byte[] answer, SessionKeyFilter application) {
        try {
            if (opensSession) {
                CreateSessionResponse opened = CreateSessionResponse.parseFrom(answer);
                application.opened(opened.getSessionNumber(), opened.getSessionId());
            }
        } catch (InvalidProtocolBufferException e) {
            // The client cannot read it either.
        }
    }

    /** Null unless the method watches values. */
    private AgentEvent.@Nullable Progress progress(byte[] answer) {
        if (!watchesValues) {
            return null;
        }
        Summaries.Summary summary = summaries.of(answer);
        return new AgentEvent.Progress(summary.revision(), summary.isBookmark());
    }

    private boolean isGrant(byte[] answer) {
        try {
            return acquires && AcquireLockResponse.parseFrom(answer).getAcquired()
                    || campaigns && CampaignResponse.parseFrom(answer).hasElected();
        } catch (InvalidProtocolBufferException e) {
            return false; // the client cannot read it either
        }
    }
}
