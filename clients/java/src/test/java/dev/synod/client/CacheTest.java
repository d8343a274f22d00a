package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CacheTest extends ScriptedWatches {
    @Test
    void aCacheOutlastsItsListenerACompactionAndARefusal() throws Exception {
        Cache cache = coordination.values().cache("a/", view -> {
            seen.add(view.keySet().toString());
            throw ListenerFailure.expected();
        });
        StreamObserver<WatchValuesResponse> first = stream();
        await().until(() -> seen.size() == 1);
        first.onNext(changes(1, put("a/1", 1), put("a/2", 1)));
        await().until(() -> seen.size() == 2);
        Map<String, KeyValue> before = cache.values();
        sidecar.list.nextFailure(Status.PERMISSION_DENIED.asRuntimeException())
                .nextAnswer(ListValuesResponse.newBuilder().setRevision(40)
                        .addValues(put("a/3", 30).getPut()).build());

        first.onError(ScriptedSidecar.error(Status.Code.OUT_OF_RANGE, "REVISION_COMPACTED", false, 40));
        StreamObserver<WatchValuesResponse> second = stream();

        assertThat(cache.isCurrent()).isFalse();
        second.onNext(WatchValuesResponse.newBuilder().setRevision(40)
                .setBookmark(WatchValuesResponse.Bookmark.getDefaultInstance()).build());
        await().until(cache::isCurrent);
        await().untilAsserted(() -> assertThat(seen).containsExactly("[]", "[a/1, a/2]", "[a/3]"));
        assertThat(sidecar.watch.requests().get(1).getStartRevision()).isEqualTo(41);
        assertThat(before).containsOnlyKeys("a/1", "a/2");
    }

    @Test
    void aCacheDoesNotWaitForItsListener() throws Exception {
        var unblocked = new CompletableFuture<Void>();
        Cache cache = coordination.values().cache("a/", view -> {
            seen.add(view.keySet().toString());
            unblocked.join();
        });
        try {
            await().until(() -> seen.size() == 1);
            StreamObserver<WatchValuesResponse> first = stream();
            first.onNext(changes(1, put("a/1", 1)));
            first.onNext(changes(2, put("a/2", 2)));
            first.onNext(changes(3, put("a/3", 3)));
            await().until(() -> cache.get("a/3").isPresent());
        } finally {
            unblocked.complete(null);
        }

        await().until(() -> seen.contains("[a/1, a/2, a/3]"));
        assertThat(seen).doesNotContain("[a/1]");
    }

    @Test
    void aCacheListsAgainIfTheClusterIsBehindItsView() throws Exception {
        sidecar.list.nextAnswer(ListValuesResponse.newBuilder().setRevision(40).build())
                .nextAnswer(ListValuesResponse.newBuilder().setRevision(3).build());
        coordination.values().cache("a/");

        stream().onNext(begun(3));
        stream();

        assertThat(sidecar.watch.requests().get(1).getStartRevision()).isEqualTo(4);
    }

    @Test
    void aCacheWaitsForARevisionWithoutABookmarkIfNoKeyHasChanged() {
        sidecar.list.nextAnswer(ListValuesResponse.newBuilder().setRevision(40).build());
        sidecar.compare
                .nextAnswer(CheckValuesResponse.newBuilder().setSucceeded(true).setRevision(50).build());
        Cache cache = coordination.values().cache("a/");

        cache.waitFor(40);
        cache.waitFor(new FencingToken(45));
        cache.waitFor(50);

        assertThat(sidecar.compare.requests()).singleElement().satisfies(sent -> {
            assertThat(sent.getCompares(0).getPrefixUnchangedSince()).isEqualTo(40);
            assertThat(sent.getRead().getAtLeastRevision()).isEqualTo(45);
        });
    }

    @Test
    void aWaitForARevisionOutlastsTheTimeInWhichACacheKeepsARegistry() throws Exception {
        listOneServer();
        var stopped = SkippingTime.stopped();
        try (Coordination impatient =
                sidecar.client().withoutSession().time(stopped).callTimeout(Duration.ofSeconds(1))
                        .connect()) {
            Cache cache = impatient.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = begunStreamOf(cache);
            stopped.pauseProcess(TimeUnit.SECONDS.toNanos(4));
            watch.onNext(changes(2, deletion("a/1", 2)));
            await().until(() -> !cache.isCurrent());
            sidecar.compare.nextAnswer(CheckValuesResponse.getDefaultInstance());

            var waiting = CompletableFuture.runAsync(() -> cache.waitFor(2));
            await().until(() -> sidecar.compare.requests().size() == 1);
            sidecar.compare.nextAnswer(CheckValuesResponse.getDefaultInstance());
            stopped.pauseProcess(TimeUnit.SECONDS.toNanos(2));
            await().until(() -> sidecar.compare.requests().size() > 1 || waiting.isDone());
            watch.onNext(changes(3, server(3)));

            waiting.get();
            assertThat(cache.get("a/1")).isPresent();
        }
    }

    @Test
    void pausesOfTheProcessDoNotExtendTheWaitForAServer() throws Exception {
        listOneServer();
        var stopped = SkippingTime.stopped();
        try (Coordination busy = sidecar.client().withoutSession().time(stopped).connect()) {
            Cache cache = busy.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = begunStreamOf(cache);

            stopped.pauseProcess(TimeUnit.MILLISECONDS.toNanos(2_500));
            watch.onNext(changes(2, deletion("a/1", 2)));
            await().until(() -> !cache.isCurrent());
            stopped.pauseProcess(TimeUnit.MILLISECONDS.toNanos(2_600));
            watch.onNext(changes(3, put("a/2", 3)));

            await().until(() -> cache.values().keySet().equals(Set.of("a/2")));
        }
    }

    @Test
    void aShortOutageDoesNotShortenTheWaitForAServer() throws Exception {
        listOneServer();
        var stopped = SkippingTime.stopped();
        try (Coordination client = sidecar.client().withoutSession().time(stopped).connect()) {
            Cache cache = client.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = begunStreamOf(cache);
            long revision = 1;
            for (int silenceMillis : new int[] {4_500, 2_000, 1_500}) {
                stopped.pauseProcess(TimeUnit.MILLISECONDS.toNanos(silenceMillis));
                long next = ++revision;
                watch.onNext(changes(next, put("a/" + next, next)));
                await().until(() -> cache.get("a/" + next).isPresent());
            }
            watch.onNext(bookmark(revision, 0)); // so that only the wait for the server can end isCurrent
            await().until(cache::isCurrent);

            stopped.pauseProcess(TimeUnit.MILLISECONDS.toNanos(700)); // after the end of the shorter wait
            watch.onNext(changes(5, deletion("a/1", 5)));

            await().until(() -> !cache.isCurrent());
            assertThat(cache.get("a/1")).isPresent();
        }
    }

    @Test
    void aCacheIsNotCurrentWhileItReadsOldMessages() throws Exception {
        var stopped = SkippingTime.stopped();
        try (Coordination busy = sidecar.client().withoutSession().time(stopped).connect()) {
            Cache cache = busy.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = stream();
            record Step(int seconds, long clockMillis, boolean isCurrent) {}
            long revision = 0;
            for (Step step : List.of(new Step(3, 0, true), new Step(3, 100, false), // late from the start
                    new Step(1, 1_100, true), // at the pace of the member
                    new Step(3, 1_200, true), new Step(3, 1_300, false), // falls behind
                    new Step(1, 2_300, false), // keeps its distance
                    new Step(0, 8_000, true))) {
                stopped.pauseProcess(TimeUnit.SECONDS.toNanos(step.seconds()));
                watch.onNext(bookmark(revision, (1L << 50) + step.clockMillis()));
                String key = "a/" + ++revision;
                watch.onNext(changes(revision, put(key, revision)));
                await().until(() -> cache.get(key).isPresent() && cache.isCurrent() == step.isCurrent());
            }
        }
    }

    @Test
    void aCacheRefusesOtherKeysAndReadsAfterAClose() {
        Cache cache = coordination.values().cache("a/");
        assertThatThrownBy(() -> cache.get("b/1")).isInstanceOf(IllegalArgumentException.class);

        coordination.close();

        assertThatThrownBy(() -> cache.get("a/1")).hasMessageContaining("closed");
        assertThat(cache.isCurrent()).isFalse();
    }

    private static ValueEvent server(long revision) {
        var bound = put("a/1", revision).toBuilder();
        bound.getPutBuilder().setBoundSessionId(7);
        return bound.build();
    }

    private void listOneServer() {
        sidecar.list.nextAnswer(
                ListValuesResponse.newBuilder().setRevision(1).addValues(server(1).getPut()).build());
    }

    private StreamObserver<WatchValuesResponse> begunStreamOf(Cache cache) throws InterruptedException {
        StreamObserver<WatchValuesResponse> watch = stream();
        watch.onNext(begun(1));
        await().until(cache::isCurrent);
        return watch;
    }
}
