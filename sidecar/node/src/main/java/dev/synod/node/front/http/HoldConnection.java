package dev.synod.node.front.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalStream;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The stream {@code Hold} as lines of JSON, after an upgrade. The end of the input cancels the stream and
 * does not complete it, because a proxy may have closed the connection of a client that lives.
 */
final class HoldConnection extends StreamConnection implements LocalStream.Receiver<HoldResponse> {
    static final String PROTOCOL = "synod-hold";

    /** Enough for the largest token and the largest value in one hold. */
    private static final int LINE_BYTES_MAX = 32 << 10;

    private final LocalStream<HoldRequest, HoldResponse> stream;
    /** Lines that the stream has not asked for yet. Nothing is read while there are any. */
    private final ArrayDeque<String> waiting = new ArrayDeque<>();
    private final BodyMemory memory;
    /** The line that has not arrived completely. */
    private ByteBuf partial = emptyLine();
    /** Whether the memory for a long line was requested, and whether that request still waits. */
    private boolean wantsMemory;
    private boolean awaitsMemory;
    private boolean upgraded;
    private boolean passing;

    HoldConnection(Api api, Channel channel, HttpCall request, BodyMemory memory) {
        super(api, channel, new Metadata(), request.authorization());
        this.memory = memory;
        stream = client.stream(HoldServiceGrpc.getHoldMethod(), this);
    }

    @Override
    void begin() {
        stream.start();
        if (!stream.wantsRequest()) {
            return; // it was refused
        }
        upgraded = true;
        upgrade(PROTOCOL);
    }

    private static ByteBuf emptyLine() {
        return Unpooled.buffer(0, LINE_BYTES_MAX);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            split(bytes);
        }
        super.channelRead(context, message);
        requested();
    }

    /** Netty's decoder for lines cannot be used: it reads on until a line is complete. */
    private void split(ByteBuf bytes) {
        while (bytes.isReadable()) {
            int end = bytes.bytesBefore((byte) '\n');
            int length = end < 0 ? bytes.readableBytes() : end;
            if (length > partial.maxWritableBytes()) {
                fail("a line is too long; allowed: at most %s bytes".formatted(LINE_BYTES_MAX));
                return;
            }
            partial.writeBytes(bytes, length);
            if (end >= 0) {
                bytes.skipBytes(1);
                waiting.add(partial.toString(StandardCharsets.UTF_8));
                partial = emptyLine();
            }
        }
    }

    @Override
    public void requested() {
        if (passing) {
            return;
        }
        passing = true;
        while (stream.wantsRequest() && !waiting.isEmpty()) {
            memory.clientIsNext(true);
            pass(waiting.remove());
        }
        passing = false;
        if (channel.isActive()) {
            adjustMemory();
            readOn();
        }
    }

    /** A long line is read only when the budget of all connections has memory for the longest one. */
    private void adjustMemory() {
        int bytes = partial.readableBytes() + waiting.stream().mapToInt(String::length).sum();
        if (bytes > BodyMemory.SMALL_BYTES && !wantsMemory) {
            wantsMemory = true;
            awaitsMemory = true;
            memory.await(LINE_BYTES_MAX, () -> {
                awaitsMemory = false;
                memory.clientIsNext(true);
                readOn();
            });
        } else if (bytes <= BodyMemory.SMALL_BYTES && wantsMemory) {
            wantsMemory = false;
            awaitsMemory = false;
            memory.leave();
        }
    }

    private void readOn() {
        channel.config().setAutoRead(waiting.isEmpty() && !awaitsMemory);
    }

    private void pass(String line) {
        String tooLong = Numbers.tooLong(line, HoldRequest.getDescriptor());
        if (tooLong != null) {
            fail("the number of " + tooLong + " is too long; allowed: numbers of 64 bits");
            return;
        }
        HoldRequest.Builder request = HoldRequest.newBuilder();
        try {
            JsonFormat.parser().merge(line, request);
        } catch (InvalidProtocolBufferException e) {
            fail("a line is not a valid HoldRequest in JSON: " + e.getMessage());
            return;
        }
        stream.send(request.build());
    }

    private void fail(String text) {
        stream.cancel();
        closed(Errors.malformed(text));
    }

    @Override
    public void message(HoldResponse message) {
        channel.writeAndFlush(ByteBufUtil.writeUtf8(channel.alloc(), Json.of(message) + "\n"));
    }

    @Override
    public boolean isReady() {
        return channel.isWritable();
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        if (error == null) {
            channel.close();
        } else if (upgraded) {
            finish(Unpooled.wrappedBuffer(HttpErrors.of(error).json().array()));
        } else {
            refuse(HttpErrors.of(error));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            // Later, because a write of the stream itself may have caused the change.
            context.executor().execute(stream::ready);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stream.cancel();
        memory.leave();
    }
}
