package dev.synod.state;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Estimates the memory that the state takes, including objects, strings and maps. Like {@link Tally} it is a
 * sum over all elements, but it is not part of the digest: members may run on JVMs with different object
 * layouts, and only the leader uses it.
 *
 * <p>The estimates are for a 64-bit JVM with compressed references and compact object headers, and are never
 * too low: {@code FootprintTest} measures them.
 */
final class Footprint {
    /** The overhead of a Latin-1 string: the object, the header of its array, and padding to 8 bytes. */
    private static final int STRING_BYTES = 24 + 12 + 7;

    /** The overhead of {@link dev.synod.bytes.Bytes}: the object, the header of its array, and padding. */
    private static final int ARRAY_BYTES = 16 + 12 + 7;

    /** An entry of a sorted map, and the object that holds the element while a snapshot is written. */
    private static final int ENTRY_BYTES = 32 + 24;

    /** An entry of an index by session. */
    private static final int BELONGING_BYTES = 32 + 32;

    /** A session, and its number in the map of keys. */
    private static final int SESSION_BYTES = ENTRY_BYTES + 16 + 56 + 24 + 32 + 2 * 16;
    private static final int LABEL_BYTES = 16 + 4;
    private static final int REPLY_BYTES = ENTRY_BYTES + 2 * 16;

    /** A claim with a whole lock or election, as if no other claim shared it. */
    private static final int CLAIM_BYTES = 3 * ENTRY_BYTES + BELONGING_BYTES + 48 + 24 + 2 * 56 + 3 * 24 + 16;

    /** An entry of {@link #byNamespace}, without the characters of the name. */
    private static final int NAMESPACE_BYTES = 32 + 16 + STRING_BYTES;

    private final TreeMap<String, Long> byNamespace = new TreeMap<>();
    /** Apart from the others, because a client of a store can make up any number of these namespaces. */
    private final Map<String, Long> inStores = new TreeMap<>();
    private final Map<String, Long> sessionsByTeam = new TreeMap<>();
    private final Map<String, Long> claimsByNamespace = new TreeMap<>();
    private long total;
    private long inStoresWithoutNamespace;

    /** Bytes of memory that all elements take. */
    long total() {
        return total;
    }

    /** Bytes of memory that the locks, elections and values of a namespace take. */
    long of(String namespace) {
        return byNamespace.getOrDefault(namespace, 0L);
    }

    /** The part of {@link #of} that locks and elections take. */
    long ofClaims(String namespace) {
        return claimsByNamespace.getOrDefault(namespace, 0L);
    }

    /** Bytes of memory that stores take for a namespace; with an empty one, for none. */
    long inStores(String namespace) {
        return namespace.isEmpty() ? inStoresWithoutNamespace : inStores.getOrDefault(namespace, 0L);
    }

    /** Bytes of memory that the sessions of a {@linkplain Session#team team} take. */
    long ofSessions(String team) {
        return sessionsByTeam.getOrDefault(team, 0L);
    }

    /** How many namespaces have a lock, an election or a value. */
    int namespaces() {
        return byNamespace.size();
    }

    List<String> namespaceNames() {
        return List.copyOf(byNamespace.keySet());
    }

    void add(Element element) {
        change(element, bytesOf(element));
    }

    void remove(Element element) {
        change(element, -bytesOf(element));
    }

    /** Counts memory that a store has taken or freed. It belongs to no namespace. */
    void change(long bytes) {
        total += bytes;
    }

    /** Counts memory that a store has taken or freed for a namespace, which may be empty. */
    void changeInStore(String namespace, long bytes) {
        int before = inStores.size();
        count(inStores, namespace, bytes);
        inStoresWithoutNamespace += namespace.isEmpty() ? bytes : 0;
        total += bytes + (inStores.size() - before) * ofNamespace(namespace);
    }

    /** Changes a sum. There is none for the empty key, and none that is 0. */
    static void count(Map<String, Long> sums, String key, long bytes) {
        if (!key.isEmpty()) {
            sums.merge(key, bytes, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Counts memory that a lock, an election or a value has taken or freed. */
    void change(String name, long bytes) {
        String namespace = namespaceOf(name);
        long before = of(namespace);
        long after = before + bytes;
        if (after == 0) {
            byNamespace.remove(namespace);
        } else {
            byNamespace.put(namespace, after);
        }
        total += bytes + (Long.signum(after) - Long.signum(before)) * ofNamespace(namespace);
    }

    private void change(Element element, long bytes) {
        if (element instanceof Element.OfSession of) {
            count(sessionsByTeam, of.session().team(), bytes);
        }
        String name = element.place().name();
        if (name.isEmpty()) {
            change(bytes);
        } else {
            count(claimsByNamespace, namespaceOf(name), bytes);
            change(name, bytes);
        }
    }

    /** The memory for the namespace of {@code name}; 0 if it is already counted. */
    long ofNewNamespace(String name) {
        String namespace = namespaceOf(name);
        return byNamespace.containsKey(namespace) ? 0 : ofNamespace(namespace);
    }

    private static long ofNamespace(String namespace) {
        return (long) NAMESPACE_BYTES + namespace.length();
    }

    /** The part of a name before its first '/'; empty for a name without one. */
    static String namespaceOf(String name) {
        return name.substring(0, Math.max(0, name.indexOf('/')));
    }

    /** Bytes of memory that {@code element} takes. */
    static long bytesOf(Element element) {
        return switch (element) {
            case Element.Header e -> 0;
            case Element.OfSession e -> ofSession(e.session());
            case Element.OfReply e -> ofReply(e.reply().length());
            case Element.OfHolder e -> ofClaim(e.name(), e.holder().claimant(), 0);
            case Element.OfWaiter e -> ofClaim(e.name(), e.waiter().claimant(), 0);
            case Element.OfLeader e -> ofClaim(e.name(), e.leader().claimant(), e.leader().value().length());
            case Element.OfCandidate e ->
                    ofClaim(e.name(), e.candidate().claimant(), e.candidate().value().length());
            case Element.OfStore e -> throw new IllegalArgumentException("a store counts its own elements");
        };
    }

    static long ofReply(long replyBytes) {
        return REPLY_BYTES + ARRAY_BYTES + replyBytes;
    }

    static long ofSession(Session session) {
        long bytes = SESSION_BYTES + ofText(session.identity()) + ARRAY_BYTES + session.secretHash().length();
        for (Label label : session.labels()) {
            bytes += LABEL_BYTES + ofText(label.key()) + ofText(label.value());
        }
        return bytes;
    }

    /** Free text may have characters of two bytes. */
    private static long ofText(String text) {
        return STRING_BYTES + 2L * text.length();
    }

    static long ofClaim(String name, Claimant claimant, int valueBytes) {
        return CLAIM_BYTES + 2L * STRING_BYTES + name.length() + claimant.owner().length() + ARRAY_BYTES
                + valueBytes;
    }
}
