package dev.synod.paxos;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot chunk by chunk, resuming where an earlier attempt ended, and sends this member's own
 * snapshot to peers. A fetched snapshot takes effect only when it is installed in a batch: by a leader's
 * Sync, by a new leader that adopts a log, or by an epoch change.
 */
final class SnapshotTransfer {
    private static final int ATTEMPTS_MAX = 5;

    private final Core core;
    private @Nullable SnapshotRef wanted;
    private @Nullable UUID source;
    private long receivedBytes;
    private boolean finishing;
    private long askedNanos;
    private int attempts;
    private @Nullable Snapshot complete;
    private Recovered.@Nullable Staged resumable;

    SnapshotTransfer(Core core, Recovered.@Nullable Staged resumable) {
        this.core = core;
        this.resumable = resumable;
    }

    SnapshotTransfer copy(Core copied) {
        SnapshotTransfer copy = new SnapshotTransfer(copied, resumable);
        copy.wanted = wanted;
        copy.source = source;
        copy.receivedBytes = receivedBytes;
        copy.finishing = finishing;
        copy.askedNanos = askedNanos;
        copy.attempts = attempts;
        copy.complete = complete;
        return copy;
    }

    /**
     * Returns the verified snapshot when it is available; otherwise starts to fetch it from {@code peer} and
     * returns null.
     */
    @Nullable
    Snapshot stagedOrBegin(SnapshotRef ref, UUID peer) {
        Snapshot here = complete;
        if (here != null && here.ref().equals(ref)) {
            return here;
        }
        begin(ref, peer);
        return null;
    }

    /** Begins a fetch, or continues the current one. */
    void begin(SnapshotRef ref, UUID peer) {
        if (ref.equals(wanted)) {
            if (!peer.equals(source)) {
                source = peer;
                attempts = 0;
            }
            return;
        }
        complete = null;
        core.learner.forgetBaseUnless(ref);
        wanted = ref;
        source = peer;
        attempts = 0;
        finishing = false;
        Recovered.Staged part = resumable;
        receivedBytes = part != null && part.ref().equals(ref)
                ? Math.min(part.receivedBytes(), ref.lengthBytes())
                : 0;
        resumable = null;
        core.out.act(new SnapshotAction.Begin(ref, receivedBytes));
        goOn();
    }

    private void goOn() {
        SnapshotRef ref = wanted;
        UUID peer = source;
        if (ref == null || peer == null || finishing) {
            return;
        }
        askedNanos = core.nowNanos;
        if (receivedBytes >= ref.lengthBytes()) {
            finishing = true;
            core.out.act(new SnapshotAction.Finish(ref));
        } else {
            core.send(peer, new Message.ChunkRequest(ref, receivedBytes));
        }
    }

    void onChunk(Message.Chunk chunk) {
        if (!chunk.snapshot().equals(wanted) || finishing) {
            return;
        }
        if (chunk.data().length() == 0) {
            abandon(); // the peer no longer has it
            return;
        }
        if (chunk.offsetBytes() != receivedBytes
                || chunk.data().length() > chunk.snapshot().lengthBytes() - receivedBytes) {
            return;
        }
        core.out.act(new SnapshotAction.Store(chunk.snapshot(), receivedBytes, chunk.data()));
        receivedBytes += chunk.data().length();
        attempts = 0;
        goOn();
    }

    void onStaged(Snapshot snapshot) {
        if (snapshot.ref().equals(wanted)) {
            complete = snapshot;
            wanted = null;
        }
    }

    void onFailed(SnapshotRef ref) {
        if (ref.equals(wanted)) {
            abandon();
            resumable = null; // the store deleted it
            core.election.snapshotNotStored();
        }
    }

    /**
     * The store keeps the received part until another snapshot is begun, so that the transfer can continue
     * from another peer.
     */
    private void abandon() {
        SnapshotRef ref = wanted;
        resumable = ref == null ? null : new Recovered.Staged(ref, receivedBytes);
        wanted = null;
        source = null;
        finishing = false;
    }

    /** A snapshot below the decided index is no longer needed. */
    void forgetComplete() {
        complete = null;
    }

    boolean underWay() {
        return wanted != null;
    }

    // ---- time ---------------------------------------------------------------------------------------------

    long nextDeadlineNanos() {
        return wanted == null || finishing || core.options.timersOff()
                ? Long.MAX_VALUE
                : askedNanos + core.timers.chunkRetryNanos();
    }

    void tick() {
        if (core.nowNanos < nextDeadlineNanos()) {
            return;
        }
        attempts++;
        if (attempts > ATTEMPTS_MAX) {
            abandon();
        } else {
            goOn();
        }
    }

    // ---- serving ------------------------------------------------------------------------------------------

    /** The store may hold an older snapshot than the newest; it answers with no bytes when it does not. */
    void onChunkRequest(UUID from, Message.ChunkRequest request) {
        core.leadership.syncs().onChunkRequest(from, request);
        core.out.act(new SnapshotAction.ReadChunk(
                from, request.snapshot(), request.offsetBytes(), core.options.chunkBytes()));
    }

    void onChunkRead(Event.ChunkRead read) {
        if (read.data().length() == 0) {
            core.leadership.syncs().onSnapshotGone(read.peer(), read.snapshot());
        }
        core.send(read.peer(), new Message.Chunk(read.snapshot(), read.offsetBytes(), read.data()));
    }

    /**
     * Decides between entries and a snapshot for a peer that keeps all entries up to {@code through} in
     * memory before it writes them: a follower, a candidate, or a member of an older epoch. If the peer lacks
     * an entry up to the returned index, it gets a snapshot that {@linkplain #reaching reaches} this index.
     * Without space for a new snapshot, the existing one must be enough, however many entries follow it.
     */
    long baseFor(long through) {
        long wanted = core.log.baseKeeping(through, Integer.MAX_VALUE, core.options.stagedBytesMax());
        long existing = core.snapshot == null ? 0 : core.snapshot.index();
        long possible = core.space.holdsSnapshot() ? core.decided : existing;
        return Math.max(core.log.base(), Math.min(wanted, possible));
    }

    /** Returns the own snapshot if it reaches {@code index}; otherwise asks for one to be taken. */
    @Nullable
    Snapshot reaching(long index) {
        Snapshot own = core.snapshot;
        if (own != null && own.index() >= index) {
            return own;
        }
        core.out.act(new SnapshotAction.Take());
        return null;
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(hash, wanted), source);
        h = Fingerprint.add(Fingerprint.add(h, receivedBytes), attempts + (finishing ? ATTEMPTS_MAX + 1 : 0));
        h = Fingerprint.add(h, complete == null ? null : complete.ref());
        h = core.space.snapshotFailed() ? Fingerprint.add(h, 1) : h;
        Recovered.Staged part = resumable;
        return part == null ? h : Fingerprint.add(Fingerprint.add(h, part.ref()), part.receivedBytes());
    }
}
