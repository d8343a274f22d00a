package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CallbacksTest {
    /** Listeners in Kotlin can throw checked exceptions, although no method declares them. */
    @Test
    void aCheckedExceptionOfOneCallbackDoesNotStopTheNext() throws Exception {
        try (Callbacks callbacks = new Callbacks()) {
            Callbacks.Queue queue = callbacks.newQueue();
            CompletableFuture<String> next = new CompletableFuture<>();

            queue.add(() -> CallbacksTest.<RuntimeException>fail(
                    ListenerFailure.expected(new IOException("of a listener"))));
            queue.add(() -> next.complete("called"));

            assertThat(next.get(20, TimeUnit.SECONDS)).isEqualTo("called");
        }
    }

    @Test
    void aBlockedListenerDelaysNeitherAnotherListenerNorAnotherClient() throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        try (Callbacks blocked = new Callbacks(); Callbacks other = new Callbacks()) {
            blocked.newWatchQueue().add(unblock::join);
            CompletableFuture<Boolean> own = new CompletableFuture<>();
            CompletableFuture<Boolean> others = new CompletableFuture<>();

            blocked.newQueue().add(() -> own.complete(blocked.isInside()));
            other.newQueue().add(() -> others.complete(blocked.isInside()));

            assertThat(own.get(20, TimeUnit.SECONDS)).isTrue();
            assertThat(others.get(20, TimeUnit.SECONDS)).isFalse();
            assertThat(other.idle()).succeedsWithin(20, TimeUnit.SECONDS);
        } finally {
            unblock.complete(null);
        }
    }

    @Test
    void closingOneClientLeavesTheThreadsToTheOthers() throws Exception {
        try (Callbacks open = new Callbacks()) {
            Callbacks closed = new Callbacks();
            closed.close();
            closed.close();
            CompletableFuture<Thread> ranOn = new CompletableFuture<>();

            open.execute(() -> ranOn.complete(Thread.currentThread()));

            assertThat(ranOn.get(20, TimeUnit.SECONDS).getName()).startsWith("synod-callback-");
        }
    }

    @Test
    void aListenerRunsWithTheClassLoaderOfTheThreadThatCreatedItsClient() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        ClassLoader own = new ClassLoader(before) {};
        Thread.currentThread().setContextClassLoader(own);
        try (Callbacks callbacks = new Callbacks()) {
            Thread.currentThread().setContextClassLoader(before);
            CompletableFuture<ClassLoader> seen = new CompletableFuture<>();

            callbacks.newQueue().add(() -> seen.complete(Thread.currentThread().getContextClassLoader()));

            assertThat(seen.get(20, TimeUnit.SECONDS)).isSameAs(own);
        }
    }

    @Test
    void aClosingClientWaitsOnlyForTheRunningCallbackOfAWatch() throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        try (Callbacks callbacks = new Callbacks()) {
            Callbacks.Queue queue = callbacks.newWatchQueue();
            CompletableFuture<Void> entered = new CompletableFuture<>();
            CompletableFuture<Void> leave = new CompletableFuture<>();
            queue.add(() -> {
                entered.complete(null);
                leave.join();
            });
            queue.add(unblock::join);
            entered.get(20, TimeUnit.SECONDS);

            CompletableFuture<Void> idle = callbacks.idle();
            assertThat(idle).isNotDone();
            leave.complete(null);

            assertThat(idle).succeedsWithin(20, TimeUnit.SECONDS);
        } finally {
            unblock.complete(null);
        }
    }

    @SuppressWarnings("unchecked")
    private static <X extends Exception> void fail(Exception checked) throws X {
        throw (X) checked;
    }
}
