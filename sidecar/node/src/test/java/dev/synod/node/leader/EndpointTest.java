package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class EndpointTest {
    private static final int SPARE_BYTES = 128 << 10;

    @Test
    void aBufferBeyondTheSpareMemoryKeepsAPartOfItUntilTheGateHasCaughtUp() throws IOException {
        var spare = new Semaphore(SPARE_BYTES);
        try (SocketChannel socket = SocketChannel.open()) {
            var endpoint =
                    new Endpoint(socket.setOption(StandardSocketOptions.SO_RCVBUF, SPARE_BYTES), spare);

            endpoint.fallBehind();
            assertThat(spare.availablePermits()).isEqualTo(SPARE_BYTES / 2);
            assertThat(socket.getOption(StandardSocketOptions.SO_RCVBUF))
                    .isEqualTo(GateLoop.SOCKET_BYTES + SPARE_BYTES / 4);

            endpoint.catchUp();
            assertThat(spare.availablePermits()).isEqualTo(SPARE_BYTES);
        }
    }
}
