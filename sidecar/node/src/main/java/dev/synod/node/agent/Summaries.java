package dev.synod.node.agent;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.lang.ref.WeakReference;

/** Reads what an agent must know about the messages of one method's streams. */
final class Summaries {
    /** The revision of a message, and the number of its events. */
    record Summary(long revision, int events) {
        boolean isBookmark() {
            return events == 0;
        }
    }

    private final MethodDescriptor<?, ?> method;
    /** A message for many watches is decoded once. */
    private WeakReference<byte[]> lastMessage = new WeakReference<>(new byte[0]);
    private Summary last = new Summary(0, 0);

    Summaries(MethodDescriptor<?, ?> method) {
        this.method = method;
    }

    Summary of(byte[] message) {
        if (!lastMessage.refersTo(message)) {
            last = of((Message) method.parseResponse(new ByteArrayInputStream(message)));
            lastMessage = new WeakReference<>(message);
        }
        return last;
    }

    private static Summary of(Message message) {
        return switch (message) {
            case WatchValuesResponse m -> new Summary(m.getRevision(),
                    m.hasBookmark() ? 0 : Math.max(1, m.getChanges().getEventsCount()));
            case WatchLockResponse m -> new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount());
            case ObserveElectionResponse m ->
                    new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount());
            case WatchGroupResponse m -> new Summary(m.getRevision(), m.hasGroup() ? 1 : 0);
            case CampaignResponse m -> new Summary(m.getRevision(), 1);
            default -> throw new IllegalArgumentException("not a message of a stream: " + message.getClass());
        };
    }
}
