package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;

/**
 * The first fields of an encoded command, read without decoding the rest. They are enough to decide the order
 * of waiting commands.
 *
 * @param type the {@linkplain CommandType#number number} of its type; -1 for bytes of no known type
 * @param session the session that the command belongs to; 0 for none
 * @param isUrgent whether it attaches or ends a session, releases a lock or an election, or compacts history
 */
public record CommandHead(int type, long session, boolean isUrgent) {
    private static final CommandHead OTHER = new CommandHead(-1, 0, false);

    /**
     * Reads the head of an encoded command. Invalid bytes give a meaningless head, but no error.
     */
    public static CommandHead of(Bytes command, Stores stores) {
        if (command.length() < 1) {
            return OTHER;
        }
        CommandType type = stores.commandType(command.at(0) & 0xFF);
        if (type == null) {
            return OTHER;
        }
        boolean ofSession = type.beginsWithSession() && command.length() > Long.BYTES;
        long session = ofSession ? new ByteReader(command.array(), 1, 1 + Long.BYTES).readLong() : 0;
        return new CommandHead(type.number(), session, type.isUrgent());
    }
}
