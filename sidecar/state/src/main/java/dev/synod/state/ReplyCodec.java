package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;

/** Encodes replies as a byte for the type, followed by the components of the record in order. */
public final class ReplyCodec {
    private static final Refusal[] REFUSALS = Refusal.values();

    // The number of a type never changes, and is never used again.
    private static final int REFUSED = 0;
    private static final int DONE = 1;
    private static final int ATTACHED = 2;
    private static final int GRANTED = 3;
    private static final int QUEUED = 4;
    private static final int BUSY = 5;
    private static final int COMMITTED = 6;
    private static final int RANGED = 7;
    private static final int ATTACHED_WITH_KEY = 8;

    private static final int STORED = 0;
    private static final int DELETED = 1;
    private static final int FOUND = 2;

    private static final int CAPACITY_BYTES = 32;

    /** Characters at the start and at the end of a long refusal, each of which has at most three bytes. */
    private static final int REFUSAL_PART_CHARS = 300;

    private ReplyCodec() {}

    /** Encodes a reply. */
    public static Bytes encode(Reply reply) {
        var writer = new ByteWriter(CAPACITY_BYTES);
        write(writer, reply);
        return Bytes.of(writer.toArray());
    }

    /**
     * Decodes a reply.
     *
     * @throws MalformedException if the bytes are not a reply
     */
    public static Reply decode(Bytes frame) {
        return decode(new ByteReader(frame.array()));
    }

    static Reply decode(ByteReader reader) {
        Reply reply = read(reader);
        reader.expectEnd();
        return reply;
    }

    static void write(ByteWriter w, Reply reply) {
        switch (reply) {
            case Reply.Refused r -> {
                w.writeByte(REFUSED);
                Forms.writeEnum(w, r.reason());
                w.writeText(fitting(r.text()), Limits.REFUSAL_BYTES_MAX);
                w.writeLong(r.current());
            }
            case Reply.Done r -> {
                w.writeByte(DONE);
                w.writeBoolean(r.changed());
            }
            case Reply.Attached r -> {
                w.writeByte(r.key() == 0 ? ATTACHED : ATTACHED_WITH_KEY);
                w.writeLong(r.session());
                w.writeLong(r.attachGeneration());
                w.writeInt(r.ttlMillis());
                if (r.key() != 0) {
                    w.writeLong(r.key());
                }
            }
            case Reply.Granted r -> {
                w.writeByte(GRANTED);
                w.writeLong(r.token());
            }
            case Reply.Queued r -> {
                w.writeByte(QUEUED);
                w.writeInt(r.position());
            }
            case Reply.Busy r -> {
                w.writeByte(BUSY);
                Forms.writeList(w, r.holders(), Forms::writeHolder);
                w.writeInt(r.position());
            }
            case Reply.Committed r -> {
                w.writeByte(COMMITTED);
                w.writeLong(r.revision());
                w.writeBoolean(r.succeeded());
                Forms.writeList(w, r.outcomes(), ReplyCodec::writeOutcome);
            }
            case Reply.Ranged r -> {
                w.writeByte(RANGED);
                w.writeLong(r.revision());
                writeOutcome(w, r.found());
            }
        }
    }

    /**
     * Leaves out the middle of a text that is too long, because it names a long path of a node. Shorter texts
     * must stay as they are: stored replies contain them, and these are equal on all members.
     */
    private static String fitting(String text) {
        return Names.fits(text, Limits.REFUSAL_BYTES_MAX)
                ? text
                : part(text, 0, REFUSAL_PART_CHARS) + "..."
                        + part(text, text.length() - REFUSAL_PART_CHARS, text.length());
    }

    /** A part of {@code text}, without the halves of characters at its ends. */
    private static String part(String text, int from, int to) {
        return text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from,
                Character.isHighSurrogate(text.charAt(to - 1)) ? to - 1 : to);
    }

    private static Reply read(ByteReader r) {
        return switch (r.readByte()) {
            case REFUSED -> new Reply.Refused(Forms.readEnum(r, REFUSALS),
                    r.readText(Limits.REFUSAL_BYTES_MAX), r.readLong());
            case DONE -> new Reply.Done(r.readBoolean());
            case ATTACHED -> new Reply.Attached(r.readLong(), r.readLong(), r.readInt());
            case ATTACHED_WITH_KEY -> readAttachedWithKey(r);
            case GRANTED -> new Reply.Granted(r.readLong());
            case QUEUED -> new Reply.Queued(r.readInt());
            case BUSY -> new Reply.Busy(
                    Forms.readList(r, Forms.HOLDER_BYTES_MIN, Forms::readHolder), r.readInt());
            case COMMITTED -> new Reply.Committed(
                    r.readLong(), r.readBoolean(), Forms.readList(r, 1, ReplyCodec::readOutcome));
            case RANGED -> {
                long revision = r.readLong();
                if (readOutcome(r) instanceof Outcome.Found found) {
                    yield new Reply.Ranged(revision, found);
                }
                throw new MalformedException("an outcome of a read that contains no range");
            }
            default -> throw new MalformedException("an unknown type of reply");
        };
    }

    private static void writeOutcome(ByteWriter w, Outcome outcome) {
        switch (outcome) {
            case Outcome.Stored o -> w.writeByte(STORED);
            case Outcome.Deleted o -> {
                w.writeByte(DELETED);
                w.writeInt(o.count());
            }
            case Outcome.Found o -> {
                w.writeByte(FOUND);
                Forms.writeList(w, o.values(), Forms::writeKeyValue);
                w.writeInt(o.count());
                w.writeBoolean(o.more());
            }
        }
    }

    private static Outcome readOutcome(ByteReader r) {
        return switch (r.readByte()) {
            case STORED -> new Outcome.Stored();
            case DELETED -> new Outcome.Deleted(r.readInt());
            case FOUND -> new Outcome.Found(
                    Forms.readList(r, Forms.KEY_VALUE_BYTES_MIN, Forms::readKeyValue), r.readInt(),
                    r.readBoolean());
            default -> throw new MalformedException("an unknown type of outcome");
        };
    }

    private static Reply readAttachedWithKey(ByteReader r) {
        var attached = new Reply.Attached(r.readLong(), r.readLong(), r.readInt(), r.readLong());
        if (!SessionKey.isKey(attached.key())) {
            throw new MalformedException("an invalid session key");
        }
        return attached;
    }
}
