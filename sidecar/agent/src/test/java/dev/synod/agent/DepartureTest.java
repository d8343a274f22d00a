package dev.synod.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DepartureTest {
    /** All times are seconds since the pod began to stop. 99 is never. */
    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
            case,                         elected, label until, notice, leader until, clients until, closes
            a standby,                    99,      -99,         99,     99,           99,            3
            a leader without a label,     -20,     -99,         99,     99,           99,            3
            a late operator,              -20,     99,          12,     99,           0,             15
            a late proxy,                 -20,     99,          2,      99,           6,             9
            clients that keep coming,     -20,     99,          2,      99,           99,            12
            no operator,                  -20,     99,          99,     99,           0,             22
            the workload is deleted,      -20,     99,          1,      0,            99,            3
            a successor still starts,     -20,     99,          99,     0,            99,            22
            no pod has led for long,      -30,     99,          99,     -20,          99,            10
            the label is not visible yet, -1,      -99,         5,      99,           0,             8
            only the agent restarts,      -20,     4,           99,     99,           0,             8
            a notice before the stop,     -20,     99,          -5,     99,           0,             22
            """)
    void theRouteStaysOpenOnlyWhileItsServiceNeedsIt(String name, int elected, int labelUntil, int notice,
            int leaderUntil, int clientsUntil, int closes) {
        var departure = new Departure(22_000_000_000L);
        for (int second = -30; second <= closes; second++) {
            long nowNanos = second * 1_000_000_000L;
            departure.labelled(second <= labelUntil, nowNanos);
            if (second == elected) {
                departure.elected(nowNanos);
            }
            if (second >= 0) {
                departure.begin(nowNanos);
            }
            if (second == notice || second == notice + 1) {
                departure.unlisted(nowNanos);
            }
            assertThat(departure.advance(second <= leaderUntil, Math.min(second, clientsUntil), nowNanos))
                    .as("%s, at %s s", name, second).isEqualTo(second == closes);
        }
    }
}
