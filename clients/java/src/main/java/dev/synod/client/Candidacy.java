package dev.synod.client;

import dev.synod.api.ClaimCalls;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ProclaimRequest;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A candidate that takes part in an election until it is closed or its session ends. It can be elected and
 * deposed any number of times. All methods may be called on any thread.
 */
public final class Candidacy implements AutoCloseable {
    /** How long a candidate stays out of the election after its listener has failed to start. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final Session session;
    private final Owned.Key key;
    private final Value value;
    private final LeadershipListener listener;
    private final Callbacks.Queue queue;
    private final ListenerAdapter standing = new ListenerAdapter();
    private final Claim claim;
    private final Thread starter = Thread.currentThread();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Completed when the cluster no longer has the candidate. */
    private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();
    private volatile CompletableFuture<Leadership> elected = new CompletableFuture<>();

    Candidacy(
            Client client, Session session, Owned.Key key, Value value, LeadershipListener listener) {
        this.client = client;
        this.session = session;
        this.key = key;
        this.value = value;
        this.listener = listener;
        queue = client.callbacks().newQueue();
        claim = Claim.toLead(session.claims(), standing);
    }

    Candidacy started() {
        client.link().track(ended);
        client.link().track(withdrawn);
        client.loop().execute(standing::enter);
        return this;
    }

    /** Returns the name of the election. */
    public String election() {
        return key.name();
    }

    /** Returns the name of the candidate. */
    public String candidate() {
        return key.owner();
    }

    /**
     * Returns the leadership of this candidate if it leads. Check {@link Leadership#isHeld} before you rely
     * on it.
     */
    public Optional<Leadership> leadership() {
        CompletableFuture<Leadership> now = elected;
        return now.isDone() && !now.isCompletedExceptionally() ? Optional.of(now.join()) : Optional.empty();
    }

    /**
     * Waits until this candidate leads, at most for {@code atMost}.
     *
     * @return the leadership; empty if the candidate was not elected in time
     * @throws SessionExpiredException if the session has ended
     * @throws CoordinationException if the sidecar refused the candidate, or the candidacy was closed
     */
    public Optional<Leadership> await(Duration atMost) throws InterruptedException {
        try {
            return Optional.of(elected.get(Math.max(0, Times.nanos(atMost)), TimeUnit.NANOSECONDS));
        } catch (TimeoutException late) {
            return Optional.empty();
        } catch (ExecutionException failed) {
            throw Client.thrown(failed);
        }
    }

    /**
     * Returns a future that is completed when this candidate cannot lead any more: normally after
     * {@link #close}, with a {@link SessionExpiredException} if the session has ended, or with the error if
     * the sidecar refused the candidate. A leader without a listener gets a {@link LockLostException} if its
     * pod may no longer lead, and must then be closed.
     */
    public CompletableFuture<Void> ended() {
        return client.handedOut(ended.copy());
    }

    /**
     * Withdraws the candidate from the election, without waiting. A leader gives up the leadership after
     * {@link LeadershipListener#onDeposed} has returned.
     */
    public CompletableFuture<Void> resign() {
        client.loop().execute(standing::resign);
        return client.handedOut(withdrawn.exceptionally(clientClosed -> null));
    }

    /**
     * Withdraws the candidate as {@link #resign} does, and waits for that, at most as long as a call may
     * take. It does not wait when the candidate's own listener calls it. Never throws.
     */
    @Override
    public void close() {
        CompletableFuture<Void> resigned = resign();
        if (queue.isCurrent()) {
            return;
        }
        try {
            resigned.get(client.callNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // the withdrawal continues in the background
        } catch (ExecutionException | TimeoutException later) {
            // the withdrawal continues in the background, until the session ends
        }
    }

    @Override
    public String toString() {
        return "candidate " + key.owner() + " in election " + key.name() + " of session " + session.number();
    }

    /** Unlike {@link #leadership}, this is already set when the listener is called. */
    @Nullable
    Leadership currentLeadership() {
        return standing.current;
    }

    Session session() {
        return session;
    }

    CompletableFuture<?> proclaim(long token, Value proclaimed) {
        return session.command(ElectionServiceGrpc.getProclaimMethod(),
                request -> ProclaimRequest.newBuilder()
                        .setNamespace(client.namespace()).setSessionId(session.id()).setRequest(request)
                        .setName(key.name()).setCandidateId(key.owner()).setFencingToken(token)
                        .setValue(proclaimed.proto()).build());
    }

    CompletableFuture<Void> transfer(Leadership from, String target) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        client.link().track(done); // a closed client drops the task
        client.loop().execute(() -> standing.transfer(from, target, done));
        return client.handedOut(done);
    }

    /** Turns the events of the claim and of the session into calls of the listener. Runs on the loop. */
    private final class ListenerAdapter implements Owned, ClaimOwner {
        private volatile @Nullable Leadership current;
        /** The work of the last leadership, which keeps the grant after it was told to stop. */
        private @Nullable Work lastWork;
        /**
         * The token of the grant; 0 for none. The listener learns of it only while the session is guaranteed.
         */
        private long grantedToken;
        /** Whether the stream has reported the leadership since it last broke. */
        private boolean confirmed;
        /**
         * The leadership that is being transferred. The answer can arrive after this candidate was elected
         * again, and must not affect the new leadership.
         */
        private @Nullable Leadership handingOver;
        /** Whether this is the candidate of its name in the session. */
        private boolean entered;
        private boolean resigning;
        /** Whether it has resigned only for a while, because its listener has failed or it was asked to. */
        private boolean paused;
        /** The reason why the candidacy ends, if it was not closed. */
        private @Nullable CoordinationException refusal;

        /** Waits for a closed candidate of the same name, whose withdrawal lasts as long as an outage. */
        private void enter() {
            if (ended.isDone()) {
                return;
            }
            if (session.state() == SessionState.EXPIRED) {
                over(session.expired(false));
                return;
            }
            Owned owner = session.own(key, made -> this);
            if (owner == this) {
                entered = true;
                claim.request(Claim.UNLIMITED);
            } else if (owner instanceof ListenerAdapter previous && previous.resigning) {
                previous.afterEnd(this::enter);
            } else {
                over(new IllegalStateException("""
                        this session already has a candidate %s in election %s; close that one first, or \
                        use another name"""
                        .formatted(key.owner(), key.name())));
            }
        }

        private void afterEnd(Runnable task) {
            Futures.whenDone(withdrawn, (nothing, failure) -> client.loop().execute(task));
        }

        @Override
        public Runnable send(Claim.Call call) {
            return session.claims().calls(key).sendForElection(call, value.proto());
        }

        @Override
        public void granted(long token) {
            confirmed = true;
            grantedToken = token;
            settle();
        }

        @Override
        public void lost(String cause) {
            Loss loss = cause.isEmpty()
                    ? new Loss(Loss.Kind.OTHER, "it was deposed while the sidecar could not be reached")
                    : Loss.of(ClaimCalls.cause(cause), "");
            lose(loss);
            if (!cause.isEmpty() && loss.kind() != Loss.Kind.TRANSFERRED) {
                leave(loss, new LockLostException(Candidacy.this.toString(), loss));
            }
        }

        @Override
        public void lost(long token, Loss loss) {
            if (grantedToken <= token && (lastWork == null || lastWork.token <= token)) {
                lose(loss);
            }
            claim.lost(token);
        }

        @Override
        public void sessionStands(SessionState state) {
            settle();
        }

        @Override
        public void reattached() {
            claim.reattached();
        }

        /** The sidecar also ends the campaign, with the reason. */
        @Override
        public void revoked(Set<Long> tokens) {}

        @Override
        public void sessionEnding(Loss loss) {
            interrupt();
            leave(loss, reasonOfEnd(loss));
        }

        @Override
        public void sessionEnded(Loss loss) {
            lose(loss);
            over(refusal != null ? refusal : reasonOfEnd(loss));
        }

        private @Nullable CoordinationException reasonOfEnd(Loss ofSession) {
            return ofSession.kind() == Loss.Kind.SESSION_CLOSED ? null : session.expired(false);
        }

        @Override
        public void interrupted() {
            confirmed = false;
        }

        @Override
        public void refused(CallError error) {
            CoordinationException failure = Failures.of(error, "Campaign");
            interrupt();
            leave(new Loss(error.isDenial() ? Loss.Kind.PERMISSION_DENIED : Loss.Kind.OTHER,
                    String.valueOf(failure.getMessage())), failure);
        }

        @Override
        public void idle() {
            if (resigning) {
                over(refusal);
            }
        }

        /** Notifies the listener of everything that has changed. */
        private void settle() {
            boolean guaranteed = session.isGuaranteed();
            Leadership leads = current;
            if (leads == null) {
                if (guaranteed && grantedToken != 0 && !resigning && !paused) {
                    elect(grantedToken);
                }
            } else if (!leads.inJeopardy() && (!guaranteed || handingOver == leads)) {
                leads.setInJeopardy(true);
                if (!guaranteed) {
                    leads.interrupt();
                }
                Loss why = handingOver == leads
                        ? new Loss(Loss.Kind.TRANSFERRED, "it is being transferred")
                        : Loss.GUARANTEE_ENDED;
                queue.add(() -> pauseWork(leads, why));
            } else if (leads.inJeopardy() && guaranteed && confirmed && handingOver != leads) {
                leads.setInJeopardy(false);
                queue.add(() -> startWork(leads, listener::onRestored));
            }
        }

        private void elect(long token) {
            Work work = session.begin(Work.Kind.LEADERSHIP, key.name(), token);
            work.isBlock = hasListener();
            work.thread = hasListener() ? null : starter;
            lastWork = work;
            Leadership leads = new Leadership(Candidacy.this, work);
            current = leads;
            queue.add(() -> startWork(leads, listener::onElected));
            CompletableFuture<Leadership> future = elected;
            client.callbacks().execute(() -> future.complete(leads));
        }

        private boolean hasListener() {
            return listener != Candidate.SILENT;
        }

        /** Runs on the thread of the listener. A leader that does no work must not keep others out. */
        private void startWork(Leadership leads, Consumer<Leadership> callback) {
            if (leads.isDeposed()) {
                return;
            }
            try {
                leads.runInterruptibly(() -> callback.accept(leads));
            } catch (Throwable failure) {
                client.loop().execute(() -> resignForAWhile(leads, new Loss(Loss.Kind.RESIGNED,
                        "its work has failed to start, so the candidate tries again later")));
                throw failure;
            }
        }

        /** Runs on the thread of the listener. Work that cannot pause ends here, before any transfer. */
        private void pauseWork(Leadership leads, Loss why) {
            if (leads.isDeposed()) {
                return;
            }
            try {
                listener.onJeopardy(leads);
            } catch (Throwable failure) { // Kotlin's listeners also throw checked exceptions
                leads.cannotPause();
                Callbacks.report(failure);
            }
            if (leads.canPause()) {
                return;
            }
            leads.end(why);
            if (why.kind() == Loss.Kind.GUARANTEE_ENDED) {
                client.warn("the %s no longer leads: %s".formatted(Candidacy.this, why.text()));
                client.loop().execute(() -> resignForAWhile(leads, why));
            }
            endWork(leads, why);
        }

        /** Runs on the thread of the listener. */
        private void endWork(Leadership leads, Loss why) {
            if (leads.markDeposed()) {
                try {
                    listener.onDeposed(leads, why);
                } finally {
                    leads.work().end();
                }
            }
        }

        @Override
        public void resignRequested() {
            var loss = new Loss(Loss.Kind.RESIGNED,
                    "its pod has left its workload or lost a label, so another candidate must lead");
            if (paused || resigning) {
                return;
            }
            interrupt();
            if (hasListener() || current == null) {
                resignForAWhile(current, loss);
            } else {
                leave(loss, new LockLostException(Candidacy.this.toString(), loss));
            }
        }

        private void resignForAWhile(@Nullable Leadership from, Loss why) {
            if (from != current) {
                return;
            }
            paused = true;
            depose(why);
            afterWork(() -> {
                claim.withdraw();
                client.loop().later(this::resume, PAUSE_NANOS);
            });
        }

        private void afterWork(Runnable task) {
            if (lastWork == null) {
                client.loop().execute(task);
            } else {
                Futures.whenDone(lastWork.over, (nothing, never) -> client.loop().execute(task));
            }
        }

        private void interrupt() {
            Leadership leads = current;
            if (leads != null) {
                leads.interrupt();
            }
        }

        /** The cluster no longer has the grant. */
        private void lose(Loss why) {
            interrupt();
            depose(why);
            if (lastWork != null) {
                lastWork.end();
            }
        }

        private void resume() {
            paused = false;
            grantedToken = 0;
            if (!resigning) {
                claim.request(Claim.UNLIMITED);
            }
        }

        private void depose(Loss why) {
            grantedToken = 0;
            Leadership leads = current;
            if (leads == null) {
                return;
            }
            current = null;
            leads.end(why);
            elected = new CompletableFuture<>();
            if (hasListener()) {
                queue.add(() -> endWork(leads, why));
            }
        }

        private void transfer(Leadership from, String target, CompletableFuture<Void> done) {
            if (from != current || handingOver == from) {
                done.completeExceptionally(new LockLostException(from.toString(), new Loss(Loss.Kind.OTHER,
                        handingOver == from
                                ? "it is already being transferred"
                                : "this leadership has ended")));
                return;
            }
            handingOver = from;
            settle();
            queue.add(() -> Futures.whenDone(sendTransfer(from, target), (answer, failure) -> client.loop()
                    .execute(() -> transferred(from, target, failure, done))));
        }

        private CompletableFuture<?> sendTransfer(Leadership from, String target) {
            return session.command(ElectionServiceGrpc.getTransferLeadershipMethod(),
                    request -> TransferLeadershipRequest.newBuilder()
                            .setNamespace(client.namespace()).setSessionId(session.id()).setRequest(request)
                            .setName(key.name()).setFencingToken(from.token()).setTargetCandidateId(target)
                            .build());
        }

        private void transferred(
                Leadership from, String target, @Nullable Throwable failure, CompletableFuture<Void> done) {
            if (handingOver == from) {
                handingOver = null;
            }
            if (failure == null) {
                lost(from.token(), new Loss(Loss.Kind.TRANSFERRED, "it was transferred to " + target));
                done.complete(null);
            } else {
                if (from.isDeposed()) {
                    resignForAWhile(from, new Loss(Loss.Kind.RESIGNED, "its transfer has failed"));
                }
                settle();
                done.completeExceptionally(Client.bare(failure));
            }
        }

        private void resign() {
            if (lastWork != null && !hasListener()) {
                lastWork.end();
            }
            if (entered) {
                leave(new Loss(Loss.Kind.RESIGNED, "the candidate resigned"), null);
            } else {
                over(null);
            }
        }

        private void leave(Loss loss, @Nullable CoordinationException why) {
            if (resigning || ended.isDone()) {
                return;
            }
            resigning = true;
            refusal = why;
            depose(loss);
            if (!hasListener() && lastWork != null && !lastWork.over.isDone()) {
                report(why); // the application may wait for this before it closes the candidacy
            }
            afterWork(claim::withdraw);
        }

        /** Ends the candidacy. {@code why} is null if it was closed. */
        private void over(@Nullable RuntimeException why) {
            claim.stop();
            session.disown(key, this);
            report(why);
            withdrawn.complete(null);
        }

        private void report(@Nullable RuntimeException why) {
            RuntimeException reported = why != null
                    ? why
                    : new LockLostException(Candidacy.this.toString(),
                            new Loss(Loss.Kind.RESIGNED, "the candidacy was closed"));
            elected.completeExceptionally(reported);
            if (why == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(why);
            }
        }
    }
}
