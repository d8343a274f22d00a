package dev.synod.node.leader;

import dev.synod.agent.framing.Conversation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes between a client and a server, which is the application or the gate of another pod.
 *
 * <p>The guarantee is checked after bytes are read and before they are written. So all forwarded bytes were
 * sent before another gate was elected, however long a pause or the kernel delays them after the check.
 */
final class Pipe implements GateLoop.Ready {
    private static final Logger LOG = LoggerFactory.getLogger(Pipe.class);
    /** The least that a client must read of a large buffer between two sweeps. That causes no event. */
    private static final int SWEEP_BYTES = 256 << 10;

    private final GateLoop loop;
    private final Side client;
    private final Side server;
    private final Origin origin;
    private final Conversation conversation;
    private final BooleanSupplier mayForward;
    private final Consumer<Pipe> ended;
    /** Whether the client was told that the server has ended. */
    private boolean isShut;
    /** The sweeps since the latest event. */
    private int quietSweeps;

    private static final class Side {
        final Endpoint end;
        final SelectionKey key;
        /** Bytes from the other side that this one has not taken yet. */
        @Nullable ByteBuffer unsent;
        /** Whether nothing more is read from this side. It may still read. */
        boolean hasEnded;
        boolean hasRefusedWrite;

        Side(Endpoint end, SelectionKey key) {
            this.end = end;
            this.key = key;
        }
    }

    /**
     * Takes over two connected sockets.
     *
     * @param mayForward called before each write
     * @param ended called when the pipe has neither of them any more
     */
    Pipe(GateLoop loop, Endpoint client, Origin origin, SocketChannel server, BooleanSupplier mayForward,
            Consumer<Pipe> ended) throws IOException {
        this.loop = loop;
        this.server = new Side(new Endpoint(server, loop.fromClients, loop.toServers),
                loop.register(server, SelectionKey.OP_READ, this));
        this.client = new Side(client, loop.register(client.socket, SelectionKey.OP_READ, this));
        this.origin = origin;
        this.conversation = new Conversation(loop.recognizesHttp, System.nanoTime());
        this.mayForward = mayForward;
        this.ended = ended;
    }

    Origin origin() {
        return origin;
    }

    /** After a change, call {@link #look}. */
    Conversation conversation() {
        return conversation;
    }

    @Override
    public void ready(SelectionKey key) {
        quietSweeps = 0;
        Side ready = key == client.key ? client : server;
        try {
            if (key.isWritable()) {
                flush(ready);
            }
            if (key.isReadable()) {
                forward(ready);
            }
            proceed();
        } catch (IOException e) {
            fail(e);
        }
    }

    private void flush(Side to) throws IOException {
        noteSlowClient();
        if (to.end.sendBuffer.isShrinking()) {
            to.end.sendBuffer.release();
        }
        ByteBuffer unsent = to.unsent;
        to.unsent = null;
        if (unsent != null) {
            send(unsent, to);
        }
    }

    /** Nothing is read while the other side has not taken the previous bytes. */
    private boolean reads(Side from) {
        return !from.hasEnded && (from == client
                ? server.unsent == null && conversation.readsClient()
                : client.unsent == null && conversation.readsServer());
    }

    private void forward(Side from) throws IOException {
        if (!reads(from)) {
            return;
        }
        int bytesMax = (from == client ? server : client).end.sendBuffer.readBytes();
        ByteBuffer bytes = loop.buffer().clear().limit(bytesMax);
        int count = from.end.socket.read(bytes);
        from.hasEnded = count < 0;
        bytes.flip();
        if (from == server) {
            send(conversation.fromServer(bytes, System.nanoTime()), client);
            return;
        }
        conversation.fromClient(bytes, System.nanoTime());
        send(bytes, server);
        if (count == bytesMax || server.unsent != null) {
            client.end.fallBehind();
        }
        if (client.hasEnded) {
            checkGuarantee(); // in some protocols, the end of the output completes a request
            server.end.socket.shutdownOutput();
            conversation.clientEnded();
        }
    }

    private void send(ByteBuffer bytes, Side to) throws IOException {
        if (bytes.hasRemaining()) {
            checkGuarantee();
            try {
                to.end.sendBuffer.write(bytes);
            } catch (IOException e) {
                to.hasRefusedWrite = true;
                throw e;
            }
        }
        if (bytes.hasRemaining()) {
            to.unsent = bytes.isDirect() ? ByteBuffer.allocate(bytes.remaining()).put(bytes).flip() : bytes;
        }
    }

    private void checkGuarantee() throws IOException {
        if (!mayForward.getAsBoolean()) {
            throw new IOException("this agent does not lead");
        }
    }

    private void noteSlowClient() {
        if (client.unsent != null || client.end.sendBuffer.isShrinking()) {
            conversation.waitedForClient(System.nanoTime());
        }
    }

    private Conversation.Step step() {
        noteSlowClient();
        return conversation.step(client.unsent == null && server.unsent == null, System.nanoTime());
    }

    private void proceed() throws IOException {
        Conversation.Step step = step();
        if (server.hasEnded && client.unsent == null
                && (conversation.isEnding() || step != Conversation.Step.CONTINUE)) {
            step = Conversation.Step.CLOSE;
        }
        if (step == Conversation.Step.CLOSE && !client.end.sendBuffer.shrink()) {
            noteSlowClient();
            step = conversation.step(false, System.nanoTime()); // much of the answer is still in the kernel
        }
        switch (step) {
            case CONTINUE -> awaitEvents();
            case CUT_SILENT -> cut(Cuts.Reason.SILENT);
            case CUT_LATE -> cut(Cuts.Reason.DEADLINE);
            case MOVE, MOVE_ON_DEMAND, CLOSE -> leaveServer(step);
        }
    }

    private void leaveServer(Conversation.Step step) throws IOException {
        checkGuarantee();
        if (server.hasEnded && !client.hasEnded) {
            server.end.reset(); // a server that still reads must not take a part of a request for the whole
        } else {
            server.end.close();
        }
        client.key.interestOps(0);
        ended.accept(this);
        if (step != Conversation.Step.CLOSE && origin instanceof Origin.Routed route) {
            route.takeBack(step == Conversation.Step.MOVE_ON_DEMAND);
        } else {
            loop.idle.dismiss(client.end, conversation.lingersUntilNanos(System.nanoTime()));
        }
    }

    /** Passes on the end of the server's output. Then waits for the next events, or closes the sockets. */
    private void awaitEvents() throws IOException {
        if (server.hasEnded && !isShut && client.unsent == null && client.end.sendBuffer.shrink()) {
            checkGuarantee();
            client.end.socket.shutdownOutput();
            isShut = true;
        }
        if (isShut && client.hasEnded) {
            client.end.close();
            server.end.close();
            ended.accept(this);
        } else {
            await(client);
            await(server);
        }
    }

    private void await(Side side) {
        if (reads(side) || side.hasEnded) {
            side.end.catchUp();
        }
        side.key.interestOps((reads(side) ? SelectionKey.OP_READ : 0)
                | (side.unsent != null || side.end.sendBuffer.isShrinking() ? SelectionKey.OP_WRITE : 0));
    }

    /** Does what a drain needs without an event. */
    void look() {
        try {
            if (conversation.needsLook() || step() != Conversation.Step.CONTINUE) {
                // Bytes may have arrived while this thread did not run.
                forward(client);
                forward(server);
            }
            proceed();
        } catch (IOException e) {
            fail(e);
        }
    }

    void cut(Cuts.Reason reason) {
        loop.cuts.count(reason);
        reset();
    }

    /**
     * Takes back what a quiet connection does not use: its large buffer if others need one, and its place if
     * the server has ended. Otherwise clients that never close would keep their places forever.
     */
    void sweep() {
        if (quietSweeps++ == 0) {
            return;
        }
        if (server.hasEnded && quietSweeps > client.end.sendBuffer.loan.borrowedBytes() / SWEEP_BYTES) {
            if (isShut) {
                client.end.close(); // it may still read the rest
            }
            reset();
            return;
        }
        if (loop.toClients.isShort()) {
            shrink(client);
        }
    }

    /** An upload that still runs borrows again with its next bytes. */
    void shrinkServer() {
        shrink(server);
    }

    private void shrink(Side side) {
        try {
            side.end.sendBuffer.shrink();
            await(side);
        } catch (IOException e) {
            fail(e);
        }
    }

    /** A side may have answered before it failed. That is passed on, as far as the other side takes it. */
    private void fail(IOException cause) {
        LOG.debug("a connection of the gate has failed: {}", cause.getMessage());
        Side failed = client.hasRefusedWrite ? client : server;
        try {
            // Not up to the end of the input, which after a failed write looks like an ordinary one.
            while (failed.hasRefusedWrite && reads(failed) && failed.end.unreadBytes() > 0) {
                forward(failed);
            }
            if (conversation.hasLastAnswer() && client.unsent == null && client.end.sendBuffer.shrink()) {
                server.end.reset();
                leaveServer(Conversation.Step.CLOSE);
                return;
            }
        } catch (IOException e) {
            LOG.debug("the gate cannot pass on its last bytes: {}", e.getMessage());
        }
        reset();
    }

    /** Resets the sides that are still open. */
    void reset() {
        client.end.reset();
        server.end.reset();
        ended.accept(this);
    }
}
