package dev.synod.job;

import dev.synod.claim.Backoff;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.EventQueue;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.Standing;
import dev.synod.job.JobOwner.Ending;
import dev.synod.job.JobOwner.Signal;
import dev.synod.job.JobQueue.Purpose;
import dev.synod.job.Run.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The claim of one client to one run of a job. All methods run on the event loop of the session.
 *
 * <ol>
 *   <li>It reads the record, and sleeps until the next planned time. It reads again after each change, also
 *   during its run, to notice a trigger, a resumption or a stop ({@link NextRead}).
 *   <li>If the record must change, it queues for the lock of the job. It also does so while another client
 *   runs, because the next holder of the lock must record a lost run.
 *   <li>With the lock it reads again, unless it has got the lock at once and its watch has seen no change. It
 *   stores the changes on the condition that the record and the lock are unchanged. Only then does it start
 *   the run. If none is due, it releases the lock and sleeps.
 *   <li>If its pod is not ready, or its last run has failed, it first waits without the lock ({@link
 *   Yield}). It starts the run only if the record has not changed by then, because no other replica has taken
 *   it. In a copy of a pod, it only reads.
 *   <li>If the cluster is too full for the start of a job that exists, it keeps the lock and tries again at
 *   each ping. Only the lock can then show that the job is wanted, and must not be pruned.
 *   <li>After any failed write it reads again, and recognizes its own run by the token.
 *   <li>When it is dropped, it stores the outcome, and then releases the lock. A run that it has stored but
 *   not started is given back. If the cluster is full, it keeps the lock and tries again.
 *   <li>If it has the lock and cannot read the record for one TTL, it gives up. Its member may still renew
 *   the session, but the run would miss a stop, and the lock would block all other clients.
 * </ol>
 */
public final class JobClaim {
    private static final long MILLISECOND_NANOS = 1_000_000;
    /** A claim keeps its turn for this long while it waits for the lock, which another client may hold. */
    private static final long GRANT_NANOS = 200 * MILLISECOND_NANOS;

    private enum Phase {
        /** Reads the record without the lock. */
        READING,
        SLEEPING,
        /** Leaves a run that is due to the other replicas. */
        YIELDING,
        QUEUED,
        /** Has the lock, and waits for a sign of life. A frozen client would lose the run. */
        PAUSED,
        /** Has the lock, and reads and writes the record. */
        UPDATING,
        RUNNING,
        RELEASING,
        STOPPED
    }

    private final ClaimSession session;
    private final JobOwner owner;
    private final JobSettings settings;
    private final String identity;
    private final long waitNanos;
    private final long begunNanos;
    private final long begunMillis;
    private final Claim lock;
    private final NextRead nextRead;
    private final JobQueue.Place place;
    private final Backoff backoff = new Backoff();
    private final EventQueue events = new EventQueue();

    private Phase phase = Phase.SLEEPING;
    /** The current calls or timer. */
    private Step step;
    private boolean hasRead;
    private boolean jobExists;
    /** Since when the reads under the lock have failed; null while they succeed. */
    private @Nullable Long unreadableNanos;
    /** Whether the current read is only a poll, for which other settings are no reason to write. */
    private boolean isPoll;
    /** The token of the lock; 0 without it. */
    private long token;
    /** Whether a write with an unknown outcome could still change the record. */
    private boolean isUncertain;
    /** The trigger that waited before its run. A run does not store whether that was for a past time. */
    private @Nullable Trigger waited;
    /** The revision of the record whose run it has left to others; -1 for none. */
    private long yieldedRevision = -1;
    private long yieldNanos;
    private boolean isYielding;
    private boolean hasStarted;
    private long startedNanos;
    private long durationMillis;
    /** What must be stored for its run; null until the claim is to end. */
    private @Nullable Report outcome;
    private @Nullable Signal signal;
    private Runnable cancelTimeLimit = () -> {};
    private boolean hasReportedDelay;
    private boolean hasReportedEnd;

    /**
     * Creates a claim that does nothing until {@link #begin}.
     *
     * @param waitNanos how long to wait for a run, as in {@link Claim#request}
     */
    public JobClaim(ClaimSession session, KeyWatches watches, JobQueue queue, JobOwner owner,
            JobSettings settings, String identity, long waitNanos) {
        this.session = session;
        this.owner = owner;
        this.settings = settings;
        this.identity = identity;
        this.waitNanos = waitNanos;
        this.begunNanos = session.nowNanos();
        this.begunMillis = owner.nowMillis();
        this.place = queue.place();
        this.step = new Step(session, owner, events);
        this.lock = Claim.toLock(session, new LockEvents());
        this.nextRead = new NextRead(session, owner, watches, () -> handle(this::changed));
    }

    // ---- from the owner and the session -------------------------------------------------------------------

    /** Asks for a run. */
    public void begin() {
        handle(() -> {
            if (!isLimited()) {
                nextRead.watch(); // most other claims end before they need a watch
            }
            enter(Phase.READING);
        });
    }

    /**
     * The client is alive: it has sent a ping, or has answered {@link JobOwner#wake}. A sleeping claim acts
     * only now, so a frozen client claims nothing.
     *
     * @param jobs the number of claims of the session
     */
    public void pinged(int jobs) {
        handle(() -> {
            long nowMillis = owner.nowMillis(); // in every phase, so that a SteadyClock notices a jump
            switch (phase) {
                case PAUSED -> enter(Phase.UPDATING);
                case SLEEPING -> {
                    nextRead.watch();
                    isPoll = !nextRead.isDue(nowMillis);
                    if (!isPoll || nextRead.needsPoll(jobs)) {
                        enterInTurn(Phase.READING, isPoll ? Purpose.READ : Purpose.START);
                    } else {
                        nextRead.setAlarm();
                    }
                }
                case RUNNING -> {
                    nextRead.watch();
                    checkRun();
                }
                default -> {}
            }
        });
    }

    /** Ends the claim. A report needs a started run; without one, the outcome is NOT_STARTED. */
    public void drop(Report report) {
        handle(() -> {
            if (outcome != null) {
                return;
            }
            outcome = hasStarted ? report : Report.of(Outcome.NOT_STARTED);
            // The first read is finished first, so that the client learns of a denial.
            boolean isChecking = phase == Phase.READING && !hasRead;
            if (phase == Phase.RUNNING) {
                durationMillis = (session.nowNanos() - startedNanos) / MILLISECOND_NANOS;
                enterInTurn(Phase.UPDATING, Purpose.END);
            } else if (phase != Phase.UPDATING && !isChecking) {
                enter(Phase.RELEASING);
            }
        });
    }

    /** The session has reported the loss of a grant of the lock. */
    public void lost(long ofToken) {
        handle(() -> {
            lock.lost(ofToken);
            if (token <= ofToken) {
                loseLock();
            }
        });
    }

    /** See {@link Claim#reattached}. */
    public void reattached() {
        handle(lock::reattached);
    }

    /**
     * Whether the record may have a run of this claim, which would be lost with the session. No session ends
     * without a quorum, so it is worth waiting for one.
     */
    public boolean mayHaveRun() {
        return token != 0;
    }

    /** Stops a claim whose session ends. This stores and releases nothing. */
    public void stop() {
        phase = Phase.STOPPED;
        events.stop();
        step.stop();
        place.giveUp();
        cancelTimeLimit.run();
        nextRead.stop();
        lock.stop();
    }

    // ---- phases -------------------------------------------------------------------------------------------

    private void handle(Runnable event) {
        events.handle(event);
    }

    /** Returns false if the owner has ended the session. */
    private boolean change(Phase next) {
        step.end();
        nextRead.clearAlarm();
        if (!place.hasRecord() || next != Phase.QUEUED && next != Phase.UPDATING) {
            place.leave();
        }
        if (phase == Phase.STOPPED) {
            return false;
        }
        step = new Step(session, owner, events);
        phase = next;
        return true;
    }

    private void enterInTurn(Phase next, Purpose purpose) {
        if (!change(next)) {
            return;
        }
        Step waiting = step;
        place.await(purpose, () -> waiting.handle(() -> {
            if (purpose == Purpose.START && nextRead.isChanged()) {
                enterInTurn(next, Purpose.READ); // probably another replica has started the run
            } else {
                step.begin(this::read);
            }
        }));
    }

    private void enter(Phase next) {
        if (!change(next)) {
            return;
        }
        switch (next) {
            case READING, UPDATING -> step.begin(this::read);
            case SLEEPING -> sleep();
            case YIELDING -> step.after(yieldNanos, () -> enter(Phase.READING));
            case QUEUED -> {
                step.after(GRANT_NANOS, place::leave);
                lock.request(isLimited() ? Math.max(0, leftNanos()) : Claim.UNLIMITED);
            }
            case RELEASING -> {
                token = 0;
                isUncertain = false;
                lock.withdraw();
            }
            case PAUSED, RUNNING, STOPPED -> {}
        }
    }

    private boolean isLimited() {
        return waitNanos != Claim.UNLIMITED;
    }

    private long leftNanos() {
        return waitNanos - (session.nowNanos() - begunNanos);
    }

    private void sleep() {
        if (isLimited() && leftNanos() <= 0) {
            end(new Ending.NotDue());
            return;
        }
        if (isLimited()) {
            step.after(leftNanos(), () -> {
                isPoll = false;
                enter(Phase.READING);
            });
        }
        nextRead.watch();
        nextRead.setAlarm();
    }

    /** In the other phases, the claim reads anyway, or looks for a change before it sleeps. */
    private void changed() {
        if (phase == Phase.SLEEPING) {
            nextRead.setAlarm();
        } else if (phase == Phase.QUEUED && nextRead.isChanged()) {
            place.leave();
        }
        checkRun();
    }

    private void checkRun() {
        if (phase == Phase.RUNNING && signal == null && !isPoll && nextRead.needsCheck()) {
            isPoll = true;
            enter(Phase.RUNNING);
            step.begin(this::read);
        }
    }

    private void released() {
        if (outcome == null) {
            Phase next = isYielding ? Phase.YIELDING : Phase.SLEEPING;
            isYielding = false;
            enter(next);
            return;
        }
        stop();
        owner.idle();
        report(new Ending.Dropped());
    }

    private void loseLock() {
        if (token != 0 && hasStarted) {
            end(new Ending.Lost());
        } else if (token != 0) {
            nextRead.forget();
            enter(Phase.RELEASING);
        }
    }

    private void end(Ending ending) {
        report(ending);
        enter(Phase.RELEASING);
    }

    private void report(Ending ending) {
        if (outcome == null) {
            outcome = Report.of(hasStarted ? Outcome.LOST : Outcome.NOT_STARTED);
        }
        if (!hasReportedEnd) {
            hasReportedEnd = true;
            owner.ended(ending);
        }
    }

    // ---- the record ---------------------------------------------------------------------------------------

    private void read() {
        JobQueue.Read known = place.takeRecord();
        if (known != null && !nextRead.isChanged()) {
            decide(known.record(), known.revision()); // if the watch is late, the write fails
            return;
        }
        long sentNanos = session.nowNanos();
        nextRead.sent();
        step.read(this::found, error -> readFailed(error, sentNanos));
    }

    private void found(JobOwner.Value value) {
        JobRecord record =
                value.revision() == 0 ? RestoredJobs.absent(value.text()) : JobRecord.parse(value.text());
        hasRead = true;
        nextRead.knows(value.revision());
        unreadableNanos = null;
        if (phase == Phase.RUNNING) {
            polled(record == null ? null : record.runningWith(token));
        } else if (record == null) {
            end(new Ending.Invalid());
        } else {
            decide(record, value.revision());
        }
    }

    private void decide(JobRecord record, long revision) {
        jobExists = record.exists();
        long nowMillis = owner.nowMillis();
        var client = new JobRecord.Client(settings, identity, token, nowMillis,
                Math.min(begunMillis, nowMillis), isLimited());
        if (record.runningWith(token) == null) {
            waited = record.requests().trigger();
        }
        JobRecord wanted = outcome == null
                ? record.planned(client)
                : record.ended(client, outcome, signal, durationMillis).restoring(waited);
        // Otherwise clients with different settings would overwrite each other at each poll.
        boolean canWait = phase == Phase.READING && isPoll && record.exists()
                && wanted.runs().equals(record.runs()) && wanted.requests().equals(record.requests());
        boolean hasNoRun =
                outcome == null && !isUncertain && (token == 0 || record.runningWith(token) == null);
        // Without the lock, it cannot know whether a run in the record is lost.
        boolean wouldStart = wanted.isRunning() && (token != 0 || !record.isRunning());
        boolean mayYield = hasNoRun && wouldStart && revision != yieldedRevision;
        long nanos = mayYield ? Yield.nanos(record, wanted, client, owner.standing(), session::random) : 0;
        if (canWait || wanted.equals(record) && !isUncertain
                || hasNoRun && owner.standing() == Standing.COPY) {
            nextRead.plan(record, client, wanted.equals(record));
            current(record);
        } else if (nanos > 0) {
            yieldedRevision = revision;
            yieldNanos = nanos;
            isYielding = token != 0;
            isPoll = false;
            enter(isYielding ? Phase.RELEASING : Phase.YIELDING);
        } else if (phase == Phase.READING) {
            if (!record.isRunning() && nextRead.isCurrent()) {
                place.keep(record, revision);
            }
            enter(Phase.QUEUED);
        } else {
            isUncertain = true;
            step.write(wanted, revision, token, written -> {
                isUncertain = false; // the new revision also stops an earlier write
                nextRead.knows(written);
                nextRead.plan(wanted, client, wanted.planned(client).equals(wanted));
                current(wanted);
            }, this::failed);
        }
    }

    /** The cluster has this record, and it needs no change. */
    private void current(JobRecord record) {
        backoff.reset();
        nextRead.finished(isPoll);
        isPoll = false;
        Run run = record.runningWith(token);
        if (phase == Phase.READING) {
            enter(outcome == null ? Phase.SLEEPING : Phase.RELEASING);
        } else if (run == null) {
            enter(Phase.RELEASING);
        } else if (outcome != null) {
            enter(Phase.UPDATING); // it was dropped during the write
        } else {
            enter(Phase.RUNNING);
            hasStarted = true;
            hasReportedDelay = false;
            startedNanos = session.nowNanos();
            limitTime();
            nextRead.watch();
            checkRun(); // a stop may have followed the write
            owner.started(run);
        }
    }

    private void limitTime() {
        long millis = settings.stored.timeLimitMillis();
        if (millis != 0 && settings.hasSignal()) {
            cancelTimeLimit = session.schedule(millis * MILLISECOND_NANOS,
                    () -> handle(() -> signal(Signal.TIME_LIMIT, settings.stored.timeLimitError())));
        }
    }

    /** A poll during the run has ended, and has found that run or not. */
    private void polled(@Nullable Run run) {
        isPoll = false;
        nextRead.finished(true);
        enter(Phase.RUNNING); // frees the request id
        if (run != null && run.details().isStopped()
                && (settings.hasSignal() || run.details().stop() == Run.Stop.FORCED)) {
            signal(Signal.STOPPED, run.details().error());
        }
        checkRun();
    }

    private void signal(Signal kind, String why) {
        if (phase == Phase.RUNNING && signal == null) {
            signal = kind;
            owner.signalled(kind, why);
        }
    }

    private void readFailed(CallError error, long sentNanos) {
        if (token == 0 || !error.reason().equals("NO_LEADER")) {
            failed(error);
            return;
        }
        // Without a quorum, no other client could use the lock, and the outcome may still be stored later.
        if (!owner.isGuaranteed()) {
            unreadableNanos = session.nowNanos();
        } else if (unreadableNanos == null) {
            unreadableNanos = sentNanos;
        }
        if (session.nowNanos() - unreadableNanos < session.ttlNanos()) {
            failed(error);
        } else if (phase == Phase.RUNNING) {
            owner.unconfirmed(error);
        } else {
            loseLock();
        }
    }

    private void failed(CallError error) {
        // Without its outcome, the run would count as lost, and might be repeated.
        boolean awaitsRepair = error.needsRepair() && hasStarted;
        boolean awaitsSpace =
                error.needsRepair() && phase == Phase.UPDATING && outcome == null && jobExists
                        && !isLimited();
        if (phase == Phase.RUNNING) {
            polled(null);
            if (error.isDenial()) {
                owner.unconfirmed(error); // the run would miss a stop
            }
        } else if (awaitsSpace) {
            reportDelay(error);
            enter(Phase.PAUSED);
        } else if (error.reason().equals("FENCING_TOKEN_STALE")) {
            loseLock();
        } else if (!error.isTemporary() && !awaitsRepair && !error.reason().equals("REVISION_MISMATCH")) {
            end(new Ending.Failed(error));
        } else {
            if (awaitsRepair) {
                reportDelay(error);
            }
            if (isLimited() && !hasStarted && leftNanos() < -session.callNanos() / 5 * 2) {
                report(new Ending.Unanswered());
            }
            if (outcome != null && phase == Phase.READING) {
                enter(Phase.RELEASING);
                return;
            }
            if (change(phase)) {
                step.after(backoff.nanos(session.random()), () -> enter(phase));
            }
        }
    }

    private void reportDelay(CallError error) {
        if (!hasReportedDelay) {
            hasReportedDelay = true;
            owner.delayed(error);
        }
    }

    private final class LockEvents implements ClaimOwner {
        @Override
        public Runnable send(Claim.Call call) {
            return owner.send(call);
        }

        @Override
        public void granted(long granted) {
            in(Phase.QUEUED, () -> {
                token = granted;
                unreadableNanos = null;
                enter(owner.isAwake() ? Phase.UPDATING : Phase.PAUSED);
                if (phase == Phase.PAUSED && owner.canWake()) {
                    owner.wake();
                }
            });
        }

        @Override
        public void lost(String cause) {
            handle(JobClaim.this::loseLock);
        }

        @Override
        public void busy() {
            in(Phase.QUEUED, () -> end(new Ending.NotDue()));
        }

        @Override
        public void unanswered(@Nullable CallError last) {
            in(Phase.QUEUED, () -> end(new Ending.Unanswered()));
        }

        @Override
        public void refused(CallError error) {
            handle(() -> {
                if (phase == Phase.RUNNING) {
                    owner.unconfirmed(error);
                } else if (phase == Phase.QUEUED && error.reason().equals("LOCK_WAIT_TIMEOUT")) {
                    end(new Ending.NotDue());
                } else if (phase != Phase.RELEASING) {
                    end(new Ending.Failed(error));
                }
            });
        }

        @Override
        public void idle() {
            in(Phase.RELEASING, JobClaim.this::released);
        }

        private void in(Phase expected, Runnable event) {
            handle(() -> {
                if (phase == expected) {
                    event.run();
                }
            });
        }
    }
}
