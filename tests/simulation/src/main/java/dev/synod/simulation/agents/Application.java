package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.SessionMessage;
import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.RequestWindow;
import dev.synod.member.SessionStatus;
import dev.synod.simulation.port.Knob;
import dev.synod.state.Command;
import dev.synod.state.Domain;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application with one session, whose client has several endpoints. Its workers compete for a lock and a
 * leadership. It also writes values, one at a time, and repeats no write. It relies on every guarantee that
 * it was given, by its own clock, until it ends. Like the Java client, it closes a connection only when it
 * has attached over another.
 */
final class Application implements ClaimSession {
    static final String GIVES_UP = "application gives up its session";
    static final String BREAKS = "application breaks the lock";
    static final String MOVES = "application moves";
    static final String ATTACHED_AGAIN = "application hears of another attachment";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long CALL_NANOS_MAX = 4_000 * MILLISECOND_NANOS;
    private static final int UNANSWERED_MAX = 4;
    /** So small that requests wait for ids, and are waived. */
    private static final int SMALL_SPAN = 8;
    private static final Bytes SECRET = Bytes.of(new byte[Limits.SECRET_HASH_BYTES]);

    private final Pods pods;
    private final Pod pod;
    private final PromiseOracle oracle;
    private final long ttlNanos;
    private final boolean direct;
    private final boolean isUndisturbed;
    private final List<Socket> previous = new ArrayList<>();
    /** When the request to attach (0) and the unanswered heartbeats of the current stream were sent. */
    private final TreeMap<Long, Long> sentNanos = new TreeMap<>();
    private final RequestWindow window;
    private final List<Worker> workers = new ArrayList<>();
    /** The receivers of the open calls. */
    private final TreeMap<Long, Consumer<Frame>> calls = new TreeMap<>();
    /** An application with an owner has no workers, and writes no values. */
    private final @Nullable SessionOwner owner;
    private @Nullable JobClient job;
    private @Nullable Socket socket;
    private long lastId;
    private long session;
    private long stream;
    private boolean attached;
    private long guaranteedUntilNanos;
    private boolean isDenied;

    Application(Pods pods, Pod pod, PromiseOracle oracle, @Nullable SessionOwner owner) {
        this.owner = owner;
        this.pods = pods;
        this.pod = pod;
        this.oracle = oracle;
        this.ttlNanos = pods.knobs().get(Knob.SESSION_TTL);
        this.window = new RequestWindow(pods.random().chance(0.2) ? SMALL_SPAN : RequestWindow.SPAN_MAX);
        this.direct = pods.random().chance(0.7);
        this.isUndisturbed = pods.hasBadMinority() && pods.random().chance(0.35);
        pod.after(pods.random().below(ttlNanos / 10), this::beat);
        pod.after(0, this::work);
    }

    Pod pod() {
        return pod;
    }

    /** 0 until it has one. */
    long session() {
        return session;
    }

    /** For how long it still relies on its session; 0 or less if it does not. */
    long reliesForNanos() {
        return pod.isAlive() ? guaranteedUntilNanos - pod.nowNanos() : 0;
    }

    List<Worker> workers() {
        return workers;
    }

    /** Whether it has no workers, so that nothing about its session changes. */
    boolean isUndisturbed() {
        return isUndisturbed;
    }

    boolean runsJob() {
        return job != null && job.isRunning();
    }

    void deny() {
        isDenied = true;
    }

    boolean isDenied() {
        return isDenied;
    }

    boolean uses(Host sidecar) {
        return socket != null && socket.peer().host() == sidecar;
    }

    /** Whether it is connected to a member without an agent. */
    boolean isAtMember() {
        return socket != null && socket.peer().host() instanceof MemberFrontend;
    }

    /** Completes its stream before it ends. */
    void sayGoodbye() {
        send(new Frame.Goodbye(stream));
    }

    /** Gives up the session, or learns that it has ended. */
    void end() {
        if (owner != null) {
            owner.sessionEnded();
        } else {
            pods.replace(this);
        }
    }

    private void send(Frame frame) {
        if (socket != null) {
            socket.send(frame);
        }
    }

    // ---- the session --------------------------------------------------------------------------------------

    /** Continues over a new connection, to the same sidecar or another one. */
    void move() {
        if (owner != null && !owner.moves()) {
            send(new Frame.Cancel(stream));
            streamEnded(false);
            return;
        }
        List<Long> interrupted = List.copyOf(calls.keySet());
        if (socket != null) {
            previous.add(socket);
        }
        Socket next = pods.connect(pod, owner == null ? pods.anySidecar() : owner.sidecar(), direct);
        next.receiveBy(frame -> {
            if (owner != null) {
                owner.received(next, socket == next, frame);
            }
            if (socket == next) {
                receive(frame);
            }
        });
        socket = next;
        if (session != 0) {
            pods.count(MOVES);
            attach();
        }
        interrupted.forEach(this::fail);
    }

    void moveIfClosed() {
        if (socket != null && !socket.isOpen()) {
            move();
        }
    }

    private void attach() {
        stream = ++lastId;
        attached = false;
        sentNanos.clear();
        sentNanos.put(0L, pod.nowNanos());
        send(new Frame.Attach(stream, session, SECRET, pods.knobs().get(Knob.GRACE)));
    }

    private void beat() {
        boolean unanswered = !sentNanos.isEmpty()
                && pod.nowNanos() - sentNanos.firstEntry().getValue() > UNANSWERED_MAX * ttlNanos / 10;
        if (socket == null || !socket.isOpen() || unanswered || session != 0 && stream == 0) {
            move();
        } else if (attached) {
            heartbeat();
        }
        pod.after(ttlNanos / 10, this::beat);
    }

    private void heartbeat() {
        sentNanos.put(++lastId, pod.nowNanos());
        send(new Frame.Heartbeat(stream, lastId));
    }

    private void receive(Frame frame) {
        if (owner != null && frame instanceof Frame.End end && end.ending() != Ending.COMPLETED) {
            owner.failed(end.error());
        }
        switch (frame) {
            case Frame.Message f when f.id() == stream -> hear(f.message());
            case Frame.End f when f.id() == stream -> streamEnded(f.ending() == Ending.SESSION_GONE);
            case Frame.Answer f -> calls.getOrDefault(f.id(), ignored -> {}).accept(f);
            case Frame.View f -> calls.getOrDefault(f.id(), ignored -> {}).accept(f);
            case Frame.KeyChange f -> calls.getOrDefault(f.id(), ignored -> {}).accept(f);
            case Frame.End f when calls.containsKey(f.id()) -> calls.remove(f.id()).accept(f);
            default -> {} // the next beat notices a closed connection
        }
    }

    private void hear(SessionMessage message) {
        switch (message) {
            case SessionMessage.Attached m when attached -> pods.count(ATTACHED_AGAIN);
            case SessionMessage.Attached m -> {
                attached = true;
                guaranteed(0, m.guaranteedNanos());
                previous.forEach(Socket::close);
                previous.clear();
                heartbeat();
            }
            case SessionMessage.HeartbeatReply m -> guaranteed(m.sequence(), m.guaranteedNanos());
            case SessionMessage.ClaimLost(Frame.Loss loss) when owner != null -> owner.noticed(loss);
            case SessionMessage.ClaimLost(Frame.Loss loss) -> workers.forEach(worker -> worker.noticed(loss));
            case SessionMessage.StateChange m when m.isLast() ->
                    streamEnded(m.status() == SessionStatus.EXPIRED);
            default -> {}
        }
        if (message instanceof SessionMessage.Attached) {
            workers.forEach(Worker::reattached);
            if (job != null) {
                job.reattached();
            }
            if (owner != null) {
                owner.attached();
            }
        }
    }

    private void guaranteed(long sequence, long nanos) {
        Long sent = sentNanos.remove(sequence);
        if (sent != null) {
            guaranteedUntilNanos = Math.max(guaranteedUntilNanos, sent + nanos);
            workers.forEach(worker -> worker.gate().guaranteed());
            oracle.relies(this);
        }
    }

    private void streamEnded(boolean sessionGone) {
        stream = 0;
        attached = false;
        if (sessionGone) {
            end();
        }
    }

    // ---- calls --------------------------------------------------------------------------------------------

    /** Sends a call, and returns an action that cancels it. A call that does not wait has a time limit. */
    Runnable call(Command command, long waitNanos, Consumer<Frame> receiver) {
        return call(new Frame.Call(0, command, waitNanos), receiver);
    }

    /** The same for any request. It gets its id here. */
    Runnable call(Frame.Forwarded request, Consumer<Frame> receiver) {
        long id = ++lastId;
        calls.put(id, receiver);
        send(request.withId(id));
        if (request.waitNanos() == 0) {
            pod.after(CALL_NANOS_MAX, () -> fail(id));
        }
        return () -> {
            calls.remove(id);
            send(new Frame.Cancel(id));
        };
    }

    /** Sends a commit. Like a unary call, it has one result, at its end. */
    Runnable commit(Command.Commit command, long waitNanos, Consumer<Reply.Committed> answered,
            Consumer<CallError> failed) {
        Reply.Committed[] reply = new Reply.Committed[1];
        return call(command, waitNanos, frame -> {
            if (frame instanceof Frame.Answer(long _, Reply.Committed committed, boolean _)) {
                reply[0] = committed;
            } else if (frame instanceof Frame.End end && reply[0] == null) {
                failed.accept(end.error());
            } else if (frame instanceof Frame.End) {
                answered.accept(reply[0]);
            }
        });
    }

    private void fail(long call) {
        if (calls.containsKey(call)) {
            send(new Frame.Cancel(call));
            receive(new Frame.End(call, Ending.LOST, true));
        }
    }

    private void work() {
        if (pods.outside().isHealed() && !pods.theme().hasGroup()) {
            return;
        }
        if (socket == null || !socket.isOpen() || session != 0 && !attached) {
            workLater();
        } else if (session == 0) {
            call(new Command.OpenSession((int) (ttlNanos / MILLISECOND_NANOS),
                    owner == null ? pod.toString() : owner.identity(pod), List.of(), SECRET),
                    0, this::opened);
        } else if (pods.hasBadMinority() && pods.random().chance(0.005)) {
            pods.count(BREAKS);
            call(new Command.BreakLock(Request.NONE, PromiseOracle.NAME, 0, "a test"), 0, ignored -> {});
            workLater();
        } else {
            window.begin(RequestWindow.Kind.SHORT, this::write);
        }
    }

    private void workLater() {
        long millisMax = pods.theme() == Theme.REACH ? 2_000 : 400; // those runs are long
        pod.after(pods.random().between(20, millisMax) * MILLISECOND_NANOS, this::work);
    }

    private void opened(Frame frame) {
        if (frame instanceof Frame.Answer(long _, Reply.Attached opened, boolean _)) {
            session = opened.session();
            attach();
            if (owner != null) {
                return;
            }
            for (Domain domain : List.of(Domain.LOCK, Domain.LOCK, Domain.ELECTION)) {
                if (!pods.hasBadMinority() || !isUndisturbed && pods.random().chance(0.5)) {
                    workers.add(new Worker(pods, this, oracle, domain, "worker-" + workers.size()));
                }
            }
            job = pods.knobs().isOn(Knob.JOBS) && !isUndisturbed
                    ? new JobWorker(pods, this, oracle.job())
                    : null;
            return;
        }
        if (session == 0) {
            pod.after(0, this::move); // no heartbeat would notice a dead connection
        } else if (owner != null) {
            return;
        }
        workLater();
    }

    private void write(long id) {
        String tag = pod + "/" + id;
        Request request = pods.random().chance(0.8)
                ? new Request(session, id, window.ackedBelow(id))
                : Request.unremembered(session);
        var put = new Operation.Put(PromiseOracle.NAME, Bytes.of(tag.getBytes(StandardCharsets.UTF_8)), 0);
        oracle.writes(tag, this);
        call(Command.Commit.of(request, put), 0, frame -> {
            if (frame instanceof Frame.End end) {
                if (end.ending() != Ending.COMPLETED && !end.maybeApplied()) {
                    oracle.denied(tag);
                }
                window.end(id);
                workLater();
            }
        });
    }

    // ---- for claims ---------------------------------------------------------------------------------------

    @Override
    public RequestWindow window() {
        return window;
    }

    @Override
    public long callNanos() {
        return CALL_NANOS_MAX;
    }

    @Override
    public long ttlNanos() {
        return ttlNanos;
    }

    @Override
    public boolean acceptsGrants() {
        return reliesForNanos() > 0;
    }

    /** Whether a call has learned of the end of the session before its stream. */
    static boolean isOver(CallError error) {
        return error.reason().equals("SESSION_EXPIRED") || error.reason().equals("SESSION_NOT_FOUND");
    }

    @Override
    public void giveUp(CallError refusal) {
        boolean mayLeaveKey = pods.theme() == Theme.HOLDS && refusal.needsRepair();
        if (!isDenied && !isOver(refusal) && !mayLeaveKey) {
            throw new IllegalStateException(pod + " has its rights, but gives up after " + refusal);
        }
        pods.count(GIVES_UP);
        pod.after(0, this::end);
    }

    @Override
    public long nowNanos() {
        return pod.nowNanos();
    }

    @Override
    public long random() {
        return pods.random().nextLong();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        List<Runnable> planned = new ArrayList<>(List.of(task));
        pod.after(delayNanos, () -> List.copyOf(planned).forEach(Runnable::run));
        return planned::clear;
    }
}
