package dev.synod.simulation.walk;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import org.jspecify.annotations.Nullable;

/**
 * The state of one member: its process (the real {@link Replica}), its volume, the batches that are not
 * durable yet, the frames that wait for them, and the facts that the oracle remembers. Immutable. One such
 * state is part of many states of the group, and the effect of each event on it is computed only once.
 */
final class MemberState implements Keyed {
    /** A frame that is sent when {@code sequence} is durable. */
    record Held(long sequence, Frame frame) {}

    /** The parts of a {@link MemberState}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Parts(
            int slot,
            Replica replica,
            long durableSequence,
            DiskImage disk,
            DiskImage[] pending,
            Held[] held,
            Witness witness,
            Tally tally,
            LogNode log,
            int[] streams) {}

    final int slot;
    final Replica replica;
    final long durableSequence;
    final DiskImage disk;
    /** The volume after each batch that is being written, oldest first. */
    final DiskImage[] pending;
    final Held[] held;
    final Witness witness;
    final Tally tally;
    final LogNode log;
    /** For a leader: the number of Syncs that it has begun with each member. */
    final int[] streams;
    final View view;
    /** The {@link Frame#rank} of the ballot that this process prepares or leads, or of bottom. */
    final long live;
    /**
     * The {@link Frame#rank} of the ballot below which every message is answered with Nack, also after a
     * crash.
     */
    final long settledPromise;
    /** The {@link Frame#rank} of the ballot of the volume's log. */
    final long settledAccepted;
    /** The index that is known to be decided, also after a crash. */
    final long settledDecided;
    /** The key that this state would have if no process of the member had crashed. */
    final long freshKey;
    private final long key;

    private volatile Outcome @Nullable [] own;
    private volatile @Nullable Deliveries[] deliveries = new @Nullable Deliveries[8];
    private int deliveriesSize;

    MemberState(Parts parts, WalkOptions bounds) {
        slot = parts.slot;
        replica = parts.replica;
        durableSequence = parts.durableSequence;
        disk = parts.disk;
        pending = parts.pending;
        held = parts.held;
        witness = parts.witness;
        tally = parts.tally;
        log = parts.log;
        streams = parts.streams;
        long memory = bounds.newIncarnations() ? replica.memoryFingerprint() : 0;
        freshKey = Hash.add(hash(bounds.crashesMax() > 0), memory);
        key = Hash.add(freshKey, tally.crashes());
        view = new View(slot, replica.accepted(), log, disk, witness);
        Role role = replica.role();
        Ballot prepared = role == Role.PREPARING ? replica.promised() : Ballot.BOTTOM;
        live = Frame.rank(role == Role.LEADER ? replica.accepted() : prepared);
        settledAccepted = Frame.rank(disk.accepted);
        boolean mayCrash = tally.crashes() < WalkOptions.CRASHES_EACH_MAX && bounds.crashesMax() > 0;
        settledPromise = Frame.rank(mayCrash ? disk.promised : replica.promised());
        settledDecided = mayCrash ? disk.decided : replica.decided();
    }

    /**
     * The stored hint about the decided index matters only for a process that starts later, so it is left out
     * if there are no crashes.
     */
    private long hash(boolean hints) {
        long hash = Hash.add(Hash.add(slot, replica.fingerprint()), disk.key);
        hash = Hash.add(hash, hints ? disk.decided : 0);
        for (DiskImage image : pending) {
            hash = Hash.add(Hash.add(hash, image.key), hints ? image.decided : 0);
        }
        for (Held each : held) {
            hash = Hash.add(Hash.add(hash, each.sequence() - durableSequence), each.frame().key());
        }
        return Hash.add(Hash.add(hash, witness.key()), tally.key());
    }

    @Override
    public long key() {
        return key;
    }

    Parts parts() {
        return new Parts(slot, replica, durableSequence, disk, pending, held, witness, tally, log, streams);
    }

    /** The effects of the member's own events; null if they are not computed yet. */
    Outcome @Nullable [] own() {
        return own;
    }

    void own(Outcome[] found) {
        own = found;
    }

    /** The effects of the frames in an outbox; null if they are not computed yet. */
    @Nullable
    Deliveries deliveries(Outbox box) {
        @Nullable
        Deliveries[] known = deliveries;
        return known[slot(known, box.key())];
    }

    synchronized void deliveries(Deliveries found) {
        @Nullable
        Deliveries[] known = deliveries;
        int at = slot(known, found.box());
        if (known[at] != null) {
            return;
        }
        known[at] = found;
        if (++deliveriesSize * 2 > known.length) {
            @Nullable
            Deliveries[] larger = new @Nullable Deliveries[known.length * 2];
            for (Deliveries each : known) {
                if (each != null) {
                    larger[slot(larger, each.box())] = each;
                }
            }
            deliveries = larger;
        }
    }

    private static int slot(@Nullable Deliveries[] known, long box) {
        int mask = known.length - 1;
        int at = (int) (box ^ box >>> 32) & mask;
        for (Deliveries there = known[at]; there != null && there.box() != box; there = known[at]) {
            at = (at + 1) & mask;
        }
        return at;
    }
}
