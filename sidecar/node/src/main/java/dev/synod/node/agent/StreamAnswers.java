package dev.synod.node.agent;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.rpc.Feed;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Passes the messages of a member to the application. It accepts them at any speed: unread messages would
 * fill the buffers of the connection to the member, which all applications share. So they wait in a
 * {@link Feed}, and a stream that falls too far behind ends as it does at a member.
 */
final class StreamAnswers extends SimpleForwardingServerCall<byte[], byte[]> {
    /**
     * Finds equal messages of different streams, so that they use their memory once, as at a member. If two
     * messages have the same slot, one of them is not shared.
     */
    static final class Copies {
        private static final int SLOTS = 4_096;

        private final Map<Integer, WeakReference<byte[]>> recent = new HashMap<>();

        byte[] shared(byte[] message, long revision) {
            int slot = Math.floorMod(revision + 31L * message.length, SLOTS);
            WeakReference<byte[]> known = recent.get(slot);
            byte[] other = known == null ? null : known.get();
            if (other != null && Arrays.equals(other, message)) {
                return other;
            }
            recent.put(slot, new WeakReference<>(message));
            return message;
        }
    }

    /**
     * What a feed must know about a message.
     *
     * @param events 0 for a bookmark
     */
    private record Summary(long revision, int events) {
        static Summary of(Message message) {
            return switch (message) {
                case WatchValuesResponse m -> new Summary(m.getRevision(),
                        m.hasBookmark() ? 0 : Math.max(1, m.getChanges().getEventsCount()));
                case WatchLockResponse m ->
                        new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount());
                case ObserveElectionResponse m ->
                        new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount());
                case WatchGroupResponse m -> new Summary(m.getRevision(), m.hasGroup() ? 1 : 0);
                case CampaignResponse m -> new Summary(m.getRevision(), 1);
                default -> throw new IllegalArgumentException(
                        "not a message of a stream: " + message.getClass());
            };
        }
    }

    private final Feed<byte[]> feed;
    private final Function<byte[], Message> parser;
    private final Copies copies;

    /** Passes messages to {@code feed}, which writes to {@code call}. */
    StreamAnswers(ServerCall<byte[], byte[]> call, Feed<byte[]> feed, Function<byte[], Message> parser,
            Copies copies) {
        super(call);
        this.feed = feed;
        this.parser = parser;
        this.copies = copies;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(byte[] message) {
        Summary summary = Summary.of(parser.apply(message));
        if (summary.events == 0) {
            feed.addIfIdle(message, summary.revision);
        } else {
            feed.add(copies.shared(message, summary.revision), summary.events, summary.revision);
        }
    }

    /** An error of the member may name the last revision that it sent, so no message before it is dropped. */
    @Override
    public void close(Status status, Metadata trailers) {
        if (status.isOk()) {
            feed.complete();
        } else {
            feed.failAfterMessages(status.asRuntimeException(trailers));
        }
    }
}
