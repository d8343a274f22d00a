package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.SessionMessage;
import dev.synod.member.SessionStatus;
import dev.synod.paxos.Bytes;
import dev.synod.simulation.port.Knob;
import dev.synod.state.Command;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An application with one session, whose client has several endpoints. It competes for one lock and writes
 * values, one call at a time, and repeats no call. It relies on every guarantee that it was given, by its own
 * clock, until it ends. Like the Java client, it closes a connection only when it has attached over another.
 */
final class Application {
    static final String MOVES = "application moves";
    static final String ATTACHED_AGAIN = "application hears of another attachment";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long CALL_NANOS_MAX = 4_000 * MILLISECOND_NANOS;
    private static final int UNANSWERED_MAX = 4;
    private static final String LOCK = "behind-agents";
    private static final String OWNER = "owner";
    private static final Bytes SECRET = Bytes.of(new byte[Limits.SECRET_HASH_BYTES]);

    private final Pods pods;
    private final Pod pod;
    private final PromiseOracle oracle;
    private final long ttlNanos;
    private final boolean direct;
    private final List<Socket> previous = new ArrayList<>();
    /** When the request to attach (0) and the unanswered heartbeats of the current stream were sent. */
    private final TreeMap<Long, Long> sentNanos = new TreeMap<>();
    private @Nullable Socket socket;
    private long lastId;
    private long session;
    private long stream;
    private boolean attached;
    private long guaranteedUntilNanos;
    private long token;
    private long call;
    private @Nullable Command asked;

    Application(Pods pods, Pod pod, PromiseOracle oracle) {
        this.pods = pods;
        this.pod = pod;
        this.oracle = oracle;
        this.ttlNanos = pods.knobs().get(Knob.SESSION_TTL);
        this.direct = pods.random().chance(0.7);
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

    /** The token with which it considers itself the holder of the lock; 0 if it does not. */
    long heldToken() {
        return reliesForNanos() > 0 ? token : 0;
    }

    boolean uses(Host sidecar) {
        return socket != null && socket.peer().host() == sidecar;
    }

    /** Completes its stream before it ends. */
    void sayGoodbye() {
        send(new Frame.Goodbye(stream));
    }

    private void send(Frame frame) {
        if (socket != null) {
            socket.send(frame);
        }
    }

    // ---- the session --------------------------------------------------------------------------------------

    /** Continues over a new connection, to the same sidecar or another one. */
    void move() {
        giveUpCall();
        if (socket != null) {
            previous.add(socket);
        }
        Socket next = pods.connect(pod, pods.anySidecar(), direct);
        next.receiveBy(frame -> {
            if (socket == next) {
                receive(frame);
            }
        });
        socket = next;
        if (session != 0) {
            pods.count(MOVES);
            attach();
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
        switch (frame) {
            case Frame.Message f when f.id() == stream -> hear(f.message());
            case Frame.End f when f.id() == stream -> streamEnded(f.ending() == Ending.SESSION_GONE);
            case Frame.Answer f when f.id() == call -> answered(f.reply());
            case Frame.End f when f.id() == call -> callEnded(f);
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
            case SessionMessage.StateChange m when m.isLast() ->
                    streamEnded(m.status() == SessionStatus.EXPIRED);
            default -> {}
        }
    }

    private void guaranteed(long sequence, long nanos) {
        Long sent = sentNanos.remove(sequence);
        if (sent != null) {
            guaranteedUntilNanos = Math.max(guaranteedUntilNanos, sent + nanos);
            oracle.relies(this);
        }
    }

    private void streamEnded(boolean sessionGone) {
        stream = 0;
        attached = false;
        if (sessionGone) {
            pods.replace(this);
        }
    }

    // ---- calls --------------------------------------------------------------------------------------------

    private void work() {
        if (socket != null && socket.isOpen() && call == 0 && (session == 0 || attached)) {
            long id = ++lastId;
            Command command = next(id);
            call = id;
            asked = command;
            send(new Frame.Call(id, command));
            pod.after(CALL_NANOS_MAX, () -> {
                if (call == id && session == 0) {
                    move(); // no heartbeat would notice a dead connection
                } else if (call == id) {
                    giveUpCall();
                }
            });
        }
        pod.after(pods.random().between(20, 200) * MILLISECOND_NANOS, this::work);
    }

    /** Each request acknowledges the earlier ones, so that a late release cannot undo a later grant. */
    private Command next(long id) {
        if (session == 0) {
            return new Command.OpenSession((int) (ttlNanos / MILLISECOND_NANOS), pod.toString(), List.of(),
                    SECRET);
        }
        var request = new Request(session, id, id);
        if (token == 0 && pods.random().chance(0.2)) {
            return new Command.AcquireLock(request, LOCK, OWNER, LockMode.EXCLUSIVE, 1, true);
        }
        if (token != 0 && pods.random().chance(0.15)) {
            var release = new Command.ReleaseLock(request, LOCK, OWNER, token);
            token = 0;
            return release;
        }
        return Command.Commit.of(pods.random().chance(0.8) ? request : Request.unremembered(session),
                new Operation.Put(PromiseOracle.KEY, Bytes.of(tag(id).getBytes(StandardCharsets.UTF_8)), 0));
    }

    private String tag(long id) {
        return pod + "/" + id;
    }

    private void answered(Reply reply) {
        if (reply instanceof Reply.Attached opened) {
            session = opened.session();
            attach();
        } else if (reply instanceof Reply.Granted granted && asked instanceof Command.AcquireLock) {
            token = granted.token();
            oracle.relies(this);
        }
    }

    private void callEnded(Frame.End end) {
        if (asked instanceof Command.Commit && end.ending() != Ending.COMPLETED && !end.maybeApplied()) {
            oracle.denied(tag(call));
        }
        call = 0;
    }

    private void giveUpCall() {
        if (call != 0) {
            send(new Frame.Cancel(call));
            call = 0;
        }
    }
}
