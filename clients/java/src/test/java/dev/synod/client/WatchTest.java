package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.ElectionEvent;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Leader;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final SkippingTime time = new SkippingTime();
    private final BlockingQueue<StreamObserver<WatchValuesResponse>> streams = new LinkedBlockingQueue<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final ValueListener recorder = new ValueListener() {
        @Override
        public void onChanges(List<ValueChange> changes, long revision) {
            for (ValueChange change : changes) {
                seen.add(change.key() + "@" + change.revision() + (change.now().isEmpty() ? " gone" : ""));
            }
        }

        @Override
        public void onProgress(long revision) {
            seen.add("progress " + revision);
        }

        @Override
        public void onCompacted(long lowestRevision) {
            seen.add("compacted " + lowestRevision);
        }
    };
    private Coordination coordination;

    @BeforeEach
    void connect() {
        for (int i = 0; i < 10; i++) {
            sidecar.watch.next((request, out) -> streams.add(out));
        }
        coordination = sidecar.client().withoutSession().time(time).connect();
    }

    @AfterEach
    void stop() {
        coordination.forceClose();
        sidecar.close();
    }

    @Test
    void reportsEachChangeOnceAlthoughTheStreamBreaks() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        first.onNext(begun(10));
        opening.get();
        first.onNext(changes(12, put("a/1", 11), put("a/2", 12)));
        await().until(() -> seen.size() == 2);

        first.onError(Status.UNAVAILABLE.asRuntimeException());
        StreamObserver<WatchValuesResponse> second = stream();
        second.onNext(begun(12));
        second.onNext(changes(14, put("a/2", 12), put("a/3", 13), deletion("a/1", 14)));

        await().untilAsserted(
                () -> assertThat(seen).containsExactly("a/1@11", "a/2@12", "a/3@13", "a/1@14 gone"));
        assertThat(sidecar.watch.requests()).extracting(WatchValuesRequest::getStartRevision)
                .containsExactly(0L, 13L);
    }

    @Test
    void beginsAfterAnOutageThatIsLongerThanACall() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> second = afterOutage(stream(), time, 60);
        assertThat(opening).isNotDone();

        second.onNext(begun(10));

        assertThat(opening.get().ended()).isNotDone();
    }

    @Test
    void startsAtTheSameRevisionWhenTheStreamBreaksBeforeTheFirstChange() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        first.onNext(begun(10));
        opening.get();
        first.onNext(WatchValuesResponse.newBuilder().setRevision(10)
                .setBookmark(WatchValuesResponse.Bookmark.getDefaultInstance()).build());
        await().until(() -> seen.contains("progress 10"));

        first.onError(Status.UNAVAILABLE.asRuntimeException());
        stream();

        assertThat(sidecar.watch.requests().get(1).getStartRevision()).isEqualTo(11);
    }

    @Test
    void isCurrentOnlyWhenTheChangesOfAnOutageHaveArrived() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        assertThat(opening).isNotDone();
        first.onNext(begun(10));
        Watch watch = opening.get();
        await().until(watch::isCurrent);

        first.onError(Status.UNAVAILABLE.asRuntimeException());
        StreamObserver<WatchValuesResponse> second = stream();
        second.onNext(begun(10));
        second.onNext(changes(11, put("a/1", 11)));
        await().until(() -> seen.contains("a/1@11"));
        assertThat(watch.isCurrent()).isFalse();

        second.onNext(WatchValuesResponse.newBuilder().setRevision(11)
                .setBookmark(WatchValuesResponse.Bookmark.getDefaultInstance()).build());
        await().until(watch::isCurrent);
        watch.close();
        assertThat(watch.isCurrent()).isFalse();
    }

    @Test
    void anObserverIsCurrentAgainAfterAnOutageWithoutAChange() throws Exception {
        BlockingQueue<StreamObserver<ObserveElectionResponse>> observers = new LinkedBlockingQueue<>();
        sidecar.observe.next((request, out) -> observers.add(out));
        sidecar.observe.next((request, out) -> observers.add(out));
        var state = ObserveElectionResponse.newBuilder()
                .setState(dev.synod.coordination.v1.Election.newBuilder().setName("e")).build();
        Watch watch = coordination.election("e").observe(view -> seen.add("view"));
        StreamObserver<ObserveElectionResponse> first = observers.take();
        first.onNext(state);
        await().until(watch::isCurrent);

        first.onError(Status.UNAVAILABLE.asRuntimeException());
        StreamObserver<ObserveElectionResponse> second = observers.take();
        assertThat(watch.isCurrent()).isFalse();
        second.onNext(state);

        await().until(watch::isCurrent);
        assertThat(seen).containsExactly("view");
    }

    @Test
    void asksForFewerBookmarksIfTheListenerDoesNotUseThem() throws Exception {
        coordination.values().watch(KeyRange.prefix("a/"), 1, recorder);
        stream();
        coordination.values().watch(KeyRange.prefix("a/"), 1, new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {}

            @Override
            public void onCompacted(long lowestRevision) {}
        });
        stream();

        assertThat(sidecar.watch.requests()).extracting(request -> request.getBookmarkInterval().getSeconds())
                .containsExactly(0L, 10L);
    }

    @Test
    void acceptsALargeMessageWithAllMissedChanges() throws Exception {
        coordination.values().watch(KeyRange.prefix("a/"), 1, recorder);
        ByteString half = ByteString.copyFrom(new byte[9 << 20]);

        stream().onNext(changes(2, put("a/1", 1, half), put("a/2", 2, half)));

        await().untilAsserted(() -> assertThat(seen).containsExactly("a/1@1", "a/2@2"));
    }

    @Test
    void continuesAfterTheSidecarEndedASlowStream() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        first.onNext(begun(10));
        opening.get();
        first.onNext(changes(12, put("a/1", 12)));
        await().until(() -> seen.size() == 1);

        first.onError(ScriptedSidecar.error(Status.Code.RESOURCE_EXHAUSTED, "SLOW_CONSUMER", false, 12));
        stream();

        assertThat(sidecar.watch.requests().get(1).getStartRevision()).isEqualTo(13);
    }

    @Test
    void endsIfItWouldStartAtAFutureRevision() throws Exception {
        Watch watch = coordination.values().watch(KeyRange.prefix("a/"), 50, recorder);

        stream().onNext(begun(10));

        assertThatThrownBy(() -> watch.ended().get(1, TimeUnit.MINUTES)).cause().isInstanceOfSatisfying(
                CoordinationException.class,
                error -> assertThat(error.reason()).isEqualTo(ErrorReason.ERROR_REASON_REVISION_FUTURE));
    }

    @Test
    void endsWhenItsHistoryWasDeleted() throws Exception {
        Watch watch = coordination.values().watch(KeyRange.prefix("a/"), 3, recorder);

        stream().onError(ScriptedSidecar.error(Status.Code.OUT_OF_RANGE, "REVISION_COMPACTED", false, 40));

        await().until(() -> seen.contains("compacted 40"));
        assertThatThrownBy(() -> watch.ended().join()).hasCauseInstanceOf(CoordinationException.class);
    }

    @Test
    void endsAlthoughOnCompactedThrows() throws Exception {
        Watch watch = coordination.values().watch(KeyRange.prefix("a/"), 3, new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {}

            @Override
            public void onCompacted(long lowestRevision) {
                throw ListenerFailure.expected();
            }
        });

        stream().onError(ScriptedSidecar.error(Status.Code.OUT_OF_RANGE, "REVISION_COMPACTED", false, 40));

        assertThatThrownBy(() -> watch.ended().get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(CoordinationException.class);
    }

    @Test
    void endsWhenTheClusterWasCreatedAgain() throws Exception {
        Watch watch = coordination.values().watch(KeyRange.prefix("a/"), 11, recorder);
        int revision = 10;
        for (String cluster : List.of("first", "", "first", "second")) { // a message may name none
            StreamObserver<WatchValuesResponse> stream = stream();
            WatchValuesResponse.Builder created = begun(revision++).toBuilder();
            created.getCreatedBuilder().setClusterId(cluster);
            stream.onNext(created.build());
            stream.onNext(changes(revision, put("a/1", revision)));
            stream.onError(Status.UNAVAILABLE.asRuntimeException());
        }

        assertThatThrownBy(() -> watch.ended().get(30, TimeUnit.SECONDS))
                .hasMessageContaining("created again");
        assertThat(seen).containsExactly("a/1@11", "a/1@12", "a/1@13", "compacted 0");
    }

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
        var server = put("a/1", 1).toBuilder();
        server.getPutBuilder().setBoundSessionId(7);
        sidecar.list.nextAnswer(
                ListValuesResponse.newBuilder().setRevision(1).addValues(server.getPut()).build());
        var stopped = SkippingTime.stopped();
        try (Coordination impatient =
                sidecar.client().withoutSession().time(stopped).callTimeout(Duration.ofSeconds(1))
                        .connect()) {
            Cache cache = impatient.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = stream();
            watch.onNext(begun(1));
            await().until(cache::isCurrent);
            stopped.pauseProcess(TimeUnit.SECONDS.toNanos(4));
            watch.onNext(changes(2, deletion("a/1", 2)));
            await().until(() -> !cache.isCurrent());
            sidecar.compare.nextAnswer(CheckValuesResponse.getDefaultInstance());

            var waiting = CompletableFuture.runAsync(() -> cache.waitFor(2));
            await().until(() -> sidecar.compare.requests().size() == 1);
            sidecar.compare.nextAnswer(CheckValuesResponse.getDefaultInstance());
            stopped.pauseProcess(TimeUnit.SECONDS.toNanos(2));
            await().until(() -> sidecar.compare.requests().size() > 1 || waiting.isDone());
            server.getPutBuilder().setModRevision(3);
            watch.onNext(changes(3, server.build()));

            waiting.get();
            assertThat(cache.get("a/1")).isPresent();
        }
    }

    private StreamObserver<WatchValuesResponse> afterOutage(StreamObserver<WatchValuesResponse> broken,
            SkippingTime clock, int seconds) throws InterruptedException {
        broken.onError(Status.UNAVAILABLE.asRuntimeException());
        clock.pauseProcess(TimeUnit.SECONDS.toNanos(seconds));
        await().until(() -> {
            clock.pauseProcess(TimeUnit.MILLISECONDS.toNanos(10));
            return streams.peek() != null;
        });
        return stream();
    }

    @Test
    void pausesOfTheProcessDoNotExtendTheWaitForAServer() throws Exception {
        var server = put("a/1", 1).getPut().toBuilder().setBoundSessionId(7);
        sidecar.list.nextAnswer(ListValuesResponse.newBuilder().setRevision(1).addValues(server).build());
        var stopped = SkippingTime.stopped();
        try (Coordination busy = sidecar.client().withoutSession().time(stopped).connect()) {
            Cache cache = busy.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = stream();
            watch.onNext(begun(1));
            await().until(cache::isCurrent);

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
        var server = put("a/1", 1).getPut().toBuilder().setBoundSessionId(7);
        sidecar.list.nextAnswer(ListValuesResponse.newBuilder().setRevision(1).addValues(server).build());
        var stopped = SkippingTime.stopped();
        try (Coordination client = sidecar.client().withoutSession().time(stopped).connect()) {
            Cache cache = client.values().cache("a/");
            StreamObserver<WatchValuesResponse> watch = stream();
            watch.onNext(begun(1));
            await().until(cache::isCurrent);
            long revision = 1;
            for (int silenceMillis : new int[] {4_500, 2_000, 1_500}) {
                stopped.pauseProcess(TimeUnit.MILLISECONDS.toNanos(silenceMillis));
                long next = ++revision;
                watch.onNext(changes(next, put("a/" + next, next)));
                await().until(() -> cache.get("a/" + next).isPresent());
            }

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

    @Test
    void opensASilentStreamAgain() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        first.onNext(begun(10));
        opening.get();
        first.onNext(WatchValuesResponse.newBuilder().setRevision(10)
                .setBookmark(WatchValuesResponse.Bookmark.getDefaultInstance()).build());
        await().until(() -> seen.contains("progress 10"));

        await().until(() -> {
            time.pauseProcess(ResumingStream.Bookmarks.FREQUENT.silenceNanosMax() + 1);
            return streams.peek() != null;
        });

        assertThat(sidecar.watch.requests().get(1).getStartRevision()).isEqualTo(11);
    }

    @Test
    void endsWithTheExceptionOfItsListener() throws Exception {
        List<Long> revisions = new CopyOnWriteArrayList<>();
        Watch watch = coordination.values().watch(KeyRange.prefix("a/"), 11, new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {
                revisions.add(revision);
                throw ListenerFailure.expected();
            }

            @Override
            public void onCompacted(long lowestRevision) {}
        });
        StreamObserver<WatchValuesResponse> stream = stream();
        stream.onNext(changes(11, put("a/1", 11)));
        stream.onNext(changes(12, put("a/1", 12)));

        assertThatThrownBy(() -> watch.ended().get(1, TimeUnit.MINUTES))
                .hasRootCauseMessage("the listener fails");
        await().until(() -> sidecar.watch.cancelled().size() == 1);
        assertThat(revisions).containsExactly(11L);
    }

    @Test
    void anObserverContinuesAfterAnException() {
        List<String> leaders = new CopyOnWriteArrayList<>();
        sidecar.observe.next((request, out) -> {
            out.onNext(state("a"));
            out.onNext(state("b"));
        });

        coordination.election("e").observe(view -> {
            leaders.add(view.leader().orElseThrow().claimant().owner());
            throw ListenerFailure.expected();
        });

        await().untilAsserted(() -> assertThat(leaders).containsExactly("a", "b"));
    }

    @Test
    void doesNotCallTheListenerAfterClose() throws Exception {
        var opening = watch(recorder);
        StreamObserver<WatchValuesResponse> first = stream();
        first.onNext(begun(10));
        Watch watch = opening.get();

        watch.close();

        await().until(() -> sidecar.watch.cancelled().size() == 1);
        assertThat(watch.ended()).succeedsWithin(java.time.Duration.ofSeconds(20));
        assertThat(seen).isEmpty();
    }

    @Test
    void reportsTheLeaderAndEachChange() throws Exception {
        List<String> leaders = new CopyOnWriteArrayList<>();
        BlockingQueue<StreamObserver<ObserveElectionResponse>> observers = new LinkedBlockingQueue<>();
        sidecar.observe.next((request, out) -> observers.add(out)).next((request, out) -> observers.add(out));

        coordination.election("e").observe(view -> leaders.add(
                view.leader().map(leader -> leader.claimant().owner()).orElse("nobody")));
        StreamObserver<ObserveElectionResponse> first = observers.poll(20, TimeUnit.SECONDS);
        first.onNext(state("a"));
        first.onNext(ObserveElectionResponse.newBuilder().addEvents(ElectionEvent.newBuilder()
                .setLeft(ElectionEvent.Left.newBuilder().setClaimant(who("a")))).build());
        first.onNext(ObserveElectionResponse.newBuilder().addEvents(ElectionEvent.newBuilder()
                .setElected(Leader.newBuilder().setClaimant(who("b")))).build());
        first.onNext(ObserveElectionResponse.getDefaultInstance());
        await().until(() -> leaders.size() == 3);
        first.onError(Status.UNAVAILABLE.asRuntimeException());
        StreamObserver<ObserveElectionResponse> second = observers.poll(20, TimeUnit.SECONDS);
        second.onNext(state("b"));
        second.onNext(state("c"));

        await().untilAsserted(() -> assertThat(leaders).containsExactly("a", "nobody", "b", "c"));
    }

    private CompletableFuture<Watch> watch(ValueListener listener) {
        return CompletableFuture
                .supplyAsync(() -> coordination.values().watch(KeyRange.prefix("a/"), listener));
    }

    private StreamObserver<WatchValuesResponse> stream() throws InterruptedException {
        StreamObserver<WatchValuesResponse> opened = streams.poll(20, TimeUnit.SECONDS);
        assertThat(opened).isNotNull();
        return opened;
    }

    private static WatchValuesResponse begun(long revision) {
        return WatchValuesResponse.newBuilder().setRevision(revision)
                .setCreated(WatchValuesResponse.Created.getDefaultInstance()).build();
    }

    private static WatchValuesResponse bookmark(long revision, long clockMillis) {
        return WatchValuesResponse.newBuilder().setRevision(revision)
                .setBookmark(WatchValuesResponse.Bookmark.newBuilder().setClockMillis(clockMillis)).build();
    }

    private static WatchValuesResponse changes(long revision, ValueEvent... events) {
        return WatchValuesResponse.newBuilder().setRevision(revision).setChanges(
                WatchValuesResponse.Changes.newBuilder().addAllEvents(List.of(events))).build();
    }

    private static ValueEvent put(String key, long revision) {
        return put(key, revision, ByteString.EMPTY);
    }

    private static ValueEvent put(String key, long revision, ByteString value) {
        return ValueEvent.newBuilder().setPut(dev.synod.coordination.v1.KeyValue.newBuilder()
                .setKey(key).setModRevision(revision).setValue(value)).build();
    }

    private static ValueEvent deletion(String key, long revision) {
        return ValueEvent.newBuilder().setDeletion(
                ValueEvent.Deletion.newBuilder().setKey(key).setRevision(revision)).build();
    }

    private static ObserveElectionResponse state(String leader) {
        return ObserveElectionResponse.newBuilder().setState(dev.synod.coordination.v1.Election.newBuilder()
                .setName("e").setLeader(Leader.newBuilder().setClaimant(who(leader)))).build();
    }

    private static dev.synod.coordination.v1.Claimant who(String owner) {
        return dev.synod.coordination.v1.Claimant.newBuilder().setSessionId(1).setOwnerId(owner).build();
    }
}
