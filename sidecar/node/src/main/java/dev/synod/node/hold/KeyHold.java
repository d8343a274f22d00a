package dev.synod.node.hold;

import com.google.protobuf.util.Durations;
import dev.synod.api.ClaimCalls;
import dev.synod.claim.Backoff;
import dev.synod.claim.CallError;
import dev.synod.claim.RequestWindow;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The hold of a key that is bound to the session. It makes one call at a time.
 *
 * <ol>
 *   <li>It stores the value. A put with an unknown outcome is repeated with its request id, also after a
 *   drop, because it could otherwise take effect after the deletion.
 *   <li>It watches the key, and ends at the first change. After a break it reads the key, and watches again.
 *   <li>After a drop it deletes the key, unless that has another revision and so belongs to another writer.
 *   <li>If the key may remain and cannot be deleted, it gives up the session.
 * </ol>
 */
final class KeyHold extends Hold {
    private final HoldSession session;
    private final Backoff backoff = new Backoff();
    /** Cancels the current call or delay. */
    private Runnable cancel = () -> {};
    /** Counts the calls, so that the result of a cancelled one is ignored. */
    private long step;
    /** The revision of the put; 0 until it is known. */
    private long revision;
    private boolean isUncertain;
    private boolean isGranted;
    /** Runs when the key is gone; null while the client wants it. */
    private @Nullable Runnable lastReport;

    KeyHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        this.session = stream.session();
    }

    // From the stream.

    @Override
    void begin() {
        LongConsumer start = this::put;
        cancel = () -> session.window().cancel(start);
        session.window().begin(RequestWindow.Kind.SHORT, start);
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        end(() -> stream.ended(request.getId(), Status.OK, "DROPPED"));
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {}

    @Override
    void reattached() {}

    @Override
    void stop() {
        step++;
        cancel.run();
        cancel = () -> {};
    }

    // The calls.

    private void put(long id) {
        var put = PutValueRequest.newBuilder().setNamespace(session.namespace()).setSessionId(session.id())
                .setKey(request.getKey()).setValue(request.getValue()).setBoundSessionId(session.id());
        put.getRequestBuilder().setRequestId(id).setAckedBelow(session.window().ackedBelow(id));
        send(ValueServiceGrpc.getPutValueMethod(), put.build(), stored -> {
            session.window().end(id);
            revision = stored.getRevision();
            backoff.reset();
            if (lastReport == null) {
                watch(revision);
            } else {
                delete();
            }
        }, error -> putFailed(id, error));
    }

    private void putFailed(long id, CallError error) {
        isUncertain |= error.hasUnknownOutcome();
        if (error.isTemporary() && (isUncertain || lastReport == null)) {
            later(() -> put(id));
        } else if (isUncertain) {
            session.giveUp(error);
        } else {
            session.window().end(id);
            finish(() -> sendEnd(exception(error)));
        }
    }

    private void watch(long unchangedAt) {
        long own = ++step;
        var call = caller().stream(ValueServiceGrpc.getWatchValuesMethod(), new LocalStream.Receiver<>() {
            @Override
            public void message(WatchValuesResponse response) {
                if (step == own) {
                    watched(response);
                }
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                if (step == own) {
                    readFailed(ClaimCalls.error(Objects.requireNonNullElseGet(error, Hold::noLeader)));
                }
            }
        });
        var watch = WatchValuesRequest.newBuilder().setNamespace(session.namespace())
                .setStartRevision(unchangedAt + 1).setBookmarkInterval(Durations.fromSeconds(10));
        watch.getRangeBuilder().setKey(request.getKey());
        cancel = call::cancel;
        call.start(watch.build());
    }

    private void watched(WatchValuesResponse response) {
        grant();
        backoff.reset();
        if (response.getChanges().getEventsCount() > 0) {
            lose(response.getChanges().getEvents(0).hasPut());
        }
    }

    private void read() {
        var get = GetValueRequest.newBuilder().setNamespace(session.namespace()).setKey(request.getKey());
        send(ValueServiceGrpc.getGetValueMethod(), get.build(), found -> {
            if (found.getValue().getModRevision() == revision) {
                watch(found.getRevision());
            } else {
                lose(found.getFound());
            }
        }, this::readFailed);
    }

    private void readFailed(CallError error) {
        if (error.isTemporary() || error.needsRepair() || error.reason().equals("REVISION_COMPACTED")) {
            grant();
            later(this::read);
        } else {
            end(() -> sendEnd(exception(error)));
        }
    }

    private void delete() {
        var delete = DeleteValueRequest.newBuilder().setNamespace(session.namespace())
                .setKey(request.getKey()).setIfModRevision(revision);
        send(ValueServiceGrpc.getDeleteValueMethod(), delete.build(), deleted -> finish(() -> {}), error -> {
            if (error.reason().equals("REVISION_MISMATCH")) {
                finish(() -> {});
            } else if (error.isTemporary() || error.needsRepair()) {
                later(this::delete);
            } else {
                session.giveUp(error);
            }
        });
    }

    private <Q, R> void send(MethodDescriptor<Q, R> method, Q message, Consumer<R> answered,
            Consumer<CallError> failed) {
        long own = ++step;
        LocalStream<Q, R> call = caller().unary(method, response -> {
            if (step == own) {
                answered.accept(response);
            }
        }, error -> {
            if (step == own) {
                failed.accept(ClaimCalls.error(error));
            }
        });
        cancel = call::cancel;
        call.start(message);
    }

    private void later(Runnable attempt) {
        cancel = session.schedule(backoff.nanos(session.random()), attempt);
    }

    // For the client.

    /** This waits for the first answer of the watch, which is refused without the right to read. */
    private void grant() {
        if (!isGranted) {
            isGranted = true;
            HoldResponse.Builder response = HoldResponse.newBuilder();
            response.getGrantedBuilder().setId(request.getId()).setFencingToken(revision);
            stream.send(response);
        }
    }

    private void lose(boolean isReplaced) {
        String text = isReplaced
                ? "another write has replaced the key %s; bind it again if it should have this value"
                : "the key %s was deleted; bind it again if it should exist";
        finish(() -> stream.ended(request.getId(),
                Status.FAILED_PRECONDITION.withDescription(text.formatted(request.getKey())),
                isReplaced ? "REPLACED" : "DELETED"));
    }

    /** A put that has not ended continues, and its result decides whether there is a key to delete. */
    private void end(Runnable report) {
        if (lastReport == null) {
            lastReport = report;
            if (revision != 0) {
                stop();
                delete();
            }
        }
    }

    /** Nothing is left in the cluster. An earlier reason for the end counts. */
    private void finish(Runnable report) {
        stop();
        stream.forget(this);
        Objects.requireNonNullElse(lastReport, report).run();
    }
}
