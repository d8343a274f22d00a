package dev.synod.simulation.agents;

import dev.synod.agent.AgentEvent;
import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.LinkEffect;
import dev.synod.agent.LinkEvent;
import dev.synod.agent.Obstacle;
import dev.synod.agent.Roster;
import dev.synod.simulation.check.Violation;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A model of the connections of one agent to members. It carries out effects, and decides nothing. */
final class AgentLinks {
    static final String MOVES = "agent moves voluntarily";
    static final String STRANGER = "agent meets another cluster";
    static final String REFUSED = "new agent finds no room";

    private static final long NEAR_NANOS = 50_000;
    private static final long FAR_NANOS = 500_000;
    private static final Frame.End BROKEN = new Frame.End(0, Ending.LOST, false);

    private final Pods pods;
    private final Pod pod;
    private final int zone;
    private final Consumer<AgentEvent> events;
    private final TreeMap<Long, Link> links = new TreeMap<>();
    private final TreeMap<Long, Link> requests = new TreeMap<>();
    private @Nullable Link used;
    private boolean isCutOff;
    private int moves;

    AgentLinks(Pods pods, Pod pod, Consumer<AgentEvent> events) {
        this.pods = pods;
        this.pod = pod;
        this.zone = pods.random().below(pods.zones());
        this.events = events;
    }

    boolean hasMember() {
        return used != null;
    }

    boolean isInOwnZone() {
        return used != null && used.isNear;
    }

    boolean isCutOff() {
        return isCutOff;
    }

    /** The number of its voluntary moves. */
    int moves() {
        return moves;
    }

    /** Its open links pass only old streams from now on. New calls either fail at once, or get no answer. */
    void block(boolean failsAtOnce) {
        for (Link link : links.values()) {
            link.isBlocked = true;
            link.failsAtOnce = failsAtOnce;
        }
    }

    /** Sets whether all new connections fail. */
    void cutOff(boolean isOn) {
        isCutOff = isOn;
    }

    void carryOut(LinkEffect effect) {
        pods.outside().note(0, () -> pod + "  " + effect);
        switch (effect) {
            case LinkEffect.LookUp e -> pods.addresses().lookUp(pod, e.name(),
                    found -> events.accept(new LinkEvent.Resolved(e.name(), found)));
            case LinkEffect.Open e -> open(e.link(), e.target().address());
            case LinkEffect.Probe e -> ifOpen(links.get(e.link()), link -> link
                    .begin(new Frame.Ping(e.probe()),
                            () -> events.accept(new LinkEvent.ProbeFailed(e.link(), BROKEN))));
            case LinkEffect.Echo e ->
                    ifOpen(links.get(e.link()), link -> link.socket.send(new Frame.Echo(e.echo(), false)));
            case LinkEffect.Use e -> {
                used = links.get(e.link());
                if (used == null && e.link() != 0) {
                    throw new Violation("stranger", pod + " uses a member of another cluster");
                }
            }
            case LinkEffect.Retire e -> ifOpen(links.remove(e.link()), link -> {
                link.socket.send(new Frame.Watch(false));
                pod.after(0, link::closeWhenUnused);
            });
            case LinkEffect.Close e -> ifOpen(links.remove(e.link()), link -> pod.after(0, link::close));
            case LinkEffect.Moved e -> {
                moves++;
                pods.count(MOVES);
            }
            case LinkEffect.Unusable e when e.obstacle() == Obstacle.FULL -> pods.count(REFUSED);
            case LinkEffect.Unusable _,LinkEffect.RoundFailed _,LinkEffect.Accepted _ -> {}
        }
    }

    private static void ifOpen(@Nullable Link link, Consumer<Link> action) {
        if (link != null) {
            action.accept(link);
        }
    }

    /**
     * The next owner of a stale address refuses the connection, drops it, or is another cluster with a valid
     * certificate. If a cache of DNS led to that one, no agent could tell it from a restored cluster.
     */
    private void open(long number, String address) {
        MemberFrontend member = isCutOff ? null : pods.addresses().at(address);
        if (member != null) {
            links.put(number, new Link(number, member));
            later(new LinkEvent.Connected(number));
        } else if (pods.random().chance(0.3)) {
            later(new LinkEvent.Broke(number, BROKEN));
        } else if (pods.theme() == Theme.REACH && !isCutOff && !pods.addresses().caches()
                && pods.random().chance(0.7)) {
            pods.count(STRANGER);
            later(new LinkEvent.Listed(number,
                    new Roster("theirs", "m0", address, List.of(), true, 1, false, false)));
            later(new LinkEvent.Reported(number, true));
        }
    }

    private void later(AgentEvent event) {
        pod.after(NEAR_NANOS, () -> events.accept(event));
    }

    // ---- requests -----------------------------------------------------------------------------------------

    void begin(long request, Frame frame) {
        Link link = Objects.requireNonNull(used);
        requests.put(request, link);
        link.begin(frame, () -> ended(new Frame.End(request, Ending.NOT_SENT, false)));
    }

    void send(long request, Frame frame) {
        ifOpen(requests.get(request), link -> link.socket.send(frame));
    }

    void beat(long request, long sequence) {
        ifOpen(requests.get(request), link -> link.socket
                .send(new Frame.Beat(request, sequence, link.received.getOrDefault(request, 0L), null)));
    }

    void sendLast(long request, Frame frame) {
        send(request, frame);
        requests.remove(request);
    }

    private void ended(Frame.End end) {
        requests.remove(end.id());
        events.accept(new AgentEvent.Ended(end.id(), end.ending(), end));
    }

    private final class Link {
        final long number;
        final Socket socket;
        final boolean isNear;
        /** The number of messages of each stream of a session. */
        final TreeMap<Long, Long> received = new TreeMap<>();
        boolean isBlocked;
        boolean failsAtOnce;

        Link(long number, MemberFrontend member) {
            this.number = number;
            this.isNear = pods.addresses().running().indexOf(member) % pods.zones() == zone;
            this.socket = pods.connect(pod, member, false);
            socket.setDistance(isNear ? NEAR_NANOS : FAR_NANOS);
            socket.receiveBy(this::receive);
            socket.send(new Frame.Watch(true));
        }

        void begin(Frame first, Runnable notSent) {
            if (!isBlocked) {
                socket.send(first);
            } else if (failsAtOnce) {
                pod.after(NEAR_NANOS, notSent);
            }
        }

        void receive(Frame frame) {
            switch (frame) {
                case Frame.Report f -> {
                    events.accept(new LinkEvent.Listed(number, f.roster()));
                    events.accept(new LinkEvent.Reported(number, f.ready()));
                }
                case Frame.Refused f -> events.accept(new LinkEvent.Refused(number, BROKEN));
                case Frame.Ping f -> events.accept(new LinkEvent.ProbeAnswered(number, f.probe()));
                case Frame.Echo f -> events.accept(new LinkEvent.Echoed(number, f.echo(), f.isEven()));
                case Frame.Message f -> {
                    received.merge(f.id(), 1L, Long::sum);
                    events.accept(new AgentEvent.Heard(f.id(), 0, f.message()));
                }
                case Frame.Beat f -> {
                    if (f.received() == received.getOrDefault(f.id(), 0L)) {
                        events.accept(new AgentEvent.Heard(f.id(), 0, Objects.requireNonNull(f.answer())));
                    }
                }
                case Frame.Generation f -> {
                    requests.remove(f.id());
                    events.accept(new AgentEvent.GenerationRead(f.id(), f.generation()));
                }
                case Frame.Answer f -> events.accept(new AgentEvent.Answered(f.id(), f, f.isGrant()));
                case Frame.View f -> events.accept(new AgentEvent.Answered(f.id(), f, false));
                case Frame.KeyChange f -> events.accept(new AgentEvent.Answered(f.id(), f, false,
                        new AgentEvent.Progress(f.revision(), f.isBookmark())));
                case Frame.End f -> ended(f);
                case Frame.Closed f -> close();
                default -> throw new IllegalArgumentException("an agent received " + frame);
            }
        }

        void closeWhenUnused() {
            if (requests.containsValue(this)) {
                pod.after(pods.theme().times().beatNanos(), this::closeWhenUnused);
            } else {
                close();
            }
        }

        void close() {
            socket.close();
            events.accept(new LinkEvent.Broke(number, BROKEN));
            for (long request : List.copyOf(requests.keySet())) {
                if (requests.get(request) == this) {
                    ended(new Frame.End(request, Ending.LOST, false));
                }
            }
        }
    }
}
