package dev.synod.cli.cluster;

import com.google.protobuf.ByteString;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.cli.command.CommandException;
import dev.synod.cli.command.ExitStatus;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.MalformedException;
import dev.synod.paxos.Seal;
import dev.synod.spec.SidecarMemory;
import dev.synod.state.Restore;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.Tree;
import dev.synod.storage.BackupFile;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

/**
 * A complete backup from a member, with a verified digest. It fits in memory, because a state has a quota.
 */
public final class ReceivedBackup {
    /** Four times the largest state, whose size counts fewer bytes than a backup has. */
    private static final long BYTES_MAX = 4 * SidecarMemory.STATE_BYTES_MAX;

    private final StreamBackupResponse.Header header;
    private final UUID cluster;
    private final List<ByteString> chunks;
    private final long bytes;

    private ReceivedBackup(StreamBackupResponse.Header header, UUID cluster, List<ByteString> chunks,
            long bytes) {
        this.header = header;
        this.cluster = cluster;
        this.chunks = chunks;
        this.bytes = bytes;
    }

    /** Receives a whole backup. */
    public static ReceivedBackup of(Iterator<StreamBackupResponse> stream) {
        MessageDigest digest = sha256();
        StreamBackupResponse.Header header = null;
        StreamBackupResponse.End end = null;
        List<ByteString> chunks = new ArrayList<>();
        long length = 0;
        while (stream.hasNext()) {
            StreamBackupResponse response = stream.next();
            switch (response.getContentCase()) {
                case HEADER -> header = response.getHeader();
                case CHUNK -> {
                    ByteString chunk = response.getChunk();
                    digest.update(chunk.asReadOnlyByteBuffer());
                    length += chunk.size();
                    chunks.add(chunk);
                }
                case END -> end = response.getEnd();
                case CONTENT_NOT_SET -> throw damaged(
                        "it contains an element that this version of synodctl does not know");
            }
            if (length > BYTES_MAX) {
                throw damaged(
                        "it has more than " + BYTES_MAX + " bytes, which is more than a state can have");
            }
        }
        if (header == null || end == null) {
            throw damaged("it is incomplete");
        }
        if (end.getLengthBytes() != length || !end.getSha256().equals(ByteString.copyFrom(digest.digest()))) {
            throw damaged(
                    "its size or digest is wrong: %s of %s bytes arrived"
                            .formatted(length, end.getLengthBytes()));
        }
        try {
            return new ReceivedBackup(header, UUID.fromString(header.getClusterId()), chunks, length);
        } catch (IllegalArgumentException e) {
            throw damaged("'" + header.getClusterId() + "' is not the id of a cluster");
        }
    }

    /** The id of the cluster. */
    UUID cluster() {
        return cluster;
    }

    /** The revision of the state in it. */
    public long revision() {
        return header.getRevision();
    }

    /** The nodes of ZooKeeper's protocol in it. */
    public Tree tree() {
        try {
            Restore restore = new Restore(StoreRegistry.ALL);
            for (ByteString chunk : chunks) {
                restore.accept(chunk.toByteArray(), 0, chunk.size());
            }
            return Tree.of(restore.finish());
        } catch (MalformedException e) {
            throw damaged(String.valueOf(e.getMessage()));
        }
    }

    /** Writes it in the format of a backup file, and leaves {@code out} open. */
    void writeTo(OutputStream out) throws IOException {
        BackupFile backup = new BackupFile(out);
        byte[] first = BackupFile.header(cluster, header.getAppliedIndex(), bytes, Configuration.NONE,
                Seal.NONE).array();
        backup.write(first, 0, first.length);
        for (ByteString chunk : chunks) {
            byte[] piece = chunk.toByteArray();
            backup.write(piece, 0, piece.length);
        }
        backup.seal();
    }

    private static CommandException damaged(String how) {
        return new CommandException(ExitStatus.DATA,
                "the received backup is damaged: %s; run the command again".formatted(how));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Describes the backup in messages. */
    @Override
    public String toString() {
        return "cluster " + cluster + ", revision " + header.getRevision() + ", entry "
                + header.getAppliedIndex();
    }
}
