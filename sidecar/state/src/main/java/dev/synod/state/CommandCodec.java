package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.bytes.SeededRandom;
import java.util.List;

/**
 * Encodes commands as a byte for the type and then the fields. Every command has exactly one encoding, and no
 * two commands have the same.
 */
public final class CommandCodec {
    private static final int CAPACITY_BYTES = 128;

    private CommandCodec() {}

    /**
     * Encodes a command.
     *
     * @throws IllegalArgumentException for an invalid command; {@link Validity} finds those beforehand
     */
    public static Bytes encode(Command command) {
        var writer = new ByteWriter(CAPACITY_BYTES);
        command.list(new Writer(writer));
        return Bytes.of(writer.toArray());
    }

    private record Writer(ByteWriter bytes) implements Fields {
        @Override
        public <T> Fields add(Field<T> field, T value) {
            field.writer().accept(bytes, value);
            return this;
        }

        @Override
        public Fields addAll(List<? extends Listed> parts) {
            bytes.writeNaturalInt(parts.size());
            for (Listed part : parts) {
                part.list(this);
            }
            return this;
        }
    }

    /**
     * Decodes a command, or returns the reason why the bytes are invalid. Never throws, and allocates at most
     * a small multiple of the length of {@code frame}.
     */
    public static Decoded decode(Bytes frame, Stores stores) {
        if (frame.length() > Limits.REQUEST_BYTES_MAX) {
            return new Reply.Refused(Refusal.REQUEST_TOO_LARGE, "the command has " + frame.length()
                    + " bytes; allowed: at most " + Limits.REQUEST_BYTES_MAX);
        }
        try {
            var reader = new ByteReader(frame.array());
            CommandType type = stores.commandType(reader.readByte());
            if (type == null) {
                throw new MalformedException("an unknown type of command");
            }
            Command command = type.reader().apply(reader);
            reader.expectEnd();
            Reply.Refused refused = Validity.refusalOf(command);
            return refused == null ? command : refused;
        } catch (MalformedException e) {
            return new Reply.Refused(Refusal.MALFORMED, "not a command: " + e.getMessage());
        }
    }

    /**
     * A hash of 64 bits of what a client's command does. It is the same whenever a client repeats a request,
     * and differs for another command. So it leaves out the request, whose acknowledgement may change, and
     * whether the claimant of a lock waits, because its time may have run out.
     *
     * @param frame an encoded {@link Command.OfClient}
     */
    static long digest(Bytes frame) {
        int type = frame.at(0);
        int end = frame.length() - (type == CommandType.ACQUIRE_LOCK.number() ? 1 : 0);
        var rest = new ByteReader(frame.array(), 1 + Forms.REQUEST_BYTES, end);
        return SeededRandom.mix(Tally.hash(rest) + type);
    }
}
