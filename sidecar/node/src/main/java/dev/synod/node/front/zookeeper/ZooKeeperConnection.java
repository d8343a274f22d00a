package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.access.Caller;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.front.grpc.Secrets;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of a client of ZooKeeper. On the event loop. */
final class ZooKeeperConnection extends SimpleChannelInboundHandler<ByteBuf> implements Outbox.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);

    private static final AuthId SUPERUSER = new AuthId(AuthId.SUPER, "");

    /** How long a client may take to send its first frame, as in ZooKeeper. */
    static final int SILENT_SECONDS = 10;

    /** How long a slow client has to read what is left when its connection ends. */
    private static final int SLOW_MILLIS = 5_000;

    /** The same if it still uses its session: each later byte would make it trust the session for longer. */
    private static final int SLOW_IN_SESSION_MILLIS = 100;

    /** How long a request may take to arrive, if it needs memory that all connections share. */
    static final int ARRIVAL_SECONDS = 10;

    /** Requests without an answer, where those with large answers count for more; then nothing is read. */
    private static final int WEIGHT_MAX = 1_000;

    /** A request of this size never waits for other connections, so that a session can always be kept. */
    static final int SMALL_BYTES = 512;

    /** What a request needs beside its bytes, about. */
    static final int OVERHEAD_BYTES = 256;

    /** How long a write is delayed before the connection looks again whether readers have caught up. */
    private static final int DELAY_MILLIS = 5;

    /**
     * A request that the member has.
     *
     * @param answer see {@link PathCheck.Checked#answer}
     * @param share its part of the memory for requests
     */
    private record Open(
            Call call, UnaryOperator<TreeAnswer> answer, int share, int weight, long askedNanos) {}

    private enum Phase {
        /** The first frame is still to come. */
        NEW,
        /** The session is being opened or attached. */
        ATTACHING,
        /** Requests are answered. */
        OPEN,
        /** Received data is dropped until the client gives up; see {@link TreeOutput.Muted}. */
        MUTED,
        /** Received data is dropped. */
        CLOSING
    }

    private final ZooKeeperPort zooKeeper;
    private final Channel channel;
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    private final Outbox outbox;
    private final PathCheck check;
    private final SessionCheck session;
    private List<AuthId> client;
    private Phase phase = Phase.NEW;
    private long connection;
    private int openWeight;
    /** The part of the memory for requests that this connection has. */
    private final ByteBudget.Share share = new ByteBudget.Share();
    /** The part of it that the next request has, which has not arrived completely; -1 if there is none. */
    private int nextShare = -1;
    private @Nullable Future<?> arrival;
    /** Whether the next request has to wait. */
    private boolean isPaused;
    private ByteBudget.@Nullable Waiter waiter;
    private boolean isDelayed;
    /** Whether the connection is closed once its last frames are written. */
    private boolean isDraining;
    /** Whether the client has a session, and has not asked to end it. */
    private boolean usesSession;
    private final ConnectionReport report = new ConnectionReport();

    /** @param address the address of the client */
    ZooKeeperConnection(ZooKeeperPort zooKeeper, Channel channel, AuthId address, PathCheck check) {
        this.zooKeeper = zooKeeper;
        this.check = check;
        this.session = new SessionCheck(zooKeeper.coordinator, zooKeeper.ending, check);
        this.channel = channel;
        this.outbox = new Outbox(channel, zooKeeper.buffers, zooKeeper.notifications, this);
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
            case ATTACHING, MUTED, CLOSING -> {}
        }
    }

    /**
     * Returns whether the next frame may be read. A client need not wait for the first answer, but what it
     * sends before waits.
     *
     * @param isComplete whether all of it has arrived
     */
    boolean accepts(int bytes, int opcode, boolean isComplete) {
        if (phase == Phase.NEW || nextShare >= 0) {
            return true;
        }
        if (!mayAsk() || delays(opcode) || !takeMemory(bytes, isComplete)) {
            isPaused = true;
            channel.config().setAutoRead(false);
            return false;
        }
        return true;
    }

    private boolean mayAsk() {
        return phase == Phase.OPEN && openWeight + outbox.weight() < WEIGHT_MAX && !outbox.isBackedUp();
    }

    /** Whether a write has to wait until other clients have read their notifications. */
    private boolean delays(int opcode) {
        if (!isDelayed && Opcode.firesWatches(opcode) && zooKeeper.notifications.delaysWrites()) {
            isDelayed = true;
            channel.eventLoop().schedule(() -> {
                isDelayed = false;
                readOn();
            }, DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
        return isDelayed;
    }

    /** Takes the memory for the next request, or waits for it. The only request may be small without. */
    private boolean takeMemory(int bytes, boolean isComplete) {
        int wanted = open.isEmpty() && bytes <= SMALL_BYTES ? 0 : bytes + OVERHEAD_BYTES;
        if (wanted == 0 || waiter == null && zooKeeper.requests.has(share, wanted)) {
            stopWaiting();
            reserve(wanted, isComplete);
            return true;
        }
        if (waiter == null) {
            waiter = zooKeeper.requests.await(share, wanted, () -> {
                waiter = null;
                reserve(wanted, false);
                channel.eventLoop().execute(this::readOn); // not now, because the member may be the caller
            });
        }
        return false;
    }

    private void reserve(int bytes, boolean isComplete) {
        nextShare = bytes;
        if (bytes == 0) {
            return;
        }
        zooKeeper.requests.take(share, bytes);
        if (!isComplete) {
            arrival = channel.eventLoop().schedule(
                    () -> close("a request did not arrive within " + ARRIVAL_SECONDS + " s"),
                    ARRIVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void stopWaiting() {
        ByteBudget.Waiter waiting = waiter;
        if (waiting != null) {
            waiter = null;
            zooKeeper.requests.cancel(waiting);
        }
    }

    /** Reads what has waited, if it may be read now. */
    private void readOn() {
        if (phase != Phase.OPEN) {
            return;
        }
        if (isPaused && mayRead()) {
            isPaused = false;
            channel.pipeline().fireChannelRead(Unpooled.EMPTY_BUFFER);
        }
        channel.config().setAutoRead(dropsInput() || !isPaused && mayRead());
    }

    private boolean mayRead() {
        return mayAsk() || nextShare >= 0;
    }

    boolean isNew() {
        return phase == Phase.NEW;
    }

    /** The first bytes are no frame, such as those of TLS or HTTP. */
    void refuseProtocol() {
        zooKeeper.warn(channel,
                "it does not speak ZooKeeper's protocol; this port supports neither TLS nor HTTP");
        close("its first bytes are not a valid frame");
    }

    boolean dropsInput() {
        return phase == Phase.MUTED || phase == Phase.CLOSING;
    }

    // ---- the session --------------------------------------------------------------------------------------

    private void attach(ConnectFrame first) {
        channel.config().setAutoRead(false);
        // A negative number is of a ZooKeeper server whose number is above 127.
        if (first.session() < 0 || zooKeeper.ending.contains(first.session())) {
            refuse(first);
            return;
        }
        Member member = zooKeeper.coordinator.member();
        if (member != null && member.lags()) { // each attempt would restart the TTL of its session
            close("this member stays behind the others");
            return;
        }
        int ttlMillis = zooKeeper.settings.ttlMillis(first.timeoutMillis());
        Duration patience = Duration.ofMillis(ttlMillis / 3);
        Bytes password = first.session() == 0 ? newPassword() : first.password();
        Bytes hash = Secrets.hash(password.array());
        Command command = first.session() == 0
                ? new Command.OpenSession(ttlMillis, "zookeeper", check.caller().sessionLabels(List.of()),
                        hash)
                : new Command.AttachSession(first.session(), hash);
        Uncaught.then(zooKeeper.coordinator.attach(command, patience, patience, notice -> {}), answer -> {
            switch (answer) {
                // At this revision, all that the session wrote on earlier connections has taken effect.
                case Answer.Replied(long revision, Reply.Attached attached) -> Uncaught.whenDone(
                        zooKeeper.coordinator.read(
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
        zooKeeper.random.nextBytes(password);
        return Bytes.of(password);
    }

    private static boolean isOver(Reply.Refused refused) {
        return refused.reason() == Refusal.SESSION_ENDED || refused.reason() == Refusal.SESSION_NOT_FOUND
                || refused.reason() == Refusal.SECRET_WRONG;
    }

    private void begin(ConnectFrame first, Reply.Attached attached, Bytes password,
            @Nullable Throwable failed) {
        Duration ttl = Duration.ofMillis(attached.ttlMillis());
        session.begin(attached.session(), first.session() != 0);
        if (first.session() != 0) {
            zooKeeper.ending.attached(attached);
        }
        if (failed != null || !channel.isActive()) {
            // Nobody knows the number of a session that was opened for this connection.
            zooKeeper.coordinator.detach(attached.session(), attached.attachGeneration(),
                    first.session() == 0 ? Duration.ZERO : ttl);
            close("the client has seen a newer revision than this member: " + failed);
            return;
        }
        phase = Phase.OPEN;
        usesSession = true;
        report.attached(attached.session(), attached.ttlMillis());
        send(out -> first.writeAnswer(out, attached.ttlMillis(), attached.session(), password));
        connection =
                zooKeeper.trees.connect(attached.session(), attached.attachGeneration(), ttl, this::receive);
        readOn();
    }

    void rightsChanged() {
        if (phase == Phase.OPEN && !session.survivesChange()) {
            revoke();
        }
    }

    /** A watch that is not allowed must not miss a change unnoticed, because its right may still come. */
    private void drop(TreeOutput.Notified refused) {
        if (session.survives(check.lack(refused))) {
            close("the access rules of this member do not allow one of its watches yet");
        } else {
            revoke();
        }
    }

    /** The protocol cannot end one watch or node. The session lasts for as long as its client trusts it. */
    private void revoke() {
        String why = "the access rules no longer allow one of its watches or ephemeral nodes";
        zooKeeper.report("ending the session of", channel, why);
        close(why);
    }

    /** The client learns that its session has ended, and closes the connection itself. */
    private void refuse(ConnectFrame first) {
        send(out -> first.writeAnswer(out, 0, 0, Bytes.of(new byte[ConnectFrame.PASSWORD_BYTES])));
        finish();
    }

    /** Sends the remaining answers, and closes the connection. */
    private void finish() {
        phase = Phase.CLOSING;
        dropRequests();
        channel.config().setAutoRead(true);
        if (outbox.isHeld()) {
            outbox.discard();
        }
        if (outbox.isEmpty()) {
            ZooKeeperPort.closeAfterWriting(channel);
        } else {
            isDraining = true;
            channel.eventLoop().schedule(() -> channel.close(),
                    usesSession ? SLOW_IN_SESSION_MILLIS : SLOW_MILLIS, TimeUnit.MILLISECONDS);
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
        zooKeeper.meters.counts().received();
        report.counts().received();
        Call call = Call.read(frame.duplicate(), client);
        if (!session.survivesRequest(call.opcode() == Opcode.AUTH)) {
            revoke();
            return;
        }
        if (call.opcode() == Opcode.AUTH) {
            call = authenticate(call, frame.skipBytes(2 * Integer.BYTES));
        } else if (call.opcode() == Opcode.SASL) {
            zooKeeper.warn(channel,
                    "SASL is not supported; start the client with -Dzookeeper.sasl.client=false");
        }
        usesSession &= !(call.request() instanceof TreeRequest.CloseSession);
        PathCheck.Checked checked = check.check(call.request());
        Open next = new Open(call.forAnswer(), checked.answer(), nextShare, weightOf(call.request()),
                System.nanoTime());
        arrived();
        open.add(next);
        openWeight += next.weight();
        // The identity of the client includes what this request has proved.
        zooKeeper.trees.ask(connection, client, checked.request(), bytes);
        if (!mayAsk()) {
            channel.config().setAutoRead(false);
        }
    }

    /** What the client proves counts for the requests after this one. */
    private Call authenticate(Call call, ByteBuf body) {
        String token = Credentials.token(body.duplicate());
        if (token != null) {
            return call.with(check.identify(token)
                    ? new TreeRequest.Settled(ErrorCode.OK, false)
                    : new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        AuthId proved = Credentials.read(body, client.getFirst());
        if (proved == null) {
            return call.with(new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        if (ByteBufUtil.utf8Bytes(proved.id()) > TreeLimits.ACL_TEXT_BYTES_MAX) {
            zooKeeper.warn(channel, "the name of its user is too long; use one of at most 995 bytes");
            return call.with(new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true));
        }
        Stream<AuthId> added =
                zooKeeper.settings.isSuper(proved) ? Stream.of(SUPERUSER, proved) : Stream.of(proved);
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

    /** Returns the memory of all requests. Answers that still come have none to return. */
    private void dropRequests() {
        stopWaiting();
        arrived();
        zooKeeper.requests.giveBack(share, share.bytes());
    }

    // ---- answers ------------------------------------------------------------------------------------------

    private void receive(TreeOutput output) {
        switch (output) {
            case TreeOutput.Answered answered -> answer(open.remove(), answered);
            case TreeOutput.Notified notified -> {
                if (check.accepts(notified)) {
                    outbox.add(notified);
                } else if (phase == Phase.OPEN) {
                    drop(notified);
                }
            }
            case TreeOutput.Held held -> {
                outbox.hold(held.isHeld());
                readOn();
            }
            case TreeOutput.Limited limited -> zooKeeper.report("limiting", channel, limited.why());
            case TreeOutput.Muted muted when phase == Phase.OPEN -> {
                phase = Phase.MUTED;
                dropRequests();
                channel.config().setAutoRead(true); // to notice when the client closes the connection
            }
            case TreeOutput.Muted muted -> {}
            case TreeOutput.HungUp hungUp -> {
                LOG.debug("closing the connection of ZooKeeper client {}: {}", channel.remoteAddress(),
                        hungUp.why());
                finish();
            }
        }
    }

    private void answer(Open request, TreeOutput.Answered answered) {
        long nowNanos = System.nanoTime();
        zooKeeper.meters.answered(nowNanos - request.askedNanos());
        report.answered(request.call(), answered.revision(), request.askedNanos(), nowNanos);
        openWeight -= request.weight();
        long revision = request.call().opcode() == Opcode.AUTH ? 0 : answered.revision();
        outbox.add(AnswerForms.of(request.call(), revision, request.answer().apply(answered.answer())),
                request.weight());
        if (request.share() > 0) {
            zooKeeper.requests.giveBack(share, Math.min(request.share(), share.bytes()));
        }
        readOn();
    }

    private void send(Consumer<ByteBuf> content) {
        outbox.add(new OutgoingFrame().add(content), 0);
    }

    @Override
    public void frameSent() {
        zooKeeper.meters.counts().sent();
        report.counts().sent();
    }

    @Override
    public void written() {
        if (isDraining && outbox.isEmpty()) {
            isDraining = false;
            ZooKeeperPort.closeAfterWriting(channel);
        }
        if (phase == Phase.OPEN && !mayAsk()) {
            zooKeeper.trees.reading(connection);
        }
        readOn();
    }

    @Override
    public void overflowed(String why) {
        zooKeeper.warn(channel, why);
        close(why);
    }

    // ---- what monitoring asks for -------------------------------------------------------------------------

    Caller caller() {
        return check.caller();
    }

    int outstanding() {
        return open.size();
    }

    ConnectionReport report() {
        return report;
    }

    /** One line about this connection; {@code whole} adds its session. */
    String describe(boolean whole) {
        return "%s[%s](%s)".formatted(channel.remoteAddress(), phase == Phase.OPEN ? 1 : 0,
                report.fields(open.size(), whole));
    }

    // ---- the end ------------------------------------------------------------------------------------------

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        boolean clientLeft = (phase == Phase.OPEN || phase == Phase.MUTED)
                && !(channel instanceof TunnelChannel tunnel && tunnel.isBroken());
        phase = Phase.CLOSING;
        outbox.discard();
        dropRequests();
        if (connection != 0) {
            zooKeeper.trees.disconnect(connection, clientLeft ? zooKeeper.settings.grace() : null);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        switch (cause) {
            case IOException e -> channel.close(); // the client is gone
            case TooLongFrameException e -> {
                zooKeeper.warn(channel,
                        "a request is longer than the %s bytes that are allowed; store smaller data"
                                .formatted(ZooKeeperPort.FRAME_BYTES_MAX));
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
