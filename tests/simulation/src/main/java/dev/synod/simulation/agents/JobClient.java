package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.Standing;
import dev.synod.job.JobClaim;
import dev.synod.job.JobOwner;
import dev.synod.job.JobQueue;
import dev.synod.job.JobRecord;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Makes the calls of the production {@link JobClaim} in the session of an {@link Application}. */
abstract class JobClient implements JobOwner {
    static final String CROWDS = "another job of a session has its turn";

    private static final long OTHER_TURN_NANOS_MAX = 300_000_000;
    private static final long EPOCH_MILLIS = 1_900_000_000_000L;
    private static final Operation READ = new Operation.Range(KeyRange.of(JobOracle.KEY), 1, false);
    private static final CallError MISMATCH = new CallError("ABORTED", "REVISION_MISMATCH", "", false, null);

    final Pods pods;
    final Application application;
    final KeyWatches watches;
    /** One turn at a time, so that a single other job can make the claim wait. */
    final JobQueue queue;
    /** The number of its claims so far. */
    long holds;
    @Nullable JobClaim claim;

    JobClient(Pods pods, Application application) {
        this.pods = pods;
        this.application = application;
        this.watches = new KeyWatches(application);
        this.queue = new JobQueue(application, 1);
    }

    /** Whether it considers itself the only client that runs the job. */
    abstract boolean isRunning();

    void reattached() {
        if (claim != null) {
            claim.reattached();
        }
    }

    /** Another job of the session takes a turn. */
    void crowd() {
        JobQueue.Place other = queue.place();
        other.await(JobQueue.Purpose.START, () -> {
            pods.count(CROWDS);
            application.pod().after(pods.random().below(OTHER_TURN_NANOS_MAX), other::leave);
        });
    }

    /** Changes the record without the lock, as a member does. */
    void replace(Value value, JobRecord record) {
        commit(put(Request.unremembered(application.session()), record.text(), value.revision(), List.of()),
                committed -> {}, error -> {});
    }

    @Override
    public Runnable send(Claim.Call call) {
        return Worker.send(application, call, Domain.LOCK, JobOracle.NAME,
                new Claimant(application.session(), "job-" + holds));
    }

    /** Whether a command stands for a linearizable read, which a member that lags cannot answer. */
    static boolean isRead(Command command) {
        return command instanceof Command.Commit commit
                && commit.equals(Command.Commit.of(commit.request(), READ));
    }

    /** The model has no reads of values, so a transaction reads. */
    @Override
    public Runnable read(Consumer<Value> answered, Consumer<CallError> failed) {
        return commit(Command.Commit.of(Request.unremembered(application.session()), READ), committed -> {
            List<KeyValue> values = ((Outcome.Found) committed.outcomes().getFirst()).values();
            answered.accept(values.isEmpty()
                    ? new Value("", 0)
                    : new Value(JobOracle.text(values.getFirst()), values.getFirst().modRevision()));
        }, failed);
    }

    @Override
    public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
        var request = new Request(application.session(), write.requestId(), write.ackedBelow());
        var fence = new Fence(Domain.LOCK, JobOracle.NAME, write.token());
        return commit(put(request, write.text(), write.revision(), List.of(fence)), committed -> {
            if (committed.succeeded()) {
                stored.accept(committed.revision());
            } else {
                failed.accept(MISMATCH);
            }
        }, failed);
    }

    @Override
    public String storedName() {
        return JobOracle.NAME;
    }

    @Override
    public Runnable watch(KeyWatches.Events events) {
        return application.call(new Frame.WatchKey(0, JobOracle.KEY, 0, true), frame -> {
            if (frame instanceof Frame.KeyChange change && change.isFirst()) {
                events.started();
            } else if (frame instanceof Frame.KeyChange change && !change.isBookmark()) {
                events.changed(storedName(), change.revision());
            } else if (frame instanceof Frame.End) {
                events.ended();
            }
        });
    }

    @Override
    public Runnable watchFolder(String folder, KeyWatches.Events events) {
        throw new IllegalStateException("a session of the model has only one job");
    }

    /** Answers a wake after this time. */
    void answerWake(long nanos) {
        application.pod().after(nanos, () -> {
            if (claim != null) {
                claim.pinged(1);
            }
        });
    }

    private static Command.Commit put(Request request, String text, long revision, List<Fence> fences) {
        return new Command.Commit(request,
                List.of(new Compare.OfNumber(JobOracle.KEY, Compare.Target.MOD_REVISION,
                        Compare.Relation.EQUAL, revision)),
                List.of(new Operation.Put(JobOracle.KEY, Bytes.of(text.getBytes(StandardCharsets.UTF_8)), 0)),
                List.of(), fences);
    }

    private Runnable commit(Command.Commit command, Consumer<Reply.Committed> answered,
            Consumer<CallError> failed) {
        // As in a sidecar, only the member limits the time of a read.
        return application.commit(command, isRead(command) ? Claim.UNLIMITED : 0, answered, failed);
    }

    long trueMillis() {
        return EPOCH_MILLIS + pods.outside().facts().nowNanos() / 1_000_000;
    }

    @Override
    public Standing standing() {
        return Standing.READY;
    }

    @Override
    public boolean isGuaranteed() {
        return application.reliesForNanos() > 0;
    }

    @Override
    public void delayed(CallError error) {
        // the claim tries again
    }

    @Override
    public String toString() {
        return "the job of " + application.pod();
    }
}
