package dev.synod.node.probe;

import dev.synod.node.http.ConnectionLimit;
import dev.synod.node.http.ConnectionLimit.WhenAllAreServed;
import dev.synod.node.http.PacedAnswer;
import dev.synod.node.socket.Sockets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.net.InetSocketAddress;

/**
 * The HTTP/1.1 server for probes and metrics. Everybody on the network can call it, so it uses few resources,
 * and always accepts a new connection. So the probes of a kubelet succeed, whatever other connections are
 * open.
 */
public final class ProbeServer {
    private static final int REQUEST_BYTES_MAX = 4 << 10;
    private static final int CONNECTIONS_MAX = 64;
    /** With address translation, a kubelet, Prometheus and a load balancer may all have the same address. */
    private static final int CONNECTIONS_OF_ONE_ADDRESS_MAX = 32;
    private static final int BACKLOG = 1_024;
    /**
     * The number of connections that are accepted before others are read. It is small, so that no connection
     * of a burst is replaced before its request was read.
     */
    private static final int TAKEN_AT_ONCE = 4;
    /** A small buffer, so that at most about 30 of the shortest requests are read at once. */
    private static final int READ_BYTES = 512;
    /**
     * The buffer in the operating system for each direction of a connection; the system doubles this number.
     */
    private static final int SOCKET_BYTES = 16 << 10;

    private final Probes probes;
    private final ConnectionLimit connectionLimit = new ConnectionLimit(
            CONNECTIONS_MAX, CONNECTIONS_OF_ONE_ADDRESS_MAX, WhenAllAreServed.REPLACE);

    /** Creates a server for {@code probes}. */
    public ProbeServer(Probes probes) {
        this.probes = probes;
    }

    /**
     * Starts to listen.
     *
     * @param loop the event loop for probes, which does nothing else
     */
    public ChannelFuture listen(InetSocketAddress address, EventLoopGroup loop) {
        probes.watch();
        return new ServerBootstrap().group(loop).channelFactory(Sockets.of(loop)::newServer)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BYTES)
                .option(ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(TAKEN_AT_ONCE))
                .childOption(ChannelOption.SO_SNDBUF, SOCKET_BYTES)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, HeapBuffers.ALLOCATOR)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        ConnectionLimit.Place place = connectionLimit.take(channel);
                        if (place == null) {
                            channel.close();
                            return;
                        }
                        PacedAnswer.prepare(channel);
                        channel.pipeline().addLast(
                                new HttpServerCodec(),
                                new HttpObjectAggregator(REQUEST_BYTES_MAX),
                                new ProbeConnection(probes, place));
                    }
                }).bind(address);
    }
}
