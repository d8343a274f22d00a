package dev.synod.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** An open file of a {@link FileDisk}, with its own channel. */
final class FileDiskFile implements DiskFile {
    /**
     * Maximum number of bytes in one call to the operating system: the JDK copies them to memory outside the
     * heap, and each thread keeps its largest buffer.
     */
    private static final int PIECE_BYTES = 256 << 10;

    /**
     * The same for a write that makes the file larger. Linux may keep the pages of one such write together
     * from then on. A small write anywhere among them then counts as a write of all of them, and its sync
     * takes longer, which matters for the log.
     */
    private static final int GROWING_PIECE_BYTES = 4 << 10;

    private final Path path;
    private final FileChannel channel;
    private final FileDiskSpaceWait space;

    /** Whether the size may have changed since the last sync. */
    private boolean resized;

    /**
     * The file has at least this size. A write does not ask for the size each time: after such a question,
     * Linux gives the file a new modification time with the next write, and the sync takes longer.
     */
    private long knownBytes;

    /**
     * Takes ownership of the channel.
     *
     * @param created whether the file is new
     */
    FileDiskFile(Path path, FileChannel channel, boolean created, FileDiskSpaceWait space) {
        this.path = path;
        this.channel = channel;
        this.space = space;
        this.resized = created;
    }

    @Override
    public long size() throws IOException {
        try {
            return channel.size();
        } catch (IOException e) {
            throw FileDiskErrors.failed("size of", path, e);
        }
    }

    @Override
    public void write(long offsetBytes, byte[] source, int from, int length) throws IOException {
        if (offsetBytes + length > knownBytes) {
            knownBytes = size();
        }
        if (offsetBytes + length <= knownBytes) {
            overwrite(offsetBytes, source, from, length);
            return;
        }
        resized = true;
        try {
            writeAll(offsetBytes, source, from, length, GROWING_PIECE_BYTES);
        } catch (IOException e) {
            throw FileDiskErrors.growing("write", path, length, e);
        }
    }

    private void overwrite(long offsetBytes, byte[] source, int from, int length) throws IOException {
        while (true) {
            try {
                writeAll(offsetBytes, source, from, length, PIECE_BYTES);
                return;
            } catch (IOException e) {
                space.awaitOrThrow("write", path, length, e);
            }
        }
    }

    private void writeAll(long offsetBytes, byte[] source, int from, int length, int pieceBytes)
            throws IOException {
        int done = 0;
        while (done < length) {
            int piece = Math.min(pieceBytes, length - done);
            int count = channel.write(ByteBuffer.wrap(source, from + done, piece), offsetBytes + done);
            if (count <= 0) {
                throw new IOException("nothing was written, and no error given");
            }
            done += count;
        }
    }

    @Override
    public int read(long offsetBytes, byte[] target, int from, int length) throws IOException {
        int done = 0;
        try {
            while (done < length) {
                int piece = Math.min(PIECE_BYTES, length - done);
                int count = channel.read(ByteBuffer.wrap(target, from + done, piece), offsetBytes + done);
                if (count < 0) {
                    break;
                }
                done += count;
            }
            return done;
        } catch (IOException e) {
            throw FileDiskErrors.failed("read", path, e);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        resized = true;
        knownBytes = 0;
        space.run("truncate", path, 1, () -> channel.truncate(sizeBytes));
    }

    /** Syncs only the content when the size is already durable: one write to the disk instead of two. */
    @Override
    public void sync() throws IOException {
        try {
            channel.force(resized);
            resized = false;
        } catch (IOException e) {
            // A thinly provisioned volume or a network file system may report only now that it has no space.
            throw FileDiskErrors.growing("sync", path, 1, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
