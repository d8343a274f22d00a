package dev.synod.node.hold;

import com.google.protobuf.ByteString;
import dev.synod.claim.CallError;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.RegistrationClaim;
import dev.synod.claim.RegistrationClaim.Found;
import dev.synod.claim.RegistrationClaim.State;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.LocalClient;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The hold of a registration. It makes the calls of a {@link RegistrationClaim}, and reports its state. */
final class RegistrationHold extends Hold implements RegistrationClaim.Owner<ByteString> {
    private final HoldSession session;
    private final String key;
    private final RegistrationClaim<ByteString> claim;
    private State state = State.MISSING;
    private long answeredVersion;
    /** Why the latest value did not reach the claim. */
    private @Nullable StatusRuntimeException rejection;
    /** The size of the latest value from a set, which the request does not have. */
    private int valueBytes;

    RegistrationHold(HoldStream stream, LocalClient client, HoldRequest.Hold request,
            HoldStream.Owner owner) {
        super(stream, client, request, owner);
        HoldRequest.Registration asked = request.getRegistration();
        this.session = stream.session();
        this.key = asked.getKey();
        this.claim = new RegistrationClaim<>(session, session.registrationWatches(), this, request.getValue(),
                asked.getVersion(), asked.getContinues(), Set.copyOf(asked.getPreviousSessionsList()));
    }

    // From the stream.

    @Override
    void begin() {
        claim.begin();
    }

    void set(HoldRequest.Set set) {
        int bytes = set.getValue().size();
        if (bytes <= HoldRequests.VALUE_BYTES_MAX && stream.memory().changeValue(bytes - valueBytes)) {
            valueBytes = bytes;
            rejection = null;
            claim.set(set.getValue(), set.getVersion());
            return;
        }
        rejection = bytes > HoldRequests.VALUE_BYTES_MAX
                ? HoldRequests.valueTooLarge(bytes)
                : Errors.tooManyHolds();
        report(set.getVersion(), rejection);
    }

    void pinged() {
        claim.check();
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        claim.drop();
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {}

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        claim.revoked(tokens);
    }

    @Override
    void reattached() {}

    @Override
    void stop() {
        claim.stop();
        forgetValue();
    }

    private void forgetValue() {
        boolean _ = stream.memory().changeValue(-valueBytes);
        valueBytes = 0;
    }

    // The calls of the claim.

    @Override
    public boolean isWanted() {
        return !request.getRegistration().getWhileReady() || standing() == Standing.READY;
    }

    private Standing standing() {
        return stream.service().standing().current();
    }

    @Override
    public String storedName() {
        return session.stored(key);
    }

    @Override
    public Runnable watch(KeyWatches.Events events) {
        return new RecordWatch(client, "", storedName(), events).ofKey();
    }

    @Override
    public Runnable watchFolder(String folder, KeyWatches.Events events) {
        return new RecordWatch(client, "", folder, events).ofFolder();
    }

    @Override
    public Runnable write(RegistrationClaim.Write<ByteString> write, LongConsumer stored,
            Consumer<Found> found, Consumer<CallError> failed) {
        var commit = CommitRequest.newBuilder().setNamespace(session.namespace()).setSessionId(session.id());
        commit.getRequestBuilder().setRequestId(write.requestId()).setAckedBelow(write.ackedBelow());
        if (write.revision() != RegistrationClaim.ANY_REVISION) {
            commit.addComparesBuilder().setKey(key).setModRevision(write.revision());
        }
        commit.addSuccessBuilder().getPutBuilder().setKey(key).setValue(write.value())
                .setBoundSessionId(session.id());
        commit.addFailureBuilder().getReadBuilder().setKeysOnly(true).getRangeBuilder().setKey(key);
        return send(ValueServiceGrpc.getCommitMethod(), commit.build(), response -> {
            if (response.getSucceeded()) {
                stored.accept(response.getRevision());
            } else {
                found.accept(found(response.getResults(0).getFound().getValuesList().stream().findFirst()
                        .orElse(KeyValue.getDefaultInstance()), response.getRevision()));
            }
        }, failed);
    }

    @Override
    public Runnable read(Consumer<Found> found, Consumer<CallError> failed) {
        var get = GetValueRequest.newBuilder().setNamespace(session.namespace()).setKey(key);
        return send(ValueServiceGrpc.getGetValueMethod(), get.build(),
                response -> found.accept(found(response.getValue(), response.getRevision())), failed);
    }

    private static Found found(KeyValue value, long revision) {
        return new Found(value.getModRevision(), value.getBoundSessionId(), revision);
    }

    @Override
    public Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed) {
        return deleteKey(key, revision, deleted, failed);
    }

    // The events of the claim.

    @Override
    public void changed(RegistrationClaim.Status status) {
        State previous = state;
        state = status.state();
        if (state == State.STANDING_BY && previous != state) {
            stream.warn("another process has replaced the key %s; this one writes it again when it is free"
                    .formatted(key));
        } else if (state == State.MISSING && previous == State.STORED) {
            stream.warn("the registered key %s was deleted or overwritten, and is written again"
                    .formatted(key));
        } else if (state == State.UNWANTED && previous != state && standing() == Standing.COPY) {
            stream.warn("the key %s is not stored, because this pod is a copy, or has left its workload"
                    .formatted(key));
        }
        CallError cause = status.error();
        StatusRuntimeException error = cause == null ? null : shown(cause);
        // Clients log an outage themselves.
        if (error != null && error.getStatus().getCode() != Status.Code.UNAVAILABLE) {
            stream.warn("the registration of the key %s has failed, and keeps trying: %s".formatted(key,
                    error.getStatus().getDescription()));
        }
        report(status.version(), error == null ? rejection : error);
    }

    /** Other temporary errors are about request ids and attachments, which the client does not know. */
    private static StatusRuntimeException shown(CallError error) {
        return error.isTemporary() && !error.code().equals("UNAVAILABLE")
                && !error.code().equals("RESOURCE_EXHAUSTED") ? noLeader() : exception(error);
    }

    private void report(long version, @Nullable StatusRuntimeException error) {
        answeredVersion = Math.max(answeredVersion, version);
        var registered = HoldResponse.Registered.newBuilder().setId(request.getId())
                .setStored(state == State.STORED).setVersion(answeredVersion);
        if (error != null) {
            registered.setError(end(request.getId(), error.getStatus(), reason(error)));
        }
        stream.report(registered.build());
    }

    @Override
    public void ended(@Nullable CallError refusal) {
        forgetValue();
        stream.forget(this);
        if (refusal == null) {
            stream.ended(request.getId(), Status.OK, "DROPPED");
        } else {
            sendEnd(exception(refusal));
        }
    }
}
