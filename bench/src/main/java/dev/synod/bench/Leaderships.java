package dev.synod.bench;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/** When replicas began and stopped to work as the leader of one election or shard. Thread-safe. */
final class Leaderships {
    private record Event(int replica, boolean leads, long micros) {}

    /** In the order of their times, because the lines of different processes arrive in any order. */
    private final List<Event> events = new ArrayList<>();

    /** Records that a replica has begun or stopped to work as the leader. */
    synchronized void add(int replica, boolean leads, long micros) {
        events.add(new Event(replica, leads, micros));
        events.sort(Comparator.comparingLong(Event::micros));
    }

    /** The number of leaderships that have begun. */
    synchronized long begun() {
        return events.stream().filter(Event::leads).count();
    }

    /** The number of leaderships that began while another replica still worked as the leader. */
    synchronized long overlaps() {
        Set<Integer> working = new HashSet<>();
        long overlaps = 0;
        for (Event event : events) {
            working.remove(event.replica());
            if (event.leads()) {
                overlaps += working.isEmpty() ? 0 : 1;
                working.add(event.replica());
            }
        }
        return overlaps;
    }

    /** The replica that began to lead last, unless it has stopped. */
    synchronized OptionalInt leader() {
        OptionalInt leader = OptionalInt.empty();
        for (Event event : events) {
            if (event.leads()) {
                leader = OptionalInt.of(event.replica());
            } else if (leader.equals(OptionalInt.of(event.replica()))) {
                leader = OptionalInt.empty();
            }
        }
        return leader;
    }

    /** The sum of the gaps between two leaders that have begun at this time or later. */
    synchronized double secondsWithoutLeader(long sinceMicros) {
        return gaps(sinceMicros).stream().mapToDouble(Double::doubleValue).sum();
    }

    /** The seconds of each of these gaps. */
    synchronized List<Double> gaps(long sinceMicros) {
        List<Double> gaps = new ArrayList<>();
        Event last = null; // the beginning or the end of the latest leadership
        for (Event event : events) {
            if (event.leads()) {
                if (last != null && !last.leads() && last.micros() >= sinceMicros) {
                    gaps.add((event.micros() - last.micros()) / 1e6);
                }
                last = event;
            } else if (last != null && last.leads() && last.replica() == event.replica()) {
                last = event;
            }
        }
        return gaps;
    }
}
