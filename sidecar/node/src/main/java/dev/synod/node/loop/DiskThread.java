package dev.synod.node.loop;

import dev.synod.member.MemberEffects.Batch;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.paxos.InvariantViolation;
import dev.synod.paxos.WalRecord;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that owns the volume. It uses group commit: while one batch is being written and synced, the
 * next ones are collected and then written together. Other work on the volume waits until these batches are
 * written. Only the snapshots belong to a second thread, which ends before this one closes the volume.
 *
 * <p>After a pause in the writes, it seals the log, and after a quiet second, it prepares the next segment,
 * in steps with the waiting batches in between. While the disk is full, it checks for free space at
 * intervals. The thread must not be interrupted, because an interrupt closes the current file, which counts
 * as a failure of the disk.
 */
final class DiskThread {
    /** Called on this thread, and forwards to the event loop. */
    interface Listener {
        /** Every batch up to {@code sequence} is durable. */
        void durable(long sequence);

        /** The disk became full, has space again, or is full and its free space has changed. */
        void full(boolean full, long spaceBytes);
    }

    /** Work on the volume that has no result of its own. */
    interface Work {
        void run(Volume volume) throws DiskFullException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(DiskThread.class);
    private static final int SEAL_AFTER_SYNCS = 4;
    private static final long SEAL_AFTER_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SEAL_AFTER_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long REPLENISH_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** How long nothing must be written before the next segment is prepared, unless that is urgent. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NOT_REPORTED = -1;

    /** Batches to write, or other work. */
    private sealed interface Job {
        record Write(List<Batch> batches) implements Job {}

        record Other(Work work) implements Job {}

        record Stop() implements Job {}
    }

    private final FileDisk disk;
    private final Volume volume;
    private final Halt halt;
    private final LoopMeters meters;
    private final LinkedBlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
    /** The jobs of this turn that are no writes. */
    private final ArrayDeque<Job> others = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CountDownLatch asked = new CountDownLatch(1);
    private final Thread thread;
    private final SnapshotThread snapshots;
    /** The records of the batches of this turn, and the sequence of the last batch; 0 for none. */
    private ArrayList<WalRecord> records = new ArrayList<>();
    private long takenSequence;
    private @Nullable Listener listener;
    private volatile boolean abandoned;
    private volatile boolean writingSnapshot;
    private boolean started;
    private boolean stopping;
    private boolean reportedFull;
    private boolean reportedStuck;
    private long reportedBytes = NOT_REPORTED;
    private boolean recovered;
    private long sealAtNanos = Long.MAX_VALUE;
    private long replenishAtNanos = Long.MAX_VALUE;

    DiskThread(String name, FileDisk disk, Volume volume, Halt halt, LoopMeters meters) {
        this.disk = disk;
        this.volume = volume;
        this.halt = halt;
        this.meters = meters;
        disk.whenFull(this::awaitSpace);
        this.thread = Thread.ofPlatform().name(name + "-wal").daemon(true).unstarted(this::run);
        this.snapshots = new SnapshotThread(name, halt);
        volume.deleteSnapshotsOn(snapshots::execute);
    }

    /** Called on the thread that also ends it. */
    void start() {
        started = true;
        thread.start();
    }

    /** Writes batches. Call on the event loop, in the order of their sequence. */
    void write(List<Batch> batches) {
        jobs.add(new Job.Write(batches));
    }

    /** Does work on the volume, after all batches that were passed to this thread before. */
    void execute(Work work) {
        jobs.add(new Job.Other(work));
    }

    /**
     * Does work on the snapshots of the recovered volume, on their thread and after all earlier such work.
     */
    void executeOnSnapshots(Consumer<Volume> work) {
        snapshots.execute(() -> work.accept(volume));
    }

    /** Reports whether a snapshot is being written. Can be called on any thread. */
    void writingSnapshot(boolean writing) {
        writingSnapshot = writing;
    }

    /** Sets the listener. Call on this thread before the recovery, which may have to wait for space. */
    void reportTo(Listener reportsTo) {
        listener = reportsTo;
    }

    /** Reports that the volume is recovered and accepts batches. Call on this thread. */
    void recovered() {
        recovered = true;
        reportedBytes = NOT_REPORTED; // no member has received the earlier reports
        checkFull();
    }

    /** Completes on this thread when it ends. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Writes all waiting batches, seals the log, and releases the folder. */
    CompletableFuture<Void> stop() {
        asked.countDown();
        jobs.add(new Job.Stop());
        if (!started) {
            close();
        }
        return ended;
    }

    /** Releases the folder as soon as the current call has returned. Waiting batches are not written. */
    CompletableFuture<Void> abandon() {
        abandoned = true;
        return stop();
    }

    // ---- the thread ---------------------------------------------------------------------------------------

    private void run() {
        try {
            while (!stopping) {
                turn();
            }
            if (recovered && !abandoned) {
                volume.seal();
                if (volume.mayReplenish()) {
                    volume.replenish(); // the next start needs it
                }
            }
        } catch (DiskFullException e) {
            // None of this was acknowledged. After a restart, the member knows that the disk is full, and
            // accepts no entries.
            halt.halt(ExitCode.DISK, "the disk is full: " + e.getMessage(), null);
        } catch (DiskFailedException e) {
            halt.halt(ExitCode.DISK, String.valueOf(e.getMessage()), null);
        } catch (InvariantViolation e) {
            halt.halt(ExitCode.SOFTWARE, String.valueOf(e.getMessage()), e);
        } catch (Throwable e) {
            halt.halt(ExitCode.SOFTWARE, "the thread of the volume broke: " + e, e);
        } finally {
            close();
        }
    }

    private void turn() throws DiskFullException, InterruptedException {
        meters.delays().diskRests();
        Job first = next();
        beginWork();
        for (Job job = first; job != null; job = jobs.poll()) {
            if (job instanceof Job.Write write) {
                take(write.batches());
            } else {
                others.add(job);
            }
        }
        if (abandoned) {
            stopping = true;
            return;
        }
        if (takenSequence != 0) {
            writeTaken();
        }
        for (Job job = others.poll(); job != null; job = others.poll()) {
            switch (job) {
                case Job.Write write -> {}
                case Job.Other other -> {
                    beginWork();
                    other.work().run(volume);
                }
                case Job.Stop stop -> stopping = true;
            }
            if (abandoned) {
                return;
            }
        }
        if (recovered) {
            rest();
        }
    }

    /** The recovery of a large volume takes long on any disk, so it does not count as a hang. */
    private void beginWork() {
        if (recovered) {
            meters.delays().diskBegins(System.nanoTime());
        }
    }

    private @Nullable Job next() throws InterruptedException {
        long due = Math.min(sealAtNanos, replenishAtNanos);
        if (due == Long.MAX_VALUE) {
            return jobs.take();
        }
        return jobs.poll(due - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void take(List<Batch> batches) {
        for (int i = 0; i < batches.size(); i++) {
            records.addAll(batches.get(i).records());
            takenSequence = batches.get(i).sequence();
        }
    }

    private void writeTaken() throws DiskFullException {
        long from = System.nanoTime();
        append(records);
        volume.sync();
        long now = System.nanoTime();
        meters.synced(now - from, records.size());
        sealAtNanos = now + sealAfterNanos(now - from);
        if (listener != null) {
            listener.durable(takenSequence);
        }
        records = new ArrayList<>();
        takenSequence = 0;
        reportedBytes = NOT_REPORTED; // again, because the member subtracted entries that now count
        checkFull();
    }

    /**
     * A seal costs a sync, behind which the next write would wait, and that write makes it unnecessary. The
     * upper limit bounds the time in which damage to the last batch looks like a torn write.
     */
    static long sealAfterNanos(long syncNanos) {
        return Math.clamp(SEAL_AFTER_SYNCS * syncNanos, SEAL_AFTER_NANOS_MIN, SEAL_AFTER_NANOS_MAX);
    }

    /**
     * Waits if a snapshot takes the space for a moment, or if only this batch is too large: after a restart,
     * the member would get the same batch again. Otherwise a restart is better, because it drops the batch
     * and allows the writes that free space.
     */
    private void append(List<WalRecord> records) throws DiskFullException {
        while (true) {
            try {
                volume.append(records);
                return;
            } catch (DiskFullException e) {
                boolean restartHelps = !writingSnapshot && volume.replenish();
                if (restartHelps || !awaitSpace(String.valueOf(e.getMessage()))) {
                    throw e;
                }
            }
        }
    }

    /** The work at the end of a burst, or after the disk was full. */
    private void rest() {
        long now = System.nanoTime();
        if (now >= sealAtNanos && jobs.isEmpty()) {
            sealAtNanos = Long.MAX_VALUE;
            if (!volume.sealed()) {
                volume.seal();
            }
            checkFull();
        }
        if (now >= replenishAtNanos) {
            // On a full disk, a new attempt would take the space from the snapshot that is to free more.
            if (!writingSnapshot || !volume.isFull() || volume.mustReplenish()) {
                volume.replenishStep();
            }
            checkFull();
        }
    }

    /**
     * An operation that cannot be given up found no space. Nothing is acknowledged until there is space, and
     * the member refuses requests meanwhile. The process does not exit, because its next start would find the
     * same disk.
     */
    boolean awaitSpace(String what) {
        if (Thread.currentThread().equals(thread)) {
            reportStuck(what); // the log can continue while only the snapshots wait
            beginWork(); // a full disk does not hang
        }
        try {
            return !asked.await(REPLENISH_AFTER_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void reportStuck(String what) {
        if (recovered) {
            replenishAtNanos = System.nanoTime(); // afterwards the member learns that there is space again
        }
        if (!reportedStuck) {
            reportedStuck = true;
            LOG.warn("the volume waits for space: {}", what);
        }
        if (listener != null && !(reportedFull && reportedBytes == 0)) {
            reportedFull = true;
            reportedBytes = 0;
            listener.full(true, 0);
        }
    }

    private void checkFull() {
        reportedStuck = false;
        boolean full = volume.isFull();
        long spaceBytes = full ? volume.spaceBytes() : 0;
        if (listener != null && (full != reportedFull || full && spaceBytes != reportedBytes)) {
            reportedFull = full;
            reportedBytes = spaceBytes;
            listener.full(full, spaceBytes);
        }
        if (volume.mustReplenish()) {
            replenishAtNanos = System.nanoTime();
        } else if (full) {
            replenishAtNanos = System.nanoTime() + REPLENISH_AFTER_NANOS;
        } else {
            replenishAtNanos = volume.mayReplenish() ? System.nanoTime() + QUIET_NANOS : Long.MAX_VALUE;
        }
    }

    private void close() {
        asked.countDown(); // the snapshots may be waiting for space
        try (disk) {
            snapshots.stop();
            volume.close();
        } catch (IOException | InterruptedException | RuntimeException e) {
            halt.halt(ExitCode.DISK, "the volume could not be given back: " + e.getMessage(), e);
        } finally {
            ended.complete(null);
        }
    }
}
