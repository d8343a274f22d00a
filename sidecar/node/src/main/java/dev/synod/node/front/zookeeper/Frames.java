package dev.synod.node.front.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;
import java.util.List;

/** Cuts what a client sends into frames, as soon as its connection has memory for the next one. */
final class Frames extends ByteToMessageDecoder {
    /** The xid and the opcode. */
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final ZooKeeperConnection connection;

    Frames(ZooKeeperConnection connection) {
        this.connection = connection;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (connection.dropsInput()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int bytes = in.getInt(in.readerIndex());
        if (connection.isNew() && (bytes < 0 || bytes > ZooKeeperConnection.SMALL_BYTES)) {
            connection.refuseProtocol();
            in.skipBytes(in.readableBytes());
            return;
        }
        if (bytes < 0) {
            throw new CorruptedFrameException("its length is " + bytes);
        }
        if (bytes > ZooKeeperPort.FRAME_BYTES_MAX) {
            throw new TooLongFrameException("its length is " + bytes);
        }
        int arrived = in.readableBytes() - Integer.BYTES;
        if (arrived < Math.min(bytes, HEADER_BYTES)) {
            return;
        }
        int opcode = bytes < HEADER_BYTES ? Opcode.ERROR : in.getInt(in.readerIndex() + HEADER_BYTES);
        boolean isComplete = arrived >= bytes;
        if (connection.accepts(bytes, opcode, isComplete) && isComplete) {
            in.skipBytes(Integer.BYTES);
            out.add(in.readRetainedSlice(bytes));
        }
    }

    /** Unlike the usual decoder, it does not read on by itself: the connection decides that. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        discardSomeReadBytes();
        context.fireChannelReadComplete();
    }
}
