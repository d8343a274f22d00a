package dev.synod.image;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldResponse.MessageCase;
import dev.synod.coordination.v1.HoldServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An application that uses {@code Hold}, as the clients for Go, Node and Python do. */
final class HoldApplication {
    private static final int WAIT_SECONDS = 60;

    private final BlockingClientCall<HoldRequest, HoldResponse> call;

    private HoldApplication(ManagedChannel channel) {
        call = HoldServiceGrpc.newBlockingV2Stub(channel).withDeadlineAfter(WAIT_SECONDS, TimeUnit.SECONDS)
                .hold();
    }

    /** Takes a lock and a shard, and releases them. It also requests a lock that the sidecar refuses. */
    static void run(String endpoint) throws InterruptedException {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        try {
            new HoldApplication(channel).useLocks();
        } catch (StatusException e) {
            throw new IllegalStateException("Hold failed at " + endpoint, e);
        } finally {
            channel.shutdownNow();
        }
    }

    private void useLocks() throws InterruptedException, StatusException {
        ask(request -> request.getOpenBuilder().getTtlBuilder().setSeconds(WAIT_SECONDS), MessageCase.OPENED);
        ask(request -> request.getPingBuilder().setSequence(1), MessageCase.PONG);
        ask(request -> request.getHoldBuilder().setId(1).setLock("training/hold"), MessageCase.GRANTED);
        ask(request -> request.getDropBuilder().setId(1), MessageCase.ENDED);
        ask(request -> request.getHoldBuilder().setId(2).setLock("an invalid name"), MessageCase.ENDED);
        useShard();
        call.halfClose();
        while (call.read() != null) {
            // waits for the end of the call
        }
    }

    /** With a previous shard, the replica does not wait for others. */
    private void useShard() throws InterruptedException, StatusException {
        ask(request -> request.getHoldBuilder().setId(3).getGroupBuilder().setName("training/group")
                .setShards(1).addPreviousShards(0), MessageCase.GRANTED);
        ask(request -> request.getHoldBuilder().setId(4).setShardOf("training/group"), MessageCase.GRANTED);
        ask(request -> request.getDropBuilder().setId(3), MessageCase.STOP);
        ask(request -> request.getDropBuilder().setId(4), MessageCase.ENDED);
    }

    private void ask(Consumer<HoldRequest.Builder> content, MessageCase expected)
            throws InterruptedException, StatusException {
        HoldRequest.Builder request = HoldRequest.newBuilder();
        content.accept(request);
        call.write(request.build());
        HoldResponse response = call.read();
        if (response == null || response.getMessageCase() != expected) {
            throw new IllegalStateException("Hold answered %s instead of %s".formatted(response, expected));
        }
    }
}
