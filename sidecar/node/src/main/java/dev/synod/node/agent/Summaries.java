package dev.synod.node.agent;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.rpc.SessionKeyFilter;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads what an agent must know about the messages of one method's streams. */
final class Summaries {
    /** The revision of a message, the number of its events, and the sessions that it names. */
    record Summary(long revision, int events, Set<Long> sessions) {
        boolean isBookmark() {
            return events == 0;
        }
    }

    private final MethodDescriptor<?, ?> method;
    /** A message for many watches is decoded once. */
    private WeakReference<byte[]> lastMessage = new WeakReference<>(new byte[0]);
    private Summary last = new Summary(0, 0, Set.of());

    Summaries(MethodDescriptor<?, ?> method) {
        this.method = method;
    }

    Summary of(byte[] message) {
        if (!lastMessage.refersTo(message)) {
            last = of(decoded(message));
            lastMessage = new WeakReference<>(message);
        }
        return last;
    }

    /** The message as one application gets it: with the keys of its own sessions instead of their numbers. */
    byte[] shownTo(SessionKeyFilter application, byte[] message) {
        return application.hasAnyOf(of(message).sessions())
                ? SessionFields.replaced(decoded(message), application::shown).toByteArray()
                : message;
    }

    private Message decoded(byte[] message) {
        return (Message) method.parseResponse(new ByteArrayInputStream(message));
    }

    private static Summary of(Message message) {
        return switch (message) {
            // A message can have a hundred thousand events, which a search by reflection would read slowly.
            case WatchValuesResponse m -> new Summary(m.getRevision(),
                    m.hasBookmark() ? 0 : Math.max(1, m.getChanges().getEventsCount()),
                    m.getChanges().getEventsList().stream().map(event -> event.getPut().getBoundSessionId())
                            .collect(Collectors.toSet()));
            case WatchLockResponse m ->
                    new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount(), SessionFields.in(m));
            case ObserveElectionResponse m ->
                    new Summary(m.getRevision(), m.hasState() ? 1 : m.getEventsCount(), SessionFields.in(m));
            case WatchGroupResponse m -> new Summary(m.getRevision(), m.hasGroup() ? 1 : 0, Set.of());
            case CampaignResponse m -> new Summary(m.getRevision(), 1, Set.of());
            default -> throw new IllegalArgumentException("not a message of a stream: " + message.getClass());
        };
    }
}
