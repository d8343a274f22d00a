package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Line;
import dev.synod.simulation.check.Violation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the cluster keeps the guarantees that it gave to clients. Unlike {@link Holders}, it counts a
 * guarantee until its end, also if the client was notified of the loss in time by luck.
 */
final class Guarantees {
    private static final Set<String> ENDED = Set.of("EXPIRED", "GONE");

    private record Claim(String pod, String name, long token, long from, long until) {}

    private final List<Line> lines;
    private final MachineTime time;

    Guarantees(List<Run> runs, MachineTime time) {
        lines = runs.stream().flatMap(run -> run.lines().stream()).toList();
        this.time = time;
    }

    /** Checks that no guarantee of a lock or an election begins within another one. */
    void checkClaims() {
        List<Claim> claims = new ArrayList<>();
        for (Line line : lines) {
            if (line.entry() instanceof Entry.Guaranteed each && each.fromNanos() < each.untilNanos()) {
                claims.add(new Claim(line.pod(), each.name(), each.token(),
                        time.at(line, each.fromNanos()) + time.marginNanos(),
                        time.at(line, each.untilNanos()) - time.marginNanos()));
            }
        }
        claims.removeIf(claim -> claim.from() >= claim.until());
        claims.sort(Comparator.comparingLong(Claim::from));
        Map<String, Claim> last = new HashMap<>();
        for (Claim claim : claims) {
            Claim before = last.put(claim.name(), claim);
            if (before != null && claim.from() < before.until()) {
                throw new Violation("guarantees", """
                        %s was granted to %s with token %s, %s ms before the guarantee of %s with token %s \
                        ended"""
                        .formatted(claim.name(), claim.pod(), claim.token(),
                                Duration.ofNanos(before.until() - claim.from()).toMillis(), before.pod(),
                                before.token()));
            }
        }
    }

    /** Checks that neither its client nor an observer saw the end of a session within its guarantee. */
    void checkSessions() {
        Map<Long, Line> ends = new HashMap<>();
        for (Line line : lines) {
            if (line.entry() instanceof Entry.Session session && ENDED.contains(session.state())) {
                ends.merge(session.session(), line, (a, b) -> time.at(a) <= time.at(b) ? a : b);
            }
        }
        List<String> early = new ArrayList<>();
        for (Line line : lines) {
            if (line.entry() instanceof Entry.SessionGuaranteed each && each.untilNanos() != Long.MIN_VALUE) {
                Line end = ends.get(each.session());
                long until = time.at(line, each.untilNanos()) - time.marginNanos();
                if (end != null && time.notBefore(end) < until) {
                    early.add("%s saw at %s that session %s of %s had ended, %s ms before its guarantee did"
                            .formatted(end.pod(), Instant.ofEpochMilli(end.wallMillis()),
                                    each.session(), line.pod(),
                                    Duration.ofNanos(until - time.notBefore(end)).toMillis()));
                }
            }
        }
        if (!early.isEmpty()) {
            throw new Violation("sessions", String.join("\n", early));
        }
    }
}
