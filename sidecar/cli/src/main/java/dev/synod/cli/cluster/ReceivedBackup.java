package dev.synod.cli.cluster;

import dev.synod.admin.backup.IncomingBackup;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.bytes.MalformedException;
import dev.synod.state.Restore;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.Tree;
import java.util.Iterator;
import java.util.List;

/** A complete backup from a member in memory, with a verified digest. */
public final class ReceivedBackup {
    private final long revision;
    private final List<byte[]> chunks;

    private ReceivedBackup(IncomingBackup incoming) {
        this.revision = incoming.revision();
        this.chunks = incoming.remaining();
    }

    /** Receives a whole backup. */
    public static ReceivedBackup of(Iterator<StreamBackupResponse> stream) {
        return new ReceivedBackup(new IncomingBackup(stream));
    }

    /** The revision of the state in it. */
    public long revision() {
        return revision;
    }

    /** The nodes of ZooKeeper's protocol in it. */
    public Tree tree() {
        try {
            Restore restore = new Restore(StoreRegistry.ALL);
            for (byte[] chunk : chunks) {
                restore.accept(chunk, 0, chunk.length);
            }
            return Tree.of(restore.finish());
        } catch (MalformedException e) {
            throw IncomingBackup.damaged(String.valueOf(e.getMessage()));
        }
    }
}
