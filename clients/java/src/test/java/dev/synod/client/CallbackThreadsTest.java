package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallbackThreadsTest {
    private static final int PATIENCE_SECONDS = 60;

    private final CallbackThreads threads = new CallbackThreads();

    @AfterEach
    void close() {
        threads.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tasksThatBlockDoNotHoldUpLaterOnes(boolean closesMeanwhile) throws InterruptedException {
        int tasks = 50;
        Phaser allRun = new Phaser(tasks);
        CountDownLatch ended = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                allRun.arriveAndAwaitAdvance();
                ended.countDown();
            });
        }
        if (closesMeanwhile) {
            threads.close();
        }
        assertThat(ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void eachTaskRunsOnceAndWithoutTheInterruptOfAnEarlierOne() throws InterruptedException {
        int tasks = 20_000;
        CountDownLatch ended = new CountDownLatch(tasks);
        AtomicInteger uninterrupted = new AtomicInteger();
        IntStream.range(0, tasks).parallel().forEach(i -> threads.execute(() -> {
            uninterrupted.addAndGet(Thread.currentThread().isInterrupted() ? 0 : 1);
            Thread.currentThread().interrupt();
            ended.countDown();
        }));
        assertThat(ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(uninterrupted).hasValue(tasks);
    }

    @Test
    void afterTheEndATaskRunsOnTheCallingThread() {
        threads.close();
        CompletableFuture<Thread> ranOn = new CompletableFuture<>();
        threads.execute(() -> ranOn.complete(Thread.currentThread()));
        assertThat(ranOn).isCompletedWithValue(Thread.currentThread());
    }
}
