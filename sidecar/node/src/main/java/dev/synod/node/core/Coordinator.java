package dev.synod.node.core;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.SessionStatus;
import dev.synod.member.WatchTarget;
import dev.synod.state.Command;
import dev.synod.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The interface between the services and the member: it passes calls to the member as events, and returns the
 * answers. Any thread may call it. Callbacks run one at a time on the event loop and must not block. If the
 * member is FAULTY, has stopped or does not exist yet, every answer is
 * {@link dev.synod.member.Failure#UNAVAILABLE}.
 */
public interface Coordinator {
    /** Submits a command; see {@link dev.synod.member.MemberEvent.Submit}. Never completes exceptionally. */
    CompletableFuture<Answer> submit(Command command, Duration timeout);

    /**
     * Acquires a lock; see {@link dev.synod.member.MemberEvent.Acquire}. Cancelling the future withdraws the
     * claim. It never completes exceptionally otherwise.
     *
     * @param wait maximum time in the queue; null if unlimited
     * @param isCutOff whether the cause of a cancellation is a broken connection; see {@link
     *     dev.synod.member.MemberEvent.CutOff}
     */
    CompletableFuture<Answer> acquire(Command.AcquireLock command, @Nullable Duration wait,
            Duration timeout, BooleanSupplier isCutOff);

    /**
     * Adds a candidate to an election; see {@link dev.synod.member.MemberEvent.Stand}.
     *
     * @param notices receives the progress of the candidate
     * @param end receives the answer if the candidacy is refused or fails
     */
    Registration stand(Command.Campaign command, Duration timeout, Consumer<ClaimNotice> notices,
            Consumer<Answer> end);

    /**
     * Reads the state on the event loop as soon as {@code consistency} allows it.
     *
     * @param query must not keep a reference to the state
     * @return the result of {@code query}, or {@link RequestFailedException}; cancelling it ends the wait
     */
    default <T> CompletableFuture<T> read(Consistency consistency, Duration timeout,
            Function<StateMachine, T> query) {
        return read(consistency, timeout, Runnable::run, query);
    }

    /**
     * The same for a query whose size a client chooses. The state only moves forward, so it may run later.
     *
     * @param turn runs the query on the event loop
     */
    <T> CompletableFuture<T> read(Consistency consistency, Duration timeout, Executor turn,
            Function<StateMachine, T> query);

    /** The member, to be read only on the event loop; null if none runs. */
    @Nullable
    Member member();

    /**
     * Starts a watch; see {@link dev.synod.member.MemberEvent.Watch}.
     *
     * @param notices receives each notice with the state at that moment, until {@link Registration#close}
     */
    Registration watch(WatchTarget target, BiConsumer<StateMachine, WatchNotice> notices);

    /** Passes on the notices of a watch that is due; see {@link Member#report}. Call it on the event loop. */
    void report(long watch);

    /**
     * Opens a session or attaches to one; see {@link dev.synod.member.MemberEvent.Attach}.
     *
     * @param limit replaces the timeout while a leader has the command
     * @param notices receives the notices for this attachment until a final status
     */
    CompletableFuture<Answer> attach(Command command, Duration timeout, Duration limit,
            Consumer<SessionNotice> notices);

    /** Ends an attachment whose application has gone; see {@link dev.synod.member.MemberEvent.Detach}. */
    void detach(long session, long attachGeneration, Duration grace);

    /**
     * Processes a heartbeat of an application, and returns the status of its session.
     *
     * @return null if the session is not attached to this member
     */
    CompletableFuture<@Nullable Standing> standing(long session);

    /** See {@link dev.synod.member.MemberEvent.Reconfigure}. */
    CompletableFuture<Answer> reconfigure(int expectedEpoch, List<UUID> voters, Duration timeout);

    /** See {@link dev.synod.member.MemberEvent.AddObserver}. */
    CompletableFuture<Answer> addObserver(UUID uuid, String address, Duration timeout);

    /** See {@link dev.synod.member.MemberEvent.RemoveObserver}. */
    CompletableFuture<Answer> removeObserver(UUID uuid, Duration timeout);

    /** See {@link dev.synod.member.MemberEvent.TransferTo}. */
    CompletableFuture<Answer> transferTo(UUID target, Duration timeout);

    /**
     * The status of a session, and how long its locks and leaderships are guaranteed.
     *
     * @param status the status that its member knows
     * @param guaranteedFor the guaranteed time from the moment of the call; never negative
     * @param revision the newest revision that this member has applied
     */
    record Standing(SessionStatus status, Duration guaranteedFor, long revision) {}

    /** A callback that stays registered until it is closed. */
    interface Registration extends AutoCloseable {
        /** Ends the callbacks: at once if called on the event loop, otherwise soon after. */
        @Override
        void close();
    }
}
