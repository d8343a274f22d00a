package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/** A client that can also send requests that ZooKeeper's own client does not allow. */
final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int NOTIFICATION = -1;
    private static final int PING = -2;

    /** An answer whose body is still to be read from its bytes. */
    record Reply(ReplyHeader header, BinaryInputArchive body, ByteArrayInputStream bytes) {}

    final long session;
    final ConnectResponse connected = new ConnectResponse();
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final List<String> events = new ArrayList<>();
    private int xid;

    RawClient(int port) throws IOException {
        this(port, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false));
    }

    /** Connects, and sends requests without waiting for the answer to the first frame. */
    RawClient(int port, ConnectRequest first, Record... early) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(2 * TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        send(first);
        for (Record request : early) {
            send(request);
        }
        connected.deserialize(BinaryInputArchive.getArchive(frame()), "");
        session = connected.getSessionId();
    }

    /** The first frame of a client that comes back with the session of this one. */
    ConnectRequest again(long lastZxid) {
        return new ConnectRequest(0, lastZxid, TIMEOUT_MILLIS, session, connected.getPasswd(), false);
    }

    /** Sends a frame that consists of these records. */
    void send(Record... records) throws IOException {
        write(records);
        flush();
    }

    private void write(Record... records) throws IOException {
        ByteBuf frame = RequestFormsTest.written(records);
        out.writeInt(frame.readableBytes());
        frame.readBytes(out, frame.readableBytes());
    }

    /** Sends what was written. */
    void flush() throws IOException {
        out.flush();
    }

    private ByteArrayInputStream frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return new ByteArrayInputStream(frame);
    }

    /** Writes a request that is sent with the next {@link #flush()}, and returns its xid. */
    int write(int opcode, Record... body) throws IOException {
        Record[] records = new Record[body.length + 1];
        records[0] = new RequestHeader(++xid, opcode);
        System.arraycopy(body, 0, records, 1, body.length);
        write(records);
        return xid;
    }

    /** Sends a request and waits for its answer. */
    Reply ask(int opcode, Record... body) throws IOException {
        int asked = write(opcode, body);
        flush();
        return reply(asked);
    }

    /** The next frame: an answer, or a notification with the xid -1. */
    Reply next() throws IOException {
        ByteArrayInputStream frame = frame();
        BinaryInputArchive body = BinaryInputArchive.getArchive(frame);
        var header = new ReplyHeader();
        header.deserialize(body, "");
        return new Reply(header, body, frame);
    }

    /** Whether the server has closed the connection, and all before that was read. */
    boolean isAtEnd() throws IOException {
        return in.read() == -1;
    }

    /** Ends the session, reads until the server closes the connection, and returns the zxid of the end. */
    long endSession() throws IOException {
        Reply reply = ask(Opcode.CLOSE_SESSION);
        assertThat(isAtEnd()).isTrue();
        close();
        return reply.header().getZxid();
    }

    /** Sends a ping. Its answer comes after all notifications of changes that others have seen. */
    void ping() throws IOException {
        send(new RequestHeader(PING, Opcode.PING));
    }

    /** What it was notified of since the last call, up to the answer of one {@link #ping}. */
    List<String> events() throws IOException {
        Reply _ = reply(PING);
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    private Reply reply(int wanted) throws IOException {
        while (true) {
            Reply next = next();
            int found = next.header().getXid();
            if (found == wanted) {
                return next;
            }
            if (found != NOTIFICATION) {
                throw new IOException("answer " + found + " instead of " + wanted);
            }
            var event = new WatcherEvent();
            event.deserialize(next.body(), "");
            events.add(event.getType() + " " + event.getPath());
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
