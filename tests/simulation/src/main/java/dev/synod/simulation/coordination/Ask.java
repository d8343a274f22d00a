package dev.synod.simulation.coordination;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.state.Request;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request of an application to the sidecar on its machine. Fields that a kind does not use are 0 or empty.
 *
 * @param app the application: the name of a client
 * @param session its session; 0 for none
 * @param secret the secret with which it attaches to the session
 * @param home the member to which it was last attached
 * @param request the number under which the session remembers the answer
 * @param name the name of a lock, an election or a key; for {@link Kind#POLL} the watched lock or election,
 *     or empty for all values
 * @param owner the owner of a lock within the session
 * @param permits the mode of a lock: 0 shared, 1 exclusive, more for a semaphore. For a value: its size in
 *     bytes without the tag
 * @param token the token of the grant; 0 for any
 * @param value to put or proclaim; never used twice in a run. For {@link Kind#TRANSFER}, the candidate. For
 *     {@link Kind#TREE}, requests as {@link TreeScript} writes them
 * @param number a TTL in milliseconds, a wait in nanoseconds, or a revision. For {@link Kind#TREE}, how many
 *     requests it has sent on this connection before
 * @param watch the watch to continue for {@link Kind#POLL}; for {@link Kind#TREE}, the connection; 0 for a
 *     new one
 * @param heard how many notices of that watch, or answers on that connection, it already has
 */
record Ask(
        Kind kind, long app, long session, long secret, @Nullable UUID home, Request request, String name,
        String owner, int permits, long token, String value, long number, long watch, long heard) {
    private static final int CAPACITY_BYTES = 160;
    private static final int TEXT_BYTES_MAX = 8_192;
    private static final Kind[] KINDS = Kind.values();

    /** The usual owner of locks in a session. */
    static final String OWNER = "app";

    /** Another owner, which competes with the first one. */
    static final String OTHER_OWNER = "worker";

    private static final char BY = '@';

    /** The kinds of requests. */
    enum Kind {
        /** Opens a session. */
        OPEN,
        /** Closes it. */
        CLOSE,
        /** Shows that the application is alive. */
        BEAT,
        /** Acquires a lock if it is free. */
        TRY,
        /** Acquires a lock, and waits for it if necessary. */
        WAIT,
        /** Releases a lock. */
        RELEASE,
        /** Breaks a lock. */
        BREAK,
        /** Enters an election. */
        CAMPAIGN,
        /** Resigns from an election. */
        RESIGN,
        /** Proclaims a value as the leader. */
        PROCLAIM,
        /** Transfers the leadership to another candidate. */
        TRANSFER,
        /** Sets a value. */
        PUT,
        /** Sets a value if its last change has a given revision. */
        SWAP,
        /** Sets a value if a fencing token is still valid. */
        GUARDED_PUT,
        /** Sets a value that is deleted with the session. */
        BOUND_PUT,
        /** Sets two values at once. */
        PAIR,
        /** Deletes a value. */
        DELETE,
        /** Reads a value, linearizable. */
        READ,
        /** Reads a value at a revision or later. */
        READ_AT_LEAST,
        /** Reads a value that may be stale. */
        READ_STALE,
        /** Reads who holds a lock, linearizable. */
        LOOK_AT_LOCK,
        /** Reads who leads an election, linearizable. */
        LOOK_AT_ELECTION,
        /** Reads the new notices of a watch. */
        POLL,
        /** Sends requests for the tree on a connection of its own, and reads the answers to earlier ones. */
        TREE;

        /** Whether it leaves the state unchanged. {@link TreeOracle} checks the changes of the tree. */
        boolean isRead() {
            return switch (this) {
                case BEAT, READ, READ_AT_LEAST, READ_STALE, LOOK_AT_LOCK, LOOK_AT_ELECTION, POLL, TREE ->
                        true;
                default -> false;
            };
        }

        /** Whether it sets a value. */
        boolean puts() {
            return switch (this) {
                case PUT, SWAP, GUARDED_PUT, BOUND_PUT, PAIR -> true;
                default -> false;
            };
        }

        /** Whether it adds to the state. Only such commands may be refused because the state is full. */
        boolean grows() {
            return puts() || switch (this) {
                case OPEN, TRY, WAIT, CAMPAIGN, PROCLAIM -> true;
                default -> false;
            };
        }

        /** Whether it requires an attached session. */
        boolean needsAttachment() {
            return switch (this) {
                case BEAT, CLOSE, TRY, WAIT, RELEASE, CAMPAIGN, RESIGN -> true;
                default -> false;
            };
        }
    }

    /**
     * The claimed lock or election together with the claimant. An application identifies its grants by it.
     */
    String claim() {
        return claim(name, owner);
    }

    /** A lock or election, with the name of the claimant unless that is {@link #OWNER}. */
    static String claim(String name, String owner) {
        return owner.equals(OWNER) ? name : name + BY + owner;
    }

    /** The lock or election of a claim. */
    static String nameOf(String claim) {
        int by = claim.indexOf(BY);
        return by < 0 ? claim : claim.substring(0, by);
    }

    /** The owner that a claim names. */
    static String ownerOf(String claim) {
        int by = claim.indexOf(BY);
        return by < 0 ? OWNER : claim.substring(by + 1);
    }

    byte[] encode() {
        ByteWriter writer = new ByteWriter(CAPACITY_BYTES);
        writer.writeByte(kind.ordinal());
        writer.writeLong(app);
        writer.writeLong(session);
        writer.writeLong(secret);
        writer.writeBoolean(home != null);
        if (home != null) {
            writer.writeUuid(home);
        }
        writer.writeLong(request.id());
        writer.writeLong(request.ackedBelow());
        writer.writeText(name, TEXT_BYTES_MAX);
        writer.writeText(owner, TEXT_BYTES_MAX);
        writer.writeInt(permits);
        writer.writeLong(token);
        writer.writeText(value, TEXT_BYTES_MAX);
        writer.writeLong(number);
        writer.writeLong(watch);
        writer.writeLong(heard);
        return writer.toArray();
    }

    static Ask decode(byte[] bytes) {
        ByteReader reader = new ByteReader(bytes);
        Kind kind = KINDS[reader.readByte()];
        long app = reader.readLong();
        long session = reader.readLong();
        long secret = reader.readLong();
        UUID home = reader.readBoolean() ? reader.readUuid() : null;
        Request request = new Request(session, reader.readLong(), reader.readLong());
        String name = reader.readText(TEXT_BYTES_MAX);
        String owner = reader.readText(TEXT_BYTES_MAX);
        int permits = reader.readInt();
        long token = reader.readLong();
        String value = reader.readText(TEXT_BYTES_MAX);
        return new Ask(kind, app, session, secret, home, request, name, owner, permits, token, value,
                reader.readLong(), reader.readLong(), reader.readLong());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(kind);
        if (session != 0) {
            text.append(" session ").append(session).append('#').append(request.id());
        }
        text.append(name.isEmpty() ? "" : " " + claim());
        text.append(token == 0 ? "" : " token " + token);
        text.append(value.isEmpty() ? "" : " '" + value + "'");
        return text.append(number == 0 ? "" : " " + number).toString();
    }
}
