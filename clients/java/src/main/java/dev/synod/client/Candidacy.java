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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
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
     * the sidecar refused the candidate.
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
        return ended().exceptionally(failure -> null);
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
            Futures.whenDone(ended, (nothing, failure) -> client.loop().execute(task));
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
            if (cause.isEmpty() || loss.kind() == Loss.Kind.TRANSFERRED) {
                depose(loss);
            } else {
                leave(loss, new LockLostException(Candidacy.this.toString(), loss));
            }
        }

        @Override
        public void lost(long token, Loss loss) {
            if (grantedToken <= token) {
                depose(loss);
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

        @Override
        public void sessionEnded(Loss loss) {
            depose(loss);
            over(refusal != null || loss.kind() == Loss.Kind.SESSION_CLOSED
                    ? refusal
                    : session.expired(false));
        }

        @Override
        public void interrupted() {
            confirmed = false;
        }

        @Override
        public void refused(CallError error) {
            CoordinationException failure = Failures.of(error, "Campaign");
            leave(new Loss(Loss.Kind.OTHER, String.valueOf(failure.getMessage())), failure);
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
                queue.add(() -> listener.onJeopardy(leads));
            } else if (leads.inJeopardy() && guaranteed && confirmed && handingOver != leads) {
                leads.setInJeopardy(false);
                queue.add(() -> listener.onRestored(leads));
            }
        }

        private void elect(long token) {
            Leadership leads = new Leadership(Candidacy.this, token);
            current = leads;
            queue.add(() -> start(leads));
            CompletableFuture<Leadership> future = elected;
            client.callbacks().execute(() -> future.complete(leads));
        }

        /** Runs on the thread of the listener. A leader that does no work must not keep others out. */
        private void start(Leadership leads) {
            try {
                listener.onElected(leads);
            } catch (Throwable failure) {
                client.loop().execute(() -> pause(leads));
                throw failure;
            }
        }

        private void pause(Leadership failed) {
            if (failed == current) {
                resignForAWhile("onElected has failed, so the candidate tries again later");
            }
        }

        @Override
        public void resignRequested() {
            if (!paused && !resigning) {
                resignForAWhile("its pod has left its workload or lost a label, so another candidate leads");
            }
        }

        private void resignForAWhile(String why) {
            paused = true;
            depose(new Loss(Loss.Kind.RESIGNED, why));
            queue.add(() -> client.loop().execute(() -> {
                claim.withdraw();
                client.loop().later(this::resume, PAUSE_NANOS);
            }));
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
            queue.add(() -> listener.onDeposed(leads, why));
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
                settle();
                done.completeExceptionally(Client.bare(failure));
            }
        }

        private void resign() {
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
            queue.add(() -> client.loop().execute(claim::withdraw)); // after onDeposed has returned
        }

        /** Ends the candidacy. {@code why} is null if it was closed. */
        private void over(@Nullable RuntimeException why) {
            claim.stop();
            session.disown(key, this);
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
