package dev.synod.simulation.coordination;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.member.Failure;
import dev.synod.simulation.check.ClaimModel.Hold;
import dev.synod.simulation.check.WatchStream.Change;
import dev.synod.state.Reply;
import dev.synod.state.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a sidecar to an application.
 *
 * @param status the result of the request
 * @param home the member to ask instead, for {@link Status#ELSEWHERE}; for a session, the member to which it
 *     is attached
 * @param index the last entry that the member had applied
 * @param reply the reply of the state machine, if there was one
 * @param failure the reason if there was none
 * @param holds the holders of the lock or the leader of the election that was read
 * @param text the state that was read, as a text
 * @param lost claims that the session lost without a request
 * @param watch the watch of the notices, or the connection to the tree; 0 for none
 * @param from the first revision that this watch wanted; 0 for its beginning. For a new connection to the
 *     tree, its session; 0 if that has ended. Otherwise the number of the first line in the text
 * @param notices the new notices of the watch
 */
record Told(
        Status status, @Nullable UUID home, long index, @Nullable Reply reply, @Nullable Failure failure,
        List<Hold> holds, String text, List<String> lost, long watch, long from, List<Notice> notices) {
    private static final int CAPACITY_BYTES = 256;
    private static final int TEXT_BYTES_MAX = 1 << 20;
    private static final Status[] STATUSES = Status.values();
    private static final Failure[] FAILURES = Failure.values();
    private static final Notice.Kind[] KINDS = Notice.Kind.values();

    /** The result of a request. */
    enum Status {
        /** Answered. */
        OK,
        /** Not carried out; ask the named member. */
        ELSEWHERE,
        /** Not carried out; ask again later. */
        LATER,
        /** Not carried out; asking again is useless. */
        FAILED,
        /** It may have been carried out, or may still be. */
        UNKNOWN
    }

    /**
     * A notice of a watch.
     *
     * @param number counted for each watch from 1
     * @param revision depends on the kind
     * @param changes the changes, for {@link Kind#CHANGES}
     */
    record Notice(long number, Kind kind, long revision, List<Change> changes) {
        /** The kinds, as in {@link dev.synod.member.MemberEffects.WatchNotice}. */
        enum Kind {
            STARTED,
            CHANGES,
            BOOKMARK,
            RESET,
            COMPACTED,
            ENDED
        }
    }

    static Told of(Status status, @Nullable UUID home) {
        return new Told(status, home, 0, null, null, List.of(), "", List.of(), 0, 0, List.of());
    }

    static Told ok(UUID home, long index, @Nullable Reply reply, @Nullable Failure failure,
            List<String> lost) {
        return new Told(Status.OK, home, index, reply, failure, List.of(), "", lost, 0, 0, List.of());
    }

    static Told view(UUID home, long index, List<Hold> holds, String text) {
        return new Told(Status.OK, home, index, null, null, holds, text, List.of(), 0, 0, List.of());
    }

    static Told heard(UUID home, long index, long watch, long from, List<Notice> notices) {
        return new Told(Status.OK, home, index, null, null, List.of(), "", List.of(), watch, from, notices);
    }

    /** The answer to {@link Ask.Kind#TREE}. */
    static Told ofTree(UUID home, long connection, long from, String text) {
        return new Told(Status.OK, home, 0, null, null, List.of(), text, List.of(), connection, from,
                List.of());
    }

    byte[] encode() {
        ByteWriter writer = new ByteWriter(CAPACITY_BYTES);
        writer.writeByte(status.ordinal());
        writer.writeBoolean(home != null);
        if (home != null) {
            writer.writeUuid(home);
        }
        writer.writeLong(index);
        writer.writeBoolean(reply != null);
        if (reply != null) {
            writer.writeSizedBytes(ReplyCodec.encode(reply));
        }
        writer.writeByte(failure == null ? 0 : failure.ordinal() + 1);
        writer.writeInt(holds.size());
        for (Hold hold : holds) {
            writer.writeLong(hold.session());
            writer.writeText(hold.owner(), TEXT_BYTES_MAX);
            writer.writeLong(hold.token());
        }
        writer.writeText(text, TEXT_BYTES_MAX);
        writer.writeInt(lost.size());
        for (String name : lost) {
            writer.writeText(name, TEXT_BYTES_MAX);
        }
        writer.writeLong(watch);
        writer.writeLong(from);
        writer.writeInt(notices.size());
        for (Notice notice : notices) {
            write(writer, notice);
        }
        return writer.toArray();
    }

    private static void write(ByteWriter writer, Notice notice) {
        writer.writeLong(notice.number());
        writer.writeByte(notice.kind().ordinal());
        writer.writeLong(notice.revision());
        writer.writeInt(notice.changes().size());
        for (Change change : notice.changes()) {
            writer.writeLong(change.revision());
            writer.writeText(change.key(), TEXT_BYTES_MAX);
            writer.writeText(change.text(), TEXT_BYTES_MAX);
        }
    }

    static Told decode(byte[] bytes) {
        ByteReader reader = new ByteReader(bytes);
        Status status = STATUSES[reader.readByte()];
        UUID home = reader.readBoolean() ? reader.readUuid() : null;
        long index = reader.readLong();
        Reply reply = reader.readBoolean() ? ReplyCodec.decode(reader.readSizedBytes()) : null;
        int failed = reader.readByte();
        List<Hold> holds = new ArrayList<>();
        for (int left = reader.readInt(); left > 0; left--) {
            holds.add(new Hold(reader.readLong(), reader.readText(TEXT_BYTES_MAX), reader.readLong()));
        }
        String text = reader.readText(TEXT_BYTES_MAX);
        List<String> lost = new ArrayList<>();
        for (int left = reader.readInt(); left > 0; left--) {
            lost.add(reader.readText(TEXT_BYTES_MAX));
        }
        long watch = reader.readLong();
        long from = reader.readLong();
        List<Notice> notices = new ArrayList<>();
        for (int left = reader.readInt(); left > 0; left--) {
            notices.add(readNotice(reader));
        }
        return new Told(status, home, index, reply, failed == 0 ? null : FAILURES[failed - 1], holds, text,
                lost, watch, from, notices);
    }

    private static Notice readNotice(ByteReader reader) {
        long number = reader.readLong();
        Notice.Kind kind = KINDS[reader.readByte()];
        long revision = reader.readLong();
        List<Change> changes = new ArrayList<>();
        for (int left = reader.readInt(); left > 0; left--) {
            changes.add(new Change(reader.readLong(), reader.readText(TEXT_BYTES_MAX),
                    reader.readText(TEXT_BYTES_MAX)));
        }
        return new Notice(number, kind, revision, changes);
    }
}
