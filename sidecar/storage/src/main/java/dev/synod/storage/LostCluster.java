package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.DurableState;
import dev.synod.paxos.Entry;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The data of a lost cluster, read from a surviving volume or a backup: a state and the commands after it.
 * {@link #begin} creates the volume of the only member of a new cluster from it.
 *
 * <p><b>From a volume</b> it takes the newest snapshot and the whole log. This includes entries that are not
 * known to be decided, because they may have been decided and acknowledged without this member's knowledge.
 * Entries that only the other members had are lost.
 *
 * <p><b>The new cluster</b> has another id and another member, ballots and epochs that start again, and the
 * same indices. Messages of old members cannot affect it. It starts with a state that the caller calculates,
 * whose revision must be so high that no fencing token is issued twice.
 *
 * <p>The source is only read. Immutable.
 */
public final class LostCluster {
    private final UUID cluster;
    private final String source;
    private final long index;
    private final List<Bytes> state;
    private final List<Entry> entries;
    private final long decided;
    private final List<String> losses;
    private final @Nullable String address;

    private LostCluster(
            UUID cluster,
            String source,
            long index,
            List<Bytes> state,
            List<Entry> entries,
            long decided,
            List<String> losses,
            @Nullable String address) {
        this.cluster = cluster;
        this.source = source;
        this.index = index;
        this.state = List.copyOf(state);
        this.entries = List.copyOf(entries);
        this.decided = decided;
        this.losses = List.copyOf(losses);
        this.address = address;
    }

    /** What to do when the volume is damaged. */
    public enum Damage {
        /** Refuse it. */
        REFUSED,
        /**
         * Use the intact part: the log, if only the files that confirm it are missing, otherwise the newest
         * intact snapshot. {@link #losses} reports the missing data.
         */
        SALVAGED
    }

    /**
     * Reads a volume that no process uses.
     *
     * @param disk the disk of the volume; it is never written to
     * @param keys the keys of the volume, if it is encrypted
     * @throws NotRecoverableException when it is in use, belongs to no member, is damaged and {@code damage}
     *     refuses that, or has no intact data
     */
    public static LostCluster ofVolume(ReadOnlyFileDisk disk, VolumeKeys keys, Damage damage)
            throws NotRecoverableException {
        refuseHeld(disk);
        LostCluster lost;
        try {
            lost = ofVolume(EncryptedDisk.of(disk, keys), damage);
        } catch (FolderRefusedException e) {
            throw new NotRecoverableException(String.valueOf(e.getMessage()));
        }
        refuseHeld(disk); // a member that started meanwhile may have changed the files
        return lost;
    }

    private static void refuseHeld(ReadOnlyFileDisk disk) throws NotRecoverableException {
        String holder = disk.holder();
        if (holder != null) {
            throw new NotRecoverableException(
                    "%s holds the volume: stop that member first, and all others of its cluster"
                            .formatted(holder));
        }
    }

    static LostCluster ofVolume(Disk disk, Damage damage) throws NotRecoverableException {
        Identity identity;
        try (Volume volume = Volume.open(disk, VolumeLimits.DEFAULT)) {
            Identity found = volume.identity();
            if (volume.state() == VolumeState.EMPTY) {
                throw new NotRecoverableException("the volume is empty: it was never used by a member");
            }
            if (found == null) {
                throw new NotRecoverableException(
                        "the volume cannot be read: %s; use another member's volume or a backup"
                                .formatted(volume.fault()));
            }
            identity = found;
        }
        CheckedDisk checked = new CheckedDisk(disk);
        try (SnapshotStore store = new SnapshotStore(checked, VolumeLimits.DEFAULT, identity.cluster())) {
            return new Reading(checked, store, identity, damage).run();
        }
    }

    /**
     * Reads a backup; see {@link BackupFile}.
     *
     * @param in read to its end, and not closed
     * @throws NotRecoverableException when it is not a backup, is incomplete, or its digest differs
     * @throws IOException when it cannot be read
     */
    public static LostCluster ofBackup(InputStream in) throws NotRecoverableException, IOException {
        BackupFile.Content content = BackupFile.read(in);
        SnapshotHeader header = content.header();
        if (header.index() == 0) {
            throw new NotRecoverableException("the backup contains no entries: there is nothing to restore");
        }
        return new LostCluster(header.cluster(), "backup", header.index(), content.state(), List.of(),
                header.index(), List.of(), null);
    }

    /** Identity of the old cluster. */
    public UUID cluster() {
        return cluster;
    }

    /** A short description of the source. */
    public String source() {
        return source;
    }

    /** The last entry whose effect {@link #state} holds; 0 when there is no state but the empty one. */
    public long index() {
        return index;
    }

    /** Index of the last entry. */
    public long last() {
        return index + entries.size();
    }

    /** Entries up to here are known to have been decided; those above may have been. */
    public long decided() {
        return decided;
    }

    /** The bytes of the state, in pieces; none when {@link #index} is 0. */
    public List<Bytes> state() {
        return state;
    }

    /** The entries from {@code index() + 1} on. */
    public List<Entry> entries() {
        return entries;
    }

    /** The address of the member that it was read from; null when it is unknown. */
    public @Nullable String address() {
        return address;
    }

    /** Descriptions of the data that could not be read; empty when the source is complete. */
    public List<String> losses() {
        return losses;
    }

    /**
     * Turns an empty volume into the volume of the only, activated member of a new cluster; durable when this
     * returns. A crash within it leaves the volume {@link VolumeState#EMPTY}: it can be done again.
     *
     * @param disk the disk of the new volume
     * @param newCluster its identity, never used before
     * @param member its identity, never used before
     * @param address where peers will reach the member
     * @param content the state after all entries
     * @throws NotRecoverableException when the volume is not empty, or {@code newCluster} is the old one
     * @throws DiskFullException when there is no space; the volume stays empty
     */
    public void begin(
            Disk disk,
            VolumeLimits limits,
            UUID newCluster,
            UUID member,
            String address,
            InitialContent content)
            throws NotRecoverableException, DiskFullException {
        if (newCluster.equals(cluster)) {
            throw new NotRecoverableException("""
                    the new cluster cannot have the old one's id, %s: members of the old cluster may start \
                    again"""
                    .formatted(cluster));
        }
        try (Volume volume = Volume.open(disk, limits)) {
            if (volume.state() != VolumeState.EMPTY) {
                throw new NotRecoverableException("the target already contains a volume ("
                        + (volume.fault() == null
                                ? "of member " + volume.member() + " of cluster " + volume.cluster()
                                : volume.fault())
                        + "): name an empty folder, or one that does not exist yet");
            }
            volume.format(newCluster, member, Configuration.initial(List.of(member), List.of(address)), true,
                    content);
        }
    }

    /** One reading of a volume. */
    private static final class Reading {
        private final CheckedDisk disk;
        private final SnapshotStore store;
        private final Identity identity;
        private final Damage damage;
        private final List<String> losses = new ArrayList<>();

        Reading(CheckedDisk disk, SnapshotStore store, Identity identity, Damage damage) {
            this.disk = disk;
            this.store = store;
            this.identity = identity;
            this.damage = damage;
        }

        LostCluster run() throws NotRecoverableException {
            List<String> names;
            try {
                names = disk.list();
            } catch (DamagedException e) {
                throw new NotRecoverableException(
                        e.getMessage() + "; make the folder readable for this user", e);
            }
            store.find(names);
            RecoveredLog log;
            try {
                log = LogRecovery.run(disk, identity, names);
            } catch (DamagedException e) {
                lose("the log is damaged: " + e.getMessage(), e);
                return ofNewestSnapshot(names);
            }
            checkWitnesses(log, names);
            DurableState fold = log.fold();
            Snapshot snapshot = fold.snapshot();
            if (snapshot == null) {
                return fold.base() == 0 ? of(fold, 0, List.of()) : ofNewestSnapshot(names);
            }
            try {
                return of(fold, snapshot.index(), store.readPieces(snapshot));
            } catch (DamagedException e) {
                lose(String.valueOf(e.getMessage()), e);
                return ofNewestSnapshot(names);
            }
        }

        /** A caller that needs all acknowledged entries must know when some may be missing from the log. */
        private void checkWitnesses(RecoveredLog log, List<String> names) throws NotRecoverableException {
            if (!names.contains(PromiseFile.NAME)) {
                lose("the promise file is missing: the end of the log may be missing too", null);
                return;
            }
            try (PromiseFile promise = PromiseFile.open(disk, identity)) {
                LogCrossCheck.check(log, promise, identity, store, piece -> {});
            } catch (DamagedException e) {
                lose(String.valueOf(e.getMessage()), e);
            }
        }

        private LostCluster of(DurableState fold, long index, List<Bytes> state)
                throws NotRecoverableException {
            List<Entry> after = new ArrayList<>();
            for (Entry entry : fold.log()) {
                if (entry.index() > index) {
                    after.add(entry);
                }
            }
            if (fold.last() == 0) {
                throw new NotRecoverableException("""
                        member %s of cluster %s has no entries: there is nothing to recover; use another \
                        member's volume or a backup"""
                        .formatted(identity.member(), identity.cluster()));
            }
            return new LostCluster(identity.cluster(), "volume of member " + identity.member(), index, state,
                    after, Math.max(index, Math.min(fold.decided(), fold.last())), losses,
                    addressIn(fold.configuration()));
        }

        private @Nullable String addressIn(Configuration configuration) {
            MemberRef self = configuration.member(identity.member());
            return self == null ? null : self.address();
        }

        private LostCluster ofNewestSnapshot(List<String> names) throws NotRecoverableException {
            for (String name : names.reversed()) {
                if (!SnapshotNames.isSnapshot(name)) {
                    continue;
                }
                try {
                    Snapshot whole = store.named(name);
                    List<Bytes> state = store.readPieces(whole);
                    losses.add(
                            "every entry after %s, where snapshot %s was taken"
                                    .formatted(whole.index(), name));
                    return new LostCluster(identity.cluster(), "snapshot of member " + identity.member(),
                            whole.index(), state, List.of(), whole.index(), losses,
                            addressIn(whole.configuration()));
                } catch (DamagedException e) {
                    losses.add(String.valueOf(e.getMessage()));
                }
            }
            throw new NotRecoverableException(
                    "nothing intact is left on the volume (%s): use another member's volume or a backup"
                            .formatted(String.join("; ", losses)));
        }

        private void lose(String what, @Nullable Throwable cause) throws NotRecoverableException {
            if (damage == Damage.REFUSED) {
                String text = """
                        the volume is damaged (%s): use another member's volume or a backup; if there is \
                        none, salvage the intact data and accept the loss of the rest"""
                        .formatted(what);
                throw cause == null
                        ? new NotRecoverableException(text)
                        : new NotRecoverableException(text, cause);
            }
            losses.add(what);
        }
    }
}
