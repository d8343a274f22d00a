package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each event is c for the client or s for the server, and its time in milliseconds. */
final class ExchangesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            a connection that was opened in advance,  '',                              1500
            a handshake before a slow answer,         c1 s2 c3 s4,                     1504
            a pool that is in use,                    c1 s2 c3 s4 c5 s6 c7 s8,         108
            a long wait for the first byte,           c1 s2 c3 s4 c5 s6 c7 s9000,      9100
            a server that greets late,                s5000 c5001 s5002,               6502
            a download in bursts,                     c1 s2 s1002 s2002,               4002
            a pool whose answers can pause,           c1 s2 c3 s4 c5 s6 s306 c307 s308, 608
            a pool long after a stall,                c1 s2 s302 c303 s304 c305 s306 c307 s308, 408
            a request without an answer,              c1 s2 c3 s4 c5 s6 c7 s8 c9,      -1
            """)
    void aConnectionIsIdleAfterASilenceThatFitsItsHistory(String what, String events, long idleAtMillis) {
        var exchanges = new Exchanges(0);
        for (String event : events.isEmpty() ? new String[0] : events.split(" ", -1)) {
            exchanges.read(event.startsWith("c"),
                    TimeUnit.MILLISECONDS.toNanos(Long.parseLong(event.substring(1))));
        }

        long nanos = idleAtMillis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(idleAtMillis);
        assertThat(exchanges.isIdle(nanos - 1)).as(what).isFalse();
        assertThat(exchanges.isIdle(nanos)).as(what).isEqualTo(idleAtMillis >= 0);
    }
}
