package dev.synod.node.hold;

import dev.synod.claim.CallError;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.group.BlockEnd;
import dev.synod.job.Report;
import dev.synod.job.Run;
import dev.synod.node.rpc.LocalClient;
import io.grpc.Status;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The hold of one block of a shard. Its lock belongs to the {@link GroupHold}, which makes all calls. */
final class ShardHold extends Hold {
    /** Gets the end of the block; null while the hold waits. */
    private @Nullable Consumer<BlockEnd> ended;

    ShardHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
    }

    boolean isGranted() {
        return ended != null;
    }

    // From the stream.

    @Override
    void begin() {
        stream.groups().add(request.getShardOf(), this);
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        if (ended == null) {
            stream.groups().withdraw(request.getShardOf(), this);
        } else {
            ended.accept(switch (drop.getOutcome()) {
                case JOB_OUTCOME_FAILED ->
                        new BlockEnd.Failed(new Report(Run.Outcome.FAILED, drop.getError(), false).error());
                case JOB_OUTCOME_LOST, JOB_OUTCOME_NOT_STARTED -> new BlockEnd.Abandoned();
                default -> new BlockEnd.Returned();
            });
        }
        stream.forget(this);
        stream.ended(request.getId(), Status.OK, "DROPPED");
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {}

    @Override
    void revoked(Set<Long> tokens, CallError denial) {}

    @Override
    void reattached() {}

    @Override
    void stop() {}

    // From the replica.

    void grant(int shard, String lock, long token, Consumer<BlockEnd> atEnd) {
        ended = atEnd;
        stream.memory().granted(this);
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(request.getId()).setFencingToken(token).setShard(shard)
                .setLock(lock);
        stream.send(response);
    }

    void lose(String subject, Cause cause, String text) {
        stream.forget(this);
        sendLoss(subject, cause, text);
    }
}
