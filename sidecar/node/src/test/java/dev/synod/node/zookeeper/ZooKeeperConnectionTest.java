package dev.synod.node.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.state.tree.AuthId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ZooKeeperConnectionTest {
    @Test
    void lackOfMemoryForAnAnswerIsNotAnInternalError() {
        ByteBuf[] begun = new ByteBuf[1];
        assertThat(ZooKeeperConnection.frame(UnpooledByteBufAllocator.DEFAULT, out -> {
            begun[0] = out;
            throw new OutOfMemoryError("direct buffers");
        })).isNull();
        assertThat(begun[0].refCnt()).isZero();
    }

    @Test
    @SuppressWarnings("NullAway") // it needs its door only when the first frame has come
    void aClientThatConnectsAndSaysNothingDoesNotKeepItsConnection() {
        var channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline().addLast(new ZooKeeperConnection(null, channel, new AuthId("ip", "10.1.2.3")));
        channel.advanceTimeBy(ZooKeeperConnection.SILENT_SECONDS - 1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }
}
