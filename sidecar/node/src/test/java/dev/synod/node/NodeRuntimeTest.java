package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.socket.Sockets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
final class NodeRuntimeTest {
    @Test
    void onlyMembersWithEpollPollAndOnlyIfThatIsTurnedOn() throws StartException {
        Settings member = Settings.defaults().with(Setting.POLLING, "true");
        assertThat(NodeRuntime.polls(member)).isTrue();
        assertThat(NodeRuntime.polls(Settings.defaults())).isFalse();
        assertThat(NodeRuntime.polls(member.with(Setting.FORM, "agent"))).isFalse();
        assertThat(NodeRuntime.polls(member.with(Setting.NATIVE_SOCKET, "synod.sock"))).isFalse();
    }

    @Test
    void connectionsAreClosedAlsoIfTheLoopIsRunningATaskAtTheEnd() throws Exception {
        var runtime = NodeRuntime.of(Settings.defaults(), (code, why, cause) -> {});
        Channel listener = new ServerBootstrap().group(runtime.loops())
                .channelFactory(Sockets.of(runtime.loops())::newServer)
                .childHandler(new ChannelInboundHandlerAdapter())
                .bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
        var running = new CountDownLatch(1);
        runtime.loop().execute(() -> {
            running.countDown();
            while (!runtime.loop().isShuttingDown()) {
                Thread.onSpinWait();
            }
        });
        running.await();

        runtime.close();

        runtime.loops().terminationFuture().sync();
        assertThat(listener.isOpen()).isFalse();
    }
}
