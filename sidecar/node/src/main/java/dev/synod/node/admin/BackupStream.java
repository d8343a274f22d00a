package dev.synod.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.node.loop.BulkThread;
import dev.synod.paxos.Bytes;
import dev.synod.state.StateSnapshot;
import io.grpc.stub.ServerCallStreamObserver;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.Executor;

/**
 * Sends the state to one client in chunks. The bulk thread encodes a chunk only after the client has received
 * the previous one, so a slow client uses the memory of one chunk. Call it on the event loop.
 */
final class BackupStream {
    private final ServerCallStreamObserver<StreamBackupResponse> stream;
    private final BulkThread bulk;
    private final Executor loop;
    private final StateSnapshot snapshot;
    private final MessageDigest digest;
    private long lengthBytes;
    private boolean encoding;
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
            snapshot.close();
            return;
        }
        if (!stream.isReady()) {
            return;
        }
        encoding = true;
        bulk.execute(() -> {
            Bytes chunk = snapshot.hasNext() ? snapshot.next() : Bytes.EMPTY;
            digest.update(chunk.array());
            loop.execute(() -> send(chunk));
        });
    }

    private void send(Bytes chunk) {
        encoding = false;
        if (stream.isCancelled()) {
            snapshot.close();
            return;
        }
        if (chunk.length() > 0) {
            lengthBytes += chunk.length();
            stream.onNext(StreamBackupResponse.newBuilder()
                    .setChunk(UnsafeByteOperations.unsafeWrap(chunk.array())).build());
            pump();
            return;
        }
        ended = true;
        stream.onNext(StreamBackupResponse.newBuilder().setEnd(StreamBackupResponse.End.newBuilder()
                .setLengthBytes(lengthBytes).setSha256(ByteString.copyFrom(digest.digest()))).build());
        stream.onCompleted();
    }
}
