package dev.synod.floods;

import com.google.protobuf.ByteString;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Fills the state until a write is refused, kills all members and reads every value back. Then a voter that
 * has missed writes and a new member catch up while a client writes.
 */
final class FullState {
    private static final int MIB = 1 << 20;
    /** More than one message of a leader can bring to a follower. */
    private static final int MISSED_BYTES = 12 * MIB;
    private static final int WRITE_BYTES = 16 << 10;
    private static final Duration LOOK = Duration.ofMillis(100);

    private final Members members;
    private final Tally tally;
    private final int valueBytes;
    private final int clients;
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

    private FullState(Members members, Tally tally, int valueBytes) {
        this.members = members;
        this.tally = tally;
        this.valueBytes = valueBytes;
        this.clients = Math.clamp(2 * MIB / valueBytes, 2, 64);
    }

    static Flood flood(int valueBytes) {
        return new Flood("full-state", "a full state, a kill of all, and a new member", true,
                (members, tally) -> new FullState(members, tally, valueBytes).run());
    }

    private void run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        String refusal = fill();
        report(began, "%d values of %d bytes were written, and the state has %d MiB; then: %s".formatted(
                acknowledged.size(), valueBytes, members.leader().status().getStateBytes() / MIB, refusal));
        checkMemory(members.flooded());

        began = System.nanoTime();
        members.killAndStart();
        try (Calls calls = new Calls(members.leader(), 1)) {
            Await.until("a read after the restart",
                    () -> isThere(calls, acknowledged.iterator().next()));
            report(began, "after a kill, all members answer again (processor time: %.1f s)".formatted(
                    members.flooded().stream().flatMap(it -> it.handle().info().totalCpuDuration().stream())
                            .mapToLong(Duration::toMillis).sum() / 1e3));
            began = System.nanoTime();
            var unread = new ConcurrentLinkedQueue<>(acknowledged);
            inParallel(() -> {
                Integer key = unread.poll();
                if (key != null) {
                    Await.until("a read", LOOK, () -> isThere(calls, key));
                }
                return key != null;
            });
            report(began, "every value was read back");
        }
        catchUp();
    }

    private static String key(int number) {
        return "state/" + number % 8 + "/" + number;
    }

    private ByteString value(int number) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(number).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    /** Returns the message of the refusal. */
    private String fill() {
        AtomicInteger next = new AtomicInteger();
        // An earlier refusal is caused by the history of the previous flood, and ends with its compaction.
        long least = members.leader().status().getStateBytesMax() / 4 / valueBytes;
        AtomicReference<String> refusal = new AtomicReference<>("");
        try (Calls calls = new Calls(members.leader(), 1)) {
            inParallel(() -> {
                int number = next.getAndIncrement();
                Await.until("a write", LOOK, () -> {
                    try {
                        calls.write(key(number), value(number));
                        tally.took();
                        return acknowledged.add(number);
                    } catch (StatusRuntimeException e) {
                        tally.refused(e);
                        if (Tally.reason(e).equals("STATE_QUOTA") && acknowledged.size() >= least) {
                            refusal.set(String.valueOf(e.getMessage()));
                        }
                        return !refusal.get().isEmpty();
                    }
                });
                return refusal.get().isEmpty();
            });
        }
        return refusal.get();
    }

    /** Returns false if the member did not answer. */
    private boolean isThere(Calls calls, int number) {
        try {
            if (!calls.read(key(number)).equals(value(number))) {
                tally.wrong("after the restart, " + key(number) + " is missing or has another value");
            }
            return true;
        } catch (StatusRuntimeException e) {
            tally.refused(e);
            return false;
        }
    }

    private void catchUp() throws IOException, InterruptedException {
        SidecarProcess leader = members.leader();
        int away = members.flooded().getFirst() == leader ? 1 : 0;
        AtomicInteger writes = new AtomicInteger();
        AtomicBoolean enough = new AtomicBoolean();
        try (Calls calls = new Calls(leader, 1); SidecarProcess newcomer = members.newcomer()) {
            calls.deletePrefix("state/7/"); // an eighth, as space for the writes
            members.flooded().get(away).kill();
            CompletableFuture<Void> writer = repeat(() -> {
                try {
                    calls.write("state/busy", Calls.random(WRITE_BYTES));
                    writes.incrementAndGet();
                } catch (StatusRuntimeException e) {
                    tally.refused(e);
                }
                return !enough.get();
            });
            try {
                Await.until("writes", LOOK, () -> writes.get() >= MISSED_BYTES / WRITE_BYTES);
                long began = System.nanoTime();
                members.start(away);
                awaitCaughtUp("a voter that had missed 12 MiB", members.flooded().get(away), began, writes);
                began = System.nanoTime();
                members.join(newcomer);
                awaitCaughtUp("a new member", newcomer, began, writes);
            } finally {
                enough.set(true);
                writer.join();
            }
            List<SidecarProcess> all = new ArrayList<>(members.members());
            all.add(newcomer);
            Await.until("all members to have the same state", LOOK, () -> all.stream()
                    .map(SidecarProcess::status).map(it -> List.of(it.getAppliedIndex(), it.getDigest()))
                    .distinct().count() == 1);
            checkMemory(all);
        }
    }

    private void awaitCaughtUp(String who, SidecarProcess member, long began, AtomicInteger writes) {
        int before = writes.get();
        member.awaitStarted();
        // This takes longer with a larger state, so only the time limit of the whole run applies.
        while (members.leader().status().getAppliedIndex() - member.status().getAppliedIndex() > 100) {
            LockSupport.parkNanos(LOOK.toNanos());
        }
        report(began, "%s has caught up during %d writes of 16 KiB".formatted(who, writes.get() - before));
        if (writes.get() == before) {
            tally.wrong("no write succeeded while " + who + " caught up");
        }
    }

    private void checkMemory(List<SidecarProcess> processes) throws IOException {
        double most = 0;
        for (SidecarProcess process : processes) {
            most = Math.max(most, process.peakMib());
        }
        System.err.printf(Locale.ROOT, "           the highest resident memory was %.0f of %d MiB%n", most,
                members.memoryMib());
        if (most > members.memoryMib()) {
            tally.wrong("a member used " + Math.round(most) + " MiB");
        }
    }

    private void inParallel(BooleanSupplier step) {
        Stream.generate(() -> repeat(step)).limit(clients).toList().forEach(CompletableFuture::join);
    }

    /** Repeats a step on a new thread until it returns false. */
    private static CompletableFuture<Void> repeat(BooleanSupplier step) {
        return CompletableFuture.runAsync(() -> {
            boolean more = true;
            while (more) {
                more = step.getAsBoolean();
            }
        }, Thread::startVirtualThread);
    }

    private static void report(long beganNanos, String what) {
        System.err.printf(Locale.ROOT, "%7.1f s  %s%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) / 1e3,
                what);
    }
}
