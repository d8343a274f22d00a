package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A frame that is encoded piece by piece, as fast as its client reads. Until then it only refers to the data
 * and names in the state, so any number of clients can read one large node without a copy for each.
 */
final class OutgoingFrame {
    private static final int DATA_PIECE_BYTES = 2 << 10;

    /** A number of pieces that {@code form} writes by their index. */
    private record Run(int count, ObjIntConsumer<ByteBuf> form) {}

    private final List<Run> runs = new ArrayList<>(4);
    private boolean isBegun;
    private int run;
    private int piece;

    /** Appends a small piece. Each form must write the same bytes whenever it is called. */
    OutgoingFrame add(Consumer<ByteBuf> form) {
        return add(1, (out, index) -> form.accept(out));
    }

    /** Appends several small pieces. */
    OutgoingFrame add(int count, ObjIntConsumer<ByteBuf> form) {
        if (count > 0) {
            runs.add(new Run(count, form));
        }
        return this;
    }

    /** Appends the size of a list, and its items. */
    <T> OutgoingFrame addList(List<T> items, BiConsumer<ByteBuf, T> form) {
        return add(out -> out.writeInt(items.size()))
                .add(items.size(), (out, index) -> form.accept(out, items.get(index)));
    }

    /** Appends the length of data, and its bytes. */
    OutgoingFrame addData(@Nullable Bytes data) {
        if (data == null || data.length() <= DATA_PIECE_BYTES) {
            return add(out -> Jute.writeBytes(out, data));
        }
        return add(out -> out.writeInt(data.length()))
                .add(Math.ceilDiv(data.length(), DATA_PIECE_BYTES), (out, index) -> {
                    int from = index * DATA_PIECE_BYTES;
                    out.writeBytes(data.array(), from, Math.min(DATA_PIECE_BYTES, data.length() - from));
                });
    }

    /**
     * Writes the next pieces until {@code out} has at least {@code enoughBytes}. The first call begins with
     * the length of the frame.
     *
     * @return whether the frame is complete
     */
    boolean writeTo(ByteBuf out, int enoughBytes) {
        int start = out.writerIndex();
        if (!isBegun) {
            out.writeInt(0);
        }
        while (run < runs.size() && out.readableBytes() < enoughBytes) {
            Run current = runs.get(run);
            current.form().accept(out, piece++);
            if (piece == current.count()) {
                run++;
                piece = 0;
            }
        }
        boolean isComplete = run == runs.size();
        if (!isBegun) {
            isBegun = true;
            out.setInt(start, out.writerIndex() - start - Integer.BYTES + (isComplete ? 0 : bytesLeft()));
        }
        return isComplete;
    }

    private int bytesLeft() {
        ByteBuf scratch = Unpooled.buffer();
        int bytes = 0;
        for (int next = run; next < runs.size(); next++) {
            for (int index = next == run ? piece : 0; index < runs.get(next).count(); index++) {
                runs.get(next).form().accept(scratch.clear(), index);
                bytes += scratch.readableBytes();
            }
        }
        scratch.release();
        return bytes;
    }
}
