package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The parts that ZooKeeper's records consist of: numbers are big-endian; texts, bytes and lists have a length
 * of four bytes, which is -1 for null.
 *
 * <p>Reading throws {@link MalformedException} when the bytes end too early, and allocates no more than a
 * small multiple of the bytes that are there.
 */
final class Jute {
    private static final int NULL = -1;

    private Jute() {}

    static int readInt(ByteBuf in) {
        return require(in, Integer.BYTES).readInt();
    }

    static long readLong(ByteBuf in) {
        return require(in, Long.BYTES).readLong();
    }

    static boolean readBoolean(ByteBuf in) {
        return require(in, Byte.BYTES).readByte() != 0;
    }

    /** Null is read as no text: the server has no use for the difference. */
    static String readText(ByteBuf in) {
        int length = readLength(in, 1);
        return length <= 0 ? "" : in.readCharSequence(length, StandardCharsets.UTF_8).toString();
    }

    static @Nullable Bytes readBytes(ByteBuf in) {
        int length = readLength(in, 1);
        if (length == NULL) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return Bytes.of(bytes);
    }

    /** A list of things of which each has at least {@code bytesMin} bytes; empty for null. */
    static <T> List<T> readList(ByteBuf in, int bytesMin, Function<ByteBuf, T> form) {
        int count = readLength(in, bytesMin);
        List<T> list = new ArrayList<>(Math.max(0, count));
        for (int i = 0; i < count; i++) {
            list.add(form.apply(in));
        }
        return list;
    }

    private static int readLength(ByteBuf in, int bytesMinEach) {
        int length = readInt(in);
        if (length < NULL || length > in.readableBytes() / bytesMinEach) {
            throw new MalformedException(
                    "a length of %s, and %s bytes are left".formatted(length, in.readableBytes()));
        }
        return length;
    }

    private static ByteBuf require(ByteBuf in, int bytes) {
        if (in.readableBytes() < bytes) {
            throw new MalformedException("cut short");
        }
        return in;
    }

    static void writeText(ByteBuf out, String text) {
        out.writeInt(ByteBufUtil.utf8Bytes(text));
        ByteBufUtil.writeUtf8(out, text);
    }

    static void writeBytes(ByteBuf out, @Nullable Bytes bytes) {
        if (bytes == null) {
            out.writeInt(NULL);
        } else {
            out.writeInt(bytes.length()).writeBytes(bytes.array());
        }
    }

    static <T> void writeList(ByteBuf out, List<T> list, BiConsumer<ByteBuf, T> form) {
        out.writeInt(list.size());
        list.forEach(item -> form.accept(out, item));
    }
}
