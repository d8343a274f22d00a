package dev.synod.admin.backup;

import com.google.protobuf.ByteString;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import dev.synod.spec.SidecarMemory;
import dev.synod.storage.BackupFile;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A backup that a member is sending. It can be read once, and needs the memory of one chunk. */
public final class IncomingBackup {
    /** Four times the largest state, whose size counts fewer bytes than a backup has. */
    private static final long BYTES_MAX = 4 * SidecarMemory.STATE_BYTES_MAX;

    private final Iterator<StreamBackupResponse> stream;
    private final StreamBackupResponse.Header header;
    private final UUID cluster;
    private final MessageDigest digest = sha256();
    private long length;

    /** Waits for the header. */
    public IncomingBackup(Iterator<StreamBackupResponse> stream) {
        this.stream = stream;
        this.header = nextPart().getHeader();
        try {
            this.cluster = UUID.fromString(header.getClusterId());
        } catch (IllegalArgumentException e) {
            throw damaged("'" + header.getClusterId() + "' is not the id of a cluster");
        }
    }

    /** The id of the cluster. */
    public UUID cluster() {
        return cluster;
    }

    /** The id of the key with which the member encrypts its volume; empty if it has reported none. */
    String volumeKeyId() {
        return header.getVolumeKeyId();
    }

    /** The revision of the state in it. */
    public long revision() {
        return header.getRevision();
    }

    /**
     * Writes it in the format of a backup file, and leaves {@code out} open. The file gets its seal only
     * after the member's digest was verified.
     */
    public void writeTo(OutputStream out) throws IOException {
        long expected = header.getLengthBytes();
        BackupFile backup = new BackupFile(out);
        byte[] piece = BackupFile.header(cluster, header.getAppliedIndex(), expected, Configuration.NONE,
                Seal.NONE).array();
        while (piece != null) {
            backup.write(piece, 0, piece.length);
            piece = nextChunk();
        }
        if (length != expected) {
            throw damaged("%s bytes were announced, but %s arrived".formatted(expected, length));
        }
        backup.seal();
    }

    /** Receives and verifies all remaining chunks. */
    public List<byte[]> remaining() {
        List<byte[]> chunks = new ArrayList<>();
        for (byte[] chunk = nextChunk(); chunk != null; chunk = nextChunk()) {
            chunks.add(chunk);
        }
        return chunks;
    }

    /** Null at the end, if the length and the digest are correct. */
    private byte @Nullable [] nextChunk() {
        StreamBackupResponse part = nextPart();
        if (part.hasEnd()) {
            StreamBackupResponse.End end = part.getEnd();
            if (end.getLengthBytes() != length
                    || !end.getSha256().equals(ByteString.copyFrom(digest.digest()))) {
                throw damaged("its size or digest is wrong: %s of %s bytes arrived"
                        .formatted(length, end.getLengthBytes()));
            }
            return null;
        }
        if (!part.hasChunk()) {
            throw damaged("it contains an element that this version of synodctl does not know");
        }
        byte[] chunk = part.getChunk().toByteArray();
        digest.update(chunk);
        length += chunk.length;
        if (length > BYTES_MAX) {
            throw damaged("it has more than " + BYTES_MAX + " bytes, which is more than a state can have");
        }
        return chunk;
    }

    private StreamBackupResponse nextPart() {
        if (!stream.hasNext()) {
            throw damaged("it is incomplete");
        }
        return stream.next();
    }

    /** The error for a backup that fails a check. */
    public static CommandException damaged(String how) {
        return new CommandException(ExitStatus.DATA,
                "the received backup is damaged: %s; run the command again".formatted(how));
    }

    /** The digest of backups. */
    public static MessageDigest sha256() {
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
