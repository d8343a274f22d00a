package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.framing.SpareMemory;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;

final class EndpointTest {
    private static final int SPARE_BYTES = 64 << 10;

    @Test
    void aBufferBeyondTheSpareMemoryKeepsAPartOfItUntilTheGateHasCaughtUp() throws IOException {
        var spare = new SpareMemory();
        spare.loan(0).cover(SpareMemory.BYTES - SPARE_BYTES);
        try (SocketChannel socket = SocketChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, Endpoint.OWN_BYTES);
            var endpoint = new Endpoint(socket, spare, new SpareMemory());

            endpoint.fallBehind();
            assertThat(spare.freeBytes()).isEqualTo(SPARE_BYTES / 2);
            assertThat(socket.getOption(StandardSocketOptions.SO_RCVBUF))
                    .isEqualTo(Endpoint.OWN_BYTES / 2 + SPARE_BYTES / 4);

            endpoint.catchUp();
            assertThat(spare.freeBytes()).isEqualTo(SPARE_BYTES);
        }
    }
}
