package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.Loss;
import dev.synod.client.NamedLock;
import dev.synod.shedlock.JobRun;
import dev.synod.shedlock.SynodLockProvider;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@SynodTest
final class JobsTest {
    private final ConfigurableApplicationContext application;
    private final Jobs jobs;
    private final NamedLock lock;
    private final CompletableFuture<LockHandle> started = new CompletableFuture<>();
    private final CompletableFuture<Loss> signal = new CompletableFuture<>();
    private final CompletableFuture<String> work = new CompletableFuture<>();

    static class Jobs {
        @SchedulerLock(name = "job")
        public String plain(Supplier<String> body) {
            return body.get();
        }

        @SchedulerLock(name = "job")
        public Mono<String> mono(Supplier<Mono<String>> body) {
            return body.get();
        }

        @SchedulerLock(name = "job")
        public Flux<String> flux(Supplier<Flux<String>> body) {
            return body.get();
        }

        @SchedulerLock(name = "job")
        public Future<String> future(Supplier<Future<String>> body) {
            return body.get();
        }

        @SchedulerLock(name = "other")
        public Optional<String> other() {
            return Optional.of("ran");
        }
    }

    JobsTest(TestCluster cluster) {
        application = new Applications().at(cluster.member(0).endpoint(), Jobs.class,
                LifecycleAutoConfiguration.class).run("--spring.lifecycle.timeout-per-shutdown-phase=5m");
        jobs = application.getBean(Jobs.class);
        lock = application.getBean(Coordination.class).lock("shedlock/job");
    }

    @AfterEach
    void close() {
        work.complete("done");
        application.close();
    }

    private <T> T begin(T result) {
        started.complete(SynodLockProvider.currentLock().onLost(signal::complete));
        return result;
    }

    private boolean isFree() {
        return lock.view().holders().isEmpty();
    }

    @Test
    void eachSubscriptionIsLockedUntilItEnds() {
        Mono<String> job = jobs.mono(() -> begin(Mono.fromFuture(work)));
        var first = job.toFuture();
        assertThat(started).succeedsWithin(PATIENCE);

        assertThat(job.blockOptional(PATIENCE)).isEmpty();
        work.complete("done");

        assertThat(first).succeedsWithin(PATIENCE).isEqualTo("done");
        assertThat(job.block(PATIENCE)).isEqualTo("done");
        assertThat(signal).isNotDone();
    }

    @Test
    void aLossCancelsAReactiveJob() {
        CompletableFuture<Object> subscribed = new CompletableFuture<>();
        var result = jobs.mono(() -> Mono.fromFuture(work).doOnSubscribe(subscribed::complete)).toFuture();
        assertThat(subscribed).succeedsWithin(PATIENCE);

        lock.breakLock("test");

        assertThat(result).failsWithin(PATIENCE).withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
        assertThat(work).isCancelled();
    }

    @Test
    void aCancelledSubscriptionSignalsAndKeepsTheLockUntilThePublisherEnds() {
        Flux<String> steps = Flux.just("a", "b").concatWith(Mono.fromFuture(work));
        assertThat(jobs.flux(() -> begin(steps)).blockFirst(PATIENCE)).isEqualTo("a");

        assertThat(signal).succeedsWithin(PATIENCE);
        assertThat(isFree()).isFalse();
        work.complete("done");
        await().atMost(PATIENCE).until(this::isFree);
    }

    @Test
    void aLossAfterAnotherSignalCancelsAReactiveJob() {
        var result = jobs.mono(() -> begin(Mono.fromFuture(work))).toFuture();
        assertThat(started).succeedsWithin(PATIENCE);
        result.cancel(true);
        assertThat(signal).succeedsWithin(PATIENCE);

        lock.breakLock("test");

        await().atMost(PATIENCE).until(work::isCancelled);
    }

    @Test
    void theExpiryOfItsSessionCancelsAReactiveJob(TestCluster cluster) {
        var result = jobs.mono(() -> begin(Mono.fromFuture(work))).toFuture();
        assertThat(started).succeedsWithin(PATIENCE);

        cluster.expireSession(application.getBean(Coordination.class).session());

        assertThat(result).failsWithin(PATIENCE).withThrowableThat()
                .withCauseInstanceOf(LockLostException.class);
        await().atMost(PATIENCE).until(work::isCancelled);
    }

    @Test
    void aReactiveJobSeesTheContextOfItsSubscriber() {
        Mono<String> job = jobs.mono(() -> Mono.deferContextual(context -> Mono.just(context.get("user"))));

        assertThat(job.contextWrite(context -> context.put("user", "ann")).block(PATIENCE)).isEqualTo("ann");
    }

    private String endAfterSignal(boolean finished) {
        JobRun run = JobRun.current().orElseThrow();
        run.lock().signal("test");
        Applications.awaitInterrupt();
        if (finished) {
            run.markFinished();
        }
        return "done";
    }

    @Test
    void aJobThatEndsAfterItsSignalFails() {
        assertThatThrownBy(() -> jobs.plain(() -> endAfterSignal(false)))
                .isInstanceOf(LockLostException.class);
        assertThatThrownBy(jobs.mono(() -> Mono.just(endAfterSignal(false)))::block)
                .isInstanceOf(LockLostException.class);
        assertThat(jobs.future(() -> CompletableFuture.completedFuture(endAfterSignal(false))))
                .failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aJobThatHasFinishedSucceedsAfterItsSignal() {
        assertThat(jobs.plain(() -> endAfterSignal(true))).isEqualTo("done");
        assertThat(jobs.mono(() -> Mono.just(endAfterSignal(true))).block(PATIENCE)).isEqualTo("done");
        assertThat(jobs.future(() -> CompletableFuture.completedFuture(endAfterSignal(true))))
                .succeedsWithin(PATIENCE);
    }

    @Test
    void aReactiveJobThatFailsSignalsAndReleases() {
        assertThatThrownBy(jobs.flux(() -> begin(Flux.error(new ArithmeticException())))::blockLast)
                .isInstanceOf(ArithmeticException.class);

        assertThat(signal).isDone();
        assertThat(isFree()).isTrue();
    }

    @Test
    void aJobThatThrowsSignalsAndReleases() {
        assertThatThrownBy(() -> jobs.plain(() -> begin("").substring(1)))
                .isInstanceOf(IndexOutOfBoundsException.class);

        assertThat(signal).isDone();
        assertThat(isFree()).isTrue();
    }

    @Test
    void aFutureIsLockedUntilItIsCompleted() {
        Future<String> result = jobs.future(() -> begin(work));
        assertThat(isFree()).isFalse();
        work.complete("done");
        assertThat(result).succeedsWithin(PATIENCE).isEqualTo("done");

        FutureTask<String> task = new FutureTask<>(() -> "done");
        Future<String> ofTask = jobs.future(() -> begin(task));
        assertThat(isFree()).isFalse();
        task.run();
        assertThat(ofTask).succeedsWithin(PATIENCE).isEqualTo("done");
        assertThat(isFree()).isTrue();
        assertThat(signal).isNotDone();
    }

    @Test
    void cancellingAFutureSignalsItsWorkAndKeepsTheLock() {
        jobs.future(() -> begin(work)).cancel(true);

        assertThat(signal).succeedsWithin(PATIENCE);
        assertThat(isFree()).isFalse();
    }

    private CompletableFuture<Void> beginShutdown() {
        LockedWork waiting = application.getBean(LockedWork.class);
        var closed = CompletableFuture.runAsync(application::close, Thread::startVirtualThread);
        await().atMost(PATIENCE).until(() -> !waiting.isRunning());
        return closed;
    }

    @Test
    void aShutdownWaitsForAJobOnAnyThreadAndStartsNoOther() {
        var result = CompletableFuture.supplyAsync(
                () -> jobs.plain(() -> begin(work).join() + ", nested " + jobs.other().orElseThrow()),
                Thread::startVirtualThread);
        assertThat(started).succeedsWithin(PATIENCE);

        var closed = beginShutdown();

        assertThat(jobs.other()).isEmpty();
        assertThat(isFree()).isFalse();
        work.complete("done");
        assertThat(result).succeedsWithin(PATIENCE).isEqualTo("done, nested ran");
        assertThat(closed).succeedsWithin(PATIENCE);
        assertThat(signal).isNotDone();
    }

    @Test
    void aShutdownWaitsForALockOfTheRegistry() throws Exception {
        CompletableFuture<Void> closed =
                application.getBean(SynodLockRegistry.class).executeLocked("shedlock/job", () -> {
                    var shutdown = beginShutdown();
                    assertThat(isFree()).isFalse();
                    return shutdown;
                });

        assertThat(closed).succeedsWithin(PATIENCE);
    }

    @Test
    void aShutdownWaitsForAFutureThatItsOwnThreadHasStarted() {
        LockedWork waiting = application.getBean(LockedWork.class);
        var closed = CompletableFuture.runAsync(() -> {
            assertThat(jobs.future(() -> begin(work))).isNotDone();
            application.close();
        }, Thread::startVirtualThread);
        await().atMost(PATIENCE).until(() -> !waiting.isRunning());

        assertThat(isFree()).isFalse();
        work.complete("done");
        assertThat(closed).succeedsWithin(PATIENCE);
        assertThat(signal).isNotDone();
    }

    @Test
    void aJobMayCloseItsApplication() {
        assertThat(CompletableFuture.supplyAsync(() -> jobs.plain(() -> {
            JobRun.current().orElseThrow().markFinished();
            application.close();
            return "closed";
        }), Thread::startVirtualThread)).succeedsWithin(PATIENCE.dividedBy(2));
    }
}
