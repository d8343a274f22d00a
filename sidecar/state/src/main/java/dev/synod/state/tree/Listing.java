package dev.synod.state.tree;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.RandomAccess;

/**
 * The ascending names of a group at one time; the list never changes. Clients of a lock or a queue ask for
 * the children after each change. So it notes a few later changes, and the next listing reuses its strings.
 */
final class Listing extends AbstractList<String> implements RandomAccess {
    private static final int CHANGES_MAX = 64;

    private final List<String> names;
    /** Each name was added if it was missing, and otherwise removed. */
    private final List<String> changes = new ArrayList<>();

    Listing(List<String> names) {
        this.names = names;
    }

    @Override
    public String get(int index) {
        return names.get(index);
    }

    @Override
    public int size() {
        return names.size();
    }

    /** Notes that a name was added or removed. After false, {@link #current()} must not be used. */
    boolean note(String name) {
        changes.add(name);
        return changes.size() <= CHANGES_MAX;
    }

    /** The listing after the noted changes. */
    Listing current() {
        if (changes.isEmpty()) {
            return this;
        }
        List<String> next = new ArrayList<>(names.size() + changes.size());
        next.addAll(names);
        for (String name : changes) {
            int at = Collections.binarySearch(next, name);
            if (at < 0) {
                next.add(-at - 1, name);
            } else {
                next.remove(at);
            }
        }
        return new Listing(next);
    }
}
