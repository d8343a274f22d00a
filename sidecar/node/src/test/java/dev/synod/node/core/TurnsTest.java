package dev.synod.node.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TurnsTest {
    private final ArrayDeque<Runnable> nextStep = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private long nowNanos;
    private final Turns turns = new Turns(() -> nowNanos, nextStep::add);

    private Turns.Turn add(String team, int connection, long nanos) {
        Turns.Turn turn = turns.of(List.of(team, connection));
        turn.execute(() -> work(team, nanos));
        return turn;
    }

    private void work(String team, long nanos) {
        nowNanos += nanos;
        done.add(team);
    }

    private void step() {
        done.clear();
        nextStep.remove().run();
    }

    @Test
    void smallWorkRunsAtOnce() {
        add("a", 1, 1);
        add("b", 1, 1);

        assertThat(done).containsExactly("a", "b");
        assertThat(nextStep).isEmpty();
    }

    @Test
    void eachStepDoesOneSliceOfTheWork() {
        for (int i = 0; i < 10; i++) {
            add("a", i, Turns.SLICE_NANOS / 4);
        }
        assertThat(done).hasSize(4);
        step();
        assertThat(done).hasSize(4);
        step();
        assertThat(done).hasSize(2);
        assertThat(nextStep).isEmpty();
    }

    @Test
    void aTeamOvertakesAnotherOneWithManyConnections() {
        for (int i = 0; i < 200; i++) {
            add("large", i, Turns.SLICE_NANOS);
        }
        step();
        add("small", 1, 1);
        step();
        List<String> next = new ArrayList<>(done);
        step();
        next.addAll(done);

        assertThat(next).contains("small");
    }

    @Test
    void teamsGetEqualTimeAndNotEqualNumbersOfTasks() {
        for (int i = 0; i < 1_000; i++) {
            add("large", 1, Turns.SLICE_NANOS);
            add("small", 1, Turns.SLICE_NANOS / 10);
        }
        done.clear();
        while (Collections.frequency(done, "large") < 50) {
            nextStep.remove().run();
        }

        assertThat(Collections.frequency(done, "small")).isBetween(480, 520);
    }

    @Test
    void newClientsThatKeepComingDoNotStopOneThatWaits() {
        for (int i = 0; i < 10; i++) {
            add("old", 1, Turns.SLICE_NANOS);
        }
        for (int i = 0; i < 100; i++) {
            add("new" + i, 1, Turns.SLICE_NANOS);
            nextStep.remove().run();
        }

        assertThat(Collections.frequency(done, "old")).isEqualTo(10);
    }

    @Test
    void theWorkOfACallThatHasEndedIsDropped() {
        add("a", 1, Turns.SLICE_NANOS);
        Turns.Turn ended = add("b", 1, 1);
        add("c", 1, 1);

        ended.leave();
        ended.execute(() -> work("b", 1));
        step();

        assertThat(done).containsExactly("c");
    }

    @Test
    void workThatATaskAddsRunsAfterIt() {
        Turns.Turn turn = turns.of(List.of("a", 1));
        turn.execute(() -> {
            turn.execute(() -> {
                turn.leave();
                work("second", 1);
            });
            work("first", 1);
        });
        nextStep.remove().run();

        assertThat(done).containsExactly("first", "second");
        assertThat(nextStep).isEmpty();
    }
}
