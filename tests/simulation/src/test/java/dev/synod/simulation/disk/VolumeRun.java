package dev.synod.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.DurableState;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import dev.synod.paxos.WalRecord;
import dev.synod.storage.DamagedException;
import dev.synod.storage.Disk;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.EncryptedDisk;
import dev.synod.storage.SnapshotFormat;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeKeys;
import dev.synod.storage.VolumeLimits;
import dev.synod.storage.VolumeState;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link MemberHistory} to a volume like a member does, remembers what was acknowledged, and after
 * each start compares the recovered data with it.
 */
final class VolumeRun {
    private static final int CHUNK_BYTES = 150;

    private final SeededRandom random;
    private final VolumeLimits limits;
    private final MemberHistory history;
    private boolean encrypted;
    private SimDisk disk;
    private @Nullable Volume volume;
    private int acknowledged;
    private long incarnation;

    VolumeRun(SeededRandom random, SimDisk disk, VolumeLimits limits,
            MemberHistory history) {
        this.random = random;
        this.disk = disk;
        this.limits = limits;
        this.history = history;
    }

    static VolumeRun fresh(long seed, int segmentBytes, int entryBytesMax) {
        SeededRandom root = new SeededRandom(seed);
        return new VolumeRun(
                root.child("run"),
                new SimDisk(root.child("disk"), 64 << 20),
                VolumeLimits.withSegments(segmentBytes),
                new MemberHistory(root.child("history"), entryBytesMax));
    }

    /** From now on, the volume is encrypted. */
    VolumeRun encrypted() {
        encrypted = true;
        return this;
    }

    private void fill(byte[] salt) {
        for (int i = 0; i < salt.length; i++) {
            salt[i] = (byte) random.nextLong();
        }
    }

    private Disk port() {
        try {
            VolumeKeys keys = VolumeKeys.parse("A".repeat(42) + "E=", "the test", this::fill);
            return encrypted ? EncryptedDisk.of(disk, keys).withoutOutdatedSpares() : disk;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    SimDisk disk() {
        return disk;
    }

    MemberHistory history() {
        return history;
    }

    int acknowledged() {
        return acknowledged;
    }

    void useDisk(SimDisk other) {
        disk = other;
    }

    Volume volume() {
        if (volume == null) {
            throw new IllegalStateException("not started");
        }
        return volume;
    }

    /** Opens the volume, formats it if it is empty, recovers it, and compares. Returns what was recovered. */
    Recovered start() throws DiskFullException {
        Volume opened = Volume.open(port(), limits);
        volume = null;
        assertThat(opened.fault()).isNull();
        if (opened.state() == VolumeState.EMPTY) {
            assertThat(acknowledged).as("an empty volume forgot what was acknowledged").isZero();
            assertThat(incarnation).as("an empty volume forgot its incarnation").isZero();
            opened.format(MemberHistory.CLUSTER, MemberHistory.MEMBER, MemberHistory.INITIAL, false);
        }
        Recovered recovered = opened.recover(random.nextLong());
        assertThat(recovered.fault()).isNull();
        assertThat(recovered.incarnation()).as("incarnation").isGreaterThan(incarnation);
        incarnation = recovered.incarnation();
        int count = matching(recovered);
        assertThat(count)
                .as("recovered %s is neither of the states after %d to %d batches: %s", text(recovered),
                        acknowledged, history.size(), text(history.state()))
                .isNotNegative();
        history.cutTo(count);
        acknowledged = count;
        verifySnapshot(opened, recovered);
        volume = opened;
        return recovered;
    }

    /**
     * The number of batches that lead to the recovered state, at least the acknowledged ones; -1 if no number
     * does.
     */
    int matching(Recovered recovered) {
        for (int count = history.size(); count >= acknowledged; count--) {
            if (equal(recovered, history.stateAfter(count))) {
                return count;
            }
        }
        return -1;
    }

    static boolean equal(Recovered recovered, DurableState state) {
        return recovered.cluster().equals(MemberHistory.CLUSTER)
                && recovered.member().equals(MemberHistory.MEMBER)
                && recovered.activated() == state.activated()
                && recovered.promised().equals(state.promised())
                && recovered.accepted().equals(state.accepted())
                && recovered.seal().equals(state.seal())
                && recovered.configuration().equals(state.configuration())
                && recovered.configurationIndex() == state.configurationIndex()
                && recovered.base() == state.base()
                && recovered.log().equals(state.log())
                && recovered.decided() == Math.min(state.decided(), state.last())
                && java.util.Objects.equals(recovered.snapshot(), state.snapshot());
    }

    private static String text(Recovered r) {
        return r.base() + ".." + r.last() + " decided " + r.decided() + " promised " + r.promised()
                + " accepted "
                + r.accepted() + " activated " + r.activated() + " epoch " + r.configuration().epoch();
    }

    private static String text(DurableState r) {
        return r.base() + ".." + r.last() + " decided " + r.decided() + " promised " + r.promised()
                + " accepted "
                + r.accepted() + " activated " + r.activated() + " epoch " + r.configuration().epoch();
    }

    private static void verifySnapshot(Volume opened, Recovered recovered) {
        Snapshot snapshot = recovered.snapshot();
        if (snapshot != null) {
            try {
                assertThat(opened.readSnapshotState(snapshot))
                        .isEqualTo(MemberHistory.stateBytes(snapshot.index()));
            } catch (DamagedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** One step of a member's life: mostly a batch and its sync. */
    void step() throws DiskFullException {
        switch (random.below(14)) {
            case 0 -> snapshot();
            case 1 -> receive(history.state().decided() + 1 + random.below(9));
            case 2, 3, 4 -> {
                volume().seal();
                if (volume().mayReplenish()) {
                    volume().replenish();
                }
            }
            default -> write(history.draw());
        }
    }

    void write(List<WalRecord> batch) throws DiskFullException {
        volume().append(batch);
        volume().sync();
        acknowledged = history.size();
        if (volume().mustReplenish()) {
            volume().replenish();
        }
    }

    /** A step that has no effect if the disk is full. */
    void stepIfThereIsSpace() {
        try {
            step();
        } catch (DiskFullException e) {
            history.cutTo(acknowledged);
        }
    }

    void append(List<WalRecord> batch) throws DiskFullException {
        volume().append(batch);
    }

    void sync() {
        volume().sync();
        acknowledged = history.size();
    }

    void snapshot() throws DiskFullException {
        DurableState state = history.state();
        Snapshot last = state.snapshot();
        long index = Math.min(state.decided(), state.last());
        if (index > 0 && index >= state.base() && (last == null || index > last.index())) {
            write(history.taken(volume().writeSnapshot(
                    SnapshotFormat.SHA_256, index, state.configuration(), state.seal(),
                    MemberHistory.stateBytes(index))));
        }
    }

    /** Receives a snapshot that another member took at {@code index}, and installs it. */
    void receive(long index) throws DiskFullException {
        byte[] file = foreignSnapshot(index);
        SnapshotRef ref = new SnapshotRef(index, file.length, Bytes.of(sha256(file)));
        volume().begin(new SnapshotAction.Begin(ref, 0));
        store(ref, file, 0, file.length);
        Snapshot snapshot = volume().finish(ref);
        assertThat(snapshot != null || disk.hits(DiskFault.FULL) > 0).isTrue();
        if (snapshot != null) {
            write(history.installed(snapshot));
        }
    }

    void store(SnapshotRef ref, byte[] file, int from, int end) {
        for (int at = from; at < end; at += CHUNK_BYTES) {
            byte[] piece = Arrays.copyOfRange(file, at, Math.min(at + CHUNK_BYTES, end));
            volume().store(new SnapshotAction.Store(ref, at, Bytes.of(piece)));
        }
    }

    /** The file of a snapshot that a member with an undamaged disk of its own wrote. */
    byte[] foreignSnapshot(long index) {
        try {
            SimDisk other = new SimDisk(new SeededRandom(1), 1 << 30);
            Volume peer = Volume.open(other, VolumeLimits.withSegments(4 << 10));
            peer.format(
                    MemberHistory.CLUSTER,
                    MemberHistory.INITIAL.voters().get(1).uuid(),
                    MemberHistory.INITIAL,
                    true);
            peer.recover(1);
            Snapshot snapshot = peer.writeSnapshot(
                    SnapshotFormat.SHA_256, index,
                    history.state().configuration(),
                    history.state().seal(),
                    MemberHistory.stateBytes(index));
            return peer.readChunk(snapshot.ref(), 0, 1 << 20).array();
        } catch (DiskFullException e) {
            throw new AssertionError(e);
        }
    }

    static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
