package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;

/**
 * Encodes the replies that are stored with a session. From level 2 on, a digest of the command comes before
 * the reply. So another command with the same request id is refused, and does not get this reply.
 */
final class KeptReply {
    /** The additional size of a reply with a digest. */
    static final int DIGEST_BYTES = 1 + Long.BYTES;

    /** Replaces the type of a reply. A digest and the reply follow. */
    private static final int WITH_DIGEST = 0x80;

    private static final int CAPACITY_BYTES = 48;

    private KeptReply() {}

    /** Encodes a reply without a digest, as at level 1. */
    static Bytes of(Reply reply) {
        return ReplyCodec.encode(reply);
    }

    /** Encodes a reply with the {@link CommandCodec#digest} of its command. */
    static Bytes of(Reply reply, long digest) {
        var writer = new ByteWriter(CAPACITY_BYTES);
        writer.writeByte(WITH_DIGEST);
        writer.writeLong(digest);
        ReplyCodec.write(writer, reply);
        return Bytes.of(writer.toArray());
    }

    private static boolean hasDigest(Bytes kept) {
        return kept.length() > DIGEST_BYTES && (kept.at(0) & 0xFF) == WITH_DIGEST;
    }

    /**
     * Whether a stored reply belongs to the command with this digest. A reply without a digest matches every
     * command.
     */
    static boolean answers(Bytes kept, long digest) {
        return !hasDigest(kept) || new ByteReader(kept.array(), 1, DIGEST_BYTES).readLong() == digest;
    }

    /**
     * Decodes the reply.
     *
     * @throws dev.synod.bytes.MalformedException if {@code kept} is not a stored reply
     */
    static Reply reply(Bytes kept) {
        int from = hasDigest(kept) ? DIGEST_BYTES : 0;
        return ReplyCodec.decode(new ByteReader(kept.array(), from, kept.length()));
    }
}
