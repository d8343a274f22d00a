package dev.synod.node.hold;

import com.google.protobuf.util.Durations;
import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.KeyClaim;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The hold of a bound key. It makes the calls of a {@link KeyClaim}, and reports its events. */
final class KeyHold extends Hold implements KeyClaim.Owner {
    private final HoldSession session;
    private final KeyClaim claim;

    KeyHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        this.session = stream.session();
        this.claim = new KeyClaim(session, this);
    }

    // From the stream.

    @Override
    void begin() {
        claim.begin();
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        claim.drop();
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {}

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        claim.revoked(tokens, denial);
    }

    @Override
    void reattached() {}

    @Override
    void stop() {
        claim.stop();
    }

    // From the claim.

    @Override
    public Runnable put(long requestId, long ackedBelow, LongConsumer stored, Consumer<CallError> failed) {
        var put = PutValueRequest.newBuilder().setNamespace(session.namespace()).setSessionId(session.id())
                .setKey(request.getKey()).setValue(request.getValue()).setBoundSessionId(session.id());
        put.getRequestBuilder().setRequestId(requestId).setAckedBelow(ackedBelow);
        return send(ValueServiceGrpc.getPutValueMethod(), put.build(),
                response -> stored.accept(response.getRevision()), failed);
    }

    @Override
    public Runnable watch(long afterRevision, Consumer<KeyClaim.Change> heard, Consumer<CallError> failed) {
        var call = caller().stream(ValueServiceGrpc.getWatchValuesMethod(), new LocalStream.Receiver<>() {
            @Override
            public void message(WatchValuesResponse response) {
                heard.accept(firstOf(response.getChanges()));
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                failed.accept(ClaimCalls.error(Objects.requireNonNullElseGet(error, Hold::noLeader)));
            }
        });
        var watch = WatchValuesRequest.newBuilder().setNamespace(session.namespace())
                .setStartRevision(afterRevision + 1).setBookmarkInterval(Durations.fromSeconds(10));
        watch.getRangeBuilder().setKey(request.getKey());
        call.start(watch.build());
        return call::cancel;
    }

    private static KeyClaim.Change firstOf(WatchValuesResponse.Changes changes) {
        if (changes.getEventsCount() == 0) {
            return KeyClaim.Change.NONE;
        }
        return changes.getEvents(0).hasPut() ? KeyClaim.Change.REPLACED : KeyClaim.Change.DELETED;
    }

    @Override
    public Runnable read(Consumer<KeyClaim.Found> found, Consumer<CallError> failed) {
        var get = GetValueRequest.newBuilder().setNamespace(session.namespace()).setKey(request.getKey());
        return send(ValueServiceGrpc.getGetValueMethod(), get.build(), response -> found
                .accept(new KeyClaim.Found(response.getValue().getModRevision(), response.getRevision())),
                failed);
    }

    @Override
    public Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed) {
        return deleteKey(request.getKey(), revision, deleted, failed);
    }

    @Override
    public void granted(long revision) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(request.getId()).setFencingToken(revision);
        stream.send(response);
    }

    @Override
    public void ended(KeyClaim.Ending ending) {
        stream.forget(this);
        switch (ending) {
            case KeyClaim.Ending.Dropped _ -> stream.ended(request.getId(), Status.OK, "DROPPED");
            case KeyClaim.Ending.Refused refused -> sendEnd(exception(refused.error()));
            case KeyClaim.Ending.Lost lost -> {
                String text = lost.change() == KeyClaim.Change.REPLACED
                        ? "another write has replaced the key %s; bind it again if it should have this value"
                        : "the key %s was deleted; bind it again if it should exist";
                stream.ended(request.getId(),
                        Status.FAILED_PRECONDITION.withDescription(text.formatted(request.getKey())),
                        lost.change().name());
            }
        }
    }
}
