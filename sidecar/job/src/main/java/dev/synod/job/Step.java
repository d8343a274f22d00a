package dev.synod.job;

import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.EventQueue;
import dev.synod.claim.RequestWindow;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One step of a {@link JobClaim}: a timer, or a read and the write after it. Its results are events of the
 * claim, and are ignored when the step has ended.
 */
final class Step {
    private final ClaimSession session;
    private final JobOwner owner;
    private final EventQueue events;
    private Runnable cancel = () -> {};
    private long requestId;
    private boolean hasEnded;

    Step(ClaimSession session, JobOwner owner, EventQueue events) {
        this.session = session;
        this.owner = owner;
        this.events = events;
    }

    /** Runs {@code calls} with a request id. A read has one too, which limits the records in the memory. */
    void begin(Runnable calls) {
        LongConsumer start = id -> session.execute(() -> events.handle(() -> {
            if (hasEnded) {
                session.window().end(id);
                return;
            }
            requestId = id;
            calls.run();
        }));
        cancel = () -> session.window().cancel(start);
        session.window().begin(RequestWindow.Kind.SHORT, start);
    }

    void read(Consumer<JobOwner.Value> answered, Consumer<CallError> failed) {
        cancel = owner.read(value -> handle(() -> answered.accept(value)),
                error -> handle(() -> failed.accept(error)));
    }

    void write(JobRecord record, long revision, long token, LongConsumer stored, Consumer<CallError> failed) {
        cancel = owner.write(
                new JobOwner.Write(record.text(), revision, token, requestId,
                        session.window().ackedBelow(requestId)),
                written -> handle(() -> stored.accept(written)), error -> handle(() -> failed.accept(error)));
    }

    void after(long nanos, Runnable task) {
        cancel = session.schedule(nanos, () -> handle(task));
    }

    /** Handles an event, unless the step has ended by then. */
    void handle(Runnable event) {
        events.handle(() -> {
            if (!hasEnded) {
                event.run();
            }
        });
    }

    void end() {
        hasEnded = true;
        cancel.run();
        if (requestId != 0) {
            session.window().end(requestId);
        }
    }

    /** The session ends. The step keeps its request id, because no further call should start. */
    void stop() {
        cancel.run();
    }
}
