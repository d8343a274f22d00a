package dev.synod.node.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Handles a client that closes its end of a connection. It must be the first handler of every connection that
 * pauses reading to limit its memory.
 *
 * <p>With NIO, the end of the input is noticed in a later turn than the last request, and never during a
 * pause. With epoll, Netty would ignore a pause, read all that the operating system has buffered, up to
 * several MiB, and close the connection in the same turn. This handler drops the data that arrives in spite
 * of a pause, and leaves time for the answers, so that programs such as {@code nc -N} get them.
 */
public final class EndOfInput extends ChannelInboundHandlerAdapter {
    /** The state of TCP, in Linux, before either end has closed. */
    private static final int ESTABLISHED = 1;
    private static final long CHECK_MILLIS = 2;
    /** A connection that is still paused after this time is closed. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** Whether data was dropped, so that later data cannot be decoded. */
    private boolean drops;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel() instanceof EpollSocketChannel socket) {
            socket.config().setAllowHalfClosure(true);
        } else {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        EpollSocketChannel socket = (EpollSocketChannel) context.channel();
        // Decoders ask for single reads during a pause, so the pause alone does not prove the end.
        drops = drops || !socket.config().isAutoRead() && isClosing(socket);
        if (drops) {
            ReferenceCountUtil.release(bytes);
        } else {
            context.fireChannelRead(bytes);
        }
    }

    private static boolean isClosing(EpollSocketChannel socket) {
        return !socket.isOpen() || socket.tcpInfo().state() != ESTABLISHED;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            long deadline = System.nanoTime() + PAUSE_NANOS_MAX;
            context.executor().execute(() -> closeAfterPause(context, deadline)); // after the member's step
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private static void closeAfterPause(ChannelHandlerContext context, long deadlineNanos) {
        context.executor().schedule(() -> {
            boolean isPaused = context.channel().isActive() && !context.channel().config().isAutoRead();
            if (isPaused && System.nanoTime() - deadlineNanos < 0) {
                closeAfterPause(context, deadlineNanos);
            } else {
                context.close();
            }
        }, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
}
