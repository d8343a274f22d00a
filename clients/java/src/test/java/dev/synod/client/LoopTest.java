package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopTest {
    private final Loop loop = new Loop();
    private final List<String> done = new ArrayList<>(); // changed by tasks only

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void runsATaskOnTheThreadOfTheCallerIfNoOtherTaskRuns() {
        CompletableFuture<Thread> ranOn = new CompletableFuture<>();

        loop.executeHere(() -> ranOn.complete(Thread.currentThread()));

        assertThat(ranOn.join()).isSameAs(Thread.currentThread());
    }

    @Test
    void runsNoTaskOnAVirtualThread() {
        CompletableFuture<Thread> ranOn = new CompletableFuture<>();

        Thread.startVirtualThread(() -> loop.executeHere(() -> ranOn.complete(Thread.currentThread())));

        assertThat(ranOn.join().getName()).isEqualTo("synod-client");
    }

    @Test
    void runsTasksInTheOrderInWhichTheyCame() {
        CountDownLatch goOn = new CountDownLatch(1);
        loop.execute(() -> {
            await(goOn);
            done.add("first");
        });
        loop.executeHere(() -> done.add("second"));
        loop.execute(() -> done.add("third"));

        goOn.countDown();

        assertThat(doneSoFar()).containsExactly("first", "second", "third");
    }

    @Test
    void runsATaskThatAnotherTaskHandsOverAfterThatTask() {
        loop.executeHere(() -> {
            loop.executeHere(() -> done.add("inner"));
            done.add("outer");
        });

        assertThat(doneSoFar()).containsExactly("outer", "inner");
    }

    @Test
    void dropsTasksAfterItWasClosed() {
        loop.close();

        loop.executeHere(() -> done.add("late"));

        assertThat(done).isEmpty();
    }

    private List<String> doneSoFar() {
        CompletableFuture<List<String>> copy = new CompletableFuture<>();
        loop.execute(() -> copy.complete(List.copyOf(done)));
        return copy.join();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }
}
