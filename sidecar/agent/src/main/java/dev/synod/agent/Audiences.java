package dev.synod.agent;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal watches share one call to the member. Each watch begins with a call of its own, which checks its
 * rights and replays its history. Two calls that have reported the same revision will report the same changes
 * from then on. So one of them ends, and the other one gets its <em>listeners</em>.
 */
final class Audiences {
    /** Calls with equal places have the same future. */
    private record Place(String topic, long revision, boolean awaitsBookmark) {}

    private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::revision)
            .thenComparing(Place::topic).thenComparing(Place::awaitsBookmark);

    private static final class Audience {
        final long call;
        final AgentEvent.History history;
        final TreeSet<Long> listeners = new TreeSet<>();
        /** A watch with a start revision gets a bookmark at the end of its history, whatever its interval. */
        boolean awaitsBookmark;
        @Nullable Place place;

        Audience(long call, AgentEvent.History history) {
            this.call = call;
            this.history = history;
            this.awaitsBookmark = history.startRevision() > 0 && history.hasRareBookmarks();
        }
    }

    private final TreeMap<Long, Audience> byCall = new TreeMap<>();
    private final TreeMap<Long, Audience> byListener = new TreeMap<>();
    private final TreeMap<Place, Audience> byPlace = new TreeMap<>(ORDER);

    void add(long call, AgentEvent.History history) {
        var audience = new Audience(call, history);
        audience.listeners.add(call);
        byCall.put(call, audience);
        byListener.put(call, audience);
    }

    /** The calls of applications that get the messages and the end of this call to the member. */
    List<Long> listenersOf(long call) {
        Audience audience = byCall.get(call);
        return audience == null ? List.of(call) : List.copyOf(audience.listeners);
    }

    /** Notes a message that all listeners have got. Returns whether another call serves them from now on. */
    boolean advance(long call, AgentEvent.Progress progress) {
        Audience audience = byCall.get(call);
        if (audience == null) {
            return false;
        }
        leavePlace(audience);
        audience.awaitsBookmark &= !progress.isBookmark();
        if (progress.revision() < audience.history.startRevision() - 1) {
            return false; // it still omits changes
        }
        var place = new Place(audience.history.topic(), progress.revision(), audience.awaitsBookmark);
        Audience other = byPlace.putIfAbsent(place, audience);
        if (other == null) {
            audience.place = place;
            return false;
        }
        audience.listeners.forEach(listener -> byListener.put(listener, other));
        other.listeners.addAll(audience.listeners);
        audience.listeners.clear();
        return true;
    }

    /** The call has lost its member. It gets no further listeners until another member has answered. */
    void interrupt(long call) {
        Audience audience = byCall.get(call);
        if (audience != null) {
            leavePlace(audience);
        }
    }

    /** Removes a listener. Returns the call that nobody needs any more; 0 for none. */
    long leave(long listener) {
        Audience audience = byListener.remove(listener);
        if (audience == null) {
            return byCall.containsKey(listener) ? 0 : listener;
        }
        audience.listeners.remove(listener);
        return audience.listeners.isEmpty() ? audience.call : 0;
    }

    void forget(long call) {
        Audience audience = byCall.remove(call);
        if (audience != null) {
            leavePlace(audience);
            audience.listeners.forEach(byListener::remove);
        }
    }

    private void leavePlace(Audience audience) {
        if (audience.place != null) {
            byPlace.remove(audience.place);
            audience.place = null;
        }
    }
}
