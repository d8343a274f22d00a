package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.node.core.StartException;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.socket.Sockets;
import dev.synod.node.testing.PortBlock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A port of localhost that is free on ::1, but in use on 127.0.0.1. */
final class PortsTest {
    @AutoClose private final NodeRuntime runtime =
            NodeRuntime.of(Settings.defaults(), (code, why, cause) -> {});
    private final List<Channel> listeners = new ArrayList<>();
    private int conflictsLeft;

    PortsTest() throws StartException {}

    @BeforeEach
    void needIpv6() throws SocketException {
        assumeThat(NetworkInterface.getByInetAddress(NetUtil.LOCALHOST6)).as("the address ::1").isNotNull();
    }

    private ChannelFuture bind(InetSocketAddress address) {
        return new ServerBootstrap().group(runtime.loops())
                .channelFactory(Sockets.of(runtime.loops())::newServer)
                .childHandler(new ChannelInboundHandlerAdapter()).bind(address).awaitUninterruptibly();
    }

    /** Listens on localhost, while another listener takes the first {@code conflicts} ports on 127.0.0.1. */
    private int listen(int port, int conflicts) throws StartException {
        conflictsLeft = conflicts;
        var ports = new Ports(Settings.defaults().with(Setting.LISTEN_HTTP, "localhost:" + port),
                CallLimits.DEFAULT,
                runtime.loops());
        ports.listen(new ServiceRegistry.TcpPort(Setting.LISTEN_HTTP, address -> {
            if (address.getAddress().equals(NetUtil.LOCALHOST4) && conflictsLeft-- > 0) {
                bind(address);
            }
            ChannelFuture binding = bind(address);
            listeners.add(binding.channel());
            return binding;
        }));
        return ports.ofHttp();
    }

    @Test
    void portZeroBecomesAPortThatIsFreeOnBothAddresses() throws StartException {
        int port = listen(0, 3);

        assertThat(listeners).filteredOn(Channel::isActive).extracting(Channel::localAddress).containsExactly(
                new InetSocketAddress(NetUtil.LOCALHOST6, port),
                new InetSocketAddress(NetUtil.LOCALHOST4, port));
    }

    @Test
    void theSearchForAPortEnds() {
        assertThatThrownBy(() -> listen(0, Integer.MAX_VALUE)).isInstanceOf(StartException.class);
    }

    @Test
    void aFixedPortInUseIsRefusedWithoutARetry() throws Exception {
        try (PortBlock block = PortBlock.reserve()) {
            int port = block.ports().getFirst();

            assertThatThrownBy(() -> listen(port, 1))
                    .hasMessageContaining("port " + port + " of --listen-http");
            assertThat(listeners).hasSize(2);
        }
    }
}
