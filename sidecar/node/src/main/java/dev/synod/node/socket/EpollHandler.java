package dev.synod.node.socket;

import io.netty.channel.Channel;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;

/**
 * Netty's handler for epoll, with two differences. A {@link Shortcut} may read before Netty does. And a
 * socket stays registered while it waits for no event, as when a client has closed its end of a connection.
 *
 * <p>Netty 4.2.21 removes such a socket from epoll, and never adds it again. The next attempt to resume
 * reading, or to wait for space for an answer, then throws an exception that would stop the process.
 */
record EpollHandler(IoHandler netty) implements IoHandler {
    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        // Netty's handle for a channel leads to that channel only through a promise.
        Shortcut shortcut = handle instanceof Channel.Unsafe unsafe
                ? unsafe.voidPromise().channel().pipeline().get(Shortcut.class)
                : null;
        return new Registration(
                netty.register(shortcut == null ? handle : new Handle((EpollIoHandle) handle, shortcut)));
    }

    @Override
    public void initialize() {
        netty.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return netty.run(context);
    }

    @Override
    public void prepareToDestroy() {
        netty.prepareToDestroy();
    }

    @Override
    public void destroy() {
        netty.destroy();
    }

    @Override
    public void wakeup() {
        netty.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return netty.isCompatible(type);
    }

    @SuppressWarnings("try") // Netty's signature of close
    private record Handle(EpollIoHandle netty, Shortcut shortcut) implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            boolean isOnlyReadable = ((EpollIoEvent) event).ops().value() == Native.EPOLLIN;
            if (!isOnlyReadable || !shortcut.read()) {
                netty.handle(registration, event);
            }
        }

        @Override
        public FileDescriptor fd() {
            return netty.fd();
        }

        @Override
        public void registered() {
            netty.registered();
        }

        @Override
        public void unregistered() {
            netty.unregistered();
        }

        @Override
        public void close() throws Exception {
            netty.close();
        }
    }

    private record Registration(IoRegistration netty) implements IoRegistration {
        /** Linux always reports a hang-up. With EPOLLET it does so once, and not in each turn of the loop. */
        @Override
        public long submit(IoOps events) {
            boolean isEmpty = events instanceof EpollIoOps wanted && wanted.value() == 0;
            return netty.submit(isEmpty ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return netty.attachment();
        }

        @Override
        public boolean isValid() {
            return netty.isValid();
        }

        @Override
        public boolean cancel() {
            return netty.cancel();
        }
    }
}
