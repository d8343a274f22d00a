package dev.synod.simulation.agents;

import dev.synod.agent.AgentCore;
import dev.synod.agent.AgentEffect;
import dev.synod.agent.AgentEvent;
import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.agent.LinkEffect;
import dev.synod.agent.SessionMessage;
import dev.synod.claim.Claim;
import dev.synod.member.Moment;
import dev.synod.member.SessionStatus;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Command;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The process of an agent: the production {@link AgentCore}, and a model of {@code dev.synod.node.agent},
 * which carries out the effects.
 */
final class AgentProcess implements Sidecar {
    static final String READS_GENERATION = "agent reads a generation";
    static final String ENDS_SESSION = "agent ends a session";
    static final String GRANTS = "agent reports a grant";
    static final String ADMITS_EFFECT = "agent adds maybe_applied";
    static final String SHARES = "agent shares a change";
    static final String CONTINUES = "agent continues a watch";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long PATIENCE_NANOS = 1_500 * MILLISECOND_NANOS;
    private static final Frame.End FAILED = new Frame.End(0, Ending.FAILED, false);

    /** A stream or a call of an application, with the id that it has on its connection. */
    private record Served(Client client, long id, Frame.@Nullable Forwarded call) {}

    private final Pods pods;
    private final Pod pod;
    private final AgentCore core;
    private final TreeMap<Long, Served> served = new TreeMap<>();
    private final AgentLinks links;
    private Frame.@Nullable KeyChange lastChange;
    private long lastNumber;
    private long timerNanos = Long.MAX_VALUE;

    AgentProcess(Pods pods, Pod pod, List<String> names) {
        this.pods = pods;
        this.pod = pod;
        this.core = new AgentCore(names, pods.theme().times(), PATIENCE_NANOS,
                pods.random().child(pod.toString()));
        this.links = new AgentLinks(pods, pod, this::happened);
        pod.after(0, () -> happened(new AgentEvent.Tick()));
    }

    AgentLinks links() {
        return links;
    }

    @Override
    public Pod host() {
        return pod;
    }

    @Override
    public Consumer<Frame> accept(Socket socket, boolean direct) {
        return new Client(socket, direct)::receive;
    }

    private void happened(AgentEvent event) {
        core.step(new Moment(pod.nowNanos(), 0), event).forEach(this::carryOut);
        long dueNanos = core.nextDeadlineNanos();
        if (dueNanos < timerNanos) {
            timerNanos = dueNanos;
            pod.after(dueNanos - pod.nowNanos(), () -> {
                if (timerNanos == dueNanos) {
                    timerNanos = Long.MAX_VALUE;
                    happened(new AgentEvent.Tick());
                }
            });
        }
    }

    private void carryOut(AgentEffect effect) {
        switch (effect) {
            case LinkEffect e -> links.carryOut(e);
            case AgentEffect.ReadGeneration e -> {
                pods.count(READS_GENERATION);
                links.begin(e.request(), new Frame.ReadGeneration(e.request(), e.session()));
            }
            // A member applies no grace to the goodbye of an agent.
            case AgentEffect.AttachSession e ->
                    links.begin(e.request(), new Frame.Attach(e.request(), e.session(), e.secret(), 0));
            case AgentEffect.Forward e -> {
                Served forwarded = Objects.requireNonNull(served.get(e.call()));
                links.begin(e.request(), Objects.requireNonNull(forwarded.call).withId(e.request()));
            }
            case AgentEffect.ContinueWatch e -> {
                pods.count(CONTINUES);
                links.begin(e.request(), e.watch() instanceof Frame.WatchKey f
                        ? new Frame.WatchKey(e.request(), f.key(), e.startRevision(), f.hasRareBookmarks())
                        : ((Frame.Forwarded) e.watch()).withId(e.request()));
            }
            case AgentEffect.SendHeartbeat e -> links.beat(e.request(), e.sequence());
            case AgentEffect.EndSession e -> {
                pods.count(ENDS_SESSION);
                links.sendLast(e.request(), new Frame.Goodbye(e.request()));
            }
            case AgentEffect.Cancel e -> links.sendLast(e.request(), new Frame.Cancel(e.request()));
            case AgentEffect.SendToStream e ->
                    tell(Objects.requireNonNull(served.get(e.stream())), e.message());
            case AgentEffect.RefuseStream e -> end(e.stream(), (Frame.End) e.status(), false);
            case AgentEffect.FailStream e -> end(e.stream(), FAILED, false);
            case AgentEffect.Answer(long call, Frame.View shown) -> {
                Served watch = Objects.requireNonNull(served.get(call));
                watch.client.socket.send(new Frame.View(watch.id, shown.view()));
            }
            case AgentEffect.Answer(long call, Frame.KeyChange changed) -> {
                Served watch = Objects.requireNonNull(served.get(call));
                if (changed.equals(lastChange) && !changed.events().isEmpty()) {
                    pods.count(SHARES);
                }
                lastChange = changed;
                watch.client.socket.send(new Frame.KeyChange(watch.id, changed.events(), changed.revision(),
                        changed.isBookmark()));
            }
            case AgentEffect.Answer e ->
                    answer(Objects.requireNonNull(served.get(e.call())), (Frame.Answer) e.answer());
            case AgentEffect.EndCall e -> {
                Frame.End status = (Frame.End) e.status();
                if (e.maybeApplied() && !status.maybeApplied()) {
                    pods.count(ADMITS_EFFECT);
                }
                end(e.call(), status, e.maybeApplied());
            }
            case AgentEffect.FailCall e -> end(e.call(), FAILED, e.maybeApplied());
        }
    }

    // ---- applications -------------------------------------------------------------------------------------

    /** The session that asks for a grant; 0 for other commands. */
    private static long claimant(Command command) {
        return switch (command) {
            case Command.AcquireLock c -> c.request().session();
            case Command.Campaign c -> c.request().session();
            default -> 0;
        };
    }

    private static boolean isResumable(Frame.Forwarded call) {
        return call.waitNanos() == Claim.UNLIMITED;
    }

    private static void tell(Served stream, SessionMessage message) {
        stream.client.status = switch (message) {
            case SessionMessage.Attached m -> m.status();
            case SessionMessage.StateChange m -> m.isLast() ? null : m.status();
            default -> stream.client.status;
        };
        stream.client.socket.send(new Frame.Message(stream.id, message));
    }

    private void answer(Served call, Frame.Answer answer) {
        if (answer.isGrant() && call.client.status != null) {
            pods.count(GRANTS);
            if (call.client.status != SessionStatus.ACTIVE) {
                throw new Violation("guarantee", pod + " reported " + answer.reply() + " for " + call.call
                        + " after it had reported that the session is " + call.client.status);
            }
        }
        call.client.socket.send(new Frame.Answer(call.id, answer.reply(), answer.isGrant()));
    }

    private void end(long number, Frame.End end, boolean maybeApplied) {
        Served ended = Objects.requireNonNull(served.remove(number));
        boolean isCut = end.equals(FAILED) || end.error().reason().equals("SESSION_NOT_ATTACHED");
        if (isCut && pods.isCalm() && ended.call != null && !isResumable(ended.call)) {
            throw new Violation("harmless", pod + " failed " + ended.call + " without a fault: " + end);
        }
        ended.client.numbers.remove(ended.id);
        ended.client.status = ended.call == null ? null : ended.client.status;
        ended.client.socket.send(end.forwarded(ended.id, maybeApplied));
    }

    /** The connection of an application, which has at most one stream. */
    private final class Client {
        final Socket socket;
        final boolean direct;
        /** The numbers of its stream and its calls in the core, by their ids. */
        final TreeMap<Long, Long> numbers = new TreeMap<>();
        /** What its stream was told last; null while it is not attached. */
        @Nullable SessionStatus status;
        boolean hasHeartbeat;

        Client(Socket socket, boolean direct) {
            this.socket = socket;
            this.direct = direct;
        }

        void receive(Frame frame) {
            switch (frame) {
                case Frame.Attach f -> happened(new AgentEvent.Attach(
                        serve(f.id(), null), f.session(), f.secret(), f.graceNanos(), 1));
                case Frame.Heartbeat f -> {
                    hasHeartbeat = true;
                    happened(new AgentEvent.Heartbeat(numbers.getOrDefault(f.id(), 0L), f.sequence()));
                }
                case Frame.Call f -> happened(new AgentEvent.Called(serve(f.id(), f),
                        f.command() instanceof Command.OfClient c && c.request().isRemembered()
                                ? Repetition.REMEMBERED
                                : Repetition.HARMFUL,
                        claimant(f.command()), Long.MAX_VALUE, isResumable(f)));
                case Frame.WatchGroup f -> watch(f.id(), f, null);
                case Frame.WatchKey f -> watch(f.id(), f, new AgentEvent.History(
                        f.key() + " " + f.hasRareBookmarks(), f.startRevision(), f.hasRareBookmarks()));
                case Frame.Goodbye f -> leave(f.id(), true);
                case Frame.Cancel f -> leave(f.id(), false);
                case Frame.Closed f -> List.copyOf(numbers.keySet())
                        .forEach(id -> leave(id, direct && f.byPeer() && hasHeartbeat));
                default -> throw new IllegalArgumentException("an agent received " + frame);
            }
        }

        void watch(long id, Frame.Forwarded request, AgentEvent.@Nullable History history) {
            happened(new AgentEvent.Called(serve(id, request), Repetition.READS, 0, Long.MAX_VALUE, true,
                    new AgentEvent.Watched(request, history)));
        }

        long serve(long id, Frame.@Nullable Forwarded call) {
            numbers.put(id, ++lastNumber);
            served.put(lastNumber, new Served(this, id, call));
            return lastNumber;
        }

        void leave(long id, boolean closedByClient) {
            Long number = numbers.remove(id);
            Served left = number == null ? null : served.remove(number);
            if (number != null && left != null) {
                status = left.call == null ? null : status;
                happened(left.call == null
                        ? new AgentEvent.ApplicationLeft(number, closedByClient)
                        : new AgentEvent.Cancelled(number));
            }
        }
    }
}
