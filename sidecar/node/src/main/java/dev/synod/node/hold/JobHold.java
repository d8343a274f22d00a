package dev.synod.node.hold;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.synod.api.ClaimCalls;
import dev.synod.api.ScopedNames;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.coordination.v1.LockMode;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobClaim;
import dev.synod.job.JobOwner;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Report;
import dev.synod.job.RestoredJobs;
import dev.synod.job.Run;
import dev.synod.node.rpc.LocalClient;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The hold of a job: passes the client's messages to a {@link JobClaim}, and answers them. */
final class JobHold extends Hold implements JobOwner {
    private final JobClaim claim;
    private AttachSessionResponse.ClaimLost loss = AttachSessionResponse.ClaimLost.getDefaultInstance();
    /** The token of its run; 0 until the run has started. */
    private long runToken;

    JobHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner,
            JobSettings settings) {
        super(stream, client, request, owner);
        HoldSession session = stream.session();
        this.claim = new JobClaim(session, session.jobWatches(), session.jobQueue(), this, settings,
                session.identity(), waitNanos());
        warn(settings.warning());
    }

    static JobSettings settings(HoldRequest.Hold request) throws InvalidJobException {
        JobSpec job = request.getJob();
        if (job.getRetries() > 0 && request.hasWait()) {
            throw new InvalidJobException("""
                    retries have no effect on a client that asks only for a run that is due now; remove \
                    them, or let the client wait for its runs""");
        }
        long limitSeconds = Math.clamp(job.getTimeLimit().getSeconds(), Integer.MIN_VALUE, Integer.MAX_VALUE);
        return JobSettings.of(job.getSchedule(), job.getZone(),
                job.hasCatchUp() ? job.getCatchUp().getSeconds() : JobSettings.DEFAULT_CATCH_UP,
                job.getAttempts())
                .with(job.hasTimeLimit()
                        ? limitSeconds * 1_000 + job.getTimeLimit().getNanos() / 1_000_000
                        : JobSettings.NO_TIME_LIMIT, job.getRetries())
                .withSignal(request.getJobControl() && !job.getWithoutSignal());
    }

    private String name() {
        return request.getJob().getName();
    }

    private String key() {
        return ScopedNames.prefixed(JobRecord.KEY_PREFIX, name());
    }

    private void warn(String problem) {
        if (request.getJobControl() && !problem.isEmpty()) {
            stream.warn("in the job %s, %s".formatted(name(), problem));
        }
    }

    // From the stream.

    @Override
    void begin() {
        claim.begin();
    }

    boolean mayHaveRun() {
        return claim.mayHaveRun();
    }

    void pinged(int holds) {
        claim.pinged(holds);
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        claim.drop(new Report(switch (drop.getOutcome()) {
            case JOB_OUTCOME_SUCCEEDED -> Run.Outcome.SUCCEEDED;
            case JOB_OUTCOME_FAILED -> Run.Outcome.FAILED;
            case JOB_OUTCOME_NOT_STARTED -> Run.Outcome.NOT_STARTED;
            default -> Run.Outcome.LOST;
        }, drop.getError(), drop.getGraceful()));
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {
        loss = notice;
        claim.lost(notice.getFencingToken());
    }

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        if (tokens.contains(runToken)) {
            unconfirmed(denial);
        }
    }

    @Override
    void reattached() {
        claim.reattached();
    }

    @Override
    void stop() {
        claim.stop();
    }

    // From the claim.

    @Override
    public Runnable send(Claim.Call call) {
        return calls(name()).sendForLock(call, LockMode.LOCK_MODE_EXCLUSIVE, 0);
    }

    @Override
    public Runnable read(Consumer<Value> answered, Consumer<CallError> failed) {
        List<Runnable> calls = new ArrayList<>(2);
        calls.add(get(stream.session().namespace(), key(), record -> {
            if (record.getFound() || waitNanos() == Claim.UNLIMITED) {
                answered.accept(new Value(textOf(record), record.getValue().getModRevision()));
            } else {
                calls.add(get(RestoredJobs.NOTE_NAMESPACE, RestoredJobs.NOTE_KEY,
                        note -> answered.accept(new Value(textOfNote(note), 0)), failed));
            }
        }, failed));
        return () -> calls.forEach(Runnable::run);
    }

    private static String textOf(GetValueResponse found) {
        return found.getValue().getValue().toStringUtf8();
    }

    /** A new cluster may replace an earlier one, so it counts as restored from an empty backup. */
    private static String textOfNote(GetValueResponse note) {
        return note.getFound() || note.getCreatedMillis() == 0
                ? textOf(note)
                : RestoredJobs.note(note.getCreatedMillis() / 1_000).text();
    }

    private Runnable get(String namespace, String key, Consumer<GetValueResponse> answered,
            Consumer<CallError> failed) {
        var get = GetValueRequest.newBuilder().setNamespace(namespace).setKey(key);
        return call(ValueServiceGrpc.getGetValueMethod(), get.build(), false, found -> {
            compareClocks(found.getMemberMillis());
            answered.accept(found);
        }, failure -> failed.accept(ClaimCalls.error(failure)));
    }

    private void compareClocks(long memberMillis) {
        if (memberMillis != 0 && stream.service().clock().compare(memberMillis, System.nanoTime())) {
            warn("""
                    the time of the member is used, because the clock of this node is more than five minutes \
                    ahead of it; correct the clock that is wrong""");
        }
    }

    @Override
    public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
        var put = PutValueRequest.newBuilder().setNamespace(stream.session().namespace())
                .setSessionId(stream.session().id()).setKey(key())
                .setValue(ByteString.copyFromUtf8(write.text())).setIfModRevision(write.revision());
        put.getRequestBuilder().setRequestId(write.requestId()).setAckedBelow(write.ackedBelow());
        put.addFencesBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(name())
                .setFencingToken(write.token());
        return call(ValueServiceGrpc.getPutValueMethod(), put.build(), false,
                response -> stored.accept(response.getRevision()),
                failure -> failed.accept(ClaimCalls.error(failure)));
    }

    @Override
    public String storedName() {
        return stream.session().stored(name());
    }

    /** It does not use {@link #caller}, so that the first read still checks the token. */
    @Override
    public Runnable watch(KeyWatches.Events events) {
        return new RecordWatch(client, JobRecord.KEY_PREFIX, storedName(), events).ofKey();
    }

    @Override
    public Runnable watchFolder(String folder, KeyWatches.Events events) {
        return new RecordWatch(client, JobRecord.KEY_PREFIX, folder, events).ofFolder();
    }

    @Override
    public boolean canWake() {
        return stream.session().answersWake();
    }

    @Override
    public void wake() {
        stream.wake(this);
    }

    @Override
    public long nowMillis() {
        return stream.service().clock().millis(System.currentTimeMillis(), System.nanoTime());
    }

    @Override
    public boolean isGuaranteed() {
        return stream.session().isGuaranteed();
    }

    @Override
    public boolean isAwake() {
        return stream.isAwake();
    }

    @Override
    public Standing standing() {
        return stream.service().standing().forSingleWork(name());
    }

    @Override
    public void started(Run run) {
        stream.service().standing().started(name());
        runToken = run.token();
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(request.getId()).setFencingToken(run.token())
                .setPlanned(Timestamp.newBuilder().setSeconds(run.planned())).setAttempt(run.attempt())
                .setTriggered(run.details().trigger() != null);
        stream.send(response);
    }

    @Override
    public void signalled(Signal signal, String why) {
        if (request.getJobControl()) {
            sendStop(signal.name(), why);
        }
    }

    @Override
    public void delayed(CallError error) {
        String message = runToken != 0 ? """
                the outcome of a run cannot be stored yet (%s); keep this process running until the cluster \
                has space, or the run counts as lost""" : "no run can start until the cluster has space (%s)";
        warn(message.formatted(error.reason()));
    }

    @Override
    public void unconfirmed(CallError error) {
        if (request.getJobControl()) {
            stopWork(error);
        } else {
            stream.fail(exception(error)); // the client does not know stop
        }
    }

    @Override
    public void ended(Ending ending) {
        long id = request.getId();
        switch (ending) {
            case Ending.Dropped _ -> stream.ended(id, Status.OK, "DROPPED");
            case Ending.NotDue _ -> stream.ended(id, Status.DEADLINE_EXCEEDED.withDescription(
                    "no run of the job %s was due within %s ms, or another client has it"
                            .formatted(name(), TimeUnit.NANOSECONDS.toMillis(waitNanos()))),
                    "JOB_NOT_DUE");
            case Ending.Invalid _ -> stream.ended(id, Status.FAILED_PRECONDITION.withDescription("""
                    the job %s cannot run, because the value %s is not the record of a job; remove it with \
                    "synodctl job delete\"""".formatted(name(), key())),
                    "JOB_RECORD_INVALID");
            case Ending.Lost _ ->
                    sendLoss("the lock of the job " + name(), loss.getCause(), loss.getReason());
            case Ending.Unanswered _ -> sendEnd(noLeader());
            case Ending.Failed failed -> sendEnd(exception(failed.error()));
        }
    }

    @Override
    public void idle() {
        stream.forget(this);
    }
}
