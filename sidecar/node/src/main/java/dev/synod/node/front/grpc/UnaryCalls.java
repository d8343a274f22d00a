package dev.synod.node.front.grpc;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.RequestFailedException;
import dev.synod.node.rpc.CallDeadline;
import dev.synod.node.rpc.CallTurn;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.StateMachine;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes unary calls to the coordinator, and turns its answers into responses and errors. */
public final class UnaryCalls {

    private final Coordinator coordinator;
    private final Duration unaryTimeout;
    private final SessionIds sessions;
    private final Supplier<SessionKeyFilter> keyFilter;
    private final Supplier<CallTurn> turn;

    /**
     * Creates an object that passes calls to {@code coordinator}.
     *
     * @param attached see {@link SessionIds}
     * @param keyFilter that of the client whose call is being handled
     * @param turn that of this call
     */
    UnaryCalls(Coordinator coordinator, Duration unaryTimeout, LongUnaryOperator attached,
            Supplier<SessionKeyFilter> keyFilter, Supplier<CallTurn> turn) {
        this.turn = turn;
        this.coordinator = coordinator;
        this.unaryTimeout = unaryTimeout;
        this.sessions = new SessionIds(this, attached);
        this.keyFilter = keyFilter;
    }

    /** The fields of the current call, which does not act for a session. */
    RequestFields fields() {
        return new RequestFields(sessions, Map.of(), keyFilter.get(), turn.get());
    }

    /** The client of the call that is being handled. */
    SessionKeyFilter keyFilter() {
        return keyFilter.get();
    }

    /** Answers a call with the result of {@code question}, or with the status that it throws. */
    <T> void answer(StreamObserver<T> out, Function<RequestFields, CompletableFuture<T>> question) {
        var call = (ServerCallStreamObserver<T>) out;
        CompletableFuture<T> answer = ask(question);
        // The handler lives as long as the call, and must not keep a response that was discarded.
        var awaited = new AtomicReference<@Nullable CompletableFuture<T>>(answer);
        call.setOnCancelHandler(() -> Optional.ofNullable(awaited.get()).ifPresent(it -> it.cancel(false)));
        Uncaught.whenDone(answer, (response, error) -> {
            awaited.set(null);
            if (call.isCancelled()) {
                return;
            }
            if (error == null && response != null) {
                call.onNext(response);
                call.onCompleted();
            } else {
                call.onError(status(error == null ? unexpected("nothing") : error));
            }
        });
    }

    /**
     * Runs {@code question}. If it names sessions that are not attached here, this method looks them up and
     * runs it again. So {@code question} must not change anything before it has checked the fields.
     *
     * @return the result, or the status that {@code question} throws
     */
    <T extends @Nullable Object> CompletableFuture<T> ask(
            Function<RequestFields, CompletableFuture<T>> question) {
        SessionKeyFilter client = keyFilter.get();
        CallTurn own = turn.get();
        return ask(question, Map.of(), found -> new RequestFields(sessions, found, client, own));
    }

    private <T extends @Nullable Object> CompletableFuture<T> ask(
            Function<RequestFields, CompletableFuture<T>> question, Map<Long, Long> found,
            Function<Map<Long, Long>, RequestFields> fields) {
        try {
            return question.apply(fields.apply(found));
        } catch (UnknownSessionsException e) {
            return later(question, found, e.ids(), fields);
        } catch (StatusRuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> later(
            Function<RequestFields, CompletableFuture<T>> question, Map<Long, Long> found, Set<Long> unknown,
            Function<Map<Long, Long>, RequestFields> fields) {
        var result = new CompletableFuture<T>();
        Context context = Context.current();
        // The lookup outlives a cancelled call, and must not keep its request, which is no longer counted.
        var waiting = new AtomicReference<@Nullable Function<RequestFields, CompletableFuture<T>>>(question);
        result.whenComplete((value, error) -> waiting.set(null));
        Uncaught.whenDone(sessions.find(unknown), (more, error) -> {
            Function<RequestFields, CompletableFuture<T>> asked = waiting.get();
            if (asked == null) {
                return;
            }
            if (more == null) {
                result.completeExceptionally(error == null ? unexpected("nothing") : error);
                return;
            }
            more.putAll(found);
            context.run(() -> pass(ask(asked, more, fields), result));
        });
        return result;
    }

    /**
     * Completes {@code result} with the result of {@code call}. Cancelling {@code result} cancels
     * {@code call}.
     */
    private static <T extends @Nullable Object> void pass(CompletableFuture<T> call,
            CompletableFuture<T> result) {
        result.whenComplete((value, error) -> {
            if (result.isCancelled()) {
                call.cancel(false);
            }
        });
        call.whenComplete((value, error) -> {
            if (error == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(error);
            }
        });
    }

    /** How long the current call may take: until its deadline, or the default time. */
    Duration timeout() {
        Duration remaining = CallDeadline.remaining();
        return remaining == null ? unaryTimeout : remaining;
    }

    /**
     * The shorter of the default time and {@link CallDeadline#remaining}, for the command that a longer call
     * starts with.
     */
    Duration firstTimeout() {
        Duration remaining = CallDeadline.remaining();
        return remaining == null || remaining.compareTo(unaryTimeout) > 0 ? unaryTimeout : remaining;
    }

    /**
     * Checks and submits a command, and maps its reply with {@code response}; a refusal becomes a status
     * instead.
     */
    <T> CompletableFuture<T> submit(RequestFields fields, Command command,
            Function<Answer.Replied, T> response) {
        Set<String> scoped = fields.scoped();
        return coordinator.submit(fields.checked(command), timeout())
                .thenApply(answer -> response.apply(replied(answer, command, scoped)));
    }

    /** Submits a command that may have become unnecessary. The result is false if it was refused. */
    CompletableFuture<Boolean> submitUnlessRefused(Command command) {
        return coordinator.submit(command, timeout()).thenApply(answer -> switch (answer) {
            case Answer.Replied replied -> !(replied.reply() instanceof Reply.Refused);
            case Answer.Failed failed -> throw Errors.failed(failed);
            default -> throw unexpected(answer);
        });
    }

    /** Reads a few items with {@code query}, which may throw a status. */
    <T> CompletableFuture<T> read(Consistency consistency, Function<StateMachine, T> query) {
        return coordinator.read(consistency, timeout(), query);
    }

    /** Reads the state in the turn of the client, which chooses how much that is. */
    <T> CompletableFuture<T> read(RequestFields fields, Consistency consistency,
            Function<StateMachine, T> query) {
        return coordinator.read(consistency, timeout(), fields.turn(), query);
    }

    /** The newest revision that this member has applied; 0 if it does not answer. */
    CompletableFuture<Long> revision() {
        return coordinator.read(Consistency.stale(), unaryTimeout, StateMachine::revision)
                .exceptionally(error -> 0L);
    }

    /** The reply to a command. Throws a status for a refusal or a failure. */
    static Answer.Replied replied(Answer answer, Command command, Set<String> scoped) {
        return replied(answer instanceof Answer.Replied(long revision, Reply.Refused refused)
                ? new Answer.Replied(revision, Namespace.shown(refused, command, scoped))
                : answer);
    }

    /** The reply in an answer. Throws a status for a refusal or a failure. */
    static Answer.Replied replied(Answer answer) {
        return switch (answer) {
            case Answer.Replied(long revision, Reply.Refused refused) -> throw Errors.refused(refused);
            case Answer.Replied replied -> replied;
            case Answer.Failed failed -> throw Errors.failed(failed);
            case Answer.MayRead a -> throw unexpected(a);
            case Answer.Changed a -> throw unexpected(a);
            case Answer.NotAllowed a -> throw unexpected(a);
        };
    }

    /** The reply, which must have that type. */
    static <R extends Reply> R as(Class<R> type, Answer.Replied replied) {
        if (!type.isInstance(replied.reply())) {
            throw unexpected(replied.reply());
        }
        return type.cast(replied.reply());
    }

    static IllegalStateException unexpected(Object answer) {
        return new IllegalStateException("unexpected answer: " + answer);
    }

    /** The status for an error. An unexpected exception ends the process. */
    static StatusRuntimeException status(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null
                ? error.getCause()
                : error;
        return switch (cause) {
            case StatusRuntimeException e -> e;
            case RequestFailedException e -> Errors.failed(e.failed());
            default -> {
                Uncaught.report(cause);
                yield Errors.defect(cause);
            }
        };
    }
}
