package dev.synod.node.front.zookeeper;

import com.google.protobuf.ByteString;
import dev.synod.node.rpc.Uncaught;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the words, such as {@code ruok}, that monitoring sends in place of the first frame. As the
 * length of a frame they would be far too large.
 */
public final class FourLetterWord extends ByteToMessageDecoder {
    private static final int LETTERS = 4;

    private final ZooKeeperPort zooKeeper;
    private final PathCheck check;
    private boolean answered;

    FourLetterWord(ZooKeeperPort zooKeeper, PathCheck check) {
        this.check = check;
        this.zooKeeper = zooKeeper;
    }

    private static boolean isWord(String text) {
        return text.length() == LETTERS && text.chars().allMatch(letter -> letter >= 'a' && letter <= 'z');
    }

    /**
     * The answer of an agent that has no member, which is that of a member without a quorum.
     *
     * @param first the first bytes of a connection
     * @return null if they are not a word
     */
    public static @Nullable String answerWithoutMember(ByteString first) {
        String word = first.substring(0, Math.min(first.size(), LETTERS)).toString(StandardCharsets.US_ASCII);
        return switch (word) {
            case "ruok" -> "imok";
            case "isro" -> "null";
            default -> isWord(word) ? "This ZooKeeper instance is not currently serving requests\n" : null;
        };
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
        if (!isWord(word)) {
            context.pipeline().remove(this); // passes on what it has read
            return;
        }
        answered = true;
        CompletableFuture<String> text = check.accepts(word)
                ? new StatusTexts(zooKeeper, check).answer(word)
                : CompletableFuture.completedFuture(
                        word + " is not executed because it needs an access rule for the path /.\n");
        Uncaught.then(text, answer -> {
            context.write(ByteBufUtil.writeUtf8(context.alloc(), answer));
            ZooKeeperPort.closeAfterWriting(context.channel());
        });
    }
}
