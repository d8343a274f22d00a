package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A client whose watches get the messages that a test sends. */
abstract class ScriptedWatches {
    final ScriptedSidecar sidecar = new ScriptedSidecar();
    final SkippingTime time = new SkippingTime();
    final BlockingQueue<StreamObserver<WatchValuesResponse>> streams = new LinkedBlockingQueue<>();
    final List<String> seen = new CopyOnWriteArrayList<>();
    Coordination coordination;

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

    StreamObserver<WatchValuesResponse> afterOutage(StreamObserver<WatchValuesResponse> broken,
            SkippingTime clock, int seconds) throws InterruptedException {
        broken.onError(Status.UNAVAILABLE.asRuntimeException());
        clock.pauseProcess(TimeUnit.SECONDS.toNanos(seconds));
        await().until(() -> {
            clock.pauseProcess(TimeUnit.MILLISECONDS.toNanos(10));
            return streams.peek() != null;
        });
        return stream();
    }

    StreamObserver<WatchValuesResponse> stream() throws InterruptedException {
        StreamObserver<WatchValuesResponse> opened = streams.poll(20, TimeUnit.SECONDS);
        assertThat(opened).isNotNull();
        return opened;
    }

    static WatchValuesResponse begun(long revision) {
        return WatchValuesResponse.newBuilder().setRevision(revision)
                .setCreated(WatchValuesResponse.Created.getDefaultInstance()).build();
    }

    static WatchValuesResponse bookmark(long revision, long clockMillis) {
        return WatchValuesResponse.newBuilder().setRevision(revision)
                .setBookmark(WatchValuesResponse.Bookmark.newBuilder().setClockMillis(clockMillis)).build();
    }

    static WatchValuesResponse changes(long revision, ValueEvent... events) {
        return WatchValuesResponse.newBuilder().setRevision(revision).setChanges(
                WatchValuesResponse.Changes.newBuilder().addAllEvents(List.of(events))).build();
    }

    static ValueEvent put(String key, long revision) {
        return put(key, revision, ByteString.EMPTY);
    }

    static ValueEvent put(String key, long revision, ByteString value) {
        return ValueEvent.newBuilder().setPut(dev.synod.coordination.v1.KeyValue.newBuilder()
                .setKey(key).setModRevision(revision).setValue(value)).build();
    }

    static ValueEvent deletion(String key, long revision) {
        return ValueEvent.newBuilder().setDeletion(
                ValueEvent.Deletion.newBuilder().setKey(key).setRevision(revision)).build();
    }
}
