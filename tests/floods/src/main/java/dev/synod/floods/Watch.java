package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Observes the members during one flood: their memory, whose limit it enforces as for a container; their
 * liveness probes; and a lock with a short TTL through each member.
 */
final class Watch implements AutoCloseable {
    private static final Duration LIVE_WITHIN = Duration.ofSeconds(1);
    /** The exit status after SIGKILL. */
    private static final int KILLED = 137;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<SidecarProcess> flooded;
    private final boolean capped;
    private final long memoryMib;
    private final boolean endsMembers;
    private final List<HeldLock> locks = new ArrayList<>();
    private final List<Liveness> probed = new ArrayList<>();
    private final Processors processors;
    private final TreeSet<String> problems = new TreeSet<>();
    private volatile double mostMib;
    private volatile boolean closed;

    /**
     * Starts to observe the members.
     *
     * @param endsMembers whether the flood kills the members itself; then only their memory is observed
     */
    Watch(Members members, boolean endsMembers) throws IOException, InterruptedException {
        this.endsMembers = endsMembers;
        flooded = members.flooded();
        capped = members.capped();
        memoryMib = members.memoryMib();
        for (int i = 0; !endsMembers && i < flooded.size(); i++) {
            locks.add(new HeldLock(flooded.get(i).endpoint(), "member-" + i));
        }
        processors = new Processors(flooded);
        for (int i = 0; !endsMembers && i < flooded.size(); i++) {
            probed.add(new Liveness(flooded.get(i)));
        }
        Thread.ofPlatform().name("watch").daemon().start(this::run);
    }

    private void run() {
        while (!closed) {
            locks.forEach(HeldLock::look);
            for (int i = 0; i < flooded.size(); i++) {
                lookAt(i);
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private void lookAt(int index) {
        SidecarProcess member = flooded.get(index);
        Integer status = member.exitStatus();
        if (status != null) {
            if (!endsMembers) {
                problem(Members.name(index) + " exited with status " + status
                        + (status == KILLED ? ", killed because of its memory" : ""));
            }
            return;
        }
        try {
            double mib = member.residentMib();
            mostMib = Math.max(mostMib, mib);
            if (mib > memoryMib && !capped) {
                member.kill();
            }
        } catch (IOException e) {
            // It is ending now: the next check reports it.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void problem(String what) {
        problems.add(what);
    }

    /**
     * The observations.
     *
     * @param problems the problems; empty if the members withstood the flood
     * @param others the share of the processors that other processes used, in percent
     */
    record Seen(double mostMib, Duration unrenewed, Duration slowestLive, List<String> problems,
            long others) {}

    /** Checks everything a last time. Close this afterwards. */
    Seen end() throws IOException {
        Duration unrenewed = Duration.ZERO;
        Duration slowest = Duration.ZERO;
        for (int i = 0; i < locks.size(); i++) {
            HeldLock lock = locks.get(i);
            unrenewed = lock.unrenewed().compareTo(unrenewed) > 0 ? lock.unrenewed() : unrenewed;
            if (lock.isLost()) {
                problem("the lock through " + Members.name(i) + " was lost");
            }
            Duration live = probed.get(i).slowest();
            slowest = live.compareTo(slowest) > 0 ? live : slowest;
            for (String failure : probed.get(i).failures()) {
                problem("liveness probe of " + Members.name(i) + ": " + failure);
            }
        }
        if (slowest.compareTo(LIVE_WITHIN) > 0) {
            problem("a liveness probe took more than " + LIVE_WITHIN.toSeconds() + " s");
        }
        return new Seen(mostMib, unrenewed, slowest, List.copyOf(problems), processors.percentOfOthers());
    }

    @Override
    public void close() {
        closed = true;
        for (Liveness each : probed) {
            each.close();
        }
        // Do not wait for the sessions to close, because a member may have ended.
        locks.forEach(lock -> Thread.ofVirtual().start(lock::close));
    }
}
