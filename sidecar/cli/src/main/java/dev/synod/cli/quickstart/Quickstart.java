package dev.synod.cli.quickstart;

import dev.synod.cli.command.Spans;
import dev.synod.cli.dev.Console;
import dev.synod.cli.dev.ProgressWait;
import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.Leadership;
import dev.synod.client.Value;
import dev.synod.client.Watch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Demonstrates and measures a cluster: applications at each sidecar take part in an election, acquire locks,
 * write and watch values. Then the leader is killed under load, and all acknowledged writes are read again.
 * For one thread.
 */
final class Quickstart {
    static final int WRITES_MIN = 5_000;
    static final int WRITES_AFTER_MIN = 500;

    private static final int CYCLES = 200;
    private static final int CHANGES = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** On a busy machine, the first calls to a new member take longer than the default allows. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final String PREFIX = "quickstart/";

    private final Stage stage;
    private final Console console;
    private final Figures figures;
    private final List<Coordination> sidecars = new ArrayList<>();

    Quickstart(Stage stage, Console console, Figures figures) {
        this.stage = stage;
        this.console = console;
        this.figures = figures;
    }

    void run(int failOvers) throws IOException, InterruptedException {
        start();
        try {
            campaign();
            lock();
            watch();
            for (int i = 1; i <= failOvers; i++) {
                failOver(i, failOvers);
            }
            if (stage.comparesStates()) {
                compareDigests();
            }
        } finally {
            sidecars.forEach(Coordination::forceClose);
        }
    }

    private void step(String title) {
        console.say("");
        console.say(console.strong(title));
    }

    @SuppressWarnings("AnnotateFormatMethod") // this module does not depend on the annotation
    private void say(String format, Object... values) {
        console.say("  " + String.format(Locale.ROOT, format, values));
    }

    private static String millis(Duration span) {
        return String.format(Locale.ROOT, "%.1f ms", span.toNanos() / 1e6);
    }

    private void awaitCount(String what, LongSupplier count, long wanted) throws InterruptedException {
        new ProgressWait(what, PATIENCE, count).until(() -> count.getAsLong() >= wanted, stage::whereLogsAre);
    }

    // Step 1: the cluster.

    private void start() throws IOException, InterruptedException {
        step(stage.title());
        figures.startup = stage.start(figures, this::say);
        String leader = stage.leader();
        say("the cluster works after %s; the leader is %s", Spans.rough(figures.startup),
                leader == null ? "not elected yet" : leader);
        for (String endpoint : stage.endpoints()) {
            sidecars.add(Coordination.builder().endpoint(endpoint).identity("app-" + sidecars.size())
                    .connectTimeout(PATIENCE).callTimeout(CALL_TIMEOUT).connect());
        }
    }

    // Step 2: an election.

    private void campaign() throws InterruptedException {
        step("Three instances of an application, each with its own sidecar, elect a leader");
        List<Candidacy> candidacies = new ArrayList<>();
        for (int i = 0; i < sidecars.size(); i++) {
            candidacies.add(sidecars.get(i).election(PREFIX + "scheduler").candidate("app-" + i).start());
        }
        long lastToken = 0;
        long resigned = 0;
        List<CompletableFuture<Void>> withdrawals = new ArrayList<>();
        Set<Candidacy> left = new HashSet<>(candidacies);
        while (!left.isEmpty()) {
            Leadership leadership = awaitLeader(left);
            long token = leadership.fencingToken().value();
            figures.orderViolations += token > lastToken ? 0 : 1;
            if (lastToken > 0) {
                figures.handOver = Duration.ofNanos(System.nanoTime() - resigned);
            }
            say("%s is elected with fencing token %d%s", leadership.candidate(), token, lastToken == 0
                    ? ""
                    : ", " + millis(figures.handOver) + " after the previous leader resigned");
            lastToken = token;
            left.removeIf(candidacy -> candidacy.candidate().equals(leadership.candidate()));
            resigned = System.nanoTime();
            withdrawals.add(leadership.resign());
        }
        withdrawals.forEach(CompletableFuture::join);
        candidacies.forEach(Candidacy::close);
    }

    private Leadership awaitLeader(Set<Candidacy> candidacies) throws InterruptedException {
        Leadership[] found = new Leadership[1];
        stage.await("a candidate to lead", PATIENCE, () -> {
            for (Candidacy candidacy : candidacies) {
                candidacy.leadership().ifPresent(leadership -> found[0] = leadership);
            }
            return found[0] != null;
        });
        return found[0];
    }

    // Step 3: a lock.

    private void lock() throws InterruptedException {
        step("The same three instances acquire one lock in turn");
        long began = System.nanoTime();
        LockLoad load = new LockLoad(PREFIX + "lock", sidecars);
        try (load) {
            awaitCount("lock cycles", load::cycles, CYCLES);
        }
        figures.lockTime = Duration.ofNanos(System.nanoTime() - began);
        figures.lockCycles = load.cycles();
        figures.orderViolations += load.violations();
        say("%d times acquired and released, %d per second; last token %d, each greater than all before",
                load.cycles(), figures.cyclesEachSecond(), load.lastToken());
    }

    // Step 4: a watch.

    private void watch() throws InterruptedException {
        step("app-0 changes values, and app-2 watches them through another sidecar");
        SeenChanges seen = new SeenChanges();
        KeyRange range = KeyRange.prefix(PREFIX + "config/");
        Coordination watcher = sidecars.getLast();
        long from = watcher.values().list(range).revision() + 1;
        try (Watch watch = watcher.values().watch(range, from, seen)) {
            for (int i = 1; i <= CHANGES; i++) {
                String key = PREFIX + "config/" + i;
                seen.sent(key);
                sidecars.getFirst().values().put(key, Value.of("v" + i));
            }
            stage.await("the changes to arrive", PATIENCE,
                    () -> seen.count() >= CHANGES || watch.ended().isDone());
        }
        figures.watched = seen.count();
        figures.orderViolations += seen.violations();
        figures.watchLatency = seen.median();
        say("%d changes arrived in order, half of them within %s", figures.watched,
                millis(figures.watchLatency));
    }

    // Step 5: the leader is killed.

    private void failOver(int round, int rounds) throws InterruptedException {
        step("The leader is killed under load" + (rounds > 1 ? ", " + round + " of " + rounds : ""));
        String prefix = PREFIX + "load-" + round + "/";
        WriteLoad writes = new WriteLoad(prefix, sidecars);
        LockLoad locks = new LockLoad(PREFIX + "lock", sidecars);
        Figures.FailOver failOver;
        try (writes; locks) {
            awaitCount("writes", writes::acknowledged, WRITES_MIN / 2);
            String leader = awaitClusterLeader();
            say("%d writes are acknowledged; %s is the leader, and %s", writes.acknowledged(), leader,
                    stage.weapon(leader));
            long killed = System.nanoTime();
            stage.kill(leader);
            awaitCount("writes after the kill", () -> writes.acknowledgedAfter(killed), WRITES_AFTER_MIN);
            String next = stage.leader();
            Duration gap = writes.longestGapFrom(killed);
            say("%s is the new leader; %s passed without an acknowledged write",
                    next == null ? "no member" : next,
                    console.strong(Spans.rough(gap)));
            Duration caughtUp = restart(leader);
            awaitCount("writes", writes::acknowledged, WRITES_MIN);
            figures.loaded.clear();
            figures.loaded.addAll(stage.footprints());
            failOver = new Figures.FailOver(leader, gap, caughtUp, writes.acknowledgedAfter(killed));
        }
        figures.failOvers.add(failOver);
        figures.lockCyclesUnderLoad += locks.cycles();
        figures.acknowledged += writes.acknowledged();
        figures.unknown += writes.unknown();
        figures.orderViolations += writes.orderViolations() + locks.violations();
        int lost = writes.lost(sidecars.getFirst());
        figures.lost += lost;
        say("%d writes acknowledged, %d of them after the kill; read again: %s", writes.acknowledged(),
                failOver.acknowledgedAfter(),
                lost == 0 ? console.good("none lost") : console.bad(lost + " LOST"));
        say("%d lock cycles at the same time; %s", locks.cycles(),
                locks.violations() + writes.orderViolations() == 0
                        ? console.good("tokens and revisions in order")
                        : console.bad("tokens or revisions OUT OF ORDER"));
        // A session ends if its member takes long to restart.
        stage.await("a session", PATIENCE, () -> Sessions.tryRenew(sidecars.getFirst()));
        sidecars.getFirst().values().deleteAll(KeyRange.prefix(prefix));
    }

    /** A busy leader may not answer the first question in time. */
    private String awaitClusterLeader() throws InterruptedException {
        List<String> found = new ArrayList<>();
        stage.await("a leader", PATIENCE, () -> {
            Optional.ofNullable(stage.leader()).ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private Duration restart(String member) throws InterruptedException {
        long began = System.nanoTime();
        stage.bringBack(member);
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        say("%s has restarted, and caught up after %s", member, Spans.rough(took));
        return took;
    }

    // Step 6: the states are equal.

    private void compareDigests() throws InterruptedException {
        step("The states of all members are compared");
        List<Stage.Digest> digests = new ArrayList<>();
        stage.await("all members to apply the same entries", PATIENCE, () -> {
            digests.clear();
            digests.addAll(stage.digests());
            return digests.stream().map(Stage.Digest::applied).distinct().count() == 1;
        });
        figures.digestsCompared = digests.size();
        figures.digestsEqual = digests.stream().map(Stage.Digest::digest).distinct().count() == 1;
        for (Stage.Digest digest : digests) {
            say("%-9s entry %d, revision %d, digest %016x", digest.member(), digest.applied(),
                    digest.revision(), digest.digest());
        }
        say("%s", figures.digestsEqual ? console.good("equal on all members") : console.bad("THEY DIFFER"));
    }
}
