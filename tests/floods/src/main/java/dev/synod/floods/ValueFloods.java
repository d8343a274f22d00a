package dev.synod.floods;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Floods of writes, reads and watches of values, and of unread answers. */
final class ValueFloods {
    private static final int MEGABYTE = 1_000_000;
    private static final int LARGE_WRITES = 60;
    private static final long LARGE_SECONDS = 25;
    private static final int SMALL_KEYS = 130_000;
    /** Deleted values remain in the history for some seconds, and use up space until then. */
    private static final long SPACE_SECONDS = 15;
    private static final int BATCH = 100;
    /** Small, so that unread answers use memory of the member and not of the client. */
    private static final int UNREAD_WINDOW_BYTES = 64 << 10;
    private static final ByteString TEN_BYTES = ByteString.copyFromUtf8("0123456789");

    private ValueFloods() {}

    static List<Flood> all() {
        return List.of(
                new Flood("writes", "6,400 writes at once, for 8 s", ValueFloods::writes),
                new Flood("readers", "64 readers of 1 MB, for 5 s", ValueFloods::readers),
                new Flood("unread", "1,000 reads of 1 MB on one connection, unread", ValueFloods::unread),
                new Flood("watchers", "10 values of 100 kB to 400 watchers of one key",
                        ValueFloods::watchers),
                new Flood("paused", "40 values of 50 kB to 250 unread watches", ValueFloods::paused),
                new Flood("uploads", "200 writes of 1 MB at once", ValueFloods::uploads),
                new Flood("large-values", LARGE_WRITES + " writes of 1 MB to one key",
                        ValueFloods::largeValues));
    }

    /** The floods that leave a full state behind. */
    static List<Flood> filling() {
        return List.of(
                new Flood("small-keys", "1,300 times 100 keys of 10 bytes", ValueFloods::smallKeys),
                new Flood("restart", "values until the state is full; all members killed", true,
                        ValueFloods::restart));
    }

    private static void largeValues(Members members, Tally tally) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LARGE_SECONDS);
        try (Calls calls = new Calls(members.target(), 1)) {
            while (tally.taken() < LARGE_WRITES && System.nanoTime() < end) {
                write(calls, "flood/report", Calls.random(MEGABYTE), tally);
            }
        }
        if (tally.taken() < LARGE_WRITES) {
            tally.wrong(
                    "only %s of %s writes to one key were accepted in %s s"
                            .formatted(tally.taken(), LARGE_WRITES, LARGE_SECONDS));
        }
    }

    private static void write(Calls calls, String key, ByteString value, Tally tally) {
        try {
            calls.write(key, value);
            tally.took();
        } catch (StatusRuntimeException e) {
            tally.refused(e);
        }
    }

    private static void smallKeys(Members members, Tally tally) throws InterruptedException {
        try (Calls calls = new Calls(members.target(), 1)) {
            Calls.<CommitResponse>keep(8, SMALL_KEYS / BATCH, 20, tally, (batch, observer) -> {
                var commit = CommitRequest.newBuilder();
                IntStream.range(0, BATCH).forEach(i -> commit.addSuccess(Operation.newBuilder().setPut(
                        Operation.Put.newBuilder().setKey("k/" + (batch * BATCH + i)).setValue(TEN_BYTES))));
                calls.values(0).commit(commit.build(), observer);
            });
        }
    }

    private static void watchers(Members members, Tally tally) throws InterruptedException {
        String key = "flood/watched";
        try (Calls calls = new Calls(members.target(), 400)) {
            for (int i = 0; i < 400; i++) {
                ValueServiceGrpc.newStub(calls.channel(i)).watchValues(
                        WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setKey(key)).build(),
                        new Watching(tally));
            }
            for (int i = 0; i < 10; i++) {
                write(calls, key, Calls.random(MEGABYTE / 10), tally);
            }
            Calls.hold(4);
        }
    }

    private static void paused(Members members, Tally tally) throws InterruptedException {
        String key = "flood/paused";
        try (Calls unread = new Calls(members.target(), 1, UNREAD_WINDOW_BYTES);
                Calls writer = new Calls(members.target(), 1)) {
            for (int i = 0; i < 250; i++) {
                var call = unread.channel(0).newCall(ValueServiceGrpc.getWatchValuesMethod(),
                        CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {}, new Metadata());
                call.sendMessage(
                        WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setKey(key)).build());
                call.halfClose();
            }
            Calls.hold(1);
            for (int i = 0; i < 40; i++) {
                write(writer, key, Calls.random(MEGABYTE / 20), tally);
            }
            Calls.hold(2);
        }
        if (tally.refusals() > 0) {
            tally.wrong("the writes of another application were refused");
        }
    }

    private static void uploads(Members members, Tally tally) throws InterruptedException {
        ByteString value = Calls.random(MEGABYTE);
        try (Calls calls = new Calls(members.target(), 50)) {
            Calls.<PutValueResponse>keep(200, 200, 10, tally,
                    (i, observer) -> calls.values(i).putValue(Calls.put("flood/upload", value), observer));
        }
    }

    /** Counts events, and the error if a watch ends by itself. */
    private record Watching(Tally tally) implements StreamObserver<WatchValuesResponse> {
        @Override
        public void onNext(WatchValuesResponse response) {
            for (int i = 0; i < response.getChanges().getEventsCount(); i++) {
                tally.took();
            }
        }

        @Override
        public void onError(Throwable error) {
            // The flood itself ended the watch.
            if (!"Channel shutdownNow invoked".equals(Status.fromThrowable(error).getDescription())) {
                tally.refused(error);
            }
        }

        @Override
        public void onCompleted() {}
    }

    private static void readers(Members members, Tally tally) throws InterruptedException {
        try (Calls calls = new Calls(members.target(), 4)) {
            calls.write("flood/read", Calls.random(MEGABYTE));
            Calls.<GetValueResponse>keep(64, Integer.MAX_VALUE, 5, tally,
                    (i, observer) -> calls.values(i).getValue(Calls.get("flood/read"), observer));
        }
    }

    private static void unread(Members members, Tally tally) throws InterruptedException {
        try (Calls calls = new Calls(members.target(), 1, UNREAD_WINDOW_BYTES)) {
            calls.write("flood/unread", Calls.random(MEGABYTE));
            for (int i = 0; i < 1_000; i++) {
                ClientCall<?, ?> call = askAndNeverRead(calls, tally);
                call.halfClose();
            }
            Calls.hold(6);
        }
    }

    private static ClientCall<?, ?> askAndNeverRead(Calls calls, Tally tally) {
        var call = calls.channel(0).newCall(ValueServiceGrpc.getGetValueMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!"Channel shutdownNow invoked".equals(status.getDescription())) {
                    tally.refused(status.asRuntimeException(trailers));
                }
            }
        }, new Metadata());
        call.sendMessage(Calls.get("flood/unread"));
        return call;
    }

    private static void writes(Members members, Tally tally) throws InterruptedException {
        ByteString value = Calls.random(256);
        try (Calls calls = new Calls(members.target(), 25)) {
            Calls.<PutValueResponse>keep(6_400, Integer.MAX_VALUE, 8, tally,
                    (i, observer) -> calls.values(i).putValue(Calls.put("flood/" + i % 6_400, value),
                            observer));
        }
    }

    private static void restart(Members members, Tally tally) throws Exception {
        try (Calls calls = new Calls(members.target(), 1)) {
            Calls.<PutValueResponse>keep(2, 20, 30, tally,
                    (i, observer) -> calls.values(0).putValue(
                            Calls.put("full/large/" + i, Calls.random(MEGABYTE)), observer));
            Calls.<PutValueResponse>keep(64, 2_000, 10, tally,
                    (i, observer) -> calls.values(0).putValue(
                            Calls.put("full/small/" + i, Calls.random(200)), observer));
        }
        if (tally.refusals() == 0) {
            tally.wrong("the state did not become full");
        }
        members.killAndStart();
        try (Calls calls = new Calls(members.target(), 1)) {
            calls.deletePrefix("");
            int before = tally.taken();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SPACE_SECONDS);
            while (tally.taken() == before && System.nanoTime() < end) {
                write(calls, "after", Calls.random(200), tally);
                Calls.hold(1);
            }
            if (tally.taken() == before) {
                tally.wrong("after all keys were deleted, no write succeeded within "
                        + SPACE_SECONDS + " s");
            }
        } catch (StatusRuntimeException e) {
            tally.wrong("after the restart, deleting failed: " + e.getMessage());
        }
    }
}
