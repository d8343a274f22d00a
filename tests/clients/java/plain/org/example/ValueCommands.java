package org.example;

import dev.synod.client.Cache;
import dev.synod.client.Candidacy;
import dev.synod.client.Commit;
import dev.synod.client.CommitResult;
import dev.synod.client.Condition;
import dev.synod.client.Coordination;
import dev.synod.client.FencingToken;
import dev.synod.client.KeyRange;
import dev.synod.client.KeyValue;
import dev.synod.client.Listing;
import dev.synod.client.NamedLocks;
import dev.synod.client.Operation;
import dev.synod.client.Registration;
import dev.synod.client.Transaction;
import dev.synod.client.Value;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import dev.synod.client.Values;
import dev.synod.client.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The commands of the driver for values and sets of locks. */
final class ValueCommands {
    private static final int VIEW_KEYS_MAX = 100;
    /** Adds the fence of each command that holds something. */
    static final Map<String, UnaryOperator<Values>> FENCES = new ConcurrentHashMap<>();
    private static final Map<String, Registration> REGISTRATIONS = new ConcurrentHashMap<>();
    private static final Map<String, Cache> CACHES = new ConcurrentHashMap<>();
    private static final Map<String, CompletableFuture<Void>> ENDS = new ConcurrentHashMap<>();
    private static final Map<String, Condition.Is> RELATIONS = Map.of("==", Condition.Is.EQUAL,
            "!=", Condition.Is.NOT_EQUAL, "<", Condition.Is.LESS, ">", Condition.Is.GREATER);

    private final Driver driver;
    private final String[] words;
    private final Coordination client;
    private final Values values;
    private boolean isRepeated;

    ValueCommands(Driver driver, String[] words, Coordination client) {
        this.driver = driver;
        this.words = words;
        this.client = client;
        values = client.values();
    }

    static CompletableFuture<Void> end(String id) {
        return ENDS.computeIfAbsent(id, absent -> new CompletableFuture<>());
    }

    void run() throws InterruptedException, ExecutionException {
        switch (words[0]) {
            case "locks" -> locks();
            case "bind" -> bind(words[3]);
            case "register" -> {
                Value data = Value.of(text(words[4]));
                try (Registration registration = words.length > 5
                        ? values.registerWhileReady(words[3], data)
                        : values.register(words[3], data)) {
                    REGISTRATIONS.put(words[1], registration);
                    awaitEnd();
                }
                driver.print("done", "");
            }
            case "cache" -> {
                try (Cache cache = cache(text(words[3]))) {
                    CACHES.put(words[1], cache);
                    awaitEnd();
                }
                driver.print("done", "");
            }
            case "candidate" -> {
                try (Candidacy candidacy = client.election(words[3]).candidate(words[1]).start()) {
                    FENCES.put(words[1], all -> all.whileHeld(candidacy));
                    awaitEnd();
                }
                driver.print("done", "");
            }
            case "update" -> done(values.update(words[3], old -> {
                awaitEnd();
                return increment(old);
            }).text());
            default -> call(words[3], text(words[4]));
        }
    }

    private Cache cache(String prefix) {
        Consumer<Map<String, KeyValue>> show = view -> {
            if (view.size() <= VIEW_KEYS_MAX) {
                driver.show(texts(view));
            }
        };
        String[] initial = words[words.length - 1].split("=");
        return initial.length == 2
                ? values.cacheFrom(prefix, Map.of(initial[0], Value.of(initial[1])), show)
                : values.cache(prefix, show);
    }

    private void awaitEnd() {
        driver.print("granted", ",\"tokens\":{}");
        end(words[1]).join();
    }

    private void done(Object text) {
        if (!isRepeated) {
            driver.print("done", ",\"text\":\"" + text + '"');
        }
    }

    private void call(String verb, String key) throws InterruptedException, ExecutionException {
        switch (verb) {
            case "get" -> done(values.getAt(key, Long.parseLong(words[5]))
                    .map(found -> found.value().text() + "@" + found.modRevision()).orElse("none"));
            case "put" -> put(key, Value.of(text(words[5])));
            case "delete-prefix" -> done(values.deleteAll(KeyRange.prefix(key)));
            case "list" -> done(show(values.listAt(KeyRange.prefix(key), Long.parseLong(words[5]))));
            case "pages" -> done(values.pages(KeyRange.prefix(key), Integer.parseInt(words[5]))
                    .map(ValueCommands::show).collect(Collectors.joining(" ")));
            case "changes", "batches" -> done(changes(KeyRange.prefix(key), Long.parseLong(words[5]),
                    Integer.parseInt(words[6]), verb.equals("batches")).get());
            case "increment" -> done(
                    fenced(words.length > 5 ? words[5] : "-").update(key, ValueCommands::increment).text());
            case "increments" -> done(atOnce(words[5], i -> values.update(key, ValueCommands::increment)));
            case "slow-increments" -> done(slowIncrements(key, words[5], Long.parseLong(words[6])));
            case "script" -> done(script(List.of(words).subList(4, words.length)));
            case "repeat" -> repeat(Integer.parseInt(key));
            case "reach" -> {
                if (words[5].equals("latest")) {
                    CACHES.get(key).catchUp();
                } else {
                    CACHES.get(key).waitFor(Long.parseLong(words[5]));
                }
                done(CACHES.get(key).get(words[6]).map(found -> found.value().text()).orElse("none"));
            }
            case "transfer" -> done(transfer(fenced(words[4]), words[5], words[6], Long.parseLong(words[7])));
            case "transfers" -> done(
                    atOnce(words[6], i -> transfer(values, words[4 + i % 2], words[5 - i % 2], 1)));
            case "set" -> {
                REGISTRATIONS.get(key).set(Value.of(text(words[5])));
                done("");
            }
            case "registrations" -> {
                List<Registration> all = new ArrayList<>();
                for (int i = 0; i < Integer.parseInt(words[5]); i++) {
                    all.add(values.register(key + i, Value.EMPTY));
                }
                all.forEach(Registration::close);
                done("");
            }
            case "registered" -> done(REGISTRATIONS.get(key).isRegistered());
            case "cached" -> done(show(CACHES.get(key)));
            default -> commit(words[4]);
        }
    }

    private void repeat(int count) throws InterruptedException, ExecutionException {
        List<String> line = new ArrayList<>(List.of(words));
        line.subList(3, 5).clear();
        var repeated = new ValueCommands(driver, line.toArray(String[]::new), client);
        repeated.isRepeated = true;
        for (int i = 0; i < count; i++) {
            repeated.run();
        }
        done("");
    }

    private String slowIncrements(String key, String count, long millis) throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        return atOnce(count, i -> values.update(key, old -> {
            runs.incrementAndGet();
            new CompletableFuture<>().completeOnTimeout(old, millis, TimeUnit.MILLISECONDS).join();
            return increment(old);
        })) + " in " + runs;
    }

    /** Runs a transaction with these steps. Returns the number of runs, and what the last one has read. */
    private String script(List<String> steps) {
        AtomicInteger runs = new AtomicInteger();
        List<String> shown = new ArrayList<>();
        try {
            values.transact(tx -> {
                runs.incrementAndGet();
                shown.clear();
                steps.forEach(step -> step(tx, step.split(":"), runs.get() == 1, shown));
                return null;
            });
        } catch (ArithmeticException refusal) {
            shown.add("failed");
        }
        return runs + ": " + String.join(" ", shown);
    }

    private void step(Transaction tx, String[] fields, boolean isFirstRun, List<String> shown) {
        switch (fields[0]) {
            case "get" -> shown.add("[" + tx.get(fields[1]).map(Value::text).orElse("") + "]");
            case "list" -> shown.add(tx.list(text(fields[1])).entrySet().stream()
                    .map(each -> each.getKey() + "=" + each.getValue().text())
                    .collect(Collectors.joining(",", "[", "]")));
            case "put" -> tx.put(fields[1], Value.of(fields[2]));
            case "delete" -> tx.delete(fields[1]);
            case "fail" -> throw new ArithmeticException();
            default -> {
                if (isFirstRun) {
                    values.commit().then(operation(fields)).run();
                }
            }
        }
    }

    private void put(String key, Value value) {
        OptionalLong revision = words[6].equals("-")
                ? OptionalLong.of(values.put(key, value))
                : values.putIf(key, value, Long.parseLong(words[6]));
        revision.ifPresentOrElse(this::done, () -> driver.failed("error", "REVISION_MISMATCH", "", false));
    }

    private static String transfer(Values values, String from, String to, long amount) {
        return values.transact(tx -> {
            long left = number(tx.get(from)) - amount;
            long right = number(tx.get(to)) + amount;
            setBalance(tx, from, left);
            setBalance(tx, to, right);
            return number(tx.get(from)) + "," + number(tx.get(to));
        });
    }

    private static void setBalance(Transaction tx, String key, long balance) {
        if (balance == 0) {
            tx.delete(key);
        } else {
            tx.put(key, Value.of(Long.toString(balance)));
        }
    }

    /** Makes simultaneous calls, and returns how many have succeeded. */
    private static int atOnce(String count, IntConsumer call) throws InterruptedException {
        AtomicInteger succeeded = new AtomicInteger();
        List<Thread> threads = IntStream.range(0, Integer.parseInt(count)).mapToObj(i -> new Thread(() -> {
            call.accept(i);
            succeeded.incrementAndGet();
        })).toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        return succeeded.get();
    }

    /** Completes with the first changes of a range, or with the first batches of them. */
    private CompletableFuture<String> changes(KeyRange range, long from, int count, boolean inBatches) {
        CompletableFuture<String> first = new CompletableFuture<>();
        List<String> shown = new ArrayList<>();
        Watch watch = values.watch(range, from, new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {
                Map<Long, List<String>> batches = changes.stream().collect(Collectors.groupingBy(
                        ValueChange::revision, TreeMap::new,
                        Collectors.mapping(ValueCommands::show, Collectors.toList())));
                batches.forEach((at, batch) -> shown
                        .addAll(inBatches ? List.of("[" + String.join(",", batch) + "]@" + at) : batch));
                if (shown.size() >= count) {
                    first.complete(String.join(" ", shown.subList(0, count)));
                }
            }

            @Override
            public void onCompacted(long lowestRevision) {} // the watch also ends with this error
        });
        watch.ended().exceptionally(failure -> {
            first.completeExceptionally(failure);
            return null;
        });
        first.whenComplete((text, failure) -> watch.close());
        return first;
    }

    private Values fenced(String held) {
        String[] foreign = held.split("@");
        if (foreign.length == 2) {
            return values.whileValid(
                    new Commit.NamedLockToken(foreign[0], new FencingToken(Long.parseLong(foreign[1]))));
        }
        return held.equals("-") ? values : FENCES.get(held).apply(values);
    }

    private void commit(String held) {
        Commit commit = fenced(held).commit();
        for (int i = 5; i < words.length; i++) {
            String[] fields = words[i].split(":");
            switch (fields[0]) {
                case "when" -> commit.when(condition(fields));
                case "then" -> commit.then(operation(fields));
                default -> commit.otherwise(operation(fields));
            }
        }
        CommitResult result = commit.run();
        done(result.succeeded() + "@" + result.revision() + result.results().stream()
                .map(each -> " " + each.count() + (each.more() ? "+" : "") + show(each.values()))
                .collect(Collectors.joining()));
    }

    private static Condition condition(String[] fields) {
        String key = fields[2];
        Condition.Is is = fields.length > 3 ? RELATIONS.get(fields[3]) : null;
        return switch (fields[1]) {
            case "exists" -> Condition.exists(key);
            case "missing" -> Condition.missing(key);
            case "value" -> Condition.value(key, is, Value.of(text(fields[4])));
            case "version" -> Condition.version(key, is, Long.parseLong(fields[4]));
            case "create-revision" -> Condition.createRevision(key, is, Long.parseLong(fields[4]));
            default -> Condition.modRevision(key, is, Long.parseLong(fields[4]));
        };
    }

    private Operation operation(String[] fields) {
        String key = text(fields[2]);
        return switch (fields[1]) {
            case "put" -> Operation.put(key, Value.of(text(fields[3])));
            case "bind" -> Operation.putBound(key, Value.of(text(fields[3])), client.session());
            case "delete" -> Operation.delete(KeyRange.key(key));
            case "delete-prefix" -> Operation.delete(KeyRange.prefix(key));
            case "list" -> Operation.read(KeyRange.prefix(key), Integer.parseInt(fields[3]));
            default -> Operation.read(KeyRange.key(key));
        };
    }

    private void locks() throws InterruptedException {
        NamedLocks locks = client.lockAll(words[3].equals("-") ? List.of() : List.of(words[3].split(",")));
        Duration wait =
                words[4].equals("-1") ? Duration.ofDays(1) : Duration.ofMillis(Long.parseLong(words[4]));
        Thread waiting = Thread.currentThread();
        end(words[1]).thenRun(() -> {
            if (!FENCES.containsKey(words[1])) {
                waiting.interrupt();
            }
        });
        try {
            (words[5].equals("shared") ? locks.shared() : locks).call(wait, set -> {
                FENCES.put(words[1], all -> all.whileHeld(set));
                driver.print("granted", set.names().stream()
                        .map(name -> '"' + name + "\":" + set.fencingToken(name))
                        .collect(Collectors.joining(",", ",\"tokens\":{", "}")));
                try {
                    return end(words[1]).get();
                } catch (InterruptedException | ExecutionException signal) {
                    driver.print("lost", "");
                    return end(words[1]).join();
                }
            });
            driver.print("done", "");
        } catch (InterruptedException cancelled) {
            driver.failed("other", "", "the wait was cancelled", false);
        }
    }

    /** In Java, a watch reports that a bound key is gone. */
    private void bind(String key) {
        long revision = values.putBound(key, Value.of(text(words[4])));
        CompletableFuture<String> changed = changes(KeyRange.key(key), revision + 1, 1, false);
        changed.thenRun(() -> driver.print("lost", ""));
        awaitEnd();
        changed.cancel(false);
        values.commit().when(Condition.modRevision(key, Condition.Is.EQUAL, revision))
                .then(Operation.delete(KeyRange.key(key))).run();
        driver.print("done", "");
    }

    private static Value increment(Optional<Value> old) {
        return Value.of(Long.toString(number(old) + 1));
    }

    private static long number(Optional<Value> value) {
        return value.map(found -> Long.parseLong(found.text())).orElse(0L);
    }

    private static Map<String, String> texts(Map<String, KeyValue> view) {
        Map<String, String> texts = new TreeMap<>();
        view.forEach((key, entry) -> texts.put(key, entry.value().text()));
        return texts;
    }

    private static String text(String word) {
        return word.startsWith("*")
                ? "x".repeat(Integer.parseInt(word.substring(1)))
                : word.equals("-") ? "" : word;
    }

    private static String show(KeyValue entry) {
        return "%s=%s@%s/%s/%s%s".formatted(entry.key(), entry.value().text(), entry.modRevision(),
                entry.createRevision(), entry.version(), entry.boundSessionId() == 0 ? "" : "/bound");
    }

    private static String show(ValueChange change) {
        return change.now().map(ValueCommands::show).orElse(change.key() + "@" + change.revision());
    }

    private static String show(Cache cache) {
        return texts(cache.values()).entrySet().stream().map(String::valueOf)
                .collect(Collectors.joining(",", "[", cache.isCurrent() ? "] current" : "] stale"));
    }

    private static String show(List<KeyValue> entries) {
        return entries.stream().map(ValueCommands::show).collect(Collectors.joining(",", "[", "]"));
    }

    private static String show(Listing listing) {
        return show(listing.values()) + "@" + listing.revision();
    }
}
