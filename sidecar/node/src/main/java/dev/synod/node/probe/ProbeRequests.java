package dev.synod.node.probe;

import dev.synod.node.rpc.Uncaught;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Passes requests of the probe port to the event loop of the member: a few at once, and some hundred per
 * second. The others wait, so that clients without a token cannot keep the member busy. Used on the event
 * loop of the probes.
 */
final class ProbeRequests {
    private static final int AT_ONCE_MAX = 16;
    private static final int BATCH = 4;
    private static final long PAUSE_MILLIS = 5;

    private final EventExecutor own;
    private final Executor loop;
    private final ArrayDeque<Question> waiting = new ArrayDeque<>();
    private int underWay;
    private boolean pausing;

    private record Question(Supplier<CompletableFuture<ProbeAnswer>> ask,
            CompletableFuture<ProbeAnswer> answer) {}

    /**
     * Passes requests to {@code loop}.
     *
     * @param own the event loop that calls this
     */
    ProbeRequests(EventExecutor own, Executor loop) {
        this.own = own;
        this.loop = loop;
    }

    /**
     * Adds a request to the queue.
     *
     * @param question called on the event loop of the member; never fails
     * @return completed on the event loop of the probes; cancelling it removes the request from the queue
     */
    CompletableFuture<ProbeAnswer> put(Supplier<CompletableFuture<ProbeAnswer>> question) {
        Question one = new Question(question, new CompletableFuture<>());
        waiting.add(one);
        one.answer.whenComplete((answer, error) -> {
            if (one.answer.isCancelled()) {
                waiting.remove(one);
            }
        });
        next();
        return one.answer;
    }

    private void next() {
        if (pausing || waiting.isEmpty()) {
            return;
        }
        for (int i = 0; i < BATCH && underWay < AT_ONCE_MAX && !waiting.isEmpty(); i++) {
            ask(waiting.remove());
        }
        pausing = true;
        own.schedule(() -> {
            pausing = false;
            next();
        }, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ask(Question question) {
        underWay++;
        loop.execute(() -> Uncaught.then(question.ask.get(), answer -> own.execute(() -> {
            underWay--;
            question.answer.complete(answer);
            next();
        })));
    }
}
