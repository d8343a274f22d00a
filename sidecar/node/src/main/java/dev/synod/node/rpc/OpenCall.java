package dev.synod.node.rpc;

import com.google.rpc.ErrorInfo;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.core.Turns;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An accepted call. Its answers are sent when the budget for answers has memory for them. An answer uses
 * memory from the moment it is encoded until the socket has accepted its last byte. While there is none:
 *
 * <ul>
 *   <li>a stream is not ready, so its messages wait in its {@link Feed};
 *   <li>the answer of a read is discarded, and the read is repeated later, so a thousand unread answers cost
 *   only the memory of their requests;
 *   <li>any other answer waits in the {@link Backlog}; when that is full, the call fails with an error that
 *   says that it may have been applied.
 * </ul>
 */
final class OpenCall<Q, R> extends SimpleForwardingServerCall<Q, R> implements CallTurn {
    /** A stream becomes ready again when fewer of its bytes than this are unsent. */
    private static final int READY_BYTES = 4_096;

    /** What an answer costs in addition to its bytes: buffers, frames and headers. */
    private static final int ANSWER_OVERHEAD_BYTES = 512;
    /** Answers up to this size, for example to releases and renewals, may use the reserve. */
    private static final int SMALL_BYTES_MAX = 4_096;
    /** The part of the memory that is reserved for small answers. */
    private static final int RESERVE_PART = 8;
    /**
     * No valid release is larger, unless it has unknown fields. Smaller ones count against no memory limit.
     */
    private static final int RELEASE_BYTES_MAX = 1_024;

    private final CallAdmission gate;
    private final ByteBudget answers;
    private final Connection connection;
    private final SessionKeyFilter keyFilter;
    /** The client in the shared limits. */
    private final List<Object> client;
    private final Runnable makeWay = this::makeWay;
    private final List<SharedLimit.Use> places = new ArrayList<>(2);
    private final CallKind kind;
    private final Authorization authorization;
    private final ServerCallHandler<Q, R> handler;
    private final @Nullable CancellableContext context = PartialRequests.contextOfCall();
    private PartialRequests.Progress progress = PartialRequests.Progress.NONE;
    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
    /** Starts the handler again, to repeat a read. */
    private @Nullable Runnable restart;
    /** The request of a read, until its answer is being sent. */
    private @Nullable Q request;
    /** The memory that its unsent answers take. */
    private int cost;
    /** The memory that its request takes until the first answer. */
    private SharedLimit.@Nullable Use held;
    private Turns.@Nullable Turn turn;
    private boolean headersSent;
    private ByteBudget.@Nullable Waiter waits;
    /** Whether the answer was discarded, so that further messages of the handler are ignored. */
    private boolean again;
    private @Nullable Kept<R> kept;
    private CallObserver.@Nullable Outcome observed;
    private boolean closed;
    private boolean over;
    private boolean gaveUp;
    /** Whether the call has lost its right, and ends in the next task of the event loop. */
    private boolean isRevoked;

    /** A waiting answer, and the status with which the call ends after it. */
    private static final class Kept<R> {
        private final R message;
        private final SharedLimit.Use use;
        private @Nullable Status status;
        private Metadata trailers = new Metadata();

        Kept(R message, SharedLimit.Use use) {
            this.message = message;
            this.use = use;
        }
    }

    OpenCall(CallAdmission gate, ServerCall<Q, R> call, CallKind kind, SessionKeyFilter keyFilter,
            List<Object> client,
            Authorization authorization, ServerCallHandler<Q, R> handler) {
        super(call);
        this.gate = gate;
        this.answers = gate.answers();
        this.connection = keyFilter.connection();
        this.keyFilter = keyFilter;
        this.client = client;
        this.kind = kind;
        this.authorization = authorization;
        this.handler = handler;
    }

    /** The budget for the unsent answers of all connections. */
    static ByteBudget budget(int bytesMax) {
        return ByteBudget.fair(bytesMax)
                .withReserve(bytesMax / RESERVE_PART, SMALL_BYTES_MAX + ANSWER_OVERHEAD_BYTES);
    }

    private static int costOf(Object message) {
        return Messages.bytes(message) + ANSWER_OVERHEAD_BYTES;
    }

    CallKind kind() {
        return kind;
    }

    Connection connection() {
        return connection;
    }

    SessionKeyFilter keyFilter() {
        return keyFilter;
    }

    List<Object> client() {
        return client;
    }

    @Override
    public Turns.Turn in(String namespace) {
        if (turn == null) {
            turn = gate.turn(client, namespace);
        }
        if (over) {
            turn.leave();
        }
        return turn;
    }

    /** Takes a place under a limit until the call ends; returns false if there is none for it. */
    boolean takePlace(SharedLimit limit) {
        boolean keepsOrFreesLocks =
                kind == CallKind.SESSION || kind == CallKind.CALLS || kind == CallKind.RELEASE;
        places.add(limit.use(client, kind, keepsOrFreesLocks ? null : makeWay));
        return places.getLast().take(1);
    }

    void releasePlaces() {
        places.forEach(SharedLimit.Use::release);
    }

    private boolean isUnary() {
        return getMethodDescriptor().getType() == MethodType.UNARY;
    }

    /** Starts the handler. gRPC must pass all events of the call to the listener that this returns. */
    ServerCall.Listener<Q> begin(Metadata headers) {
        if (kind.usesBudget() && !isUnary()) {
            delegate().setOnReadyThreshold(READY_BYTES);
        }
        progress = PartialRequests.onRefused(client, this::giveUp);
        boolean needsCaller = kind == CallKind.IDENTITY || kind == CallKind.SESSION;
        Context own = needsCaller ? Callers.context(authorization.caller()) : Context.current();
        restart = () -> listener = Contexts.interceptCall(own, this, headers, handler);
        if (needsCaller) {
            run(restart);
        } else {
            run(() -> listener = handler.startCall(this, headers)); // gRPC runs it in this context already
        }
        return new Guard();
    }

    /** Returns false if there is no memory for the request. Streams of requests have their own limits. */
    private boolean holdRequest(Q message) {
        if (over || !getMethodDescriptor().getType().clientSendsOneMessage()) {
            return true;
        }
        int bytes = Messages.bytes(message);
        if (kind == CallKind.RELEASE && bytes <= RELEASE_BYTES_MAX) {
            return true;
        }
        if (held == null) {
            held = gate.held().use(client, kind, makeWay);
        }
        return held.take(bytes);
    }

    private void releaseRequest() {
        request = null;
        progress.endTurn();
        if (held != null) {
            held.release();
        }
    }

    // ---- rights -------------------------------------------------------------------------------------------

    /** Ends the call if it has lost its right. A grant that waits for memory is still sent. */
    void checkRights() {
        if (kind.endsWithItsRight() && !closed && !over && !isRevoked && kept == null) {
            StatusRuntimeException denial = authorization.revocation(gate.access(), true);
            if (denial != null) {
                giveUp(denial);
            }
        }
    }

    /**
     * Whether a message may be sent. {@link #checkRights} reaches a call only some time after a change, and
     * nothing that was written meanwhile may be shown.
     */
    private boolean mayShow() {
        if (!isRevoked && (kind.isWatch() || kind.isRead())) {
            StatusRuntimeException denial = authorization.revocation(gate.access(), false);
            if (denial != null) {
                isRevoked = true;
                gate.later(() -> giveUp(denial)); // the member may be the sender, and must not be entered
            }
        }
        return !isRevoked;
    }

    private @Nullable StatusRuntimeException denial(Q message) {
        if (over || message instanceof DeleteValueRequest deletion && !authorization.accepts(deletion)
                && gate.deletesOwnKey(authorization.caller(), deletion)) {
            return null;
        }
        StatusRuntimeException denial = authorization.denial(message);
        if (denial == null) {
            authorization.keep(message, kind);
        }
        return denial;
    }

    // ---- answers ------------------------------------------------------------------------------------------

    @Override
    public void sendHeaders(Metadata headers) {
        if (!headersSent && !closed) {
            headersSent = true;
            super.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(R message) {
        if (closed || again || !mayShow()) {
            return;
        }
        if (!kind.usesBudget()) {
            pass(message);
            return;
        }
        int needed = costOf(message);
        if (!isUnary()) {
            sendToStream(message, needed);
        } else if (needed > answers.largeBytesMax()) {
            end(Errors.answerTooLarge(needed, Math.toIntExact(answers.largeBytesMax())));
        } else if (answers.has(connection.share(), needed)) {
            send(message, needed);
        } else {
            await(message, needed);
        }
    }

    /**
     * Sends a message of a stream. Most messages are sent at once; only messages that must wait take memory.
     */
    private void sendToStream(R message, int needed) {
        pass(message);
        if (!closed && !super.isReady()) {
            take(needed);
        }
    }

    private void send(R message, int needed) {
        take(needed);
        pass(message);
    }

    private void take(int needed) {
        cost += needed;
        answers.take(connection.share(), needed);
    }

    private void pass(R message) {
        if (observed != null) {
            observed.served();
            observed = null;
        }
        releaseRequest();
        try {
            super.sendMessage(message);
        } catch (OutOfMemoryError e) {
            // The buffers of the connections are full. If the heap were full, the process would have ended
            // already. gRPC has cancelled the call, and the code that sent the answer, which may be the
            // member itself, must continue.
            closed = true;
        }
    }

    private void await(R message, int needed) {
        progress.endTurn();
        if (request != null) {
            again = true;
            await(needed, this::repeat);
            return;
        }
        SharedLimit.Use use = gate.backlog().use(this, makeWay);
        if (gate.backlog().keep(message, use)) {
            kept = new Kept<>(message, use);
            await(needed, this::sendKept);
        } else {
            end(Errors.unreadAnswers());
        }
    }

    private void await(int needed, Runnable then) {
        waits = answers.await(connection.share(), needed, () -> {
            waits = null;
            run(then);
        });
        gate.lookForUnread();
    }

    private void repeat() {
        again = false;
        Q whole = request;
        if (!closed && whole != null && restart != null) {
            restart.run();
            listener.onMessage(whole);
            listener.onHalfClose();
        }
    }

    private void sendKept() {
        Kept<R> waited = kept;
        if (!closed && waited != null) {
            forgetKept();
            send(waited.message, costOf(waited.message));
            if (waited.status != null) {
                close(waited.status, waited.trailers);
            }
        }
    }

    private void forgetKept() {
        if (kept != null) {
            gate.backlog().release(kept.message, kept.use);
            kept = null;
        }
    }

    @Override
    public boolean isReady() {
        if (!super.isReady() || closed || isRevoked) {
            return false;
        }
        if (!kind.usesBudget() || isUnary() || answers.has(connection.share(), ByteBudget.UNKNOWN)) {
            return true;
        }
        if (waits == null) {
            await(ByteBudget.UNKNOWN, () -> listener.onReady());
        }
        return false;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed || again || isRevoked) {
            return;
        }
        if (kept != null) {
            kept.status = status;
            kept.trailers = trailers;
            return;
        }
        finish(status, trailers);
    }

    private void finish(Status status, Metadata trailers) {
        closed = true;
        releaseRequest();
        authorization.ended(status);
        ErrorInfo error =
                observed == null || status.isOk() ? null : Errors.info(status.asRuntimeException(trailers));
        if (observed != null && error != null) {
            observed.refused(error.getReason());
        }
        super.close(status, trailers);
    }

    /** Ends the call with an error, and ignores whatever its handler still sends. */
    private void end(StatusRuntimeException why) {
        if (!closed) {
            finish(why.getStatus(), CallAdmission.trailers(why));
        }
    }

    /** Ends the call with an error. For its handler, this looks like a cancellation by the client. */
    void giveUp(StatusRuntimeException why) {
        if (over) {
            return;
        }
        gaveUp = true;
        end(why);
        leave();
        listener.onCancel();
    }

    @Override
    public boolean isCancelled() {
        return gaveUp || super.isCancelled();
    }

    /** Ends the call for another client. A call that has its answer ends by itself. */
    private void makeWay() {
        if (!closed && !discardUnread()) {
            giveUp(Errors.madeWay(!kind.isRead() && kind != CallKind.WATCH));
        }
    }

    /**
     * Ends the call because this process is stopping. The handler is not notified, because the client has not
     * cancelled the call: a claim for a lock keeps its place in the queue until the client repeats the call.
     * The exception is the handler of a session stream: it is notified, and removes the session from this
     * process without detaching it.
     */
    void breakOff() {
        if (kind == CallKind.SESSION) {
            giveUp(Errors.draining());
        } else if (!over && kind != CallKind.CALLS) {
            end(Errors.failed(new Answer.Failed(Failure.UNAVAILABLE, !kind.isRead(), null, 0)));
            leave();
        }
    }

    /** Refuses the call if its answer or its next message waits for memory. Returns whether it did. */
    boolean refuseWaiting() {
        if (waits == null) {
            return false;
        }
        giveUp(kept == null ? Errors.notRead() : Errors.unreadAnswers());
        return true;
    }

    /** Resets the call if its client has not read all sent data, and returns whether it did. */
    boolean discardUnread() {
        return cost > 0 && context != null && PartialRequests.reset(context);
    }

    private void giveBack() {
        int free = cost;
        cost = 0;
        if (free > 0) {
            answers.giveBack(connection.share(), free);
        }
    }

    private void leave() {
        if (!over) {
            over = true;
            authorization.ended(Status.CANCELLED);
            releaseRequest();
            forgetKept();
            if (waits != null) {
                answers.cancel(waits);
                waits = null;
            }
            if (turn != null) {
                turn.leave();
            }
            releasePlaces();
            gate.left(this);
            giveBack();
        }
    }

    // ---- events of the call -------------------------------------------------------------------------------

    private void run(Runnable step) {
        if (over) {
            return;
        }
        OpenCall<?, ?> before = gate.handles(this);
        try {
            step.run();
        } catch (RuntimeException e) {
            Uncaught.report(e);
            end(Errors.defect(e));
        } finally {
            gate.handles(before);
        }
    }

    /** Passes the events of the call to the current handler. */
    private final class Guard extends ForwardingServerCallListener<Q> {
        @Override
        protected ServerCall.Listener<Q> delegate() {
            return listener;
        }

        @Override
        public void onMessage(Q message) {
            progress.delivered();
            if (kind != CallKind.COMMAND) {
                progress.endTurn(); // a write keeps it, so that writes arrive no faster than they are stored
            }
            observed = gate.observer().requested(message, keyFilter);
            StatusRuntimeException refusal = denial(message);
            if (refusal == null && !over) {
                refusal = gate.places().requested(OpenCall.this, message);
            }
            if (refusal != null) {
                giveUp(refusal);
                return;
            }
            if (!holdRequest(message)) {
                giveUp(Errors.failed(new Answer.Failed(Failure.BUSY, false, null, 0)));
                return;
            }
            if (kind.isRead()) {
                request = message;
            }
            run(() -> super.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            run(super::onHalfClose);
        }

        @Override
        public void onReady() {
            giveBack();
            run(super::onReady);
        }

        @Override
        public void onCancel() {
            run(super::onCancel);
            leave();
        }

        @Override
        public void onComplete() {
            run(super::onComplete);
            leave();
        }
    }
}
