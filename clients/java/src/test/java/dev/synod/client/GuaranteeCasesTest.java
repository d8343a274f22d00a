package dev.synod.client;

import static dev.synod.coordination.v1.SessionState.SESSION_STATE_ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.api.SessionClock;
import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The client counts a guarantee as {@code tests/clients/guarantee-cases.txt} says. */
final class GuaranteeCasesTest {
    private static final long MS = 1_000_000;

    private final Clocks time = new Clocks();

    private static final class Clocks implements Time {
        private long steadyMillis = 1_000_000;
        private long wallMillis = 5_000_000;

        @Override
        public long nanos() {
            return steadyMillis * MS;
        }

        @Override
        public long wallMillis() {
            return wallMillis;
        }
    }

    static Stream<Arguments> cases() throws IOException {
        Path table = Repository.path("tests/clients/guarantee-cases.txt");
        List<List<String>> rows = Files.readAllLines(table).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" *\\| *", -1))).toList();
        int own = rows.get(0).indexOf("java");
        return rows.stream().skip(1)
                .map(row -> Arguments.of(row.get(0), row.get(1), row.get(2), row.get(own)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theClientCountsAsTheTableSays(long ttlMillis, String events, long ruleMillis, long leftMillis) {
        SessionClock clock =
                new SessionClock(Attachment.marginNanos(ttlMillis * MS), time.nanos(), time.wallMillis());
        clock.ttlWithRests(ttlMillis * MS);

        for (String event : events.split(", ", -1)) {
            String[] words = event.split(" ", -1);
            switch (words[0]) {
                case "send" -> {
                    clock.compare(time.nanos(), time.wallMillis());
                    clock.send(time.nanos());
                }
                case "answer" -> {
                    clock.compare(time.nanos(), time.wallMillis());
                    clock.answered(Long.parseLong(words[1]), SESSION_STATE_ACTIVE,
                            Times.proto(Long.parseLong(words[2]) * MS));
                }
                case "pass" -> {
                    time.steadyMillis += Long.parseLong(words[1]);
                    time.wallMillis += Long.parseLong(words[1]);
                }
                case "sleep" -> time.wallMillis += Long.parseLong(words[1]);
                case "back" -> time.wallMillis -= Long.parseLong(words[1]);
                default -> throw new IllegalArgumentException("the event is unknown: " + event);
            }
        }

        assertThat(leftNanos(clock)).as("before the next timer").isLessThanOrEqualTo(ruleMillis * MS);
        clock.compare(time.nanos(), time.wallMillis());
        assertThat(leftNanos(clock)).isEqualTo(leftMillis * MS);
    }

    private long leftNanos(SessionClock clock) {
        var snapshot = new Session.StateSnapshot(SessionState.ACTIVE, clock.guaranteedUntilNanos(),
                clock.wallAheadNanos());
        return Math.max(0, snapshot.leftNanos(time));
    }
}
