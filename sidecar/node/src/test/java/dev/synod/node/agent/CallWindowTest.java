package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CallWindowTest {
    private final CallWindow window = new CallWindow(() -> CallWindow.CALLS_MAX);
    private final List<String> started = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> running = new ArrayList<>();

    private CompletableFuture<Boolean> enter(long application, String name) {
        var ended = new CompletableFuture<Boolean>();
        window.enter(application, ended, () -> started.add(name));
        return ended;
    }

    @BeforeEach
    void fill() {
        for (int i = 0; i < CallWindow.CALLS_MAX; i++) {
            running.add(enter(1 + i % 2, "early"));
        }
        assertThat(started).hasSize(CallWindow.CALLS_MAX);
        started.clear();
    }

    @Test
    void applicationsTakeTurnsAsCallsEnd() {
        List.of("a1", "a2", "a3").forEach(name -> running.add(enter(1, name)));
        running.add(enter(2, "b1"));
        assertThat(started).isEmpty();

        running.subList(0, 3).forEach(call -> call.complete(true));

        assertThat(started).containsExactly("a1", "b1", "a2");
    }

    @Test
    void anApplicationWithFewCallsDoesNotWaitForThoseThatFillTheWindow() {
        enter(1, "a1");
        enter(3, "c1").complete(true);
        enter(3, "c2");

        assertThat(started).containsExactly("c1", "c2");
    }

    @Test
    void aCallThatEndsWhileItWaitsNeverStartsAndFreesNoPlace() {
        CompletableFuture<Boolean> cancelled = enter(2, "cancelled");
        running.add(enter(1, "next"));

        cancelled.complete(true);
        assertThat(started).isEmpty();
        running.getFirst().complete(true);

        assertThat(started).containsExactly("next");
    }
}
