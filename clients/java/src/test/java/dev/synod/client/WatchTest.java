package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.ElectionEvent;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Leader;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WatchTest extends ScriptedWatches {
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
        assertThat(watch.ended()).succeedsWithin(Duration.ofSeconds(20));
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

    private static ObserveElectionResponse state(String leader) {
        return ObserveElectionResponse.newBuilder().setState(dev.synod.coordination.v1.Election.newBuilder()
                .setName("e").setLeader(Leader.newBuilder().setClaimant(who(leader)))).build();
    }

    private static dev.synod.coordination.v1.Claimant who(String owner) {
        return dev.synod.coordination.v1.Claimant.newBuilder().setSessionId(1).setOwnerId(owner).build();
    }
}
