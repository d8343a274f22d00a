package dev.synod.client;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The numbers of the sessions that this client has opened. A sidecar shows them by number while they are not
 * attached over the connection, as after it broke; programs always see them by {@link Session#id}. Safe for
 * any thread.
 */
final class OwnSessions {
    /** A watch may still hear of the claims of sessions that ended. */
    private static final int SESSIONS_MAX = 64;

    private final Map<Long, Long> idByNumber = new LinkedHashMap<>();

    /** Adds a session, and removes the oldest one if there are too many. */
    synchronized void add(long number, long id) {
        idByNumber.put(number, id);
        if (idByNumber.size() > SESSIONS_MAX) {
            idByNumber.remove(idByNumber.keySet().iterator().next());
        }
    }

    /** Returns whether a sidecar shows one of these sessions, by its number or by its id. */
    synchronized boolean contains(long shown) {
        return idByNumber.containsKey(shown) || idByNumber.containsValue(shown);
    }

    /** Returns the id by which the application knows a session. */
    synchronized long id(long shown) {
        return idByNumber.getOrDefault(shown, shown);
    }
}
