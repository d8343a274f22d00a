package dev.synod.operator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.queue.Task.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TurnOrderTest {
    private static final Outcome DONE = new Outcome.Done();
    private static final Outcome FAILED = new Outcome.Failed("refused");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TurnOrder order = new TurnOrder();
    private long now;

    private record Work(String namespace, int number) implements Task {
        @Override
        public Outcome run() {
            return DONE;
        }
    }

    private static List<Task> inNamespaces(int count) {
        return IntStream.range(0, count).<Task>mapToObj(number -> new Work("team-" + number, 0)).toList();
    }

    private List<Task> startAll() {
        List<Task> started = new ArrayList<>();
        for (Task task = order.start(now); task != null; task = order.start(now)) {
            started.add(task);
        }
        return started;
    }

    private void routine(Task task) {
        order.routine(task, Duration.ZERO, now);
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    @Test
    void aNewTeamGoesBeforeTheRoutine() {
        inNamespaces(300).forEach(this::routine);
        Task fresh = new Work("new", 0);
        order.changed(fresh, now);

        assertThat(startAll()).hasSize(TurnOrder.WORKERS).first().isEqualTo(fresh);
        assertThat(order.waiting()).isEqualTo(301 - TurnOrder.WORKERS);
    }

    @Test
    void aNamespaceWithManyNewObjectsTakesTurnsWithOthersAndLeavesThemWorkers() {
        IntStream.range(0, 1_000).forEach(number -> order.changed(new Work("large", number), now));
        List<Task> first = startAll();
        assertThat(first).hasSize(TurnOrder.RUNNING_IN_NAMESPACE_MAX);
        first.forEach(task -> order.end(task, DONE, now));
        order.changed(new Work("small", 0), now);

        assertThat(startAll().subList(0, 2)).contains(new Work("small", 0));
    }

    @Test
    void teamsThatBeginToHangTogetherFreeTheirWorkersButNotWithoutALimit() {
        inNamespaces(100).forEach(task -> order.changed(task, now));
        int running = startAll().size();
        pass(TurnOrder.HANGS_AFTER);
        assertThat(startAll()).hasSize(TurnOrder.WORKERS);

        running += TurnOrder.WORKERS;
        for (int second = 0; second < 20; second++) {
            pass(TurnOrder.HANGS_AFTER);
            running += startAll().size();
        }
        assertThat(running).isEqualTo(TurnOrder.RUNNING_MAX);
    }

    @Test
    void teamsThatHaveHungGoLastAndGetOnlySomeWorkers() {
        List<Task> broken = inNamespaces(TurnOrder.WORKERS);
        broken.forEach(this::routine);
        startAll();
        pass(TIMEOUT);
        broken.forEach(task -> order.end(task, FAILED, now));
        pass(TurnOrder.PAUSE_MIN);
        routine(new Work("healthy", 0));

        assertThat(startAll()).hasSize(1 + TurnOrder.HANGING_MAX).first().isEqualTo(new Work("healthy", 0));
        assertThat(order.failing()).isEqualTo(broken.size());

        order.changed(broken.getLast(), now);
        assertThat(startAll()).as("after a repair").containsExactly(broken.getLast());
    }

    @ParameterizedTest
    @ValueSource(strings = {"busy", "other"})
    void lowerRanksGetAShareOfAnOperatorThatAlwaysHasWork(String namespace) {
        Task hung = new Work(namespace, 1);
        routine(hung);
        startAll();
        pass(TIMEOUT);
        order.end(hung, FAILED, now);
        pass(TurnOrder.PAUSE_MIN);
        Task checked = new Work(namespace, 2);
        routine(checked);

        Task changing = new Work("busy", 0);
        List<Task> started = new ArrayList<>();
        while (started.size() < 3 * TurnOrder.PASSED_OVER_MAX) {
            order.changed(changing, now);
            started.add(order.start(now));
            order.end(started.getLast(), new Outcome.Again(Duration.ZERO), now);
        }
        assertThat(started.subList(0, TurnOrder.PASSED_OVER_MAX)).containsOnly(changing);
        assertThat(started.subList(TurnOrder.PASSED_OVER_MAX, TurnOrder.PASSED_OVER_MAX + 3))
                .containsExactly(hung, checked, changing);
        assertThat(started).filteredOn(task -> !task.equals(changing)).hasSize(3);
    }

    @Test
    void thePauseGrowsWithEachFailureAndEndsWithASuccess() {
        Task task = new Work("team", 0);
        routine(task);
        startAll();
        List<Long> pauses = new ArrayList<>();
        for (Outcome outcome : List.of(FAILED, FAILED, FAILED, FAILED, FAILED, FAILED, FAILED, FAILED,
                new Outcome.Again(TIMEOUT), FAILED)) {
            order.end(task, outcome, now);
            long seconds = 0;
            for (; startAll().isEmpty(); seconds++) {
                pass(Duration.ofSeconds(1));
            }
            pauses.add(seconds);
        }
        assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 10L, 1L);
    }

    @Test
    void onlyAChangeEndsAPause() {
        Task task = new Work("team", 0);
        routine(task);
        startAll();
        routine(task); // as after the write of the status with the failure
        order.end(task, FAILED, now);
        routine(task);
        assertThat(startAll()).isEmpty();

        order.changed(task, now);
        assertThat(startAll()).containsExactly(task);
    }

    @Test
    void aChangeDuringATurnCausesOneMoreAfterIt() {
        Task task = new Work("team", 0);
        routine(task);
        startAll();
        order.changed(task, now);
        order.changed(task, now);
        assertThat(startAll()).isEmpty();

        order.end(task, DONE, now);
        assertThat(startAll()).containsExactly(task);
        order.end(task, DONE, now);
        pass(Duration.ofDays(1));
        assertThat(startAll()).isEmpty();
    }

    @Test
    void aCancelledTaskLeavesNothingBehind() {
        Task task = new Work("team", 0);
        routine(task);
        startAll();
        order.end(task, FAILED, now);
        order.cancel(task);
        pass(Duration.ofDays(1));
        assertThat(startAll()).isEmpty();
        assertThat(order.failing()).isZero();
    }

    @Test
    void aGapLimitsTheTurnsButLosesNoRequest() {
        Task task = new Work("team", 0);
        order.routine(task, TIMEOUT, now);
        assertThat(startAll()).containsExactly(task);
        order.end(task, new Outcome.Again(Duration.ofMinutes(5)), now);
        order.routine(task, TIMEOUT, now);
        assertThat(startAll()).isEmpty();

        pass(TIMEOUT);
        assertThat(startAll()).containsExactly(task);
    }
}
