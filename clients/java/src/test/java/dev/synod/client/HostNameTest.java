package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HostNameTest {
    @Test
    void prefersTheVariablesOfThePod() {
        Map<String, String> both = Map.of("POD_NAME", "web-0", "HOSTNAME", "here");
        assertThat(HostName.of(both::get)).isEqualTo("web-0");
        assertThat(HostName.of(Map.of("POD_NAME", "", "HOSTNAME", "here")::get)).isEqualTo("here");
    }

    @Test
    void usesTheNameOfTheSystemWithoutVariables() throws Exception {
        Process uname = new ProcessBuilder("uname", "-n").start();
        String name = new String(uname.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(HostName.of(variable -> null)).isEqualTo(name);
    }
}
