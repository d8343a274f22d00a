package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundariesTest {
    private static final List<Integer> LENGTHS = List.of(0, 1, 255, 256, 0, 16_384, 65_535, 7);

    private final ByteBuf stream = Unpooled.buffer();
    private final List<Integer> ends = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1_000_000})
    void findsTheEndsOfRecords(int pieceBytes) {
        for (int length : LENGTHS) {
            stream.writeByte(23).writeShort(0x303).writeShort(length).writeZero(length);
            ends.add(stream.writerIndex());
        }

        follow(Boundaries.ofTls(), pieceBytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1_000_000})
    void findsTheEndsOfFramesAfterThePreface(int pieceBytes) {
        stream.writeBytes(new byte[] {'P', 'R', 'I'}).writeZero(21);
        ends.add(stream.writerIndex());
        for (int length : LENGTHS) {
            stream.writeMedium(2 * length).writeShort(-1).writeInt(-1).writeZero(2 * length);
            ends.add(stream.writerIndex());
        }

        follow(Boundaries.ofHttp2(true), pieceBytes);
    }

    private void follow(Boundaries boundaries, int pieceBytes) {
        while (stream.isReadable()) {
            boundaries.pass(stream.readSlice(Math.min(pieceBytes, stream.readableBytes())));
            assertThat(boundaries.isComplete()).isEqualTo(ends.contains(stream.readerIndex()));
        }
    }
}
