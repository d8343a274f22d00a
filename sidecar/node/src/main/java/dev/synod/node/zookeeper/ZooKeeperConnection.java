package dev.synod.node.zookeeper;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.TreeOutput;
import dev.synod.member.TreeRequest;
import dev.synod.node.MemoryBudget;
import dev.synod.node.api.Secrets;
import dev.synod.node.api.Uncaught;
import dev.synod.paxos.Bytes;
import dev.synod.paxos.MalformedException;
import dev.synod.state.Command;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of a client of ZooKeeper. On the event loop. */
final class ZooKeeperConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);

    private static final AuthId SUPERUSER = new AuthId(AuthId.SUPER, "");

    /** How long a client may take to send its first frame, as in ZooKeeper. */
    static final int SILENT_SECONDS = 10;

    /** How long a slow client has to read what is left when its connection ends. */
    private static final int SLOW_SECONDS = 5;

    /** How long a request may take to arrive, if it needs memory that all connections share. */
    static final int ARRIVAL_SECONDS = 10;

    /** Requests without an answer, where those with large answers count for more; then nothing is read. */
    private static final int WEIGHT_MAX = 1_000;
    private static final int NOTICE_BYTES = 100;

    /**
     * A request that the member has.
     *
     * @param share its part of the memory for requests
     */
    private record Open(Call call, int share, int weight, long askedNanos) {}

    /** A frame that waits until the client reads; {@code noticeBytes} is 0 for answers. */
    private record Unread(Consumer<ByteBuf> content, int noticeBytes) {}

    private enum Phase {
        /** The first frame is still to come. */
        NEW,
        /** The session is being opened or attached. */
        ATTACHING,
        /** Requests are answered. */
        OPEN,
        /** Received data is dropped. */
        CLOSING
    }

    private final ZooKeeperDoor door;
    private final Channel channel;
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    private final ArrayDeque<Unread> unread = new ArrayDeque<>();
    private List<AuthId> client;
    private Phase phase = Phase.NEW;
    private long session;
    private long connection;
    private int openWeight;
    /** The part of the memory for requests that this connection has. */
    private int share;
    /** The part of it that the next request has, which has not arrived completely; -1 if there is none. */
    private int nextShare = -1;
    private @Nullable Future<?> arrival;
    /** Whether the next request has to wait. */
    private boolean isHeld;
    private int noticeBytes;
    private boolean flushDue;
    private long framesReceived;
    private long framesSent;

    /** @param address the address of the client */
    ZooKeeperConnection(ZooKeeperDoor door, Channel channel, AuthId address) {
        this.door = door;
        this.channel = channel;
        this.client = List.of(address);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel.eventLoop().schedule(() -> {
            if (phase == Phase.NEW) {
                close("its first frame did not arrive within " + SILENT_SECONDS + " s");
            }
        }, SILENT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        switch (phase) {
            case NEW -> {
                phase = Phase.ATTACHING;
                attach(ConnectFrame.read(frame));
            }
            case OPEN -> ask(frame);
            case ATTACHING, CLOSING -> {}
        }
    }

    /**
     * Returns whether the next frame may be read. A client need not wait for the first answer, but what it
     * sends before waits.
     *
     * @param isComplete whether all of it has arrived
     */
    boolean accepts(int bytes, boolean isComplete) {
        if (phase == Phase.NEW) {
            return true;
        }
        if (nextShare < 0) {
            int wanted = RequestRoom.shareOf(bytes, open.isEmpty());
            if (!mayAsk() || !door.requests.take(this, wanted)) {
                isHeld = true;
                channel.config().setAutoRead(false);
                return false;
            }
            nextShare = wanted;
            share += wanted;
            if (wanted > 0 && !isComplete) {
                arrival = channel.eventLoop().schedule(
                        () -> close("a request did not arrive within " + ARRIVAL_SECONDS + " s"),
                        ARRIVAL_SECONDS, TimeUnit.SECONDS);
            }
        }
        return true;
    }

    private boolean mayAsk() {
        return phase == Phase.OPEN && openWeight < WEIGHT_MAX && unread.isEmpty();
    }

    /** Reads what has waited, if there is room now. */
    void readOn() {
        if (phase == Phase.CLOSING) {
            channel.config().setAutoRead(true);
        } else if (phase == Phase.OPEN) {
            if (isHeld && mayAsk()) {
                isHeld = false;
                channel.pipeline().fireChannelRead(Unpooled.EMPTY_BUFFER);
            } else if (isHeld) {
                door.requests.leave(this); // others need not wait for a client that does not read
            }
            channel.config().setAutoRead(!isHeld && (mayAsk() || nextShare >= 0));
        }
    }

    boolean isNew() {
        return phase == Phase.NEW;
    }

    /** The first bytes are no frame, such as those of TLS or HTTP. */
    void refuseProtocol() {
        door.warn(channel, "it does not speak ZooKeeper's protocol; this port supports neither TLS nor HTTP");
        close("its first bytes are not a valid frame");
    }

    boolean isClosing() {
        return phase == Phase.CLOSING;
    }

    // ---- the session --------------------------------------------------------------------------------------

    private void attach(ConnectFrame first) {
        channel.config().setAutoRead(false);
        if (first.session() < 0) { // of a ZooKeeper server whose number is above 127
            refuse(first);
            return;
        }
        int ttlMillis = door.settings.ttlMillis(first.timeoutMillis());
        Duration patience = Duration.ofMillis(ttlMillis / 3);
        Bytes password = first.session() == 0 ? newPassword() : first.password();
        Bytes hash = Secrets.hash(password.array());
        Command command = first.session() == 0
                ? new Command.OpenSession(ttlMillis, "zookeeper", List.of(), hash)
                : new Command.AttachSession(first.session(), hash);
        Uncaught.then(door.coordinator.attach(command, patience, notice -> {}), answer -> {
            switch (answer) {
                // At this revision, all that the session wrote on earlier connections has taken effect.
                case Answer.Replied(long revision, Reply.Attached attached) -> Uncaught.whenDone(
                        door.coordinator.read(
                                new Consistency.AtLeast(Math.max(first.lastRevision(), revision)), patience,
                                state -> attached),
                        (served, failed) -> begin(first, attached, password, failed));
                case Answer.Replied(long revision, Reply.Refused refused) when isOver(refused) ->
                        refuse(first);
                default -> close("no session could be attached: " + answer);
            }
        });
    }

    private Bytes newPassword() {
        byte[] password = new byte[ConnectFrame.PASSWORD_BYTES];
        door.random.nextBytes(password);
        return Bytes.of(password);
    }

    private static boolean isOver(Reply.Refused refused) {
        return refused.reason() == Refusal.SESSION_ENDED || refused.reason() == Refusal.SESSION_NOT_FOUND
                || refused.reason() == Refusal.SECRET_WRONG;
    }

    private void begin(ConnectFrame first, Reply.Attached attached, Bytes password,
            @Nullable Throwable failed) {
        Duration ttl = Duration.ofMillis(attached.ttlMillis());
        if (failed != null || !channel.isActive()) {
            // Nobody knows the number of a session that was opened for this connection.
            door.coordinator.detach(attached.session(), attached.attachGeneration(),
                    first.session() == 0 ? Duration.ZERO : ttl);
            close("the client has seen a newer revision than this member: " + failed);
            return;
        }
        phase = Phase.OPEN;
        session = attached.session();
        send(out -> first.writeAnswer(out, attached.ttlMillis(), attached.session(), password));
        connection = door.trees.connect(attached.session(), attached.attachGeneration(), ttl, this::receive);
        readOn();
    }

    /** The client learns that its session has ended, and closes the connection itself. */
    private void refuse(ConnectFrame first) {
        send(out -> first.writeAnswer(out, 0, 0, Bytes.of(new byte[ConnectFrame.PASSWORD_BYTES])));
        finish();
    }

    /** Sends the remaining answers, and closes the connection. */
    private void finish() {
        phase = Phase.CLOSING;
        arrived();
        door.requests.leave(this);
        if (unread.isEmpty()) {
            ZooKeeperDoor.closeAfterWriting(channel);
        } else {
            channel.eventLoop().schedule(() -> channel.close(), SLOW_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void close(String why) {
        if (phase != Phase.CLOSING) {
            phase = Phase.CLOSING;
            LOG.debug("closing the connection of ZooKeeper client {}: {}", channel.remoteAddress(), why);
        }
        channel.close();
    }

    // ---- requests -----------------------------------------------------------------------------------------

    private void ask(ByteBuf frame) {
        int bytes = frame.readableBytes();
        door.meters.received();
        framesReceived++;
        Call call = Call.read(frame.duplicate(), client);
        if (call.opcode() == Opcode.AUTH) {
            call = authenticate(call, frame.skipBytes(2 * Integer.BYTES));
        } else if (call.opcode() == Opcode.SASL) {
            door.warn(channel,
                    "SASL is not supported; start the client with -Dzookeeper.sasl.client=false");
        }
        Open next = new Open(call.forAnswer(), nextShare, weightOf(call.request()), System.nanoTime());
        arrived();
        open.add(next);
        openWeight += next.weight();
        door.trees.ask(connection, client, call.request(), bytes); // also with what this request has proved
        if (!mayAsk()) {
            channel.config().setAutoRead(false);
        }
    }

    /** What the client proves counts for the requests after this one. */
    private Call authenticate(Call call, ByteBuf body) {
        AuthId proved = Credentials.read(body);
        if (proved == null) {
            return call.with(new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        if (ByteBufUtil.utf8Bytes(proved.id()) > TreeLimits.ACL_TEXT_BYTES_MAX) {
            door.warn(channel, "the name of its user is too long; use one of at most 995 bytes");
            return call.with(new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        Stream<AuthId> added =
                door.settings.isSuper(proved) ? Stream.of(SUPERUSER, proved) : Stream.of(proved);
        List<AuthId> all = Stream.concat(client.stream(), added).distinct().toList();
        if (all.size() > TreeLimits.IDENTITIES_MAX) {
            return call.with(new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        client = all;
        return call.with(new TreeRequest.Settled(ErrorCode.OK, false));
    }

    /** A list of children may be as long as a thousand other answers. */
    private static int weightOf(TreeRequest request) {
        return switch (request) {
            case TreeRequest.GetChildren r -> WEIGHT_MAX / 16;
            case TreeRequest.GetEphemerals r -> WEIGHT_MAX / 16;
            case TreeRequest.GetData r -> WEIGHT_MAX / 100;
            case TreeRequest.ReadAll r -> WEIGHT_MAX;
            default -> 1;
        };
    }

    private void arrived() {
        nextShare = -1;
        if (arrival != null) {
            arrival.cancel(false);
            arrival = null;
        }
    }

    private void giveBack(int part) {
        share -= part;
        door.requests.giveBack(part);
    }

    private void holdNotices(int bytes) {
        noticeBytes += bytes;
        door.noticeBytes += bytes;
    }

    // ---- answers ------------------------------------------------------------------------------------------

    private void receive(TreeOutput output) {
        switch (output) {
            case TreeOutput.Answered answered -> {
                Open answers = open.remove();
                door.meters.answered(System.nanoTime() - answers.askedNanos());
                openWeight -= answers.weight();
                giveBack(answers.share());
                boolean hasRevision = answers.call().opcode() != Opcode.AUTH;
                send(out -> AnswerForms.write(out, answers.call(), hasRevision ? answered.revision() : 0,
                        answered.answer()));
                readOn();
            }
            case TreeOutput.Notified notified -> send(new Unread(
                    out -> AnswerForms.write(out, notified), NOTICE_BYTES + notified.path().length()));
            case TreeOutput.HungUp hungUp -> {
                giveBack(share); // the member has dropped them
                if (hungUp.atLimit()) {
                    door.warn(channel, hungUp.why());
                } else {
                    LOG.debug("closing the connection of ZooKeeper client {}: {}", channel.remoteAddress(),
                            hungUp.why());
                }
                finish();
            }
        }
    }

    private void send(Consumer<ByteBuf> answer) {
        send(new Unread(answer, 0));
    }

    /** Writes a frame, as soon as the client has read enough of those before. */
    private void send(Unread frame) {
        if (!channel.isActive()) {
            return; // closed in this turn of the event loop
        }
        unread.add(frame);
        holdNotices(frame.noticeBytes());
        write();
        if (noticeBytes > 0 && door.noticeBytes > MemoryBudget.ZOOKEEPER_NOTICES_BYTES) {
            door.warn(channel, "it does not read its notifications");
            channel.close();
        }
    }

    private void write() {
        while (!unread.isEmpty() && channel.isWritable()) {
            Unread next = unread.remove();
            holdNotices(-next.noticeBytes());
            ByteBuf frame = frame(channel.alloc(), next.content());
            if (frame == null) {
                door.warn(channel,
                        "there is no memory for an answer; read fewer or smaller nodes at a time");
                channel.close();
                return;
            }
            door.meters.sent();
            framesSent++;
            channel.write(frame, channel.voidPromise());
        }
        if (!unread.isEmpty()) {
            channel.flush(); // makes room now, if the client reads
        } else if (!flushDue) {
            flushDue = true; // once for all frames of this turn of the event loop
            channel.eventLoop().execute(() -> {
                flushDue = false;
                channel.flush();
            });
        }
    }

    /**
     * A frame with this content; null if the buffers of all connections are full. If the heap were full, the
     * process would have ended already. The caller may be the member itself, which must go on.
     */
    static @Nullable ByteBuf frame(ByteBufAllocator allocator, Consumer<ByteBuf> content) {
        ByteBuf frame = null;
        try {
            frame = allocator.buffer();
            frame.writeInt(0);
            content.accept(frame);
            return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
        } catch (OutOfMemoryError e) {
            ReferenceCountUtil.release(frame);
            return null;
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!channel.isWritable() || unread.isEmpty()) {
            return;
        }
        write();
        if (phase != Phase.CLOSING) {
            readOn();
        } else if (unread.isEmpty()) {
            ZooKeeperDoor.closeAfterWriting(channel);
        }
    }

    // ---- what monitoring asks for -------------------------------------------------------------------------

    int outstanding() {
        return open.size();
    }

    /** Counts frames again from zero. */
    void resetCounts() {
        framesReceived = 0;
        framesSent = 0;
    }

    /** One line about this connection; {@code whole} adds its session. */
    String describe(boolean whole) {
        String text = "%s[%s](queued=%s,recved=%s,sent=%s"
                .formatted(channel.remoteAddress(), phase == Phase.OPEN ? 1 : 0, open.size(), framesReceived,
                        framesSent);
        return whole && session != 0
                ? text + ",sid=0x" + Long.toHexString(session) + ")"
                : text + ")";
    }

    // ---- the end ------------------------------------------------------------------------------------------

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        boolean clientLeft =
                phase == Phase.OPEN && !(channel instanceof TunnelChannel tunnel && tunnel.isBroken());
        phase = Phase.CLOSING;
        unread.clear();
        holdNotices(-noticeBytes);
        arrived();
        giveBack(share);
        door.requests.leave(this);
        if (connection != 0) {
            door.trees.disconnect(connection, clientLeft ? door.settings.grace() : null);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        switch (cause) {
            case IOException e -> channel.close(); // the client is gone
            case TooLongFrameException e -> {
                door.warn(channel,
                        "a request is longer than the %s bytes that are allowed; store smaller data"
                                .formatted(ZooKeeperDoor.FRAME_BYTES_MAX));
                finish();
            }
            case MalformedException e -> close("a frame is malformed: " + e.getMessage());
            case DecoderException e -> close("a frame is malformed: " + e.getMessage());
            default -> {
                LOG.error("closing the connection of ZooKeeper client {}", channel.remoteAddress(), cause);
                close("an internal error in this member: " + cause);
            }
        }
    }
}
