package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A field of a command or of one of its parts: how it is written and read, and which values are valid.
 *
 * @param writer writes a valid value
 * @param reader reads what {@code writer} wrote, and checks no more than it must to do so
 * @param rule the refusal of an invalid value; null for a valid one
 */
public record Field<T>(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader,
        Function<T, Reply.@Nullable Refused> rule) {

    /** The type of a command. {@link CommandCodec} reads it, because it depends on the stores. */
    static final Field<CommandType> TYPE = any((w, type) -> w.writeByte(type.number()), r -> {
        throw new UnsupportedOperationException("the type of a command is not read as a field");
    });

    /** The request of a command that needs a session. */
    static final Field<Request> REQUEST =
            new Field<>(Forms::writeRequest, Forms::readRequest, r -> Validity.request(r, true));
    /** The request of a command that may do without a session. */
    static final Field<Request> ANY_REQUEST =
            new Field<>(Forms::writeRequest, Forms::readRequest, r -> Validity.request(r, false));

    public static final Field<Long> SESSION = natural("session");
    public static final Field<Long> ATTACH_GENERATION = natural("attach generation");
    static final Field<Ballot> TERM = new Field<>(Forms::writeTerm, Forms::readTerm, Validity::term);
    static final Field<Integer> TTL_MILLIS =
            new Field<>(ByteWriter::writeInt, ByteReader::readInt, Validity::ttl);
    static final Field<String> IDENTITY = text("identity");
    static final Field<List<Label>> LABELS =
            list(Forms::writeLabel, Forms::readLabel, Forms.LABEL_BYTES_MIN, Validity::labels);
    static final Field<Bytes> SECRET_HASH = bytes(Validity::secret);
    static final Field<UUID> CLUSTER_ID = any(ByteWriter::writeUuid, ByteReader::readUuid);

    static final Field<String> LOCK = name("lock");
    static final Field<String> OWNER = name("owner");
    static final Field<LockMode> MODE = constant(LockMode.values());
    static final Field<Integer> HOLDERS_MAX = any(ByteWriter::writeInt, ByteReader::readInt);
    static final Field<Long> TOKEN = natural("token");
    static final Field<String> REASON = text("reason");

    static final Field<String> ELECTION = name("election");
    static final Field<String> CANDIDATE = name("candidate");

    static final Field<String> KEY = name("key");
    static final Field<Bytes> VALUE = bytes(Validity::value);
    public static final Field<Long> REVISION = natural("revision");
    static final Field<KeyRange> RANGE = new Field<>(Forms::writeRange, Forms::readRange, Validity::range);
    static final Field<Integer> LIMIT = new Field<>(ByteWriter::writeInt, ByteReader::readInt,
            limit -> Validity.natural("limit", limit));
    static final Field<Compare.Target> TARGET = constant(Compare.Target.values());
    static final Field<Compare.Relation> RELATION = constant(Compare.Relation.values());
    static final Field<Long> NUMBER = natural("number");
    static final Field<Domain> DOMAIN = constant(Domain.values());
    static final Field<String> FENCE = name("fence");

    /** The type of a part, which has its own numbers in each list of parts. */
    static final Field<Integer> PART_TYPE = any(ByteWriter::writeByte, ByteReader::readByte);
    static final Field<Boolean> FLAG = any(ByteWriter::writeBoolean, ByteReader::readBoolean);

    /** The fields with names that begin with a namespace. */
    static final List<Field<String>> WITH_NAMESPACE = List.of(LOCK, ELECTION, KEY, FENCE);

    /** Reads a value, which may be invalid. */
    public T read(ByteReader bytes) {
        return reader.apply(bytes);
    }

    /** A field in which every value is valid. */
    public static <T> Field<T> any(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
        return new Field<>(writer, reader, value -> null);
    }

    /** A list whose items have at least {@code bytesMin} bytes each. */
    public static <T> Field<List<T>> list(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader,
            int bytesMin, Function<List<T>, Reply.@Nullable Refused> rule) {
        return new Field<>((w, list) -> Forms.writeList(w, list, writer),
                r -> Forms.readList(r, bytesMin, reader), rule);
    }

    private static <E extends Enum<E>> Field<E> constant(E[] constants) {
        return any(Forms::writeEnum, r -> Forms.readEnum(r, constants));
    }

    private static Field<String> name(String what) {
        return new Field<>(Forms::writeName, Forms::readName, name -> Validity.name(what, name));
    }

    private static Field<String> text(String what) {
        return new Field<>(Forms::writeText, Forms::readText, text -> Validity.text(what, text));
    }

    /** A number that must not be negative; {@code what} names it in a refusal. */
    public static Field<Long> natural(String what) {
        return new Field<>(ByteWriter::writeLong, ByteReader::readLong, n -> Validity.natural(what, n));
    }

    private static Field<Bytes> bytes(Function<Bytes, Reply.@Nullable Refused> rule) {
        return new Field<>(ByteWriter::writeSizedBytes, ByteReader::readSizedBytes, rule);
    }
}
