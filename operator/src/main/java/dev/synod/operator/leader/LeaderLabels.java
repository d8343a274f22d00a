package dev.synod.operator.leader;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.operator.act.Patches;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.Watched;
import dev.synod.operator.leader.CandidatePod.Group;
import dev.synod.operator.leader.LeaderRule.Change;
import dev.synod.operator.leader.LeaderRule.Problem;
import dev.synod.operator.reconcile.Events;
import dev.synod.operator.reconcile.ExpectedFailures;
import dev.synod.spec.inject.LeaderInjection;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link LeaderRule} to all groups ten times a second, while this operator is the active one. Its
 * thread never waits for a pod or the API server, so no group delays another. Each pod has at most one open
 * question, and each group at most one open patch.
 */
public final class LeaderLabels implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLabels.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration ASK_AGAIN = Duration.ofMillis(500);
    /** If more are due, the namespaces take turns. */
    private static final int QUESTIONS_IN_A_TICK_MAX = 50;
    /** Time for the watch to report a patch. If it takes longer, the repeated patch ends in a conflict. */
    private static final Duration AFTER_A_PATCH = Duration.ofMillis(100);
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(2);
    /** Longer than a handover with the default TTL. */
    private static final Duration WARN_AFTER = Duration.ofSeconds(20);
    private static final Duration WARN_AGAIN = Duration.ofMinutes(10);
    /** A new leader may be unready for a moment. */
    private static final Duration HAND_OVER_AFTER = Duration.ofSeconds(3);
    /** An agent that hangs never reacts. */
    private static final Duration HAND_OVER_AGAIN = Duration.ofSeconds(30);
    private static final int WAITING_EVENTS_MAX = 1_000;
    private static final String ACTION = "LabelLeader";

    private final Watched<CandidatePod> candidates;
    private final BooleanSupplier leads;
    private final Duration warnAfter;
    private final Patches patches;
    private final Events events;
    private final Executor tasks = task -> Thread.ofVirtual().name("synod-leader").start(task);
    private final Questions questions = new Questions(tasks);
    private final ThreadPoolExecutor reports = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_EVENTS_MAX),
            Thread.ofVirtual().name("synod-leader-events").factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final Set<Group> changing = ConcurrentHashMap.newKeySet();
    /** By the UID of the pod. Only the thread of the ticks uses it. */
    private Map<String, Asked> asked = Map.of();
    private volatile boolean closed;

    /** The questions to one pod. */
    private final class Asked {
        private CandidatePod pod;
        private Answer answer = Answer.NONE;
        private @Nullable CompletableFuture<Answer> open;
        private boolean isUnlisted;
        private long dueNanos;
        private long warnNanos;
        private long handOverNanos;

        Asked(CandidatePod pod, long nowNanos) {
            this.pod = pod;
            this.dueNanos = nowNanos;
            this.warnNanos = nowNanos + warnAfter.toNanos();
            this.handOverNanos = nowNanos + HAND_OVER_AFTER.toNanos();
        }

        void update(CandidatePod current) {
            pod = current;
            if (open != null && open.isDone()) {
                answer = open.join();
                open = null;
            }
            if (pod.address().isEmpty()) {
                answer = Answer.NONE;
            }
        }

        void ask(long nowNanos) {
            open = isUnlisted ? questions.unlistAndAsk(pod) : questions.ask(pod);
            dueNanos = nowNanos + ASK_AGAIN.toNanos();
        }

        void handOverIfLasting(boolean shouldHandOver, long nowNanos) {
            CandidatePod leader = pod;
            if (!shouldHandOver) {
                handOverNanos = nowNanos + HAND_OVER_AFTER.toNanos();
            } else if (nowNanos - handOverNanos >= 0
                    && startPatches(leader.group(), () -> patch(leader, () -> askToHandOver(leader)))) {
                handOverNanos = nowNanos + HAND_OVER_AGAIN.toNanos();
            }
        }

        void warnIfLasting(@Nullable Problem problem, long nowNanos) {
            if (problem == null) {
                warnNanos = nowNanos + warnAfter.toNanos();
            } else if (nowNanos - warnNanos >= 0) {
                warnNanos = nowNanos + WARN_AGAIN.toNanos();
                warn(pod, problem);
            }
        }
    }

    private LeaderLabels(Watched.Scope scope, String instance, BooleanSupplier leads, Duration warnAfter) {
        this.candidates =
                new Watched<>(scope, "candidates", Pod.class, LeaderInjection.CANDIDATE, CandidatePod::of);
        this.leads = leads;
        this.warnAfter = warnAfter;
        this.patches = new Patches(scope.client());
        this.events = new Events(scope.client(), InstantSource.system(), instance);
    }

    /**
     * Starts to watch pods, also in an operator that is not active, so that it can take over at once.
     *
     * @param instance name of this operator's pod
     * @param leads whether this operator may act now
     */
    public static LeaderLabels start(Watched.Scope scope, String instance, BooleanSupplier leads) {
        return start(scope, instance, leads, WARN_AFTER);
    }

    static LeaderLabels start(Watched.Scope scope, String instance, BooleanSupplier leads,
            Duration warnAfter) {
        LeaderLabels labels = new LeaderLabels(scope, instance, leads, warnAfter);
        labels.candidates.start();
        Thread.ofPlatform().daemon().name("synod-leader-labels").start(labels::run);
        return labels;
    }

    /** Why this operator could not move labels if it were active; empty if it could. */
    public String problem() {
        return candidates.problem();
    }

    private void run() {
        while (!closed) {
            if (leads.getAsBoolean()) {
                tick(System.nanoTime());
            } else {
                asked = Map.of(); // these answers are outdated when this operator is active again
            }
            pause(TICK);
        }
        questions.close();
    }

    private void tick(long nowNanos) {
        Map<String, Asked> current = new HashMap<>();
        Map<Group, List<Asked>> groups = new HashMap<>();
        for (CandidatePod pod : candidates.listed()) {
            Asked known = asked.get(pod.uid());
            Asked each = known == null ? new Asked(pod, nowNanos) : known;
            each.update(pod);
            current.put(pod.uid(), each);
            groups.computeIfAbsent(pod.group(), group -> new ArrayList<>()).add(each);
        }
        asked = current;
        List<Asked> due = new ArrayList<>();
        groups.forEach((group, pods) -> due.addAll(decide(group, pods, nowNanos)));
        due.sort(Comparator.comparingLong(each -> each.dueNanos - nowNanos));
        inTurns(due, each -> each.pod.group().namespace()).stream().limit(QUESTIONS_IN_A_TICK_MAX)
                .forEach(each -> each.ask(nowNanos));
    }

    /**
     * Returns the first pod of each namespace, then the second of each, and so on. Otherwise a tenant with
     * many pods would delay the handovers of all others.
     */
    static <T> List<T> inTurns(List<T> pods, Function<T, String> namespace) {
        Map<String, Integer> counts = new HashMap<>();
        Map<Integer, List<T>> turns = new TreeMap<>();
        for (T pod : pods) {
            int turn = counts.merge(namespace.apply(pod), 1, Integer::sum);
            turns.computeIfAbsent(turn, key -> new ArrayList<>()).add(pod);
        }
        return turns.values().stream().flatMap(List::stream).toList();
    }

    /** Starts the changes of a group, and returns its pods that are due for a question. */
    private List<Asked> decide(Group group, List<Asked> pods, long nowNanos) {
        Map<CandidatePod, Answer> answers = new HashMap<>();
        pods.forEach(each -> answers.put(each.pod, each.answer));
        LeaderRule rule = new LeaderRule(answers);
        List<Change> changes = rule.changes();
        if (!changes.isEmpty()) {
            startPatches(group, () -> {
                for (Change change : changes) {
                    if (!patch(change.pod(), () -> change(change))) {
                        return; // so that no second pod gets the label
                    }
                }
            });
        }
        for (Asked each : pods) {
            each.isUnlisted = rule.isUnlisted(each.pod);
            each.handOverIfLasting(rule.shouldHandOver(each.pod), nowNanos);
            each.warnIfLasting(rule.problem(each.pod).orElse(null), nowNanos);
        }
        return pods.stream()
                .filter(each -> each.open == null && nowNanos - each.dueNanos >= 0 && rule.asks(each.pod))
                .toList();
    }

    /** Starts patches, unless the group has an open one. Returns whether it has started them. */
    private boolean startPatches(Group group, Runnable requests) {
        boolean isFree = changing.add(group);
        if (isFree) {
            tasks.execute(() -> runUntilClosed(() -> {
                requests.run();
                pause(AFTER_A_PATCH);
                changing.remove(group);
            }));
        }
        return isFree;
    }

    /** Returns whether the patch was made. */
    private boolean patch(CandidatePod pod, Runnable request) {
        if (closed || !leads.getAsBoolean()) {
            return false;
        }
        try {
            request.run();
            return true;
        } catch (KubernetesClientException e) {
            if (!ExpectedFailures.isConflict(e)) {
                warn(pod, new Problem("LabelFailed", """
                        the operator cannot change the label %s or an annotation: %s"""
                        .formatted(LeaderInjection.LEADER, ApiFailures.message(e))));
                pause(AFTER_A_FAILURE);
            }
            return false;
        }
    }

    private void change(Change change) {
        CandidatePod pod = change.pod();
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        metadata.putObject("labels").put(LeaderInjection.LEADER, change.leads() ? "true" : null);
        if (pod.cost().equals(change.leads() ? "" : CandidatePod.COST_OF_LEADER)) {
            metadata.putObject("annotations").put(CandidatePod.COST,
                    change.leads() ? CandidatePod.COST_OF_LEADER : null);
        }
        patches.metadata(pod.reference(), metadata);
        if (pod.labelled() != change.leads()) {
            note(pod, change.leads() ? "Leading" : "Standby", (change.leads()
                    ? "the pod leads the election %s, and got the label %s"
                    : "the pod does not lead the election %s, and lost the label %s")
                    .formatted(pod.group().election(), LeaderInjection.LEADER));
        }
    }

    private void askToHandOver(CandidatePod pod) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        metadata.putObject("annotations").put(LeaderInjection.HANDOVER, pod.version());
        patches.metadata(pod.reference(), metadata);
        note(pod, "HandingOver",
                "the pod leads the election %s, but %s, so it is asked to hand over"
                        .formatted(pod.group().election(), pod.has(CandidatePod.Feature.LEFT_WORKLOAD)
                                ? "has left its workload"
                                : "is not ready"));
    }

    private void note(CandidatePod pod, String reason, String note) {
        LOG.info("{}/{}: {}", pod.group().namespace(), pod.name(), note);
        report(() -> events.normal(pod.reference(), reason, ACTION, note));
    }

    private void warn(CandidatePod pod, Problem problem) {
        report(() -> events.warning(pod.reference(), problem.reason(), ACTION, problem.note()));
    }

    private void report(Runnable event) {
        reports.execute(() -> runUntilClosed(event));
    }

    /** The client is closed after this object, which fails the requests that are under way. */
    private void runUntilClosed(Runnable requests) {
        try {
            requests.run();
        } catch (RuntimeException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nothing interrupts the threads that set labels", e);
        }
    }

    /** Starts no further patch. One that is under way contains the version of its pod, so it does no harm. */
    @Override
    public void close() {
        closed = true;
        candidates.close();
        reports.getQueue().clear();
        reports.shutdown();
    }
}
