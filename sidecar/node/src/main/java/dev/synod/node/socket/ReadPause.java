package dev.synod.node.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.ReferenceCountUtil;

/**
 * Ensures that a connection that has paused reading gets no more data. It must be the first handler of every
 * connection that limits its memory in this way.
 *
 * <p>When a client closes its end, {@link Sockets#EPOLL} ignores the pause: it reads all that the operating
 * system has buffered, up to several MiB, and then closes the connection. Nobody would get answers to these
 * requests, so this handler closes the connection at once.
 */
public final class ReadPause extends ChannelInboundHandlerAdapter {
    /** The state of TCP, in Linux, before either end has closed. */
    private static final int ESTABLISHED = 1;

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (context.channel() instanceof EpollSocketChannel socket && !socket.config().isAutoRead()
                && isClosing(socket)) {
            ReferenceCountUtil.release(bytes);
            context.close();
        } else {
            context.fireChannelRead(bytes);
        }
    }

    private static boolean isClosing(EpollSocketChannel socket) {
        return !socket.isOpen() || socket.tcpInfo().state() != ESTABLISHED;
    }
}
