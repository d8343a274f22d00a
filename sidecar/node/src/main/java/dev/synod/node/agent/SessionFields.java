package dev.synod.node.agent;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.KeyValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/** The fields in the messages of watches that name a session. */
final class SessionFields {
    private SessionFields() {}

    /** The sessions that a message names. */
    static Set<Long> in(Message message) {
        Set<Long> sessions = new HashSet<>();
        Message _ = replaced(message, session -> {
            sessions.add(session);
            return session;
        });
        return sessions;
    }

    /** The message with another id for each session. */
    static Message replaced(Message message, LongUnaryOperator id) {
        return switch (message) {
            case KeyValue m ->
                    m.toBuilder().setBoundSessionId(id.applyAsLong(m.getBoundSessionId())).build();
            case Claimant m -> m.toBuilder().setSessionId(id.applyAsLong(m.getSessionId())).build();
            default -> {
                Message.Builder changed = message.toBuilder();
                message.getAllFields().forEach((field, value) -> changed.setField(field, replace(value, id)));
                yield changed.build();
            }
        };
    }

    private static Object replace(Object value, LongUnaryOperator id) {
        return switch (value) {
            case Message part -> replaced(part, id);
            case List<?> parts -> parts.stream().map(part -> replace(part, id)).toList();
            default -> value;
        };
    }
}
