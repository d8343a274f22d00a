package dev.synod.node.agent;

import dev.synod.node.rpc.Feed;
import dev.synod.node.rpc.SessionKeyFilter;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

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

    private final Feed<byte[]> feed;
    private final Summaries summaries;
    private final Copies copies;
    private final SessionKeyFilter application;

    /** Passes messages to {@code feed}, which writes to {@code call}. */
    StreamAnswers(ServerCall<byte[], byte[]> call, Feed<byte[]> feed, Summaries summaries, Copies copies,
            SessionKeyFilter application) {
        super(call);
        this.feed = feed;
        this.summaries = summaries;
        this.copies = copies;
        this.application = application;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(byte[] message) {
        Summaries.Summary summary = summaries.of(message);
        if (summary.isBookmark()) {
            feed.addBookmark(message, summary.revision());
        } else {
            feed.add(copies.shared(summaries.shownTo(application, message), summary.revision()),
                    summary.events(), summary.revision());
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
