package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.client.Coordination;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@SynodTest
final class DisconnectGraceTest {
    @Test
    void theGraceAfterADisconnectionIsAtMostTheTtl(TestCluster cluster) {
        Coordination.Builder application = cluster.member(0).client().ttl(Duration.ofSeconds(5))
                .disconnectGrace(Duration.ofSeconds(6));

        assertThatThrownBy(application::connect)
                .hasMessageContaining("is 6000 ms; allowed: 0 to the TTL of 5000 ms");
    }
}
