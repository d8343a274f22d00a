package dev.synod.floods;

import com.google.protobuf.UnknownFieldSet;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Floods of calls that stay open, so that a sidecar may keep their requests. They start one after the other,
 * because only a limited number of large requests can wait for their turn.
 */
final class OpenCallFloods {
    private static final int LARGE = 1_000_000;
    private static final int WINDOW_BYTES = 1_024;
    private static final int STEPS = 200;
    private static final int STEP_MILLIS = 20;

    private OpenCallFloods() {}

    static List<Flood> all() {
        return List.of(
                new Flood("public", "12,200 unread calls of health and reflection",
                        OpenCallFloods::publicCalls),
                new Flood("padded", "400 unread calls with unknown fields of 1 MB", OpenCallFloods::padded),
                new Flood("unfinished", "1,200 writes whose requests never end", OpenCallFloods::unfinished));
    }

    private static void publicCalls(Members members, Tally tally) throws InterruptedException {
        var health = HealthCheckRequest.newBuilder().setService("x".repeat(LARGE)).build();
        repeat(members, 1, calls -> start(calls, tally, HealthGrpc.getWatchMethod(), health).halfClose());
        var small = HealthCheckRequest.newBuilder().setService("x".repeat(1_000)).build();
        repeat(members, 30, calls -> start(calls, tally, HealthGrpc.getWatchMethod(), small).halfClose());
        var symbol =
                ServerReflectionRequest.newBuilder().setFileContainingSymbol(ValueServiceGrpc.SERVICE_NAME)
                        .build();
        repeat(members, 30,
                calls -> start(calls, tally, ServerReflectionGrpc.getServerReflectionInfoMethod(), symbol));
    }

    private static void padded(Members members, Tally tally) throws InterruptedException {
        var padding = UnknownFieldSet.newBuilder()
                .addField(999,
                        UnknownFieldSet.Field.newBuilder().addLengthDelimited(Calls.random(LARGE)).build())
                .build();
        var watch = WatchLockRequest.newBuilder().setName("flood/padded").setUnknownFields(padding).build();
        repeat(members, 1,
                calls -> start(calls, tally, LockServiceGrpc.getWatchLockMethod(), watch).halfClose());
        try (var writer = new Calls(members.target(), 1)) {
            writer.write("flood/padded", Calls.random(LARGE));
            var read = Calls.get("flood/padded").toBuilder().setUnknownFields(padding).build();
            repeat(members, 1,
                    calls -> start(calls, tally, ValueServiceGrpc.getGetValueMethod(), read).halfClose());
            writer.deletePrefix("flood/padded");
        }
    }

    private static void unfinished(Members members, Tally tally) throws InterruptedException {
        var large = Calls.put("flood/unfinished", Calls.random(LARGE));
        repeat(members, 1, calls -> start(calls, tally, ValueServiceGrpc.getPutValueMethod(), large));
        var small = Calls.put("flood/unfinished", Calls.random(60_000));
        repeat(members, 5, calls -> start(calls, tally, ValueServiceGrpc.getPutValueMethod(), small));
    }

    private static void repeat(Members members, int callsPerStep, Consumer<Calls> start)
            throws InterruptedException {
        try (var calls = new Calls(members.target(), 1, WINDOW_BYTES)) {
            for (int step = 0; step < STEPS; step++) {
                for (int i = 0; i < callsPerStep; i++) {
                    start.accept(calls);
                }
                TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
            }
        }
    }

    /** Sends a request, and reads no answer. */
    private static <Q, R> ClientCall<Q, R> start(Calls calls, Tally tally, MethodDescriptor<Q, R> method,
            Q request) {
        ClientCall<Q, R> call = calls.channel(0).newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!calls.channel(0).isShutdown()) {
                    tally.refused(status.asRuntimeException(trailers));
                    if (status.getCode() == Status.Code.INTERNAL) {
                        tally.wrong("the connection failed: " + status.getDescription());
                    }
                }
            }
        }, new Metadata());
        call.sendMessage(request);
        return call;
    }
}
