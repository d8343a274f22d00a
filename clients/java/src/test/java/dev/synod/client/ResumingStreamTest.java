package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResumingStreamTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final Coordination coordination = sidecar.client().withoutSession().connect();

    @AfterEach
    void stop() {
        coordination.forceClose();
        sidecar.close();
    }

    @ParameterizedTest
    @CsvSource({"10, 32", "300000, 4", "2000000, 1"})
    void readsAheadWithinALimitOfMessagesAndOfBytes(int valueBytes, int ahead) throws Exception {
        int messages = ahead + 3;
        sidecar.watch.next((request, out) -> LongStream.rangeClosed(1, messages)
                .forEach(revision -> out.onNext(change(revision, valueBytes))));
        BlockingQueue<Runnable> unprocessed = new LinkedBlockingQueue<>();
        List<Integer> backlogs = new CopyOnWriteArrayList<>();
        new ResumingStream<>(coordination.client(), ValueServiceGrpc.getWatchValuesMethod(),
                ResumingStream.Bookmarks.RARE, WatchValuesRequest::getDefaultInstance,
                new ResumingStream.Handler<WatchValuesResponse>() {
                    @Override
                    public void heard(WatchValuesResponse message, Runnable more) {
                        unprocessed.add(more);
                        backlogs.add(unprocessed.size());
                    }

                    @Override
                    public void broken(CoordinationException failure) {}

                    @Override
                    public void refused(CoordinationException failure) {}
                }).open();

        for (int heard = ahead; heard <= messages; heard++) {
            int expected = heard;
            await().until(() -> backlogs.size() >= expected);
            unprocessed.remove().run();
        }

        assertThat(backlogs).hasSize(messages).allMatch(backlog -> backlog <= ahead);
    }

    @Test
    void aWatchReportsTheChangesThatArrivedBeforeARefusal() throws Exception {
        sidecar.watch.next((request, out) -> {
            LongStream.rangeClosed(1, 3).forEach(revision -> out.onNext(change(revision, 1)));
            out.onError(Status.PERMISSION_DENIED.asRuntimeException());
        });
        List<Long> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> slow = new CompletableFuture<Void>()
                .completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);

        Watch watch = coordination.values().watch(KeyRange.key("k"), new ValueListener() {
            @Override
            public void onChanges(List<ValueChange> changes, long revision) {
                slow.join();
                seen.add(revision);
            }

            @Override
            public void onCompacted(long lowestRevision) {}
        });

        assertThat(watch.ended()).failsWithin(60, TimeUnit.SECONDS);
        assertThat(seen).containsExactly(1L, 2L, 3L);
    }

    private static WatchValuesResponse change(long revision, int valueBytes) {
        KeyValue put = KeyValue.newBuilder().setKey("k").setModRevision(revision)
                .setValue(ByteString.copyFrom(new byte[valueBytes])).build();
        return WatchValuesResponse.newBuilder().setRevision(revision).setChanges(
                WatchValuesResponse.Changes.newBuilder().addEvents(ValueEvent.newBuilder().setPut(put)))
                .build();
    }
}
