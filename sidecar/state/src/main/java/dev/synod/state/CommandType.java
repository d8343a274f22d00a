package dev.synod.state;

import dev.synod.bytes.ByteReader;
import java.util.List;
import java.util.function.Function;

/**
 * A type of commands, with what {@link CommandHead} has to know without reading a whole command.
 *
 * @param number the first byte of an encoded command. It never changes and is never used again. Stores take
 *     their numbers from the same range; {@link Stores} refuses a number that is used twice
 * @param reader reads the fields of the command
 * @param beginsWithSession whether its first field is, or begins with, the number of a session
 * @param isUrgent see {@link CommandHead#isUrgent}
 */
public record CommandType(
        int number, Function<ByteReader, Command> reader, boolean beginsWithSession, boolean isUrgent) {
    // spotless:off
    static final CommandType
    //                                        number, reader,                      session first, urgent
        OPEN_SESSION        = new CommandType(0,  Command.OpenSession::new,        false, false),
        ATTACH_SESSION      = new CommandType(1,  Command.AttachSession::new,      true,  true),
        CLOSE_SESSION       = new CommandType(2,  Command.CloseSession::new,       true,  true),
        EXPIRE_SESSION      = new CommandType(3,  Command.ExpireSession::new,      true,  true),
        LEADER_ESTABLISHED  = new CommandType(4,  Command.LeaderEstablished::new,  false, true),
        ACQUIRE_LOCK        = new CommandType(5,  Command.AcquireLock::new,        true,  false),
        CANCEL_LOCK         = new CommandType(6,  Command.CancelLock::new,         true,  true),
        RELEASE_LOCK        = new CommandType(7,  Command.ReleaseLock::new,        true,  true),
        BREAK_LOCK          = new CommandType(8,  Command.BreakLock::new,          true,  true),
        CAMPAIGN            = new CommandType(9,  Command.Campaign::new,           true,  false),
        PROCLAIM            = new CommandType(10, Command.Proclaim::new,           true,  false),
        RESIGN              = new CommandType(11, Command.Resign::new,             true,  true),
        TRANSFER_LEADERSHIP = new CommandType(12, Command.TransferLeadership::new, true,  false),
        COMMIT              = new CommandType(13, Command.Commit::new,             true,  false),
        COMPACT             = new CommandType(14, Command.Compact::new,            false, true),
        NEW_ERA             = new CommandType(15, Command.NewEra::new,             false, false),
        WITHDRAW_LOCK       = new CommandType(16, Command.WithdrawLock::new,       true,  true);
    // spotless:on

    /** The types of the commands that belong to no store. */
    static final List<CommandType> BUILT_IN = List.of(OPEN_SESSION, ATTACH_SESSION, CLOSE_SESSION,
            EXPIRE_SESSION, LEADER_ESTABLISHED, ACQUIRE_LOCK, CANCEL_LOCK, RELEASE_LOCK, BREAK_LOCK, CAMPAIGN,
            PROCLAIM, RESIGN, TRANSFER_LEADERSHIP, COMMIT, COMPACT, NEW_ERA, WITHDRAW_LOCK);
}
