package dev.synod.cli.volume;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Seal;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import dev.synod.state.StateSnapshot;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.BackupFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the backup of a state that has reached its limits for bytes and for memory. */
final class FullBackup {
    private static final int VALUE_BYTES = 900;

    private FullBackup() {}

    /** The arguments are the file to write and the size of the state in bytes. */
    public static void main(String[] args) throws IOException {
        StateMachine state = full(Long.parseLong(args[1]));
        StateSnapshot snapshot = state.capture();
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(Path.of(args[0])))) {
            BackupFile backup = new BackupFile(out);
            write(backup, BackupFile.header(OldCluster.ID, state.appliedIndex(), snapshot.lengthBytes(),
                    OldCluster.CONFIGURATION, Seal.NONE));
            while (snapshot.hasNext()) {
                write(backup, snapshot.next());
            }
            backup.seal();
        }
    }

    private static void write(BackupFile backup, Bytes piece) throws IOException {
        backup.write(piece.array(), 0, piece.length());
    }

    private static StateMachine full(long stateBytes) {
        StateMachine state = new StateMachine(OldCluster.ID, StoreRegistry.ALL);
        state.apply(new Entry(1, new Ballot(0, 1, 1), new Payload.Agreement(Level.KNOWN, stateBytes)));
        long bytesMax = stateBytes - stateBytes / 8;
        long memoryMax = Limits.memoryMax(stateBytes) - Limits.memoryMax(stateBytes) / 8;
        for (int i = 0; state.bytes() < bytesMax && state.memoryBytes() < memoryMax; i++) {
            state.apply(state.appliedIndex() + 1, CommandCodec.encode(Command.Commit.of(new Request(0, 0, 0),
                    new Operation.Put("shop/" + i, Bytes.of(new byte[VALUE_BYTES])))));
        }
        return state;
    }
}
