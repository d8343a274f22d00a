package dev.synod.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.bytes.Bytes;
import dev.synod.node.loop.BulkThread;
import dev.synod.state.StateSnapshot;
import io.grpc.stub.ServerCallStreamObserver;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the state to one client in chunks. The bulk thread encodes a chunk only after the client has received
 * the previous one, so a slow client uses the memory of one chunk. Call it on the event loop.
 */
final class BackupStream {
    private static final Logger LOG = LoggerFactory.getLogger(BackupStream.class);

    private final ServerCallStreamObserver<StreamBackupResponse> stream;
    private final BulkThread bulk;
    private final Executor loop;
    private final StateSnapshot snapshot;
    private final MessageDigest digest;
    private long lengthBytes;
    private boolean encoding;
    /** Set on the event loop, under the lock with which the bulk thread reads it. */
    private boolean ended;

    BackupStream(ServerCallStreamObserver<StreamBackupResponse> stream, BulkThread bulk, Executor loop,
            StateSnapshot snapshot) {
        this.stream = stream;
        this.bulk = bulk;
        this.loop = loop;
        this.snapshot = snapshot;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM supports SHA-256", e);
        }
    }

    /** Sends the next chunk if the client can receive it, or gives up the snapshot if the client has left. */
    void pump() {
        if (encoding || ended) {
            return;
        }
        if (stream.isCancelled()) {
            end();
            return;
        }
        if (!stream.isReady()) {
            return;
        }
        encoding = true;
        bulk.execute(() -> {
            Bytes chunk = nextChunk();
            digest.update(chunk.array());
            loop.execute(() -> send(chunk));
        });
    }

    private synchronized Bytes nextChunk() {
        return !ended && snapshot.hasNext() ? snapshot.next() : Bytes.EMPTY;
    }

    private synchronized void end() {
        ended = true;
        snapshot.close();
    }

    boolean hasEnded() {
        return ended;
    }

    /** Gives up the snapshot at once. The client gets the error after the chunks that it has not read yet. */
    void abort(String why) {
        LOG.warn("{}", why);
        end();
        stream.onError(AdminErrors.busy(why));
    }

    private void send(Bytes chunk) {
        encoding = false;
        if (ended || stream.isCancelled()) {
            end();
            return;
        }
        if (chunk.length() > 0) {
            lengthBytes += chunk.length();
            stream.onNext(StreamBackupResponse.newBuilder()
                    .setChunk(UnsafeByteOperations.unsafeWrap(chunk.array())).build());
            pump();
            return;
        }
        end();
        stream.onNext(StreamBackupResponse.newBuilder().setEnd(StreamBackupResponse.End.newBuilder()
                .setLengthBytes(lengthBytes).setSha256(ByteString.copyFrom(digest.digest()))).build());
        stream.onCompleted();
    }
}
