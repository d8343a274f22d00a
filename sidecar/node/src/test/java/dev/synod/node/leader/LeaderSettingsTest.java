package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.registry.FrontEndRegistry;
import dev.synod.node.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderSettingsTest {
    private static final List<String> AGENT = List.of("--form=agent", "--members=synod:7401",
            "--tls-cert=tls.crt", "--tls-key=tls.key", "--tls-ca=ca.crt");

    private static Settings with(String flag) throws StartException {
        List<String> flags = new ArrayList<>(AGENT);
        flags.addAll(List.of("--election=billing/web", "--pod-uid=1", "--pod-address=10.1.2.3",
                "--leader-port=8080", "--leader-check=/healthz", flag));
        Settings settings = Settings.of(flags, Map.of());
        FrontEndRegistry.check(settings);
        return settings;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --form=member             | only agents support it
            --election=               | it needs --election
            --election=a b            | --election is "a b"
            --election-namespace=a/b  | a namespace cannot contain
            --pod-uid=                | it needs --pod-uid (SYNOD_POD_UID)
            --pod-address=            | it needs --pod-address
            --pod-address=127.0.0.1   | would lead clients to loopback
            --pod-address=::1         | would lead clients to loopback
            --pod-address=0.0.0.0     | would lead clients to loopback
            --leader-port=            | it needs --leader-port
            --leader-port=http        | 1 to 65535
            --leader-port=7405        | uses this port for --listen-gate
            --leader-port=7403        | uses this port for --listen-probes
            --leader-port=80,7415     | uses this port for --listen-gate
            --leader-port=80,80       | it names a port twice
            --leader-port=80,         | its format is wrong
            --leader-check=healthz    | use a path such as /healthz
            --leader-check=/a b       | use a path such as /healthz
            --leader-ttl=1s           | outside the allowed range
            """)
    void anAgentWithAWrongSettingDoesNotStartAndSaysWhy(String flag, String reason) {
        assertThatThrownBy(() -> with(flag)).hasMessageContaining(reason).isInstanceOfSatisfying(
                StartException.class, thrown -> assertThat(thrown.code()).isEqualTo(ExitCode.USAGE));
    }

    @Test
    void anApplicationMayUseThePortsOfARouteThatItDoesNotHave() throws StartException {
        assertThat(LeaderSettings.application(with("--leader-port=7407,7408"))).hasSize(2);
    }

    @Test
    void thePodMayHaveAnAddressOfIpv6() throws StartException {
        assertThat(LeaderSettings.application(with("--pod-address=fd00::1")).getFirst())
                .hasToString("/[fd00:0:0:0:0:0:0:1]:8080");
    }

    @Test
    void theVariablesOfAServiceWithTheNameSynodLeaderAreIgnored() throws StartException {
        assertThat(
                LeaderSettings.hasGate(Settings.of(AGENT, Map.of("SYNOD_LEADER_PORT", "tcp://10.0.0.7:80"))))
                .isFalse();
    }
}
