package dev.synod.node;

import dev.synod.transport.v1.RosterServiceGrpc;
import dev.synod.transport.v1.WatchRosterRequest;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.UUID;

/** The roster of a member without peers. It has no addresses, so an agent uses those that the test gives. */
public final class FixedRoster extends RosterServiceGrpc.RosterServiceImplBase {
    private final WatchRosterResponse roster = WatchRosterResponse.newBuilder().setClusterId("orders")
            .setMemberId(UUID.randomUUID().toString()).build();

    @Override
    public void watchRoster(WatchRosterRequest request, StreamObserver<WatchRosterResponse> out) {
        ((ServerCallStreamObserver<WatchRosterResponse>) out).setOnCancelHandler(() -> {});
        out.onNext(roster);
    }
}
