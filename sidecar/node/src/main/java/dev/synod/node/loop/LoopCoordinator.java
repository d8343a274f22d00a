package dev.synod.node.loop;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Failure;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects.ClaimNotice;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.MemberEvent;
import dev.synod.member.SessionStatus;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.RequestFailedException;
import dev.synod.state.Command;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The interface of the member for the services: it receives calls and returns answers, all on the event loop.
 */
final class LoopCoordinator implements Coordinator {
    private final MemberLoop loop;
    private final EventLoop eventLoop;
    private final Requests requests;
    private final AtomicLong ids = new AtomicLong();

    LoopCoordinator(MemberLoop loop) {
        this.loop = loop;
        this.eventLoop = loop.eventLoop();
        this.requests = loop.requests();
    }

    @Override
    public CompletableFuture<Answer> submit(Command command, Duration timeout) {
        return ask(id -> new MemberEvent.Submit(id, command, nanos(timeout)));
    }

    @Override
    public CompletableFuture<Answer> acquire(Command.AcquireLock command, @Nullable Duration wait,
            Duration timeout, BooleanSupplier isCutOff) {
        long waitNanos = wait == null ? Long.MAX_VALUE : nanos(wait);
        long id = ids.incrementAndGet();
        CompletableFuture<Answer> answer =
                ask(id, new MemberEvent.Acquire(id, command, waitNanos, nanos(timeout)));
        answer.whenComplete((given, thrown) -> {
            if (answer.isCancelled()) {
                onLoop(() -> {
                    requests.forget(id);
                    loop.add(isCutOff.getAsBoolean()
                            ? new MemberEvent.CutOff(id, command)
                            : new MemberEvent.GiveBack(id, command));
                }, () -> {});
            }
        });
        return answer;
    }

    @Override
    public Registration stand(Command.Campaign command, Duration timeout, Consumer<ClaimNotice> notices,
            Consumer<Answer> end) {
        long id = ids.incrementAndGet();
        onLoop(() -> {
            if (loop.member() == null) {
                end.accept(loop.unavailable());
                return;
            }
            requests.stand(id, notices, end);
            loop.add(new MemberEvent.Stand(id, command, nanos(timeout)));
        }, () -> end.accept(loop.unavailable()));
        return () -> cancel(id);
    }

    @Override
    public <T> CompletableFuture<T> read(Consistency consistency, Duration timeout, Executor turn,
            Function<StateMachine, T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        long id = ids.incrementAndGet();
        Runnable fail = () -> result.completeExceptionally(new RequestFailedException(loop.unavailable()));
        onLoop(() -> {
            if (loop.member() == null) {
                fail.run();
                return;
            }
            requests.read(id, result, () -> turn.execute(() -> serve(query, result)));
            loop.add(new MemberEvent.Read(id, consistency, nanos(timeout)));
        }, fail);
        if (consistency instanceof Consistency.AtLeast) { // other reads end soon by themselves
            result.whenComplete((value, thrown) -> {
                if (result.isCancelled()) {
                    cancel(id);
                }
            });
        }
        return result;
    }

    private <T> void serve(Function<StateMachine, T> query, CompletableFuture<T> result) {
        Member member = loop.member();
        try {
            if (member == null) {
                result.completeExceptionally(new RequestFailedException(loop.unavailable()));
            } else {
                result.complete(query.apply(member.state()));
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e); // an error of the reader; the member is not affected
        }
    }

    @Override
    public void report(long watch) {
        Member member = loop.member();
        if (member != null) {
            member.report(watch).forEach(notice -> requests.told(notice, member.state()));
        }
    }

    @Override
    public @Nullable Member member() {
        return loop.member();
    }

    @Override
    public Registration watch(WatchTarget target, BiConsumer<StateMachine, WatchNotice> notices) {
        long id = ids.incrementAndGet();
        Runnable fail = () -> notices.accept(new StateMachine(new UUID(0, 0), StoreRegistry.ALL),
                new WatchNotice.Ended(id, loop.unavailable().reason(), 0));
        onLoop(() -> {
            if (loop.member() == null) {
                fail.run();
                return;
            }
            requests.watch(id, notices);
            loop.add(new MemberEvent.Watch(id, target));
        }, fail);
        return () -> cancel(id);
    }

    @Override
    public CompletableFuture<Answer> attach(Command command, Duration timeout, Duration limit,
            Consumer<SessionNotice> notices) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        long id = ids.incrementAndGet();
        Runnable fail = () -> answer.complete(loop.unavailable());
        onLoop(() -> {
            if (loop.member() == null) {
                fail.run();
                return;
            }
            requests.attach(id, answer, notices);
            loop.add(new MemberEvent.Attach(id, command, nanos(timeout), nanos(limit)));
        }, fail);
        return answer;
    }

    @Override
    public void detach(long session, long attachGeneration, Duration grace) {
        onLoop(() -> {
            requests.detached(session, attachGeneration);
            loop.add(new MemberEvent.Detach(session, attachGeneration, nanos(grace)));
        }, () -> {});
    }

    @Override
    public CompletableFuture<@Nullable Standing> standing(long session) {
        CompletableFuture<@Nullable Standing> standing = new CompletableFuture<>();
        onLoop(() -> loop.whenAwake(() -> standing.complete(standingNow(session))),
                () -> standing.complete(null));
        return standing;
    }

    private @Nullable Standing standingNow(long session) {
        Member member = loop.member();
        SessionStatus status = member == null ? null : member.sessionStatus(session);
        if (member == null || status == null) {
            return null;
        }
        long left = Math.max(0, member.guaranteedForNanos(session, System.nanoTime()));
        return new Standing(status, Duration.ofNanos(left), member.state().revision());
    }

    /** See {@link MemberEvent.Activate}. */
    CompletableFuture<Answer> activate(Duration timeout) {
        return within(timeout, MemberEvent.Activate::new);
    }

    /** See {@link MemberEvent.RaiseLevel}. */
    CompletableFuture<Answer> raiseLevel(int level, Duration timeout) {
        return within(timeout, id -> new MemberEvent.RaiseLevel(id, level));
    }

    @Override
    public CompletableFuture<Answer> reconfigure(int expectedEpoch, List<UUID> voters, Duration timeout) {
        return within(timeout, id -> new MemberEvent.Reconfigure(id, expectedEpoch, List.copyOf(voters)));
    }

    @Override
    public CompletableFuture<Answer> addObserver(UUID uuid, String address, Duration timeout) {
        return within(timeout, id -> new MemberEvent.AddObserver(id, uuid, address));
    }

    @Override
    public CompletableFuture<Answer> removeObserver(UUID uuid, Duration timeout) {
        return within(timeout, id -> new MemberEvent.RemoveObserver(id, uuid));
    }

    @Override
    public CompletableFuture<Answer> transferTo(UUID target, Duration timeout) {
        return within(timeout, id -> new MemberEvent.TransferTo(id, target));
    }

    /**
     * For requests whose event has no time limit: the caller is notified when the time is over, and may
     * repeat the request.
     */
    private CompletableFuture<Answer> within(Duration timeout, LongFunction<MemberEvent> event) {
        long id = ids.incrementAndGet();
        CompletableFuture<Answer> answer = ask(id, event.apply(id));
        onLoop(() -> {
            ScheduledFuture<?> late = eventLoop.schedule(() -> {
                if (requests.forget(id)) {
                    answer.complete(new Answer.Failed(Failure.NO_LEADER, true, null, 0));
                }
            }, nanos(timeout), TimeUnit.NANOSECONDS);
            answer.whenComplete((given, thrown) -> late.cancel(false));
        }, () -> {});
        return answer;
    }

    private CompletableFuture<Answer> ask(LongFunction<MemberEvent> event) {
        long id = ids.incrementAndGet();
        return ask(id, event.apply(id));
    }

    private CompletableFuture<Answer> ask(long id, MemberEvent event) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        Runnable fail = () -> answer.complete(loop.unavailable());
        onLoop(() -> {
            if (loop.member() == null) {
                fail.run();
                return;
            }
            requests.ask(id, answer);
            loop.add(event);
        }, fail);
        return answer;
    }

    private void cancel(long id) {
        onLoop(() -> {
            if (requests.forget(id)) {
                loop.add(new MemberEvent.Cancel(id));
            }
        }, () -> {});
    }

    /**
     * Runs {@code work} on the event loop, at once if this is its thread. Runs {@code ended} if the loop has
     * ended.
     */
    private void onLoop(Runnable work, Runnable ended) {
        if (eventLoop.inEventLoop()) {
            work.run();
            return;
        }
        try {
            eventLoop.execute(work);
        } catch (RejectedExecutionException e) {
            ended.run();
        }
    }

    /** A time on the member's clock. Durations that are too long for it mean no limit. */
    private static long nanos(Duration span) {
        try {
            return span.toNanos();
        } catch (ArithmeticException e) {
            return Long.MAX_VALUE;
        }
    }
}
