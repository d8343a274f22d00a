package dev.synod.node.rpc;

import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.synod.node.front.grpc.Shown;
import io.grpc.protobuf.StatusProto;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A client that can send parts of messages, which gRPC's own client cannot. It accepts only errors. */
final class RawCalls implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_BYTES_MAX = 16_384;
    private static final byte[] WINDOW_OF_ZERO = {0, 4, 0, 0, 0, 0};

    private final Socket socket;
    private final Http2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final List<Shown> errors = new ArrayList<>();
    private int stream = -1;

    RawCalls(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.getOutputStream()
                .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        frame(SETTINGS, 0, 0, ByteBuffer.wrap(WINDOW_OF_ZERO));
        frame(SETTINGS, ACK, 0, ByteBuffer.allocate(0));
    }

    /** A message with its length before it. */
    static byte[] framed(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
    }

    /** Starts a call, sends these bytes, and ends its requests if they are the {@code last} ones. */
    void call(String method, byte[] bytes, boolean last) throws IOException {
        stream += 2;
        var headers = new ByteArrayOutputStream();
        List<String> words = List.of(":method", "POST", ":scheme", "http", ":path", "/" + method,
                ":authority", "localhost", "content-type", "application/grpc", "te", "trailers");
        for (int i = 0; i < words.size(); i++) {
            if (i % 2 == 0) {
                headers.write(0); // a literal name and value follow
            }
            headers.write(words.get(i).length());
            headers.writeBytes(words.get(i).getBytes(StandardCharsets.US_ASCII));
        }
        frame(HEADERS, END_HEADERS, stream, ByteBuffer.wrap(headers.toByteArray()));
        for (int at = 0; at < bytes.length; at += FRAME_BYTES_MAX) {
            int length = Math.min(FRAME_BYTES_MAX, bytes.length - at);
            frame(DATA, last && at + length == bytes.length ? END_STREAM : 0, stream,
                    ByteBuffer.wrap(bytes, at, length));
        }
    }

    /** The errors with which its calls have ended so far. */
    List<Shown> errors() throws IOException, Http2Exception {
        var in = new DataInputStream(socket.getInputStream());
        while (in.available() > 0) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int id = in.readInt();
            byte[] content = in.readNBytes(lengthAndType >>> 8);
            CharSequence details = (lengthAndType & 0xFF) == HEADERS
                    ? decoder.decodeHeaders(id, Unpooled.wrappedBuffer(content))
                            .get("grpc-status-details-bin")
                    : null;
            if (details != null) {
                errors.add(Shown.of(StatusProto.toStatusRuntimeException(
                        Status.parseFrom(Base64.getDecoder().decode(details.toString())))));
            }
        }
        return errors;
    }

    private void frame(int type, int flags, int id, ByteBuffer content) throws IOException {
        socket.getOutputStream().write(ByteBuffer.allocate(9 + content.remaining())
                .putInt(content.remaining() << 8 | type).put((byte) flags).putInt(id).put(content).array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
