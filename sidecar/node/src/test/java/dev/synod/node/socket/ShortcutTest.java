package dev.synod.node.socket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.Certificates;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import dev.synod.node.tls.PeerSecurity;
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
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The near end has a shortcut, and the far end uses only its pipeline. Both get their TLS engines as gRPC
 * does, from {@code newEngine}. The engines of {@code newHandler} treat a part of a record differently.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
@Timeout(60)
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test connects first
final class ShortcutTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HEADER_BYTES = 9;
    /** The reader takes frames of this type, and leaves others to the pipeline. */
    private static final int OWN = 0xf6;
    private static PeerSecurity boringSsl;
    private static PeerSecurity jdk;

    /** The implementations of TLS at the near end and at the far end. */
    enum Security {
        NONE(false, false),
        BORING_SSL(false, false),
        JDK(true, true),
        BORING_SSL_TO_JDK(false, true),
        JDK_TO_BORING_SSL(true, false);

        final boolean isNearJdk;
        final boolean isFarJdk;

        Security(boolean isNearJdk, boolean isFarJdk) {
            this.isNearJdk = isNearJdk;
            this.isFarJdk = isFarJdk;
        }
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
        CertificateFiles files = new Certificates(folder).issue(PeerRole.MEMBER);
        boringSsl = PeerSecurity.of(files);
        // A member uses the JDK if it trusts an authority with such a key.
        Path other = Files.createDirectory(folder.resolve("other"));
        Path both = new Certificates(other, "Ed25519", "secp256r1").issue(PeerRole.MEMBER).authorities();
        Files.writeString(both, Files.readString(both) + Files.readString(files.authorities()));
        jdk = PeerSecurity.of(new CertificateFiles(files.certificate(), files.key(), both));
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
            if (security.isFarJdk && burst % 3 == 0) {
                updateKeys(far);
            }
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
            writeUntilFramesWait();
            if (security.isNearJdk) {
                updateKeys(near);
            }
            if (security.isFarJdk) {
                updateKeys(far);
                far.writeAndFlush(Unpooled.EMPTY_BUFFER);
            }
            writeUntilFramesWait();
            far.config().setAutoRead(true);
            awaitAll(atFar);
        }

        assertThat(errors).isEmpty();
    }

    /** Only the JDK can begin an update. BoringSSL answers it with its next write. */
    @ParameterizedTest
    @CsvSource({"BORING_SSL_TO_JDK, false", "JDK, false", "JDK, true", "JDK_TO_BORING_SSL, true"})
    void theShortcutStaysInUseAfterEachKeyUpdate(Security security, boolean nearBegins) throws Exception {
        connect(security);
        exchange();
        int usualBytes = exchange();

        for (int update = 0; update < 50; update++) {
            updateKeys(nearBegins ? near : far);
            assertThat(exchange()).as("bytes with the message of the update").isGreaterThan(usualBytes);
            assertThat(exchange()).isEqualTo(usualBytes);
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
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aDamagedRecordEndsTheConnection(Security security) throws Exception {
        connect(security);

        far.pipeline().context(wire)
                .writeAndFlush(
                        Unpooled.buffer().writeByte(23).writeShort(0x303).writeShort(40).writeZero(40));

        near.closeFuture().await();
        assertThat(errors).isNotEmpty();
        assertThat(atNear.toByteArray()).isEqualTo(sent.toByteArray());
    }

    /** Lets the JDK change its key, and ask the peer to do the same, as it does after 128 GiB. */
    private void updateKeys(Channel end) throws Exception {
        assertThat(on(() -> beginUpdate(end))).isEqualTo(HandshakeStatus.NEED_WRAP);
    }

    private static HandshakeStatus beginUpdate(Channel end) throws SSLException {
        SSLEngine engine = end.pipeline().get(SslHandler.class).engine();
        engine.beginHandshake();
        return engine.getHandshakeStatus();
    }

    /** Sends a frame each way, and returns the bytes on the wire from the near end. */
    private int exchange() throws Exception {
        int before = on(() -> wire.receivedBytes);
        int taken = on(() -> shortened);
        // Records in one piece, so that the shortcut must take the frame.
        on(() -> {
            wire.splits = false;
            return far.writeAndFlush(Unpooled.wrappedBuffer(frame(OWN, 100)));
        });
        awaitAll(atNear);
        assertThat(on(() -> shortened)).isEqualTo(taken + 1);
        assertThat(on(() -> write(100))).isTrue();
        awaitAll(atFar);
        return on(() -> wire.receivedBytes) - before;
    }

    private void writeUntilFramesWait() throws Exception {
        for (int waiting = 0; waiting < 10;) {
            waiting += on(() -> write(random.nextInt(Shortcut.BYTES_MAX - HEADER_BYTES + 1))) ? 0 : 1;
        }
    }

    /** Returns whether the shortcut has taken the frame. */
    private boolean write(int bytes) {
        byte[] frame = frame(OWN, bytes);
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
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(wire);
                        if (security != Security.NONE) {
                            PeerSecurity own = security.isFarJdk ? jdk : boringSsl;
                            SSLEngine engine = requireNonNull(own.server()).newEngine(channel.alloc());
                            channel.pipeline().addLast(handler(engine, security.isFarJdk));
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
            PeerSecurity own = security.isNearJdk ? jdk : boringSsl;
            SSLEngine engine = requireNonNull(own.client()).newEngine(near.alloc(), "localhost", 7401);
            near.pipeline().addLast(handler(engine, security.isNearJdk));
        }
        new Bootstrap().group(loop).channelFactory((ChannelFactory<Channel>) () -> near)
                .handler(new Collector(atNear)).connect(server.localAddress()).sync();
        far = accepted.get();
        far.writeAndFlush(Unpooled.wrappedBuffer(frame(0, 0)));
        awaitAll(atNear);
        shortcut = on(() -> Shortcut.open(near, this::takeOwnFrames));
    }

    private static SslHandler handler(SSLEngine engine, boolean isJdk) {
        assertThat(engine instanceof OpenSslEngine).isNotEqualTo(isJdk);
        return new SslHandler(engine);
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
        boolean splits = true;
        int receivedBytes;

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            receivedBytes += ((ByteBuf) bytes).readableBytes();
            context.fireChannelRead(bytes);
        }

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
                int piece = splits ? 1 + random.nextInt(pieceBytesMax) : Integer.MAX_VALUE;
                int bytes = Math.min(waiting.readableBytes(), piece);
                context.writeAndFlush(waiting.readBytes(bytes));
                if (waiting.isReadable()) {
                    sendLater(context);
                }
            }, 0, TimeUnit.NANOSECONDS);
        }
    }
}
