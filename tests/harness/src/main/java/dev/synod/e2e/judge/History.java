package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.e2e.workload.Line;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The collected lines of all runs of the workload, without duplicates. Thread-safe.
 *
 * <p>If a pod is lost, the end of its run may be missing. The results of the last operations are then
 * unknown, and missing answers promise nothing, because nobody received them. If lines are missing before the
 * end, the collection failed, and the history is not checked.
 */
public final class History {
    private final Map<String, TreeMap<Long, Line>> runs = new LinkedHashMap<>();
    private long acknowledged;

    /** The grant of a lock or an election to the workload in a pod. */
    public record Grant(String pod, long token, long wallMillis) {}

    /** Creates an empty history. */
    public History() {}

    /**
     * Adds a line of a container's output. Lines that do not belong to a history are ignored.
     *
     * @return whether this is the first line of a run
     */
    public synchronized boolean add(String text) {
        Line line = Line.decode(text);
        if (line == null) {
            return false;
        }
        Line before = runs.computeIfAbsent(line.run(), run -> new TreeMap<>())
                .putIfAbsent(line.sequence(), line);
        if (before == null && line.entry() instanceof Entry.Return answer && answer.done()) {
            acknowledged++;
        }
        return line.entry() instanceof Entry.Begin;
    }

    /** The number of operations that succeeded between two moments, by the clocks of the clients. */
    public synchronized long acknowledged(Moment from, Moment to) {
        return acknowledged("", from, to);
    }

    /** The same for the pods whose names begin with a prefix. */
    public synchronized long acknowledged(String pods, Moment from, Moment to) {
        return lines().filter(line -> line.pod().startsWith(pods) && isBetween(line, from, to)
                && line.entry() instanceof Entry.Return answer && answer.done()).count();
    }

    /** The names of the locks and elections that were granted since a moment. */
    public Set<String> grantedSince(Moment from) {
        return granted(from, Moment.now());
    }

    /** The names of the locks and elections that were granted between two moments. */
    public synchronized Set<String> granted(Moment from, Moment to) {
        Map<String, String> claims = new HashMap<>();
        Set<String> granted = new TreeSet<>();
        lines().forEach(line -> {
            if (line.entry() instanceof Entry.Call call && (call.kind() == Kind.ACQUIRE
                    || call.kind() == Kind.STAND)) {
                claims.put(line.run() + "." + call.operation(), call.name());
            } else if (line.entry() instanceof Entry.Return answer && answer.done()
                    && line.wallMillis() > from.wallMillis() && line.wallMillis() <= to.wallMillis()) {
                String name = claims.get(line.run() + "." + answer.operation());
                if (name != null) {
                    granted.add(name);
                }
            }
        });
        return granted;
    }

    /** The grant of a lock or an election with the greatest token; empty if there was none. */
    public synchronized Optional<Grant> lastGrant(String name) {
        return lines().<Grant>mapMulti((line, grants) -> {
            if (line.entry() instanceof Entry.Held held && held.name().equals(name)) {
                grants.accept(new Grant(line.pod(), held.token(), line.wallMillis()));
            }
        }).max(Comparator.comparingLong(Grant::token).thenComparingLong(grant -> -grant.wallMillis()));
    }

    /** The last report of the holder about a grant of this lock or election. */
    public synchronized Entry.Held lastReport(String name, Grant grant) {
        return lines().<Entry.Held>mapMulti((line, reports) -> {
            if (line.entry() instanceof Entry.Held held && held.name().equals(name)
                    && held.token() == grant.token()) {
                reports.accept(held);
            }
        }).toList().getLast();
    }

    /** The sessions that were open at that moment and have expired since. */
    public synchronized List<Long> expiredSince(Moment from) {
        Set<Long> alive = new TreeSet<>();
        List<Long> expired = new ArrayList<>();
        lines().sorted(Comparator.comparingLong(Line::wallMillis)).forEach(line -> {
            if (line.entry() instanceof Entry.Session session) {
                boolean isOver = session.state().equals("EXPIRED");
                if (line.wallMillis() <= from.wallMillis() && !isOver) {
                    alive.add(session.session());
                } else if (isOver && alive.remove(session.session())
                        && line.wallMillis() > from.wallMillis()) {
                    expired.add(session.session());
                }
            }
        });
        return expired;
    }

    private Stream<Line> lines() {
        return runs.values().stream().flatMap(lines -> lines.values().stream());
    }

    private static boolean isBetween(Line line, Moment from, Moment to) {
        return line.wallMillis() > from.wallMillis() && line.wallMillis() <= to.wallMillis();
    }

    /** The number of successful operations of all runs so far. */
    public synchronized long acknowledged() {
        return acknowledged;
    }

    /** The number of runs that were shut down cleanly so far. */
    public synchronized long ended() {
        return runs().stream().filter(Run::ended).count();
    }

    /** The runs, as far as they were collected. */
    synchronized List<Run> runs() {
        List<Run> all = new ArrayList<>();
        runs.forEach((run, lines) -> all.add(new Run(run, List.copyOf(lines.values()))));
        return all;
    }
}
