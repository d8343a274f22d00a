package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.agent.Opaque;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.node.rpc.SessionKeyFilter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The request of a watch. It has no deadline at the member, because it may continue for other applications.
 *
 * @param application see {@link SessionKeyFilter#nameInWatches}
 */
record WatchRequest(ForwardedMethod method, ByteString request, long application) implements Opaque {
    /** The core keeps the request for as long as the watch lasts. Only unknown fields make one larger. */
    private static final int BYTES_MAX = 2_048;

    /**
     * The event for a call with this request.
     *
     * @param resumes see {@link dev.synod.node.rpc.Resumption}
     */
    AgentEvent.Called called(long call, long timeoutNanos, boolean resumes) {
        boolean isKept = request.size() <= BYTES_MAX;
        WatchValuesRequest watch = isKept && method.watchesValues() ? ofValues() : null;
        if (watch == null) {
            return new AgentEvent.Called(call, Repetition.READS, 0, timeoutNanos, resumes,
                    isKept && !method.watchesValues() ? new AgentEvent.Watched(this, null) : null);
        }
        // The history after a rare bookmark may be gone, so a move could end such a watch.
        boolean isResumable = resumes || !watch.hasBookmarkInterval();
        String rest = watch.toBuilder().clearStartRevision().build().toByteString()
                .toString(StandardCharsets.ISO_8859_1);
        // Messages with keys are only for their own application.
        String topic = Math.max(0, application) + " " + isResumable + " " + rest;
        var history = new AgentEvent.History(topic, watch.getStartRevision(), watch.hasBookmarkInterval());
        return new AgentEvent.Called(call, Repetition.READS, 0, timeoutNanos, isResumable,
                new AgentEvent.Watched(this, history));
    }

    private @Nullable WatchValuesRequest ofValues() {
        try {
            return WatchValuesRequest.parseFrom(request);
        } catch (InvalidProtocolBufferException e) {
            return null; // the member reports the error with its details
        }
    }

    /** The request with another start revision. If a field appears twice, the last one counts. */
    WatchRequest from(long startRevision) {
        var start = WatchValuesRequest.newBuilder().setStartRevision(startRevision).build();
        return new WatchRequest(method, request.concat(start.toByteString()), application);
    }

    MemberRequest<byte[]> send(CoreDriver driver, Link link, long number) {
        MemberRequest<byte[]> sending =
                method.send(driver, link, number, null, application, request.toByteArray());
        sending.readOn(Integer.MAX_VALUE - 1); // no listener may delay another one
        return sending;
    }
}
