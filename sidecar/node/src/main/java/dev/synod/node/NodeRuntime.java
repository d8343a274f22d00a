package dev.synod.node;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.node.loop.BulkThread;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.socket.Polling;
import dev.synod.node.socket.Sockets;
import dev.synod.node.socket.StepMeter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a member or agent, except the thread of its volume, and the objects that are closed with
 * them.
 */
final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final int END_SECONDS = 2;

    private final String name;
    private final StepMeter steps = new StepMeter();
    private final EventLoopGroup loops;
    private final EventLoop loop;
    private final EventLoopGroup probes;
    private final BulkThread bulk;
    private final Halt halt;
    private final ArrayDeque<AutoCloseable> owned = new ArrayDeque<>();

    private NodeRuntime(String name, IoHandlerFactory handlers, Halt halt) {
        this.name = name;
        this.loops = loops(name + "-loop", steps.measuring(handlers));
        this.loop = loops.next();
        this.probes = loops(name + "-probes", Sockets.NIO.handlers());
        this.halt = halt;
        this.bulk = new BulkThread(name, halt);
    }

    static NodeRuntime of(Settings settings, Halt halt) {
        IoHandlerFactory handlers =
                polls(settings) ? Polling.epollHandlers() : socketsFor(settings).handlers();
        return new NodeRuntime(settings.memberName(), handlers, new Once(halt));
    }

    static boolean polls(Settings settings) {
        return settings.flag(Setting.POLLING) && socketsFor(settings) == Sockets.EPOLL;
    }

    /**
     * Only NIO reports the user of a Unix socket by name. An agent needs NIO because it must forward all that
     * a client sent before it closed, but only as fast as the member reads.
     */
    private static Sockets socketsFor(Settings settings) {
        boolean needsNio = settings.isAgent() || settings.path(Setting.NATIVE_SOCKET) != null;
        return needsNio ? Sockets.NIO : Sockets.fastest();
    }

    private static EventLoopGroup loops(String name, IoHandlerFactory handlers) {
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(name, true), handlers);
    }

    /** Passes on only the first failure that is reported. */
    private static final class Once implements Halt {
        private final Halt halt;
        private final AtomicBoolean told = new AtomicBoolean();

        Once(Halt halt) {
            this.halt = halt;
        }

        @Override
        public void halt(ExitCode code, String message, @Nullable Throwable cause) {
            if (!told.getAndSet(true)) {
                LOG.error("this process cannot continue: {}", message, cause);
                halt.halt(code, message, cause);
            }
        }
    }

    String name() {
        return name;
    }

    EventLoopGroup loops() {
        return loops;
    }

    EventLoop loop() {
        return loop;
    }

    /** A separate event loop for the port of the probes, which answers while the other one is busy. */
    EventLoopGroup probes() {
        return probes;
    }

    /** Measures {@link #loop}. */
    StepMeter steps() {
        return steps;
    }

    BulkThread bulk() {
        return bulk;
    }

    Halt halt() {
        return halt;
    }

    /** Registers an object that is closed with this one; the last one is closed first. */
    <T extends AutoCloseable> T own(T part) {
        owned.push(part);
        return part;
    }

    /**
     * Netty closes the connections in the first turn of the loop that begins after this call. Without a hook
     * and a quiet period, a loop that is running a task ends before that turn, and leaves them open.
     */
    private static void end(EventLoopGroup group) {
        if (!group.isShuttingDown()) {
            ((SingleThreadEventExecutor) group.next()).addShutdownHook(() -> {});
            group.shutdownGracefully(1, TimeUnit.SECONDS.toNanos(END_SECONDS), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void close() {
        bulk.close();
        end(probes);
        end(loops);
        loops.terminationFuture().awaitUninterruptibly(2 * END_SECONDS, TimeUnit.SECONDS);
        for (AutoCloseable part : owned) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("{} could not be closed", part, e);
            }
        }
    }
}
