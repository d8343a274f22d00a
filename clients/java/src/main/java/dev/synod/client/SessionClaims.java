package dev.synod.client;

import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.RequestWindow;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives the claims of a session the loop, the clock and the connection of the client. */
record SessionClaims(Client client, Session session) implements ClaimSession, ClaimCalls.Transport {
    ClaimCalls calls(Owned.Key key) {
        return new ClaimCalls(this, client.namespace(), session.id(), key.name(), key.owner());
    }

    @Override
    public RequestWindow window() {
        return session.window();
    }

    @Override
    public long callNanos() {
        return client.callNanos();
    }

    @Override
    public long ttlNanos() {
        return session.ttl().toNanos();
    }

    @Override
    public boolean acceptsGrants() {
        return session.isGuaranteed();
    }

    @Override
    public void giveUp(CallError refusal) {
        session.giveUp(Failures.of(refusal, "the withdrawal of a claim"));
    }

    @Override
    public long nowNanos() {
        return client.time().nanos();
    }

    @Override
    public long random() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return client.loop().cancellable(task, delayNanos);
    }

    @Override
    public void execute(Runnable task) {
        client.loop().executeWithin(task);
    }

    @Override
    public <Q, R> Runnable call(MethodDescriptor<Q, R> method, Q request, boolean waits, Consumer<R> answered,
            Consumer<Throwable> failed) {
        CompletableFuture<R> call;
        try {
            call = client.link().call(method, request, waits ? Long.MAX_VALUE : callNanos(), () -> {});
        } catch (RuntimeException thrown) {
            return notSent(thrown, failed);
        }
        Futures.whenDone(call, (answer, failure) -> client.loop().executeHere(() -> {
            if (answer != null) {
                answered.accept(answer);
            } else if (failure != null && !call.isCancelled()) {
                failed.accept(Client.bare(failure));
            }
        }));
        return () -> call.cancel(false);
    }

    @Override
    public Runnable campaign(CampaignRequest request, Consumer<CampaignResponse> heard,
            Consumer<@Nullable Throwable> ended) {
        var responses = new StreamObserver<CampaignResponse>() {
            @Override
            public void onNext(CampaignResponse message) {
                client.loop().executeHere(() -> heard.accept(message));
            }

            @Override
            public void onError(Throwable failure) {
                client.loop().execute(() -> ended.accept(failure));
            }

            @Override
            public void onCompleted() {
                client.loop().execute(() -> ended.accept(null));
            }
        };
        try {
            // All events only go to the loop, so another thread in between would only delay them.
            var call = client.link().channel().newCall(ElectionServiceGrpc.getCampaignMethod(),
                    CallOptions.DEFAULT.withWaitForReady().withExecutor(Runnable::run));
            ClientCalls.asyncServerStreamingCall(call, request, responses);
            return () -> call.cancel("the client ended the campaign", null);
        } catch (RuntimeException thrown) {
            return notSent(thrown, ended);
        }
    }

    /** An interceptor on a channel of the application may throw. The claim must still get a result. */
    private static Runnable notSent(RuntimeException thrown, Consumer<? super Throwable> failed) {
        failed.accept(
                Status.ABORTED.withDescription(thrown.toString()).withCause(thrown).asRuntimeException());
        return () -> {};
    }
}
