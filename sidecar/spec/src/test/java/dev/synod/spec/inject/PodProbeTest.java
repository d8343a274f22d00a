package dev.synod.spec.inject;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PodProbeTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            10.0.0.1, 301, /a/up/,                     8080 /a/up/
            10.0.0.1, 302, ready?x=1#top,              8080 /a/ready?x=1
            10.0.0.1, 303, ?all,                       8080 /a/up?all
            10.0.0.1, 307, /is up|down,                8080 /is%20up%7Cdown
            10.0.0.1, 308, http://10.0.0.1,            80 /
            fd00::1,  301, http://[fd00::1]:9090/up,   9090 /up
            10.0.0.1, 301, https://10.0.0.1:8080/a/up, 8080 /a/up
            10.0.0.1, 301, https://10.0.0.1:8443/up,   ends
            10.0.0.1, 302, http://localhost:8080/up,   ends
            10.0.0.1, 302, //login.example.com/up,     ends
            10.0.0.1, 302, http://10.0.0.1:99999/up,   ends
            10.0.0.1, 302, mailto:somebody,            ends
            10.0.0.1, 302, /100%,                      ends
            10.0.0.1, 304, /up,                        ends
            """)
    void followsRedirectsOnlyWithinThePod(String address, int status, String location, String next) {
        PodProbe probe = PodProbe.parseAll("readiness 8080 /a/up?some 1 10 3").getFirst();

        assertThat(probe.redirected(address, status, location).map(it -> it.port() + " " + it.path())
                .orElse("ends")).isEqualTo(next);
    }
}
