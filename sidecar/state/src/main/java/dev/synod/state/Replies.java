package dev.synod.state;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores replies until their session acknowledges them, so that a request that is decided twice takes effect
 * only once. They are stored in encoded form, which is used for their size, for the digest and for snapshots.
 */
final class Replies {
    private final Ledger ledger;
    private final Sessions sessions;
    private final TreeMap<Long, TreeMap<Long, Bytes>> bySession = new TreeMap<>();
    /** The memory of the replies by {@linkplain Session#team team}. It is not replicated. */
    private final Map<String, Long> byTeam = new TreeMap<>();

    Replies(Ledger ledger, Sessions sessions) {
        this.ledger = ledger;
        this.sessions = sessions;
    }

    /**
     * Returns the stored reply of a repeated request, or the refusal of an invalid one; null if the request
     * is new and must be carried out. Removes the replies that the request acknowledges.
     *
     * @param command the encoded command
     */
    @Nullable
    Reply recall(Request request, Bytes command) {
        Session session = sessions.find(request.session());
        if (session == null) {
            return sessions.refusalOf(request.session());
        }
        NavigableMap<Long, Bytes> kept = keptOf(request.session());
        if (request.ackedBelow() > session.ackedBelow()) {
            sessions.acknowledge(session, request.ackedBelow());
            dropBelow(request.ackedBelow(), request.session(), kept);
        }
        Bytes reply = kept.get(request.id());
        if (reply != null) {
            return KeptReply.answers(reply, CommandCodec.digest(command))
                    ? KeptReply.reply(reply)
                    : new Reply.Refused(Refusal.REQUEST_ID_REUSED,
                            """
                                    request id %s was used for another command, so nothing was done; take \
                                    a new id for each command, and the same one only to repeat it"""
                                    .formatted(request.id()));
        }
        if (request.id() < session.ackedBelow()) {
            return new Reply.Refused(Refusal.REQUEST_ACKNOWLEDGED, "request " + request.id()
                    + " was acknowledged with all below " + session.ackedBelow()
                    + "; take an id from there on", session.ackedBelow());
        }
        if (kept.size() >= Limits.REPLIES_MAX) {
            return new Reply.Refused(Refusal.TOO_MANY_OUTSTANDING,
                    """
                            session %s has %s replies that it has not acknowledged, and no more are kept; \
                            send a higher ackedBelow"""
                            .formatted(request.session(), kept.size()),
                    session.ackedBelow());
        }
        return null;
    }

    /** Whether the reply to a request is stored. */
    boolean has(Request request) {
        TreeMap<Long, Bytes> kept = bySession.get(request.session());
        return kept != null && kept.containsKey(request.id());
    }

    /** Stores the reply to a request. {@code command} is the encoded command. */
    void keep(Request request, Bytes command, Reply reply) {
        put(request.session(), request.id(), ledger.level() == Level.FIRST
                ? KeptReply.of(reply)
                : KeptReply.of(reply, CommandCodec.digest(command)));
    }

    private void put(long session, long request, Bytes reply) {
        keptOf(session).put(request, reply);
        ledger.add(new Element.OfReply(session, request, reply));
        Footprint.count(byTeam, teamOf(session), Footprint.ofReply(reply.length()));
    }

    private String teamOf(long id) {
        Session session = sessions.find(id);
        return session == null ? "" : session.team();
    }

    /** What stays stored after a request; null if its team stores no more than {@code bytesMax} anyway. */
    @Nullable
    StoredReplies beyond(long bytesMax, Request request) {
        String team = teamOf(request.session());
        long ofTeam = byTeam.getOrDefault(team, 0L);
        if (ofTeam <= bytesMax) {
            return null;
        }
        long ofSession = 0;
        for (var reply : bySession.getOrDefault(request.session(), new TreeMap<>()).entrySet()) {
            long bytes = Footprint.ofReply(reply.getValue().length());
            if (reply.getKey() < request.ackedBelow()) {
                ofTeam -= bytes;
            } else {
                ofSession += bytes;
            }
        }
        return ofTeam <= bytesMax ? null : new StoredReplies(team, ofTeam, ofSession);
    }

    private NavigableMap<Long, Bytes> keptOf(long session) {
        return bySession.computeIfAbsent(session, id -> new TreeMap<>());
    }

    /** Removes the replies of a session that is about to end. */
    void end(long session) {
        TreeMap<Long, Bytes> kept = bySession.remove(session);
        if (kept != null) {
            kept.forEach((request, reply) -> drop(session, request, reply));
        }
    }

    private void dropBelow(long request, long session, NavigableMap<Long, Bytes> kept) {
        while (!kept.isEmpty() && kept.firstKey() < request) {
            Map.Entry<Long, Bytes> reply = kept.pollFirstEntry();
            drop(session, reply.getKey(), reply.getValue());
        }
    }

    private void drop(long session, long request, Bytes reply) {
        ledger.remove(new Element.OfReply(session, request, reply));
        Footprint.count(byTeam, teamOf(session), -Footprint.ofReply(reply.length()));
    }

    void restore(Element.OfReply element) {
        Session session = sessions.find(element.session());
        if (session == null || element.request() < session.ackedBelow()) {
            throw new MalformedException("a reply that no session needs");
        }
        KeptReply.reply(element.reply());
        if (keptOf(element.session()).size() == Limits.REPLIES_MAX) {
            throw new MalformedException("more stored replies than allowed");
        }
        put(element.session(), element.request(), element.reply());
    }

    void forEach(Consumer<Element> sink) {
        bySession.forEach((session, kept) -> kept.forEach(
                (request, reply) -> sink.accept(new Element.OfReply(session, request, reply))));
    }
}
