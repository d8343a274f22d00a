package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * An index of claims by session, so that the end of a session costs only as much as it owns. It is derived
 * from the elements, and updated by the class that stores them.
 */
final class SessionIndex {
    /**
     * One claim.
     *
     * @param session number of the session
     * @param name name of the lock or election
     * @param owner name of the owner within the session
     */
    record Belonging(long session, String name, String owner) implements Comparable<Belonging> {
        @Override
        public int compareTo(Belonging other) {
            int order = Long.compare(session, other.session);
            order = order != 0 ? order : name.compareTo(other.name);
            return order != 0 ? order : owner.compareTo(other.owner);
        }
    }

    private final TreeSet<Belonging> all = new TreeSet<>();

    void add(long session, String name, String owner) {
        all.add(new Belonging(session, name, owner));
    }

    void remove(long session, String name, String owner) {
        all.remove(new Belonging(session, name, owner));
    }

    /** The names of all locks or elections of a session, ascending and without duplicates. */
    List<String> namesOf(long session) {
        List<String> names = new ArrayList<>();
        for (Belonging belonging : of(session)) {
            if (names.isEmpty() || !names.getLast().equals(belonging.name)) {
                names.add(belonging.name);
            }
        }
        return names;
    }

    /** The owners in a session that have a claim on {@code name}, ascending. */
    List<String> ownersOf(long session, String name) {
        List<String> owners = new ArrayList<>();
        for (Belonging belonging : all.tailSet(new Belonging(session, name, ""))) {
            if (belonging.session != session || !belonging.name.equals(name)) {
                break;
            }
            owners.add(belonging.owner);
        }
        return owners;
    }

    /** Whether everything belongs to a session that {@code sessions} knows. */
    boolean belongTo(Sessions sessions) {
        for (Belonging belonging : all) {
            if (sessions.find(belonging.session) == null) {
                return false;
            }
        }
        return true;
    }

    /** The claims of a session, ascending. */
    Iterable<Belonging> of(long session) {
        return all.subSet(new Belonging(session, "", ""), new Belonging(session + 1, "", ""));
    }
}
