package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import io.netty.buffer.ByteBuf;

/**
 * The first frame of a client, which has no header.
 *
 * @param lastRevision the last revision that the client has seen
 * @param timeoutMillis the timeout that it requests for its session
 * @param session the session that it had before; 0 for a new one
 * @param password the password of that session
 * @param knowsReadOnly whether it sends the last field of newer clients, and expects it in the answer
 */
record ConnectFrame(long lastRevision, int timeoutMillis, long session, Bytes password,
        boolean knowsReadOnly) {
    static final int PASSWORD_BYTES = 16;

    static ConnectFrame read(ByteBuf in) {
        int _ = Jute.readInt(in); // the version of the protocol, which is always 0
        long lastRevision = Jute.readLong(in);
        int timeoutMillis = Jute.readInt(in);
        long session = Jute.readLong(in);
        Bytes password = Jute.readBytes(in);
        return new ConnectFrame(lastRevision, timeoutMillis, session,
                password == null ? Bytes.EMPTY : password, in.isReadable());
    }

    /** Writes the answer; a session of 0 says that the client's session has ended. */
    void writeAnswer(ByteBuf out, int grantedMillis, long grantedSession, Bytes grantedPassword) {
        out.writeInt(0).writeInt(grantedMillis).writeLong(grantedSession);
        Jute.writeBytes(out, grantedPassword);
        if (knowsReadOnly) {
            out.writeBoolean(false);
        }
    }
}
