package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.SessionMessage;
import dev.synod.claim.CallError;
import dev.synod.group.GroupReader;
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
import dev.synod.member.tree.TreeOutput;
import dev.synod.simulation.coordination.CoordinationMember;
import dev.synod.simulation.coordination.Frontend;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.port.Outside;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A model of the native API of one member's process, as {@code dev.synod.node.front.grpc} serves it. */
final class MemberFrontend implements Frontend, Sidecar, Host {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final Outside outside;
    private final Machine machine;
    private final CoordinationMember process;
    private final TreeMap<Long, Consumer<Answer>> asked = new TreeMap<>();
    private final TreeMap<Long, Stream> bySession = new TreeMap<>();
    private final TreeMap<Long, Consumer<ClaimNotice>> campaigns = new TreeMap<>();
    private final TreeMap<Long, Consumer<WatchNotice>> watches = new TreeMap<>();
    private final TreeMap<Long, Runnable> interruptions = new TreeMap<>();
    private final QuietClients quiet;
    private final AgentPort port;
    private int index = -1;

    MemberFrontend(Outside outside, Machine machine, CoordinationMember process, Addresses addresses) {
        this.outside = outside;
        this.machine = machine;
        this.process = process;
        this.quiet = new QuietClients(this, process);
        this.port = new AgentPort(this, addresses);
    }

    AgentPort port() {
        return port;
    }

    QuietClients quiet() {
        return quiet;
    }

    /** Whether this process runs on that machine. A process does not know the index of its machine before. */
    boolean isOn(int machineIndex) {
        boolean here = outside.facts().running(machineIndex) == process.view();
        index = here ? machineIndex : index;
        return here;
    }

    @Override
    public boolean isAlive() {
        return isOn(index);
    }

    @Override
    public long pausedUntilNanos() {
        return 0; // the world keeps what arrives during a pause
    }

    @Override
    public void run(Runnable action) {
        if (isAlive()) {
            outside.enter(index, action);
        }
    }

    @Override
    public Host host() {
        return this;
    }

    @Override
    public Consumer<Frame> accept(Socket socket, boolean direct) {
        return new Client(socket, direct)::receive;
    }

    @Override
    public boolean answered(long id, Answer answer) {
        Consumer<Answer> receiver = asked.remove(id);
        if (receiver != null) {
            receiver.accept(answer);
        }
        return receiver != null;
    }

    @Override
    public void heard(SessionNotice notice) {
        Stream stream = bySession.get(notice.session());
        if (stream != null && notice instanceof SessionNotice.Status status
                && status.attachGeneration() == stream.generation) {
            stream.changed(status.status());
        } else if (stream != null && notice instanceof SessionNotice.ClaimLost lost) {
            stream.say(new SessionMessage.ClaimLost(new Frame.Loss(lost.name(), lost.owner(), lost.token())));
        }
    }

    @Override
    public void heard(ClaimNotice notice) {
        campaigns.getOrDefault(notice.id(), ignored -> {}).accept(notice);
    }

    @Override
    public void heard(WatchNotice notice) {
        watches.getOrDefault(notice.id(), quiet::heard).accept(notice);
    }

    @Override
    public void heard(TreeOutput output) {
        quiet.heard(output);
    }

    @Override
    public String toString() {
        return "m" + index;
    }

    /** The member; null unless this process runs one. */
    @Nullable
    Member running() {
        return index >= 0 && isAlive() ? process.member() : null;
    }

    private Member member() {
        return Objects.requireNonNull(process.member());
    }

    private long timeoutNanos() {
        return outside.facts().knobs().get(Knob.CLIENT_TIMEOUT);
    }

    /** Passes a request to the member under a new id. */
    void ask(LongFunction<MemberEvent> event, Consumer<Answer> receiver) {
        long id = process.newId();
        if (process.member() == null) {
            receiver.accept(new Answer.Failed(Failure.UNAVAILABLE, false, null, 0));
        } else {
            asked.put(id, receiver);
            process.happened(event.apply(id));
        }
    }

    private static Frame.End error(long id, Answer answer) {
        return switch (answer) {
            case Answer.Failed failed -> new Frame.End(id,
                    failed.reason() == Failure.SESSION_OVER ? Ending.SESSION_GONE : Ending.FAILED,
                    error(failed));
            case Answer.Replied(long _, Reply.Refused no) -> new Frame.End(id, switch (no.reason()) {
                case SESSION_ENDED, SESSION_NOT_FOUND -> Ending.SESSION_GONE;
                case LOCK_NOT_HELD, FENCING_TOKEN_STALE -> Ending.REFUSED;
                default -> Ending.FAILED;
            }, new CallError(
                    no.reason() == Refusal.STATE_QUOTA ? "RESOURCE_EXHAUSTED" : "FAILED_PRECONDITION",
                    no.reason() == Refusal.SESSION_ENDED ? "SESSION_EXPIRED" : no.reason().name(), "", false,
                    null));
            default -> throw new IllegalArgumentException(answer + " is no error");
        };
    }

    private static CallError error(Answer.Failed failed) {
        String code = switch (failed.reason()) {
            case NO_LEADER, UNAVAILABLE -> "UNAVAILABLE";
            case BUSY, DISK_FULL -> "RESOURCE_EXHAUSTED";
            default -> "FAILED_PRECONDITION";
        };
        String reason = switch (failed.reason()) {
            case BUSY -> "OVERLOADED";
            case DIVERGED -> "STATE_DIVERGED";
            case COMPACTED -> "REVISION_COMPACTED";
            case WAIT_TIMED_OUT -> "LOCK_WAIT_TIMEOUT";
            case SESSION_OVER -> "SESSION_EXPIRED";
            default -> failed.reason().name();
        };
        return new CallError(code, reason, Objects.toString(failed.cause(), ""), failed.maybeApplied(), null);
    }

    /** Ends all watches, as a member does when it begins to stop. */
    void interruptWatches() {
        List.copyOf(interruptions.values()).forEach(Runnable::run);
        interruptions.clear();
    }

    /** One connection. */
    private final class Client {
        final Socket socket;
        final boolean direct;
        final TreeMap<Long, Stream> streams = new TreeMap<>();
        /** The open watches and requests for grants, with the events that cancel them. */
        final TreeMap<Long, MemberEvent> claims = new TreeMap<>();

        Client(Socket socket, boolean direct) {
            this.socket = socket;
            this.direct = direct;
        }

        void receive(Frame frame) {
            switch (frame) {
                case Frame.Watch f when f.isOn() -> port.watch(socket);
                case Frame.Watch f -> port.unwatch(socket);
                case Frame.Ping f -> socket.send(f);
                case Frame.Echo f -> socket.send(new Frame.Echo(f.echo(), port.isEven()));
                case Frame.Attach f -> new Stream(this, f).attach();
                case Frame.Heartbeat f ->
                        ofStream(f.id(), stream -> stream.say(stream.heartbeat(f.sequence())));
                case Frame.Beat f -> ofStream(f.id(), stream -> stream.beat(f));
                case Frame.Goodbye f -> ofStream(f.id(), stream -> stream.ended(true));
                case Frame.ReadGeneration f -> ask(
                        id -> new MemberEvent.Read(id, Consistency.linearizable(), timeoutNanos()),
                        answer -> read(f, answer));
                case Frame.Call f when JobClient.isRead(f.command()) -> callAfterRead(f);
                case Frame.Call f -> call(f);
                case Frame.WatchGroup f -> watch(f.id(), new WatchTarget.OfGroup(f.name()), notice -> {
                    if (!(notice instanceof WatchNotice.Bookmark)) {
                        show(f);
                    }
                });
                case Frame.WatchKey f -> watchKey(f);
                case Frame.Cancel f -> cancel(f.id());
                case Frame.Closed f -> {
                    List.copyOf(streams.values())
                            .forEach(stream -> stream.ended(direct && f.byPeer() && stream.hasHeartbeat));
                    claims.replaceAll((_, event) -> event instanceof MemberEvent.GiveBack back
                            ? new MemberEvent.CutOff(back.id(), back.command())
                            : event);
                    List.copyOf(claims.keySet()).forEach(this::cancel);
                }
                default -> throw new IllegalArgumentException("a member received " + frame);
            }
        }

        void ofStream(long id, Consumer<Stream> action) {
            Stream stream = streams.get(id);
            if (stream != null && process.member() != null) {
                action.accept(stream);
            }
        }

        void cancel(long id) {
            ofStream(id, stream -> stream.ended(false));
            MemberEvent claim = claims.remove(id);
            if (claim != null) {
                process.happened(claim);
            }
        }

        void read(Frame.ReadGeneration read, Answer answer) {
            if (!(answer instanceof Answer.MayRead)) {
                socket.send(error(read.id(), answer));
                return;
            }
            Session session = member().state().session(read.session());
            socket.send(session == null
                    ? new Frame.End(read.id(), Ending.SESSION_GONE, false)
                    : new Frame.Generation(read.id(), session.attachGeneration()));
        }

        void watch(long call, WatchTarget target, Consumer<WatchNotice> report) {
            if (process.member() == null || port.isDraining()) {
                socket.send(new Frame.End(call, port.isDraining() ? Ending.NOT_SENT : Ending.FAILED, false));
                return;
            }
            long id = process.newId();
            interruptions.put(id, () -> {
                if (claims.containsKey(call)) {
                    cancel(call);
                    socket.send(new Frame.End(call, Ending.NOT_SENT, false));
                }
            });
            claims.put(call, new MemberEvent.Cancel(id));
            watches.put(id, notice -> {
                if (notice instanceof WatchNotice.Ended ended) {
                    claims.remove(call);
                    socket.send(error(call, new Answer.Failed(ended.reason(), false, null, 0)));
                } else {
                    report.accept(notice);
                }
            });
            process.happened(new MemberEvent.Watch(id, target));
        }

        void watchKey(Frame.WatchKey request) {
            long call = request.id();
            boolean[] awaitsBookmark = {request.startRevision() > 0};
            watch(call, new WatchTarget.Values(KeyRange.of(request.key()), request.startRevision()),
                    notice -> {
                        switch (notice) {
                            case WatchNotice.Started n ->
                                    socket.send(new Frame.KeyChange(call, List.of(), n.revision(), false));
                            case WatchNotice.Changes n ->
                                    socket.send(new Frame.KeyChange(call, n.events(), n.revision(), false));
                            case WatchNotice.Bookmark n when awaitsBookmark[0]
                                    || !request.hasRareBookmarks() -> {
                                awaitsBookmark[0] = false;
                                socket.send(new Frame.KeyChange(call, List.of(), n.revision(), true));
                            }
                            default -> {}
                        }
                    });
        }

        void show(Frame.WatchGroup request) {
            socket.send(new Frame.View(request.id(),
                    GroupReader.read(member().state(), request.name()).status().view()));
        }

        void callAfterRead(Frame.Call call) {
            ask(id -> new MemberEvent.Read(id, Consistency.linearizable(), timeoutNanos()), answer -> {
                if (answer instanceof Answer.MayRead) {
                    call(call);
                } else {
                    socket.send(error(call.id(), answer));
                }
            });
        }

        void call(Frame.Call call) {
            ask(id -> switch (call.command()) {
                case Command.OpenSession open ->
                        new MemberEvent.Attach(id, open, timeoutNanos(), Long.MAX_VALUE);
                case Command.AcquireLock acquire -> {
                    claims.put(call.id(), new MemberEvent.GiveBack(id, acquire));
                    yield new MemberEvent.Acquire(id, acquire, call.waitNanos(), timeoutNanos());
                }
                case Command.Campaign campaign -> {
                    claims.put(call.id(), new MemberEvent.Cancel(id));
                    campaigns.put(id, notice -> report(call.id(), notice));
                    yield new MemberEvent.Stand(id, campaign, timeoutNanos());
                }
                default -> new MemberEvent.Submit(id, call.command(), timeoutNanos());
            }, answer -> answer(call.id(), answer));
        }

        void report(long id, ClaimNotice notice) {
            switch (notice) {
                case ClaimNotice.Queued n ->
                        socket.send(new Frame.Answer(id, new Reply.Queued(n.position()), false));
                case ClaimNotice.Granted n ->
                        socket.send(new Frame.Answer(id, new Reply.Granted(n.token()), true));
                case ClaimNotice.Left n -> answer(id, new Answer.Replied(0, new Reply.Done(true)));
            }
        }

        void answer(long id, Answer answer) {
            boolean isClaim = claims.remove(id) != null;
            if (!(answer instanceof Answer.Replied(long _, Reply reply)) || reply instanceof Reply.Refused) {
                socket.send(error(id, answer));
                return;
            }
            socket.send(new Frame.Answer(id, reply, isClaim && reply instanceof Reply.Granted));
            socket.send(new Frame.End(id, Ending.COMPLETED, false));
            if (reply instanceof Reply.Attached opened) {
                process.detachAfterTtl(opened);
            }
        }
    }

    /** The stream of a session. */
    private final class Stream {
        final Client client;
        final Frame.Attach request;
        final long session;
        long generation;
        long ttlNanos;
        long heardNanos;
        long sent;
        boolean hasHeartbeat;
        boolean over;

        Stream(Client client, Frame.Attach request) {
            this.client = client;
            this.request = request;
            this.session = request.session();
        }

        void attach() {
            client.streams.put(request.id(), this);
            var command = new Command.AttachSession(session, request.secret());
            ask(id -> new MemberEvent.Attach(id, command, timeoutNanos(), Long.MAX_VALUE), answer -> {
                if (answer instanceof Answer.Replied(long _, Reply.Attached reply)) {
                    attached(reply);
                } else {
                    forget();
                    client.socket.send(error(request.id(), answer));
                }
            });
        }

        void attached(Reply.Attached reply) {
            generation = reply.attachGeneration();
            ttlNanos = reply.ttlMillis() * MILLISECOND_NANOS;
            heardNanos = machine.nowNanos();
            Stream before = bySession.get(session);
            if (over) {
                detach(ttlNanos);
            } else if (before != null && before.generation > generation) {
                changed(SessionStatus.MOVED);
            } else {
                if (before != null) {
                    before.changed(SessionStatus.MOVED);
                }
                bySession.put(session, this);
                say(new SessionMessage.Attached(session, generation, ttlNanos, status(), guaranteedNanos()));
                checkSilence();
            }
        }

        SessionMessage heartbeat(long sequence) {
            heardNanos = machine.nowNanos();
            hasHeartbeat = true;
            return new SessionMessage.HeartbeatReply(sequence, status(), guaranteedNanos());
        }

        void beat(Frame.Beat beat) {
            SessionMessage reply = heartbeat(beat.sequence());
            if (beat.received() == sent) {
                client.socket.send(new Frame.Beat(beat.id(), beat.sequence(), sent, reply));
            } else {
                say(reply);
            }
        }

        void changed(SessionStatus status) {
            var change = new SessionMessage.StateChange(status, guaranteedNanos(), false);
            say(change);
            if (change.isLast()) {
                forget();
                client.socket.send(new Frame.End(request.id(), Ending.COMPLETED, false));
            }
        }

        void checkSilence() {
            if (over) {
                return;
            }
            if (untilSilentNanos() > 0) {
                outside.at(outside.facts().nowNanos() + untilSilentNanos() + MILLISECOND_NANOS,
                        () -> run(this::checkSilence));
            } else {
                ended(false);
                client.socket.send(new Frame.End(request.id(), Ending.FAILED, false));
            }
        }

        long untilSilentNanos() {
            return heardNanos + ttlNanos - machine.nowNanos();
        }

        /** @param left whether it is known that the client has left */
        void ended(boolean left) {
            if (!over) {
                forget();
                if (generation != 0) {
                    detach(left ? request.graceNanos() : untilSilentNanos());
                }
            }
        }

        void detach(long graceNanos) {
            process.happened(new MemberEvent.Detach(session, generation, graceNanos));
        }

        void forget() {
            over = true;
            client.streams.remove(request.id());
            bySession.remove(session, this);
        }

        SessionStatus status() {
            return Objects.requireNonNullElse(member().sessionStatus(session), SessionStatus.JEOPARDY);
        }

        long guaranteedNanos() {
            return Math.max(0, member().guaranteedForNanos(session, machine.nowNanos()));
        }

        void say(SessionMessage message) {
            sent++;
            client.socket.send(new Frame.Message(request.id(), message));
        }
    }
}
