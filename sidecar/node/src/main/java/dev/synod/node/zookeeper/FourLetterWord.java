package dev.synod.node.zookeeper;

import dev.synod.node.api.Uncaught;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Recognizes the words, such as {@code ruok}, that monitoring sends in place of the first frame. As the
 * length of a frame they would be far too large.
 */
final class FourLetterWord extends ByteToMessageDecoder {
    private static final int LETTERS = 4;

    private final ZooKeeperDoor door;
    private boolean answered;

    FourLetterWord(ZooKeeperDoor door) {
        this.door = door;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (answered) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < LETTERS) {
            return;
        }
        String word = in.toString(in.readerIndex(), LETTERS, StandardCharsets.US_ASCII);
        if (!word.chars().allMatch(letter -> letter >= 'a' && letter <= 'z')) {
            context.pipeline().remove(this); // passes on what it has read
            return;
        }
        answered = true;
        Uncaught.then(new StatusTexts(door).answer(word), answer -> {
            context.write(ByteBufUtil.writeUtf8(context.alloc(), answer));
            ZooKeeperDoor.closeAfterWriting(context.channel());
        });
    }
}
