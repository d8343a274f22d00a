package dev.synod.simulation.check;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a request of a session takes effect at most once, and always gets the same answer. Every change
 * has a unique tag, so that a second effect is detected whatever the number of the request is.
 */
public final class ExactlyOnce {
    private record Request(long session, long id) {}

    private record Answered(Object reply, long index) {}

    private final Map<String, Long> effects = new HashMap<>();
    private final Map<Request, Answered> replies = new HashMap<>();

    /** Creates a check without any operations. */
    public ExactlyOnce() {}

    /** The entry at {@code index} changed something with {@code tag}. */
    public void effect(String tag, long index) {
        Long before = effects.putIfAbsent(tag, index);
        if (before != null) {
            throw new Violation("exactly-once", tag + " took effect at " + before + " and again at " + index);
        }
    }

    /** A request was answered, at {@code index} or later. */
    public void reply(long session, long id, Object reply, long index) {
        Answered before = replies.putIfAbsent(new Request(session, id), new Answered(reply, index));
        if (before != null && !before.reply().equals(reply)) {
            throw new Violation("exactly-once", "request " + id + " of session " + session + " was answered "
                    + before.reply() + " at " + before.index() + " and " + reply + " at " + index);
        }
    }
}
