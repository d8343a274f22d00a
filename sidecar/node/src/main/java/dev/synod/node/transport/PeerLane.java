package dev.synod.node.transport;

import com.google.protobuf.ByteString;
import dev.synod.node.core.HostPort;
import dev.synod.node.tls.NamedMember;
import dev.synod.transport.v1.AgentLoad;
import dev.synod.transport.v1.ConnectRequest;
import dev.synod.transport.v1.ConnectResponse;
import dev.synod.transport.v1.Lane;
import dev.synod.transport.v1.TransportServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links of one kind with one peer: the link that this member opened, and the one that the peer opened.
 * Frames use the first one, and the second one while the first is not open. So a member whose address is
 * unknown here is answered over its own link.
 *
 * <p>As an exception, one of the two members answers over the link on which the frames of the other arrive.
 * If frames go in both directions of one connection, TCP needs no packets of its own to acknowledge them.
 *
 * <p>A link that fails is opened again after a random pause that doubles from 20 ms to 1 s, or at once if the
 * peer becomes active. Each attempt dials a {@linkplain PeerAddress known address}, and looks the name up
 * beside that.
 */
final class PeerLane {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLane.class);
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /**
     * Enough for a few seconds, because the members of a new cluster do not start and get their volumes at
     * the same time.
     */
    private static final int FAILURES_AT_START_MAX = 12;
    private static final int SLOWNESS_CHARS_MAX = 300;

    /** The states of the link that this member opens. */
    private enum State {
        /** The link is not needed, or no address is known. */
        IDLE,
        /** The link is being opened. */
        OPENING,
        /** Both members have identified themselves. */
        OPEN,
        /** The link failed and waits for the next attempt. */
        PAUSING
    }

    private final PeerLinks links;
    private final UUID peer;
    private final Lane lane;
    private final PeerMeters meters;
    private final FrameQueue queue;
    private State state = State.IDLE;
    private @Nullable HostPort address;
    private PeerAddress known = new PeerAddress();
    /** The address whose name is being looked up. */
    private @Nullable PeerAddress resolving;
    /** The address of the current attempt; null while that waits for a lookup. */
    private @Nullable InetSocketAddress dialedAt;
    /** The address that the peer has last announced; empty for none. */
    private String announced = "";
    private @Nullable ManagedChannel channel;
    private @Nullable ClientCallStreamObserver<ConnectRequest> own;
    /** Carries the frames of the own link in place of its stream, once the peer has announced that it can. */
    private @Nullable PlainFrames plain;
    /** The same for the link that the peer opened. */
    private @Nullable PlainFrames theirPlain;
    /** Whether frames use the link that the peer opened although the own one may be open. */
    private boolean answering;
    private @Nullable ServerCallStreamObserver<ConnectResponse> theirs;
    /** The members at the other ends, according to their certificates. */
    private NamedMember ownEnd = NamedMember.of(null);
    private NamedMember theirEnd = NamedMember.of(null);
    private @Nullable ScheduledFuture<?> retry;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private int attempt;
    private String lastFailure = "";
    private boolean wasOpen;
    /** Failed attempts before the link was open for the first time. */
    private int failures;
    /** What each end has last reported over its own link as making it slow. */
    private String ownSlowness = "";
    private String theirSlowness = "";

    PeerLane(PeerLinks links, UUID peer, Lane lane, PeerMeters meters, int queueBytesMax) {
        this.links = links;
        this.peer = peer;
        this.lane = lane;
        this.meters = meters;
        this.queue = new FrameQueue(queueBytesMax);
    }

    // ---- sending ------------------------------------------------------------------------------------------

    void send(byte[] frame) {
        if (lane == Lane.LANE_BULK && state == State.IDLE) {
            open();
        }
        if (queue.bytes() + frame.length > PlainFrames.WRITE_BYTES) {
            flush(); // the queue may be full only until the end of the step, or because of a previous link
        }
        if (!canSendSoon() || !queue.add(frame)) {
            meters.dropped();
            return;
        }
        if (plainNow() == null || queue.bytes() >= PlainFrames.WRITE_BYTES) {
            flush();
        } else {
            links.flushLater(this);
        }
    }

    /** The connection that carries frames past its stream now; null if they are messages of a stream. */
    private @Nullable PlainFrames plainNow() {
        if (answering) {
            return theirPlain;
        }
        return state == State.OPEN && plain != null && plain.announced() ? plain : null;
    }

    /** While a link fails, frames for it would be outdated when it is open. */
    private boolean canSendSoon() {
        return state == State.OPEN || state == State.OPENING || theirs != null;
    }

    /**
     * Sends what the stream takes; it calls again when it takes more. Without memory for the buffers of
     * connections gRPC cancels the stream, which is then opened again; the frame is lost, as frames may be.
     */
    void flush() {
        try {
            ClientCallStreamObserver<ConnectRequest> ours = own;
            ServerCallStreamObserver<ConnectResponse> answers = theirs;
            PlainFrames connection = plainNow();
            if (connection != null) {
                connection.send(queue, meters::sent);
            } else if (state == State.OPEN && ours != null) {
                flush(ours, frame -> ConnectRequest.newBuilder().setFrame(frame).build());
            } else if (answers != null) {
                flush(answers, frame -> ConnectResponse.newBuilder().setFrame(frame).build());
            }
        } catch (OutOfMemoryError e) {
            meters.dropped();
            LOG.warn("{} link to {}: a frame found no memory: {}", lane, peer, e.getMessage());
        }
    }

    private <T> void flush(CallStreamObserver<T> stream, Function<ByteString, T> message) {
        while (!queue.isEmpty() && stream.isReady()) {
            byte[] frame = queue.next();
            meters.sent(frame.length);
            stream.onNext(message.apply(Wire.bytes(frame)));
        }
    }

    /** Sends a change. If the link does not accept it now, a later call does. */
    void reportSlowness(String message) {
        if (state == State.OPEN && own != null && own.isReady() && !message.equals(ownSlowness)) {
            ownSlowness = message;
            own.onNext(ConnectRequest.newBuilder().setSlowness(message).build());
        }
    }

    void reportAgents() {
        if (lane == Lane.LANE_CONSENSUS && state == State.OPEN && own != null && own.isReady()) {
            own.onNext(ConnectRequest.newBuilder().setAgentLoad(links.agentLoad()).build());
        }
    }

    void receivedAgents(AgentLoad load) {
        links.receivedAgents(peer, load);
    }

    long queuedBytes() {
        return queue.bytes();
    }

    /** Whether frames probably reach the peer. */
    boolean up() {
        return state == State.OPEN || theirs != null;
    }

    /** The address of the peer for agents; empty unless a link shows that it is current. */
    String currentAddress() {
        if (theirs != null && !announced.isEmpty()) {
            return announced;
        }
        return state == State.OPEN ? HostPort.text(dialedAt) : "";
    }

    // ---- the link that this member opens ------------------------------------------------------------------

    /** Sets the address of the peer; null for none. This does not open a link. */
    void at(@Nullable HostPort now) {
        if (!Objects.equals(now, address)) {
            address = now;
            known = new PeerAddress();
            learn(announced);
            if (now != null && state != State.IDLE) {
                dropOwn("its address is " + now + " now");
                state = State.IDLE;
                open();
            }
        }
    }

    /** Opens the link if it is not open and an address is known. */
    void open() {
        HostPort to = address;
        if (to == null || state == State.OPEN || state == State.OPENING) {
            return;
        }
        if (retry != null) {
            retry.cancel(false);
            retry = null;
        }
        state = State.OPENING;
        dial();
        if (resolving != known) {
            lookUp(to, known);
        }
    }

    private void lookUp(HostPort name, PeerAddress of) {
        resolving = of;
        links.dialer().lookUp(name).whenComplete((resolved, failure) -> links.onLoop(() -> {
            if (of != known) {
                return;
            }
            resolving = null;
            if (failure == null) {
                known.resolved(resolved, links.connected(peer));
                dial();
            } else if (state == State.OPENING && dialedAt == null) {
                failed(attempt, "its address cannot be looked up: " + failure.getMessage());
            }
        }));
    }

    /** The peer has opened a link for consensus, and has named this address. */
    void announced(String literal) {
        announced = literal;
        mayBeAt(literal);
    }

    /** The peer or a third member has named this address; empty for none. */
    void mayBeAt(String literal) {
        learn(literal);
        dial();
    }

    /** A peer that is configured by its IP address is dialed only there. */
    private void learn(String hint) {
        InetSocketAddress literal = HostPort.literal(hint);
        if (literal != null && address != null && !address.isLiteral()) {
            known.announced(literal);
        }
    }

    /** Dials the best address, also if an attempt at another one is still waiting. */
    private void dial() {
        HostPort to = address;
        InetSocketAddress best = known.next();
        if (state != State.OPENING || to == null || best == null || best.equals(dialedAt)) {
            return;
        }
        dropOwn("it has another address now");
        dialedAt = best;
        Dialer.Dialed dialed = links.dialer().channel(to, best);
        channel = dialed.channel();
        PeerIdentity.Outgoing end = new PeerIdentity.Outgoing();
        TransportServiceGrpc.newStub(dialed.channel()).withInterceptors(end)
                .connect(new Stream(attempt, end, dialed));
    }

    /** The stream that this member opened, and its messages. */
    private final class Stream implements ClientResponseObserver<ConnectRequest, ConnectResponse> {
        private final int current;
        private final PeerIdentity.Outgoing end;
        private final Dialer.Dialed dialed;

        Stream(int current, PeerIdentity.Outgoing end, Dialer.Dialed dialed) {
            this.current = current;
            this.end = end;
            this.dialed = dialed;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<ConnectRequest> stream) {
            own = stream;
            stream.setOnReadyHandler(() -> {
                if (current == attempt) {
                    ready(stream);
                }
            });
        }

        private boolean greeted;

        /** Sends the first message, which identifies this member. */
        private void ready(ClientCallStreamObserver<ConnectRequest> stream) {
            if (!greeted) {
                greeted = true;
                Channel connection = dialed.connection().get();
                if (lane == Lane.LANE_CONSENSUS && connection != null) {
                    plain = PlainFrames.on(connection, Dialer.MESSAGE_BYTES_MAX, this::arrived,
                            PeerLane.this::flush);
                }
                var hello = links.hello(peer, lane).toBuilder().setAddress(links.ownAddress(connection));
                stream.onNext(ConnectRequest.newBuilder().setHello(hello).build());
            }
            flush();
        }

        @Override
        public void onNext(ConnectResponse message) {
            if (current != attempt) {
                return;
            }
            if (state == State.OPENING) {
                String wrong = message.hasHello()
                        ? links.wrongAnswer(message.getHello(), peer)
                        : "its first message does not identify it";
                if (wrong == null) {
                    ownEnd = end.answerer();
                    wrong = links.wrongEnd(peer, ownEnd);
                }
                if (wrong != null) {
                    failed(current, wrong);
                    return;
                }
                opened();
                links.learnPeers(message.getHello());
            } else if (message.hasFrame()) {
                arrived(Wire.frame(message.getFrame()));
            }
        }

        private void arrived(byte[] frame) {
            if (current == attempt && state == State.OPEN) {
                answering = false;
                received(frame);
            }
        }

        @Override
        public void onError(Throwable thrown) {
            Status status = Status.fromThrowable(thrown);
            failed(current, status.getCode() + ": " + status.getDescription()
                    + (status.getCause() == null ? "" : " (" + status.getCause().getMessage() + ")"));
        }

        @Override
        public void onCompleted() {
            failed(current, "it closed the link");
        }
    }

    private void opened() {
        state = State.OPEN;
        answering = false; // the link of the peer may have failed unnoticed
        wasOpen = true;
        pauseNanos = PAUSE_NANOS_MIN;
        lastFailure = "";
        LOG.info("{} link to {} at {} is up", lane, peer, address);
        links.publishRoster();
        reportAgents(); // a peer that has just started must not treat the cluster as empty
        flush();
    }

    private void failed(int current, String why) {
        if (current != attempt) {
            return;
        }
        boolean stood = state == State.OPEN;
        if (!stood) {
            known.failed(dialedAt);
        }
        dropOwn(why);
        if (!stood && !wasOpen && ++failures <= FAILURES_AT_START_MAX) {
            LOG.debug("{} link to {} at {} cannot be opened yet: {}", lane, peer, address, why);
        } else if (stood || !why.equals(lastFailure)) {
            lastFailure = why;
            LOG.warn("{} link to {} at {} {}: {}", lane, peer, address, stood ? "broke" : "cannot be opened",
                    why);
        }
        if (theirs == null) {
            queue.clear();
        }
        state = State.PAUSING;
        long pause = ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos + 1);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        retry = links.later(this::retry, pause);
        if (stood) {
            links.closed(peer, lane);
        }
    }

    private void retry() {
        retry = null;
        if (state == State.PAUSING) {
            state = State.IDLE;
            if (lane == Lane.LANE_CONSENSUS && links.isMember(peer)) {
                open();
            }
        }
    }

    private void dropOwn(String why) {
        attempt++;
        dialedAt = null;
        ClientCallStreamObserver<ConnectRequest> ours = own;
        own = null;
        ownSlowness = "";
        plain = null;
        if (ours != null) {
            ours.cancel(why, null);
        }
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    // ---- the link that the peer opens ---------------------------------------------------------------------

    /** The peer has opened a link and identified itself. */
    void accepted(ServerCallStreamObserver<ConnectResponse> stream, @Nullable PlainFrames frames,
            NamedMember caller) {
        ServerCallStreamObserver<ConnectResponse> before = theirs;
        forgetTheirs();
        theirs = stream;
        theirPlain = frames;
        theirEnd = caller;
        if (before != null) {
            before.onError(Status.ABORTED.withDescription("a newer link took its place").asException());
        }
        if (state == State.PAUSING && address != null) {
            pauseNanos = PAUSE_NANOS_MIN;
            open();
        }
        flush();
    }

    /** The link that the peer opened accepts more frames. */
    void acceptedReady(ServerCallStreamObserver<ConnectResponse> stream) {
        if (stream == theirs) {
            flush();
        }
    }

    /** The link that the peer opened has ended. */
    void acceptedClosed(ServerCallStreamObserver<ConnectResponse> stream) {
        if (stream == theirs) {
            forgetTheirs();
            links.closed(peer, lane);
        }
    }

    private void forgetTheirs() {
        theirs = null;
        theirSlowness = "";
        theirPlain = null;
        answering = false;
    }

    /** Takes frames past the stream that the peer has opened, as long as that is open. */
    @Nullable
    PlainFrames receivePlain(Channel connection, ServerCallStreamObserver<ConnectResponse> stream) {
        if (lane != Lane.LANE_CONSENSUS) {
            return null;
        }
        boolean answers = links.answers(peer);
        PlainFrames frames = PlainFrames.on(connection, Dialer.MESSAGE_BYTES_MAX, frame -> {
            if (stream == theirs) {
                answering = answers;
                received(frame);
            }
        }, this::flush);
        if (frames != null) {
            frames.announce();
        }
        return frames;
    }

    void receivedSlowness(String message) {
        theirSlowness = message.substring(0, Math.min(message.length(), SLOWNESS_CHARS_MAX));
    }

    String theirSlowness() {
        return theirSlowness;
    }

    void received(ByteString bytes) {
        received(Wire.frame(bytes));
    }

    private void received(byte[] frame) {
        meters.received(frame.length);
        links.received(frame);
    }

    /** Closes links whose certificates are no longer valid here. */
    void review() {
        String wrong = state == State.OPEN ? links.wrongEnd(peer, ownEnd) : null;
        if (wrong != null) {
            failed(attempt, wrong);
        }
        ServerCallStreamObserver<ConnectResponse> answers = theirs;
        String wrongCaller = answers == null ? null : links.wrongEnd(peer, theirEnd);
        if (answers != null && wrongCaller != null) {
            answers.onError(Status.PERMISSION_DENIED.withDescription(wrongCaller).asException());
            acceptedClosed(answers);
        }
    }

    // ---- end ----------------------------------------------------------------------------------------------

    /** Closes both links. No link is opened until {@link #open} is called. */
    void close(String why) {
        dropOwn(why);
        state = State.IDLE;
        queue.clear();
        if (retry != null) {
            retry.cancel(false);
            retry = null;
        }
        ServerCallStreamObserver<ConnectResponse> answers = theirs;
        forgetTheirs();
        if (answers != null) {
            answers.onError(Status.UNAVAILABLE.withDescription(why).asException());
        }
    }
}
