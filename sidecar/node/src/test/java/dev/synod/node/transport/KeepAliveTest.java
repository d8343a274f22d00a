package dev.synod.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import io.grpc.internal.KeepAliveManager;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** gRPC raises times that it finds too short, and does not report that. */
final class KeepAliveTest {
    @Test
    void grpcUsesTheTimesThatMembersAskFor() {
        long silenceNanos = TimeUnit.SECONDS.toNanos(Dialer.KEEP_ALIVE_SECONDS);
        long answerNanos = TimeUnit.SECONDS.toNanos(Dialer.KEEP_ALIVE_ANSWER_SECONDS);

        assertThat(KeepAliveManager.clampKeepAliveTimeInNanos(silenceNanos)).isEqualTo(silenceNanos);
        assertThat(KeepAliveManager.clampKeepAliveTimeoutInNanos(answerNanos)).isEqualTo(answerNanos);
    }

    @Test
    void theManualSaysHowLongADeadLinkLasts() throws IOException {
        assertThat(Files.readString(Repository.path("docs/internals/node.md"))).containsIgnoringWhitespaces(
                "within %d s that a host has disappeared"
                        .formatted(Dialer.KEEP_ALIVE_SECONDS + Dialer.KEEP_ALIVE_ANSWER_SECONDS));
    }
}
