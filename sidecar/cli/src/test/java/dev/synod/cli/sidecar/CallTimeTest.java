package dev.synod.cli.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.coordination.v1.ListJobsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What counts against the timeout of a call. */
@Timeout(120)
final class CallTimeTest {
    @Test
    void aCallHasItsWholeTimeAfterConnectingAndBothWaitsEnd() throws IOException {
        Duration timeout = Duration.ofMillis(300);
        try (var silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                var sidecar = new SidecarConnection("127.0.0.1:" + silent.getLocalPort(), null, timeout)) {
            var jobs = sidecar.jobs();
            for (int waits = 2; waits > 0; waits--) {
                long beganNanos = System.nanoTime();

                assertThatThrownBy(() -> jobs.listJobs(ListJobsRequest.getDefaultInstance()))
                        .hasMessageContaining("did not answer in time");

                assertThat(System.nanoTime() - beganNanos).isGreaterThanOrEqualTo(waits * timeout.toNanos());
            }
        }
    }
}
