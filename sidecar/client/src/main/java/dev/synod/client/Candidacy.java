package dev.synod.client;

import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.ProclaimRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ResignRequest;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.Optional;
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
    private final Client client;
    private final Session session;
    private final Owned.Key key;
    private final Value value;
    private final LeadershipListener listener;
    private final Callbacks.Queue queue;
    private final Claim claim = new Claim();
    private final ResumingStream<CampaignRequest, CampaignResponse> stream;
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
        stream = new ResumingStream<>(
                client, ElectionServiceGrpc.getCampaignMethod(), ResumingStream.Bookmarks.NONE, claim::next,
                claim);
    }

    Candidacy started() {
        client.link().track(ended);
        client.loop().execute(claim::enter);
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
        client.loop().execute(claim::resign);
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
        client.loop().execute(() -> claim.transfer(from, target, done));
        return client.handedOut(done);
    }

    /** The state of the candidate. It changes on the loop. */
    private final class Claim implements Owned, ResumingStream.Handler<CampaignResponse> {
        private @Nullable Leadership current;
        /**
         * The token of an election while the session was not guaranteed. It is reported when the session is
         * guaranteed again.
         */
        private long pendingToken;
        /** Whether the stream has reported the leadership since it last broke. */
        private boolean confirmed;
        /** The largest token that was lost. Tokens increase, so smaller ones are lost too. */
        private long lostToken;
        /**
         * The leadership that is being transferred. The answer can arrive after this candidate was elected
         * again, and must not affect the new leadership.
         */
        private @Nullable Leadership handingOver;
        /** Whether this is the candidate of its name in the session. */
        private boolean entered;
        private boolean resigning;
        /**
         * Whether the cluster may have this candidate: the campaign was answered, or its result is unknown.
         */
        private boolean mayStand;
        /** The reason why the candidacy ends, if it was not closed. */
        private @Nullable CoordinationException refusal;
        private final Backoff resignBackoff = new Backoff();
        private long requestId;
        /** Whether a campaign was sent and got no message yet. */
        private boolean asked;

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
                stream.open();
            } else if (owner instanceof Claim previous && previous.resigning) {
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

        void next(Consumer<CampaignRequest> open) {
            if (requestId != 0 && session.window().isOpen(requestId)) {
                open.accept(request());
                return;
            }
            session.window().begin(Attempts.Kind.WAITING, id -> client.loop().execute(() -> {
                requestId = id;
                open.accept(request());
            }));
        }

        private CampaignRequest request() {
            asked = true;
            return CampaignRequest.newBuilder()
                    .setNamespace(client.namespace()).setSessionId(session.id())
                    .setRequest(Request.newBuilder().setRequestId(requestId)
                            .setAckedBelow(session.window().ackedBelow(requestId)))
                    .setName(key.name()).setCandidateId(key.owner()).setValue(value.proto()).build();
        }

        @Override
        public void heard(CampaignResponse message, Runnable more) {
            mayStand = true;
            answered();
            if (!resigning) {
                switch (message.getMessageCase()) {
                    case QUEUED -> queued();
                    case ELECTED -> elected(message.getElected().getFencingToken());
                    case DEPOSED -> deposed(message.getDeposed());
                    case MESSAGE_NOT_SET -> {} // from a newer sidecar
                }
            }
            more.run();
        }

        /** The request was answered, and is not repeated with the same id. */
        private void answered() {
            if (asked) {
                asked = false;
                session.window().end(requestId);
            }
        }

        private void queued() {
            confirmed = true;
            pendingToken = 0;
            depose(new Loss(Loss.Kind.OTHER, "another candidate leads, and this one waits"));
        }

        private void elected(long token) {
            confirmed = true;
            Leadership leads = current;
            if (token <= lostToken) {
                return;
            }
            if (leads != null && leads.token() != token) {
                depose(new Loss(Loss.Kind.OTHER, "it was elected again, with another token"));
            }
            pendingToken = token;
            settle();
        }

        private void deposed(CampaignResponse.Deposed message) {
            Loss loss = Loss.of(message.getCause(), "");
            lost(message.getFencingToken(), loss);
            if (loss.kind() != Loss.Kind.TRANSFERRED) {
                over(new LockLostException(Candidacy.this.toString(), loss));
            }
        }

        @Override
        public void lost(long token, Loss loss) {
            lostToken = Math.max(lostToken, token);
            if (pendingToken <= lostToken) {
                pendingToken = 0;
            }
            if (current != null && current.token() <= lostToken) {
                depose(loss);
            }
        }

        @Override
        public void sessionStands(SessionState state) {
            settle();
        }

        @Override
        public void reattached() {
            // the stream of the campaign is opened again and reports the state
        }

        @Override
        public void sessionEnded(Loss loss) {
            depose(loss);
            over(loss.kind() == Loss.Kind.SESSION_CLOSED ? null : session.expired(false));
        }

        @Override
        public void broken(CoordinationException failure) {
            mayStand = true;
            confirmed = false;
        }

        @Override
        public boolean outlasts(CoordinationException shut) {
            return mayStand && shut.isShutOut();
        }

        /**
         * Withdraws the candidate. The cluster may have accepted it before the failure, and then it would
         * lead although nobody is notified.
         */
        @Override
        public void refused(CoordinationException failure) {
            depose(new Loss(Loss.Kind.OTHER, String.valueOf(failure.getMessage())));
            if (session.state() == SessionState.EXPIRED) {
                over(failure);
                return;
            }
            if (!resigning) {
                resigning = true;
                refusal = failure;
                leave();
            }
        }

        /** Notifies the listener of everything that has changed. */
        private void settle() {
            boolean guaranteed = session.isGuaranteed();
            Leadership leads = current;
            if (leads == null) {
                if (guaranteed && pendingToken != 0 && !resigning) {
                    elect(pendingToken);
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
            queue.add(() -> listener.onElected(leads));
            CompletableFuture<Leadership> future = elected;
            client.callbacks().execute(() -> future.complete(leads));
        }

        private void depose(Loss why) {
            Leadership leads = current;
            if (leads == null) {
                return;
            }
            current = null;
            pendingToken = 0;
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
            if (resigning || ended.isDone()) {
                return;
            }
            if (!entered) {
                over(null);
                return;
            }
            resigning = true;
            depose(new Loss(Loss.Kind.RESIGNED, "the candidate resigned"));
            mayStand |= asked;
            leave();
        }

        private void leave() {
            stream.close();
            Attempts.Kind kind = asked ? Attempts.Kind.WITHDRAWAL : Attempts.Kind.REMEMBERED;
            queue.add(() -> client.loop().execute(() -> sendResign(kind))); // after onDeposed has returned
        }

        private void sendResign(Attempts.Kind kind) {
            Futures.whenDone(session.command(ElectionServiceGrpc.getResignMethod(), kind, client.callNanos(),
                    request -> ResignRequest.newBuilder()
                            .setNamespace(client.namespace()).setSessionId(session.id()).setRequest(request)
                            .setName(key.name()).setCandidateId(key.owner()).build()),
                    (answer, failure) -> client.loop().execute(() -> resigned(failure)));
        }

        private void resigned(@Nullable Throwable failure) {
            boolean stands = failure != null && Client.bare(failure) instanceof CoordinationException known
                    && (known.maybeApplied() || known.isPassing() || outlasts(known) || known.needsRepair()
                            || known.reason() == ErrorReason.ERROR_REASON_NO_LEADER);
            if (stands && !ended.isDone() && session.state() != SessionState.EXPIRED) {
                // Otherwise, the candidate could lead unnoticed. As a withdrawal, this call also keeps a late
                // copy of the failed one from removing the next candidate of this name.
                client.loop().later(() -> sendResign(Attempts.Kind.WITHDRAWAL), resignBackoff.nanos());
            } else {
                over(refusal);
            }
        }

        /** Ends the candidacy. {@code why} is null if it was closed. */
        private void over(@Nullable RuntimeException why) {
            stream.close();
            session.disown(key, this);
            if (requestId != 0) {
                session.window().end(requestId);
            }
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
