package dev.synod.node.socket;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** The implementations of TCP sockets. All channels of an event loop must use the same one. */
public enum Sockets {
    /** Java NIO, which works everywhere. */
    NIO,
    /** Netty's library for Linux. A single request needs about a tenth less time with it. */
    EPOLL;

    /** The fastest implementation that this process can use. */
    public static Sockets fastest() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** The implementation that these event loops were created for. */
    public static Sockets of(EventLoopGroup loops) {
        return loops instanceof IoEventLoopGroup io && io.isCompatible(EpollIoHandle.class) ? EPOLL : NIO;
    }

    /** The part of an event loop that waits for such sockets. */
    public IoHandlerFactory handlers() {
        return this == EPOLL
                ? executor -> new EpollHandler(EpollIoHandler.newFactory().newHandler(executor))
                : NioIoHandler.newFactory();
    }

    /** Creates a channel that accepts connections. */
    public ServerChannel newServer() {
        return this == EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Creates a channel that opens a connection. */
    public Channel newClient() {
        return this == EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
    }
}
