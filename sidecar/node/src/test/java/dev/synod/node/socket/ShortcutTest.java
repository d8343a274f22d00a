package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.Certificates;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The near end has a shortcut. The far end uses only its pipeline, like a member of an earlier release. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
@Timeout(60)
@SuppressWarnings("NullAway.Init") // each test connects first
final class ShortcutTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HEADER_BYTES = 9;
    /** The reader takes frames of this type, and leaves others to the pipeline. */
    private static final int OWN = 0xf6;
    private static CertificateFiles files;

    enum Security {
        NONE,
        OPENSSL,
        JDK
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, Sockets.EPOLL.handlers());
    private final Random random = new Random(1);
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final ByteArrayOutputStream atNear = new ByteArrayOutputStream();
    private final ByteArrayOutputStream atFar = new ByteArrayOutputStream();
    private final Wire wire = new Wire();
    private Channel near;
    private Channel far;
    private Shortcut.Open shortcut;
    private int shortened;

    @BeforeAll
    static void issueCertificate(@TempDir Path folder) throws Exception {
        files = new Certificates(folder).issue(PeerRole.MEMBER);
    }

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @ParameterizedTest
    @EnumSource
    void bytesArriveInOrderWhereverTheNetworkSplitsThem(Security security) throws Exception {
        connect(security);

        for (int burst = 0; burst < 200; burst++) {
            wire.pieceBytesMax = List.of(12, 300, 40_000, 40_000).get(burst % 4);
            for (int i = random.nextInt(4); i >= 0; i--) {
                int bytes = random.nextInt(wire.pieceBytesMax > 300 && i == 2 ? 30_000 : 300);
                far.write(Unpooled.wrappedBuffer(frame(random.nextInt(5) == 0 ? 0 : OWN, bytes)));
            }
            far.flush();
            awaitAll(atNear);
        }

        assertThat(on(() -> shortened)).isPositive();
        assertThat(errors).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void writesKeepTheirOrderWhileTheSocketIsFull(Security security) throws Exception {
        connect(security);

        for (int round = 0; round < 3; round++) {
            far.config().setAutoRead(false);
            assertThat(on(() -> shortcut.buffer())).isNotNull();
            for (int waiting = 0; waiting < 10;) {
                waiting += on(this::write) ? 0 : 1;
            }
            far.config().setAutoRead(true);
            awaitAll(atFar);
        }

        assertThat(errors).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theLastFramesArriveBeforeTheEndOfTheConnection(Security security) throws Exception {
        connect(security);

        loop.execute(() -> {
            far.pipeline().remove(wire);
            far.writeAndFlush(Unpooled.wrappedBuffer(frame(OWN, 100)));
            far.close();
        });

        near.closeFuture().await();
        assertThat(atNear.toByteArray()).isEqualTo(sent.toByteArray());
    }

    @ParameterizedTest
    @EnumSource(names = {"OPENSSL", "JDK"})
    void aDamagedRecordEndsTheConnection(Security security) throws Exception {
        connect(security);

        far.pipeline().context(wire)
                .writeAndFlush(
                        Unpooled.buffer().writeByte(23).writeShort(0x303).writeShort(40).writeZero(40));

        near.closeFuture().await();
        assertThat(errors).isNotEmpty();
        assertThat(atNear.toByteArray()).isEqualTo(sent.toByteArray());
    }

    /** Returns whether the shortcut has taken the frame. */
    private boolean write() {
        byte[] frame = frame(OWN, random.nextInt(Shortcut.BYTES_MAX - HEADER_BYTES + 1));
        ByteBuffer buffer = shortcut.buffer();
        if (buffer == null) {
            near.writeAndFlush(Unpooled.wrappedBuffer(frame));
            return false;
        }
        buffer.put(frame);
        shortcut.write();
        return true;
    }

    private void takeOwnFrames(ByteBuffer in) {
        while (in.remaining() >= HEADER_BYTES && (in.getInt(in.position()) & 0xff) == OWN
                && HEADER_BYTES + (in.getInt(in.position()) >>> 8) <= in.remaining()) {
            byte[] frame = new byte[HEADER_BYTES + (in.getInt(in.position()) >>> 8)];
            in.get(frame);
            atNear.writeBytes(frame);
            shortened++;
        }
    }

    private byte[] frame(int type, int bytes) {
        byte[] frame = new byte[HEADER_BYTES + bytes];
        random.nextBytes(frame);
        ByteBuffer.wrap(frame).putInt(bytes << 8 | type);
        sent.writeBytes(frame);
        return frame;
    }

    private void awaitAll(ByteArrayOutputStream received) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1))
                .until(() -> received.size() >= sent.size() || !errors.isEmpty());
        assertThat(received.toByteArray()).isEqualTo(sent.toByteArray());
        received.reset();
        sent.reset();
    }

    private <T> T on(Callable<T> work) throws Exception {
        return loop.submit(work).get();
    }

    private void connect(Security security) throws Exception {
        var accepted = new CompletableFuture<Channel>();
        Channel server = new ServerBootstrap().group(loop).channelFactory(Sockets.EPOLL::newServer)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) throws Exception {
                        channel.pipeline().addLast(wire);
                        if (security != Security.NONE) {
                            channel.pipeline().addLast(SslContextBuilder
                                    .forServer(files.certificate().toFile(), files.key().toFile())
                                    .sslProvider(SslProvider.valueOf(security.name())).build()
                                    .newHandler(channel.alloc()));
                        }
                        channel.pipeline().addLast(new Collector(atFar));
                        accepted.complete(channel);
                    }
                }).childOption(ChannelOption.TCP_NODELAY, true).bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        near = Sockets.EPOLL.newClient();
        Shortcut.prepare(near);
        if (security != Security.NONE) {
            near.pipeline().addLast(SslContextBuilder.forClient().trustManager(files.authorities().toFile())
                    .endpointIdentificationAlgorithm(null).sslProvider(SslProvider.valueOf(security.name()))
                    .build().newHandler(near.alloc()));
        }
        new Bootstrap().group(loop).channelFactory((ChannelFactory<Channel>) () -> near)
                .handler(new Collector(atNear)).connect(server.localAddress()).sync();
        far = accepted.get();
        far.writeAndFlush(Unpooled.wrappedBuffer(frame(0, 0)));
        awaitAll(atNear);
        shortcut = on(() -> Shortcut.open(near, this::takeOwnFrames));
    }

    private final class Collector extends SimpleChannelInboundHandler<ByteBuf> {
        private final ByteArrayOutputStream received;

        Collector(ByteArrayOutputStream received) {
            this.received = received;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            errors.add(cause);
            context.close();
        }
    }

    /** Sends the bytes of the far end in pieces, between which the near end reads. */
    private static final class Wire extends ChannelDuplexHandler {
        private final ByteBuf waiting = Unpooled.buffer();
        private final Random random = new Random(2);
        volatile int pieceBytesMax = 40_000;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            ByteBuf bytes = (ByteBuf) message;
            if (!waiting.isReadable()) {
                sendLater(context);
            }
            waiting.writeBytes(bytes);
            bytes.release();
            promise.trySuccess();
        }

        private void sendLater(ChannelHandlerContext context) {
            context.executor().schedule(() -> {
                int bytes = Math.min(waiting.readableBytes(), 1 + random.nextInt(pieceBytesMax));
                context.writeAndFlush(waiting.readBytes(bytes));
                if (waiting.isReadable()) {
                    sendLater(context);
                }
            }, 0, TimeUnit.NANOSECONDS);
        }
    }
}
