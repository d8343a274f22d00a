package dev.synod.node.loop;

import dev.synod.bytes.MalformedException;
import dev.synod.member.Answer;
import dev.synod.member.MemberOptions;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.NodeStatus.Phase;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Role;
import dev.synod.paxos.Snapshot;
import dev.synod.state.InitialState;
import dev.synod.state.StateMachine;
import dev.synod.state.StateSnapshot;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.EncryptedDisk;
import dev.synod.storage.FileDisk;
import dev.synod.storage.FolderRefusedException;
import dev.synod.storage.InitialContent;
import dev.synod.storage.KeyMissingException;
import dev.synod.storage.SnapshotFormat;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeKeys;
import dev.synod.storage.VolumeLimits;
import dev.synod.storage.VolumeState;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member with its volume and threads, from the start of its process to the end. */
public final class MemberHost {
    private static final Logger LOG = LoggerFactory.getLogger(MemberHost.class);
    private static final Duration SPACE_WAIT = Duration.ofSeconds(2);

    private final DiskThread disk;
    private final MemberLoop loop;
    private final LoopCoordinator coordinator;
    private final VolumeState found;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private MemberHost(DiskThread disk, MemberLoop loop, VolumeState found) {
        this.disk = disk;
        this.loop = loop;
        this.coordinator = new LoopCoordinator(loop);
        this.found = found;
    }

    /**
     * Opens a folder, but starts nothing yet. Call on any thread but the event loop.
     *
     * @param name the name of the process, for the names of threads
     * @param options timing and limits
     * @throws StartException if the folder cannot be used, or its content cannot be read
     */
    public static MemberHost open(String name, Path folder, VolumeKeys keys, MemberOptions options,
            VolumeLimits limits, EventLoop eventLoop, FrameSender sender, Halt halt, LoopMeters meters)
            throws StartException {
        FileDisk files;
        try {
            files = FileDisk.openWaiting(folder, MemberHost::awaitSpace);
        } catch (FolderRefusedException e) {
            throw new StartException(ExitCode.FOLDER_REFUSED, String.valueOf(e.getMessage()), e);
        }
        Volume volume;
        try {
            volume = Volume.open(EncryptedDisk.of(files, keys).withoutOutdatedSpares(), limits);
        } catch (FolderRefusedException e) {
            close(files);
            throw new StartException(e.getCause() instanceof KeyMissingException
                    ? ExitCode.CONFIGURATION
                    : ExitCode.FOLDER_REFUSED, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            close(files);
            throw new StartException(ExitCode.DISK, String.valueOf(e.getMessage()), e);
        }
        if (volume.state() == VolumeState.UNREADABLE) {
            String fault = String.valueOf(volume.fault());
            volume.close();
            close(files);
            throw new StartException(ExitCode.DAMAGED, """
                    the volume %s is of no use: %s. Keep a copy of it, and have the member replaced under a \
                    new UUID on an empty one"""
                    .formatted(folder, fault));
        }
        VolumeState found = volume.state();
        DiskThread disk = new DiskThread(name, files, volume, halt, meters);
        MemberLoop loop = new MemberLoop(eventLoop, disk, sender, options, halt, meters);
        return new MemberHost(disk, loop, found);
    }

    /** Used until the volume has its own thread. */
    private static boolean awaitSpace(String what) {
        LOG.warn("the start waits for space: {}", what);
        try {
            Thread.sleep(SPACE_WAIT);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void close(FileDisk files) throws StartException {
        try {
            files.close();
        } catch (IOException e) {
            throw new StartException(ExitCode.DISK, "the volume cannot be given back: " + e.getMessage(), e);
        }
    }

    /** Begins to read the volume. The sender of frames must be ready now. */
    public void start() {
        disk.ended().thenRun(() -> started.completeExceptionally(
                new IllegalStateException("the volume was given up before it was read back")));
        disk.start();
        if (found == VolumeState.EMPTY) {
            loop.post(() -> {
                loop.waitForFormat();
                started.complete(null);
            });
        } else {
            disk.execute(this::recover);
        }
    }

    /** Completes when the member runs, is FAULTY, or waits to be formatted. */
    public CompletableFuture<Void> started() {
        return started;
    }

    private void recover(Volume volume) throws DiskFullException {
        disk.reportTo(new Reporter());
        StateDecoder decoder = new StateDecoder();
        Recovered recovered = volume.recover(new SecureRandom().nextLong(), decoder);
        Snapshot snapshot = recovered.snapshot();
        StateMachine restored = null;
        if (recovered.fault() == null) {
            try {
                restored = snapshot == null ? null : decoder.finish();
            } catch (MalformedException e) {
                if (e.isOfLaterRelease()) {
                    loop.post(() -> {
                        loop.outdated(String.valueOf(e.getMessage()));
                        started.complete(null);
                    });
                } else {
                    begin(faulty(recovered, Snapshots.unreadable(snapshot, e)), null);
                }
                return;
            }
        }
        begin(recovered, restored);
        if (recovered.fault() == null) {
            disk.recovered();
        }
    }

    private void begin(Recovered recovered, @Nullable StateMachine restored) {
        loop.post(() -> {
            loop.begin(recovered, restored);
            started.complete(null);
        });
    }

    private static Recovered faulty(Recovered sound, String why) {
        return new Recovered(sound.cluster(), sound.member(), sound.incarnation(), sound.nonce(),
                sound.activated(), sound.promised(), sound.accepted(), sound.seal(), sound.configuration(),
                sound.configurationIndex(), sound.snapshot(), sound.base(), sound.log(), sound.decided(),
                sound.staged(), why);
    }

    /** Passes on the results of the volume's thread. */
    private final class Reporter implements DiskThread.Listener {
        @Override
        public void durable(long sequence) {
            loop.durable(sequence);
        }

        @Override
        public void full(boolean full, long spaceBytes) {
            loop.post(() -> loop.full(full, spaceBytes));
        }
    }

    /** The interface for services. */
    public Coordinator coordinator() {
        return coordinator;
    }

    /** The event loop of the member. */
    public MemberLoop loop() {
        return loop;
    }

    /** The result of {@link #format}. */
    public sealed interface Formatted {
        /**
         * The volume belongs to this member.
         *
         * @param already whether it did so before
         */
        record Done(boolean already) implements Formatted {}

        /** The volume does not belong to this member, and never will. */
        record Taken(String text) implements Formatted {}

        /** There is no space on the disk. */
        record Full(String text) implements Formatted {}

        /** The volume is being read; try again later. */
        record TooEarly() implements Formatted {}
    }

    /**
     * Formats an empty volume for this member, and starts it. Call on the event loop; completes there.
     *
     * @param initial the initial voters; {@link Configuration#NONE} for a new member, which is active from
     *     the start
     * @param state the state that all initial voters get; null for none
     */
    public CompletableFuture<Formatted> format(UUID cluster, UUID member, Configuration initial,
            @Nullable InitialState state) {
        CompletableFuture<Formatted> outcome = new CompletableFuture<>();
        if (loop.phase() != Phase.EMPTY) {
            outcome.complete(formatted(cluster, member, true));
            return outcome;
        }
        boolean newcomer = initial.voters().isEmpty();
        disk.execute(volume -> {
            boolean already = volume.state() != VolumeState.EMPTY;
            try {
                if (!already) {
                    volume.format(cluster, member, initial, newcomer,
                            state == null ? null : content(cluster, state));
                    recover(volume);
                }
                loop.post(() -> outcome.complete(formatted(cluster, member, already)));
            } catch (DiskFullException e) {
                if (volume.state() != VolumeState.EMPTY) {
                    throw e;
                }
                loop.post(() -> outcome.complete(new Formatted.Full(String.valueOf(e.getMessage()))));
            }
        });
        return outcome;
    }

    private static InitialContent content(UUID cluster, InitialState state) {
        StateSnapshot snapshot = state.snapshot(new StateMachine(cluster, StoreRegistry.ALL));
        return new InitialContent(SnapshotFormat.ofLevel(state.level()), snapshot.index(),
                snapshot.chunks(), snapshot.lengthBytes());
    }

    private Formatted formatted(UUID cluster, UUID member, boolean already) {
        NodeStatus status = loop.status();
        if (status.cluster() == null || status.self() == null) {
            return new Formatted.TooEarly();
        }
        return status.cluster().equals(cluster) && status.self().equals(member)
                ? new Formatted.Done(already)
                : new Formatted.Taken("""
                        this volume belongs to member %s of cluster %s, not to member %s of cluster %s; use \
                        an empty volume for a new member"""
                        .formatted(status.self(), status.cluster(), member, cluster));
    }

    /** Runs {@code work} on the volume's thread, after all earlier work. Can be called on any thread. */
    public void onVolumeThread(Runnable work) {
        disk.execute(volume -> work.run());
    }

    /** See {@link dev.synod.member.MemberEvent.Activate}. */
    public CompletableFuture<Answer> activate(Duration timeout) {
        return coordinator.activate(timeout);
    }

    /** See {@link dev.synod.member.MemberEvent.RaiseLevel}. */
    public CompletableFuture<Answer> raiseLevel(int level, Duration timeout) {
        return coordinator.raiseLevel(level, timeout);
    }

    // ---- handing over -------------------------------------------------------------------------------------

    /**
     * Transfers the leadership to a voter, if this member leads: to the first one that accepts it, starting
     * with those that are connected. Call on the event loop; completes there.
     *
     * @param connected whether a member can be reached
     * @return whether another member leads now, or this one does not
     */
    public CompletableFuture<Boolean> handOver(Predicate<UUID> connected, Duration within) {
        NodeStatus status = loop.status();
        ArrayDeque<UUID> candidates = new ArrayDeque<>();
        status.configuration().voters().stream().map(MemberRef::uuid)
                .filter(uuid -> !uuid.equals(status.self()))
                .sorted(Comparator.comparing(uuid -> !connected.test(uuid)))
                .forEach(candidates::add);
        return handOver(candidates, System.nanoTime() + within.toNanos());
    }

    /**
     * Transfers the leadership to {@code target}, if this member leads. Call on the event loop; completes
     * there.
     */
    public CompletableFuture<Boolean> handOver(UUID target, Duration within) {
        ArrayDeque<UUID> candidates = new ArrayDeque<>();
        candidates.add(target);
        return handOver(candidates, System.nanoTime() + within.toNanos());
    }

    private CompletableFuture<Boolean> handOver(ArrayDeque<UUID> candidates, long deadlineNanos) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        long left = deadlineNanos - System.nanoTime();
        if (!leads()) {
            outcome.complete(true);
            return outcome;
        }
        if (candidates.isEmpty() || left <= 0) {
            outcome.complete(false);
            return outcome;
        }
        UUID target = candidates.removeFirst();
        long share = left / (candidates.size() + 1);
        CompletableFuture<Void> changed = loop.until(() -> !leads(), Duration.ofNanos(share));
        coordinator.transferTo(target, Duration.ofNanos(share)).thenAccept(answer -> {
            if (!(answer instanceof Answer.Changed)) {
                changed.complete(null);
            }
        });
        changed.thenRun(() -> handOver(candidates, deadlineNanos).thenAccept(outcome::complete));
        return outcome;
    }

    private boolean leads() {
        return loop.status().role() == Role.LEADER;
    }

    // ---- end ----------------------------------------------------------------------------------------------

    /**
     * Ends the member and releases the folder, after all waiting batches are written.
     *
     * @return completes on the volume's thread when that ends
     */
    public CompletableFuture<Void> stop() {
        loop.post(loop::stop);
        return disk.stop();
    }

    /** Ends the member like a crash: data that is not synced yet is never written. */
    public CompletableFuture<Void> abandon() {
        CompletableFuture<Void> ended = disk.abandon();
        loop.post(loop::stop);
        return ended;
    }
}
