package dev.synod.node.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.core.Resolver;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PortBlockTest {
    @Test
    void aBlockWithAPortInUseIsNotReserved() throws IOException {
        PortBlock block = PortBlock.reserve();
        try (var _ = new ServerSocket(block.ports().getLast(), 1, InetAddress.getLoopbackAddress())) {
            block.close();

            assertThat(PortBlock.reserveAt(block.ports().getFirst())).isNull();
        }
    }

    @Test
    void aMemberThatIsDownKeepsItsPortsUntilItIsClosed(@TempDir Path folder) throws Exception {
        int first;
        try (var member = new LoopbackMember(LoopbackMember.settings(folder, "m", "127.0.0.1"),
                (code, why, cause) -> {}, Resolver.SYSTEM)) {
            first = member.node().ports().port(Setting.LISTEN_NATIVE);
            member.node().close();

            assertThat(PortBlock.reserveAt(first)).isNull();
            assertThat(member.restart().ports().port(Setting.LISTEN_NATIVE)).isEqualTo(first);
        }
        // Another test may get the block first.
        await().atMost(Duration.ofSeconds(60))
                .until(() -> PortBlock.reserveAt(first), Objects::nonNull).close();
    }
}
