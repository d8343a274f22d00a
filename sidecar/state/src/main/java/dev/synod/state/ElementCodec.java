package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.MalformedException;

/** Encodes elements as a byte for the type, followed by the fields. */
final class ElementCodec {
    // This is also the order of types in a snapshot: an element comes after the elements to which it refers.
    static final int HEADER = 0;
    static final int SESSION = 1;
    static final int REPLY = 2;
    static final int HOLDER = 3;
    static final int WAITER = 4;
    static final int LEADER = 5;
    static final int CANDIDATE = 6;
    static final int VERSION = 7;

    /** Higher types belong to stores. */
    static final int LAST_BUILT_IN = VERSION;

    private ElementCodec() {}

    static void write(ByteWriter w, Element element) {
        if (element instanceof Element.OfStore e) {
            e.element().write(w);
            return;
        }
        w.writeByte(element.place().type());
        switch (element) {
            case Element.Header e -> writeHeader(w, e);
            case Element.OfSession e -> writeSession(w, e.session());
            case Element.OfReply e -> {
                w.writeLong(e.session());
                w.writeLong(e.request());
                w.writeSizedBytes(e.reply());
            }
            case Element.OfHolder e -> {
                Forms.writeName(w, e.name());
                Forms.writeHolder(w, e.holder());
            }
            case Element.OfWaiter e -> {
                Forms.writeName(w, e.name());
                Forms.writeClaim(w, e.waiter().claim());
                w.writeLong(e.waiter().ticket());
            }
            case Element.OfLeader e -> {
                Forms.writeName(w, e.name());
                Forms.writeClaimant(w, e.leader().claimant());
                w.writeLong(e.leader().token());
                w.writeSizedBytes(e.leader().value());
            }
            case Element.OfCandidate e -> {
                Forms.writeName(w, e.name());
                Forms.writeClaimant(w, e.candidate().claimant());
                w.writeLong(e.candidate().ticket());
                w.writeSizedBytes(e.candidate().value());
            }
            case Element.OfStore e -> throw new AssertionError("written above");
        }
    }

    /**
     * Decodes the fields of an element, which follow its type.
     *
     * @throws MalformedException if the bytes are not an element
     */
    static Element read(ByteReader r, int type, Stores stores, int levelMax) {
        return switch (type) {
            case HEADER -> readHeader(r, levelMax);
            case SESSION -> new Element.OfSession(readSession(r));
            case REPLY -> new Element.OfReply(r.readLong(), r.readLong(), r.readSizedBytes());
            case HOLDER -> new Element.OfHolder(Forms.readName(r), Forms.readHolder(r));
            case WAITER ->
                    new Element.OfWaiter(Forms.readName(r), new Waiter(Forms.readClaim(r), r.readLong()));
            case LEADER -> new Element.OfLeader(Forms.readName(r),
                    new Leader(Forms.readClaimant(r), r.readLong(), Forms.readValue(r)));
            case CANDIDATE -> new Element.OfCandidate(Forms.readName(r),
                    new Candidate(Forms.readClaimant(r), r.readLong(), Forms.readValue(r)));
            case VERSION -> throw new MalformedException("a value in the place of another element");
            default -> new Element.OfStore(stores.readElement(r, type));
        };
    }

    private static void writeHeader(ByteWriter w, Element.Header header) {
        w.writeShort(header.level());
        w.writeUuid(header.clusterId());
        w.writeLong(header.index());
        w.writeLong(header.revision());
        w.writeLong(header.compacted());
        w.writeLong(header.nextSession());
        Forms.writeTerm(w, header.term());
        if (header.level() > Level.FIRST) {
            w.writeLong(header.stateBytesMax());
            w.writeLong(header.firstWithKey());
        }
    }

    private static Element.Header readHeader(ByteReader r, int levelMax) {
        int level = r.readShort();
        if (level < Level.FIRST) {
            throw new MalformedException("level " + level + " of the state; the first is " + Level.FIRST);
        }
        if (level > levelMax) {
            throw MalformedException.ofLaterRelease(Level.unknown("the state", level, levelMax));
        }
        return new Element.Header(
                r.readUuid(), r.readLong(), r.readLong(), r.readLong(), r.readLong(), Forms.readTerm(r),
                level,
                level == Level.FIRST ? Limits.STATE_BYTES_MAX : r.readLong(),
                level == Level.FIRST ? Long.MAX_VALUE : r.readLong());
    }

    private static void writeSession(ByteWriter w, Session session) {
        w.writeLong(session.id());
        w.writeInt(session.ttlMillis());
        Forms.writeText(w, session.identity());
        Forms.writeList(w, session.labels(), Forms::writeLabel);
        w.writeSizedBytes(session.secretHash());
        w.writeLong(session.attachGeneration());
        w.writeLong(session.ackedBelow());
    }

    private static Session readSession(ByteReader r) {
        return new Session(r.readLong(), r.readInt(), Forms.readText(r),
                Forms.readList(r, Forms.LABEL_BYTES_MIN, Forms::readLabel), r.readSizedBytes(),
                r.readLong(), r.readLong());
    }
}
