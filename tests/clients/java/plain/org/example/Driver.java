package org.example;

import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Group;
import dev.synod.client.KeyRange;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.Listing;
import dev.synod.client.LocateTimeoutException;
import dev.synod.client.Location;
import dev.synod.client.LockHandle;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.Loss;
import dev.synod.client.NamedLock;
import dev.synod.client.Names;
import dev.synod.client.Owner;
import dev.synod.client.ReplicaView;
import dev.synod.client.Run;
import dev.synod.client.SessionState;
import dev.synod.client.Shard;
import dev.synod.client.Value;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The Java client for the conformance suite. It reads commands, and prints events as lines of JSON. */
public final class Driver {
    private static final Map<String, FutureTask<Coordination>> CLIENTS = new ConcurrentHashMap<>();
    /** The thread of each lock or leadership. An interrupt cancels its wait, or releases it. */
    private static final Map<String, Thread> HOLDS = new ConcurrentHashMap<>();
    private static final Set<Coordination> LAZY = ConcurrentHashMap.newKeySet();
    private static final Set<Shard> LOCATED = ConcurrentHashMap.newKeySet();
    private static final Map<String, Block> BLOCKS = new ConcurrentHashMap<>();

    private final String[] words;
    private final String id;
    private final AtomicInteger blocks = new AtomicInteger();
    private boolean signalled;

    private Driver(String[] words) {
        this.words = words;
        id = words[1];
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Driver command = new Driver(line.split(" "));
            Thread thread = new Thread(command::run);
            thread.setDaemon(true);
            switch (command.words[0]) {
                case "connect" -> CLIENTS.put(command.id, new FutureTask<>(command::connect));
                case "lock", "lead" -> HOLDS.put(command.id, thread);
                case "work", "serve", "hang" ->
                        BLOCKS.put(command.id, new Block(command, thread, command.words[0].equals("hang")));
                default -> {}
            }
            thread.start();
        }
    }

    private void run() {
        try {
            switch (words[0]) {
                case "connect" -> {
                    print("done", "");
                    CLIENTS.get(id).run();
                }
                case "close" -> close(Coordination::close);
                case "force-close" -> close(Coordination::forceClose);
                case "lock" -> lock(client().lock(words[3]), Long.parseLong(words[4]));
                case "lead" -> lead();
                case "work" -> BLOCKS.get(id).work(client().lock(words[3]));
                case "serve" -> BLOCKS.get(id).serve(client().election(words[3]).candidate(id));
                case "hang" ->
                        BLOCKS.get(id).hang(CLIENTS.get(words[2]).get(), words[3], words[4], millis(5, 0));
                case "cancel" -> BLOCKS.get(id).cancel();
                case "fail" -> BLOCKS.get(id).fail();
                case "first" -> first();
                case "job" -> CLIENTS.get(words[2]).get().job(words[3], "@every 2s")
                        .timeLimit(Duration.ofSeconds(3)).retries(1).start(this::tick);
                case "group" -> group().finishWithin(millis(5, 0)).returnWithin(millis(6, 0))
                        .value(Value.of(words.length > 9 && !words[9].equals("-") ? words[9] : ""))
                        .start(this::consume);
                case "locate" -> locate(CLIENTS.get(words[2]).get().group(words[3]));
                case "route" -> route(group(), text(words[5]));
                case "crowd" -> crowd(client().lock(words[3]));
                case "puts" -> {
                    Coordination client = client();
                    atOnce(() -> client.values().putAsync(words[3], Value.of("v")));
                }
                case "escape" -> print("done", ",\"name\":" + quoted(Names.escape(text(words[2]))));
                case "release" -> release();
                case "value", "locks", "bind", "update", "register", "cache", "candidate" ->
                        new ValueCommands(this, words, client()).run();
                case "end" -> ValueCommands.end(id).complete(null);
                case "put" -> {
                    client().values().put(words[3], Value.of(words[4]));
                    print("done", "");
                }
                case "watch" -> watch(client(), KeyRange.prefix(words[3]));
                case "cycles" -> cycles(client().lock(words[3]), Integer.parseInt(words[4]));
                default -> throw new IllegalStateException("unknown command " + words[0]);
            }
        } catch (InterruptedException released) {
            // the command "release" reports this
        } catch (ExecutionException failure) {
            failed(failure.getCause());
        } catch (LocateTimeoutException late) {
            String reason = late.kind() == LocateTimeoutException.Kind.REFUSED
                    ? late.reason().name().substring("ERROR_REASON_".length())
                    : late.kind().name();
            failed("timeout", reason, late.getMessage(), false);
        } catch (RuntimeException failure) {
            failed(failure);
        }
    }

    private Coordination connect() {
        Coordination.Builder builder = Coordination.builder().identity(words.length > 7 ? words[7] : id)
                .endpoint(words[2]).namespace(words[4]).ttl(Duration.ofMillis(Long.parseLong(words[5])));
        if (!words[6].equals("-")) {
            builder.tokenFile(Path.of(words[6]));
        }
        if (words.length > 7 && words[7].equals("lazy")) {
            Coordination lazy = builder.connectLazily();
            LAZY.add(lazy);
            return lazy;
        }
        return System.getenv("ONLY_JOBS") == null ? builder.connect() : builder.connectLazily();
    }

    private Coordination client() throws InterruptedException, ExecutionException {
        Coordination client = CLIENTS.get(words[2]).get();
        synchronized (client) {
            if (!LAZY.contains(client) && client.session().state() == SessionState.EXPIRED) {
                client.renew();
            }
        }
        return client;
    }

    private void close(Consumer<Coordination> how) throws InterruptedException {
        try {
            how.accept(CLIENTS.get(id).get());
        } catch (ExecutionException neverConnected) {
            // nothing to close
        }
        print("done", "");
    }

    private void lock(NamedLock lock, long waitMillis) throws InterruptedException {
        Optional<LockHandle> granted = waitMillis == 0
                ? lock.tryAcquire()
                : Optional.of(waitMillis < 0 ? lock.acquire() : lock.acquire(Duration.ofMillis(waitMillis)));
        if (granted.isEmpty()) {
            failed("timeout", "", "another owner has the lock", false);
            return;
        }
        try (LockHandle handle = granted.get()) {
            ValueCommands.FENCES.put(id, values -> values.whileHeld(handle));
            print("granted", ",\"token\":" + handle.fencingToken());
            handle.onLost(this::lost);
            check(handle::isHeld);
        }
    }

    private void lead() throws InterruptedException, ExecutionException {
        CompletableFuture<Void> released = new CompletableFuture<>();
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onJeopardy(Leadership leadership) {
                lost(new Loss(Loss.Kind.GUARANTEE_ENDED, "the session is in jeopardy"));
            }

            @Override
            public void onDeposed(Leadership leadership, Loss why) {
                if (!released.isDone()) {
                    lost(why);
                }
                released.join();
            }
        };
        try (Candidacy candidacy = client().election(words[3]).candidate(id).start(listener)) {
            try {
                Leadership leadership = candidacy.await(Duration.ofDays(1)).orElseThrow();
                ValueCommands.FENCES.put(id, values -> values.whileHeld(leadership));
                print("granted", ",\"token\":" + leadership.fencingToken());
                check(leadership::isHeld);
            } finally {
                released.complete(null); // before the close, which waits for onDeposed
            }
        }
    }

    private void check(BooleanSupplier held) throws InterruptedException {
        for (long before = micros(); held.getAsBoolean(); before = micros()) {
            print("held", before, "");
            Thread.sleep(10);
        }
        print("unheld", "");
        Thread.sleep(Long.MAX_VALUE); // until the command "release"
    }

    private void tick(Run run) throws InterruptedException {
        long planned = run.planned().getEpochSecond();
        print("granted", ",\"token\":" + run.fencingToken() + ",\"planned\":" + planned + ",\"attempt\":"
                + run.attempt() + ",\"triggered\":" + run.isTriggered());
        Thread.sleep(run.isTriggered() && run.attempt() == 1 ? 600_000 : 300);
        long before = micros();
        run.ensureHeld();
        print("held", before, ",\"token\":" + run.fencingToken());
        if (planned % 10 == 0 && run.attempt() == 1) {
            throw new IllegalStateException("the work has failed");
        }
    }

    private Group group() throws InterruptedException, ExecutionException {
        return CLIENTS.get(words[2]).get().group(words[3]).shards(Integer.parseInt(words[4]));
    }

    private Duration millis(int index, long otherwise) {
        return Duration.ofMillis(index < words.length ? Long.parseLong(words[index]) : otherwise);
    }

    private void consume(Shard shard) {
        String fields = ",\"shard\":" + shard.number() + ",\"token\":" + shard.fencingToken();
        ValueCommands.FENCES.put(id, values -> values.whileHeld(shard));
        print("granted", fields);
        String first = words.length > 8 && blocks.incrementAndGet() == 1 ? words[8] : "works";
        if (first.equals("fails")) {
            throw new IllegalStateException("a test");
        }
        do {
            if (first.equals("returns") || first.equals("located") && LOCATED.contains(shard)) {
                return;
            }
            long before = micros();
            if (shard.isHeld()) {
                print("step", before, fields);
            }
        } while (sleepUnlessSignalled());
        print("stopping", "");
        long end = System.nanoTime() + millis(7, 100).toNanos();
        while (System.nanoTime() - end < 0) {
            sleepUnlessSignalled();
        }
        long before = micros();
        print(shard.isMoving() ? "moved" : "lost", before, fields);
    }

    private static boolean sleepUnlessSignalled() {
        try {
            Thread.sleep(100);
            return true;
        } catch (InterruptedException signal) {
            return false;
        }
    }

    private void route(Group group, String key) {
        int shard = group.shardOf(key);
        String owner = group.owner(shard).map(ReplicaView::identity).orElse("");
        print("done", ",\"shard\":" + shard + ",\"owner\":" + quoted(owner));
    }

    private void locate(Group group) throws InterruptedException {
        Location found = null;
        for (int i = 0; i < Integer.parseInt(words[7]); i++) {
            found = words[6].equals("local")
                    ? group.locateLocal(words[4], millis(5, 0))
                    : group.locate(words[4], millis(5, 0));
        }
        if (found instanceof Owner owner) {
            print("owner", ",\"identity\":" + quoted(owner.replica().identity()));
            owner.onMoved(() -> print("moved", ""));
        } else if (found instanceof Shard shard) {
            print("shard", ",\"token\":" + shard.fencingToken());
            LOCATED.add(shard.onLost(loss -> print("moved", "")));
        }
    }

    private synchronized void lost(Loss loss) {
        if (!signalled) {
            print("lost", ",\"reason\":" + quoted(loss.kind() + ": " + loss.text()));
            signalled = true;
        }
    }

    private void release() throws InterruptedException {
        Thread hold = HOLDS.get(id);
        if (hold != null) {
            hold.interrupt();
            hold.join();
        } else {
            BLOCKS.get(id).release();
        }
        print("released", "");
    }

    private void first() throws InterruptedException, ExecutionException {
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onDeposed(Leadership leadership, Loss why) {}
        };
        try (Candidacy candidacy = client().election(words[3]).candidate(id).start(listener)) {
            print("done", ",\"ran\":" + candidacy.await(Duration.ofDays(1)).orElseThrow().isHeld());
        }
    }

    private void crowd(NamedLock lock) throws InterruptedException, ExecutionException {
        AtomicInteger served = new AtomicInteger();
        atOnce(() -> lock.acquireAsync().thenCompose(handle -> {
            if (served.incrementAndGet() % 100 == 0) {
                print("served", ",\"count\":" + served);
            }
            return handle.closeAsync();
        }));
    }

    /** Makes simultaneous calls, and throws the first failure. */
    private void atOnce(Supplier<CompletableFuture<?>> call) throws InterruptedException, ExecutionException {
        int count = Integer.parseInt(words[4]);
        AtomicInteger succeeded = new AtomicInteger();
        CompletableFuture<Void> all = new CompletableFuture<>();
        for (int i = 0; i < count; i++) {
            call.get().whenComplete((result, failure) -> {
                if (failure != null) {
                    all.completeExceptionally(failure);
                } else if (succeeded.incrementAndGet() == count) {
                    all.complete(null);
                }
            });
        }
        print("asked", "");
        all.get();
        print("done", "");
    }

    private void watch(Coordination client, KeyRange range) {
        Listing snapshot = client.values().list(range);
        Map<String, String> view = new TreeMap<>();
        snapshot.values().forEach(each -> view.put(each.key(), each.value().text()));
        show(view);
        client.values().watch(range, snapshot.revision() + 1, new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {
                changes.forEach(change -> view.compute(change.key(),
                        (key, old) -> change.now().map(now -> now.value().text()).orElse(null)));
                show(view);
            }

            @Override
            public void onCompacted(long lowestRevision) {
                watch(client, range);
            }
        });
    }

    void show(Map<String, String> view) {
        print("view", view.keySet().stream().map(key -> quoted(key) + ":" + quoted(view.get(key)))
                .collect(Collectors.joining(",", ",\"values\":{", "}")));
    }

    private void cycles(NamedLock lock, int count) throws InterruptedException {
        long start = micros();
        for (int i = 0; i < count; i++) {
            lock.acquire().close();
        }
        print("done", ",\"took\":" + (micros() - start));
    }

    /** For a bad name, Java's usual error is IllegalArgumentException. */
    private void failed(Throwable failure) {
        String ofBadArgument = words[0].equals("group") ? "ARGUMENT_INVALID" : "NAME_INVALID";
        String reason = failure instanceof CoordinationException known
                ? known.reason().name().replace("ERROR_REASON_", "")
                : failure instanceof IllegalArgumentException ? ofBadArgument : "";
        failed(failure instanceof LockTimeoutException ? "timeout" : reason.isEmpty() ? "other" : "error",
                reason, String.valueOf(failure.getMessage()),
                failure instanceof CoordinationException known && known.maybeApplied());
    }

    void failed(String kind, String reason, String message, boolean maybeApplied) {
        print("failed", ",\"kind\":\"%s\",\"reason\":\"%s\",\"message\":%s,\"maybe\":%s"
                .formatted(kind, reason, quoted(message), maybeApplied));
    }

    void print(String event, String fields) {
        print(event, micros(), fields);
    }

    void print(String event, long micros, String fields) {
        System.out.println(
                "{\"event\":\"" + event + "\",\"id\":\"" + id + "\",\"micros\":" + micros + fields + "}");
    }

    private static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
    }

    private static String quoted(String text) {
        return '"' + text.replaceAll("[\"\\\\]", "\\\\$0").replaceAll("\\p{Cntrl}", " ") + '"';
    }

    static long micros() {
        return System.nanoTime() / 1000;
    }
}
