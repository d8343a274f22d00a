package dev.synod.paxos;

import java.util.List;
import java.util.UUID;

/**
 * Sends the Syncs of a leader: the entries that a follower lacks, or a snapshot and the entries after it.
 *
 * <p>A follower does not acknowledge the pieces of a Sync, and the transport drops frames that do not fit its
 * queue. So each window of bytes is followed by a new round of heartbeats, and the next window is sent when
 * the follower has acknowledged that round.
 */
final class SyncSender {
    private final Core core;

    SyncSender(Core core) {
        this.core = core;
    }

    /**
     * Begins a new stream to a follower.
     *
     * @param shared the last index up to which both logs are known to be equal
     * @param required the follower must write the entries up to this index in one batch
     */
    void begin(Progress peer, long shared, long required) {
        peer.stream++;
        peer.state = Progress.State.SYNCING;
        peer.syncedNanos = core.nowNanos;
        peer.movedNanos = core.nowNanos;
        peer.paused = null;
        SnapshotRef begun = peer.snapshot;
        peer.snapshot = null;
        long from = shared;
        long base = peer.fetchFailed ? core.log.base() : core.transfer.baseFor(required);
        if (from < base || (!peer.fetchFailed && isSnapshotShorter(from))) {
            Snapshot newest = core.transfer.reaching(base);
            if (newest == null) {
                return; // the follower treats this Sync as lost, and asks again
            }
            // With each newer snapshot, a follower that is already fetching one would have to start again.
            SnapshotRef named =
                    begun != null && begun.index() > from && begun.index() >= base ? begun : newest.ref();
            peer.snapshot = named;
            from = named.index();
        }
        boolean whole = core.log.weightBytesFrom(from + 1) <= core.options.windowBytes();
        long through = whole ? core.log.last() : Math.max(from, required); // Accepts bring the rest
        peer.next = through + 1;
        sendWindow(peer, new Progress.Unsent(from, peer.snapshot, from, through));
    }

    private boolean isSnapshotShorter(long from) {
        Snapshot newest = core.snapshot;
        return newest != null && newest.index() > from && core.log.weightBytesFrom(from + 1)
                > Math.max(core.options.stagedBytesMax(), newest.ref().lengthBytes());
    }

    private void sendWindow(Progress peer, Progress.Unsent sync) {
        long sent = sync.sent();
        do {
            List<Entry> piece = core.log.slice(sent + 1, sync.through(), core.options.frameBytesMax());
            core.send(peer.uuid, new Message.Sync(core.leadership.ballot(), peer.stream, sync.from(),
                    sync.snapshot(), sync.through(), piece, core.decided));
            sent += piece.size();
        } while (sent < sync.through()
                && core.log.weightBytes(sync.sent() + 1, sent) < core.options.windowBytes());
        if (sent < sync.through()) {
            peer.paused = new Progress.Unsent(sync.from(), sync.snapshot(), sent, sync.through());
            peer.pausedRound = core.reads.sequence() + 1;
            core.reads.nextRound();
        }
    }

    /** Continues a long Sync. If its entries were dropped meanwhile, it stalls and is begun again. */
    void onRoundAcknowledged(Progress peer) {
        Progress.Unsent sync = peer.paused;
        if (sync != null && peer.readSequence >= peer.pausedRound && sync.sent() >= core.log.base()) {
            peer.paused = null;
            peer.movedNanos = core.nowNanos;
            sendWindow(peer, sync);
        }
    }

    /**
     * A peer that fetches the snapshot of its Sync is not stalled. If it starts again after it has fetched
     * all of it, it could not store it, usually because there is no space.
     */
    void onChunkRequest(UUID from, Message.ChunkRequest request) {
        Progress peer = core.leadership.followers().of(from);
        if (peer == null || !request.snapshot().equals(peer.snapshot)) {
            return;
        }
        peer.movedNanos = core.nowNanos;
        if (request.offsetBytes() == 0 && peer.fetchedStream != 0 && peer.fetchedStream < peer.stream) {
            peer.fetchFailed = true;
        }
        if (request.snapshot().lengthBytes() - request.offsetBytes() <= core.options.chunkBytes()) {
            peer.fetchedStream = peer.stream;
        }
    }

    /** The store no longer has this snapshot: the peer's next Sync names the newest one. */
    void onSnapshotGone(UUID from, SnapshotRef snapshot) {
        Progress peer = core.leadership.followers().of(from);
        if (peer != null && snapshot.equals(peer.snapshot)) {
            peer.snapshot = null;
        }
    }
}
