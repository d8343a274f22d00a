package dev.synod.node.transport;

import dev.synod.member.AgentRoom;
import dev.synod.node.core.HostPort;
import dev.synod.node.loop.FrameSender;
import dev.synod.node.tls.NamedMember;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.MemberRef;
import dev.synod.transport.v1.AgentLoad;
import dev.synod.transport.v1.Hello;
import dev.synod.transport.v1.Lane;
import dev.synod.transport.v1.WatchRosterResponse;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links with all peers. Each member of the configuration has an open link for consensus, and one for
 * snapshots as soon as one must be sent. Used on the event loop.
 */
public final class PeerLinks implements FrameSender {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);
    private static final Comparator<PeerLane> BY_BYTES = Comparator.comparingLong(PeerLane::queuedBytes);

    /** The links with one peer. */
    private record Peer(PeerLane consensus, PeerLane bulk, PeerMeters meters) {
        PeerLane lane(Lane lane) {
            return lane == Lane.LANE_BULK ? bulk : consensus;
        }
    }

    /** The identity of this member, which is known when the volume was formatted or read. */
    private record Identity(UUID cluster, UUID self) {}

    private final EventLoop loop;
    private final Dialer dialer;
    private final MeterRegistry registry;
    private final int queueBytesMax;
    private final Map<UUID, Peer> peers = new HashMap<>();
    private final MembershipCheck belonging = new MembershipCheck(System::nanoTime);
    /** The lanes with frames that wait for {@link #flush}. */
    private final ArrayList<PeerLane> due = new ArrayList<>();
    private final RosterService roster = new RosterService();
    private @Nullable InetSocketAddress listening;
    private PeerSecurity security = PeerSecurity.NONE;
    private Consumer<byte[]> onFrame = frame -> {};
    private Consumer<UUID> onClosed = peer -> {};
    private Function<SocketAddress, @Nullable Channel> connections = address -> null;
    private @Nullable Identity identity;
    private Configuration configuration = Configuration.NONE;
    private String slowness = "";
    private boolean silent;

    /**
     * Creates an instance without links.
     *
     * @param queueBytesMax maximum size of the frames that wait for one peer, in bytes
     */
    public PeerLinks(EventLoop loop, Dialer dialer, MeterRegistry registry, int queueBytesMax) {
        this.loop = loop;
        this.dialer = dialer;
        this.registry = registry;
        this.queueBytesMax = queueBytesMax;
    }

    /** Receives arriving frames, and peers whose link for consensus broke. */
    public void tell(Consumer<byte[]> frames, Consumer<UUID> closed) {
        onFrame = frames;
        onClosed = closed;
    }

    /**
     * Sets how connections are secured; without this they are not encrypted.
     *
     * @param led whether this member knows a leader
     */
    public void secure(PeerSecurity connections, BooleanSupplier led) {
        security = connections;
        belonging.ledWhen(led);
        connections.members(belonging);
    }

    /**
     * Finds the connections that peers open by the address that they come from. Without it, peers send their
     * frames as messages of gRPC.
     */
    public void connections(Function<SocketAddress, @Nullable Channel> from) {
        connections = from;
        roster.connections(from);
    }

    /** The service that peers call. */
    public BindableService service() {
        return () -> ServerInterceptors.intercept(new LinkService(this), new PeerIdentity.Incoming());
    }

    /**
     * The service that agents call.
     *
     * @param isCrowded whether this member should attract no more than this number of agents
     * @param teamOf the team of a connection. If one team has filled the member, the others need no room
     */
    public ServerServiceDefinition rosterService(IntPredicate isCrowded,
            Function<Attributes, Object> teamOf) {
        roster.judgeBy(isCrowded, teamOf);
        return ServerInterceptors.intercept(roster, new PeerIdentity.Incoming());
    }

    /** Sets the limit of agents, and adds their metrics. Call it before the first link. */
    public void limitAgents(int agentsMax) {
        roster.limit(agentsMax);
        Gauge.builder("synod.member.agents", roster, RosterService::agents)
                .description("agents that are connected to this member").register(registry);
        Gauge.builder("synod.member.agents.max", () -> agentsMax)
                .description("most agents that this member serves").register(registry);
    }

    /** Notifies the peers of the agents of this member. Must be called every two seconds. */
    public void reportAgents() {
        roster.review();
        peers.values().forEach(peer -> peer.consensus().reportAgents());
    }

    /** The agents of this member, and their limit. */
    public AgentRoom.Load agents() {
        return roster.room().load(roster.agents(), System.nanoTime());
    }

    AgentLoad agentLoad() {
        AgentRoom.Load load = agents();
        return AgentLoad.newBuilder().setAgents(load.agents()).setLimit(load.limit())
                .setWasFull(load.wasFull()).build();
    }

    void receivedAgents(UUID peer, AgentLoad load) {
        roster.room().reported(peer, new AgentRoom.Load(load.getAgents(), load.getLimit(), load.getWasFull()),
                System.nanoTime());
    }

    /** Sets the address of the port for peers, which this member announces. Call it before the first link. */
    public void listensAt(InetSocketAddress address) {
        listening = address;
    }

    /** Whether frames probably reach a member. */
    public boolean connected(UUID member) {
        Peer peer = peers.get(member);
        return peer != null && peer.consensus().up();
    }

    /** Notifies the peers of what makes this member slow; empty for nothing. Must be called at intervals. */
    public void reportSlowness(String message) {
        slowness = message;
        peers.values().forEach(peer -> peer.consensus().reportSlowness(message));
        publishRoster();
    }

    /** What this member or a connected peer has last reported as making it slow; empty for nothing. */
    public String slowness(UUID member) {
        if (identity != null && identity.self().equals(member)) {
            return slowness;
        }
        Peer peer = peers.get(member);
        return peer == null ? "" : peer.consensus().theirSlowness();
    }

    // ---- FrameSender --------------------------------------------------------------------------------------

    @Override
    public void send(UUID to, byte[] frame, boolean bulk) {
        Peer peer = peers.get(to);
        if (peer != null && !silent) {
            peer.lane(bulk ? Lane.LANE_BULK : Lane.LANE_CONSENSUS).send(frame);
        }
    }

    /** The peer with the most bytes is first: it probably also gets answers, for which its clients wait. */
    @Override
    public void flush() {
        if (due.size() > 1) {
            due.sort(BY_BYTES);
        }
        while (!due.isEmpty()) {
            due.removeLast().flush();
        }
    }

    @Override
    public void configured(UUID cluster, UUID self, Configuration now) {
        identity = new Identity(cluster, self);
        configuration = now;
        belonging.configured(now);
        List<UUID> voters = new ArrayList<>(now.voters().stream().map(MemberRef::uuid).toList());
        boolean isVoter = voters.remove(self);
        roster.room().configured(isVoter ? voters : List.of(), System.nanoTime());
        for (MemberRef member : now.everyone()) {
            if (!member.uuid().equals(self)) {
                HostPort address = HostPort.parse(member.address());
                if (address == null) {
                    LOG.warn("member {} has the address \"{}\", which is not host:port: it is not called",
                            member.uuid(), member.address());
                }
                Peer peer = peer(member.uuid());
                peer.consensus().at(address);
                peer.bulk().at(address);
                peer.consensus().open();
            }
        }
        // Open links with a removed member remain, because it may still have to learn that it was removed.
        peers.entrySet().removeIf(entry -> !isMember(entry.getKey()) && forgotten(entry.getValue()));
        publishRoster();
    }

    /** Notifies the agents if the voters, their addresses or their health have changed. */
    void publishRoster() {
        Identity own = identity;
        if (own == null) {
            return;
        }
        var now = WatchRosterResponse.newBuilder().setClusterId(own.cluster().toString())
                .setMemberId(own.self().toString());
        boolean healthy = slowness.isEmpty();
        for (MemberRef voter : configuration.voters()) {
            Peer peer = peers.get(voter.uuid());
            now.addVotersBuilder().setName(voter.address())
                    .setAddress(peer == null ? "" : peer.consensus().currentAddress());
            healthy &= voter.uuid().equals(own.self())
                    || connected(voter.uuid()) && slowness(voter.uuid()).isEmpty();
        }
        MemberRef self = configuration.member(own.self());
        roster.publish(now.setHealthy(healthy).build(), self == null ? "" : self.address());
    }

    private static boolean forgotten(Peer peer) {
        if (peer.consensus().up() || peer.bulk().up()) {
            return false;
        }
        peer.consensus().close("it left the cluster");
        peer.bulk().close("it left the cluster");
        peer.meters().remove();
        return true;
    }

    /** Closes links with members whose certificates are no longer valid here. Must be called at intervals. */
    public void review() {
        for (Peer peer : List.copyOf(peers.values())) {
            peer.consensus().review();
            peer.bulk().review();
        }
    }

    /** Whether a connection uses the certificate of a member that does not belong to the cluster. */
    public boolean refuses(NamedMember end) {
        return end.member() != null && belonging.refusal(end.member()) != null;
    }

    @Override
    public void silence() {
        silent = true;
        for (Peer peer : peers.values()) {
            peer.consensus().close("this member is silent");
            peer.bulk().close("this member is silent");
        }
    }

    // ---- for the lanes ------------------------------------------------------------------------------------

    private Peer peer(UUID uuid) {
        return peers.computeIfAbsent(uuid, key -> {
            PeerMeters meters = new PeerMeters(registry, key);
            return new Peer(
                    new PeerLane(this, key, Lane.LANE_CONSENSUS, meters, queueBytesMax),
                    new PeerLane(this, key, Lane.LANE_BULK, meters, queueBytesMax),
                    meters);
        });
    }

    /** The lane has frames for the next {@link #flush}. */
    void flushLater(PeerLane lane) {
        if (!due.contains(lane)) {
            due.add(lane);
        }
    }

    Dialer dialer() {
        return dialer;
    }

    boolean isMember(UUID peer) {
        return !silent && configuration.member(peer) != null;
    }

    /** Whether this member is the one of the two that sends over the link of the other. */
    boolean answers(UUID peer) {
        return identity != null && identity.self().compareTo(peer) > 0;
    }

    Hello hello(@Nullable UUID meantFor, Lane lane) {
        Identity own = identity;
        if (own == null) {
            throw new IllegalStateException("no link can be opened before the volume is formatted");
        }
        Hello.Builder hello = Wire.hello(own.cluster(), own.self(), meantFor, lane).toBuilder();
        if (listening != null) {
            peers.forEach(
                    (id, peer) -> hello.putPeerAddresses(id.toString(), peer.consensus().currentAddress()));
        }
        return hello.build();
    }

    /** Tries the addresses that a peer has for members without a link to this one. */
    void learnPeers(Hello checked) {
        Map.copyOf(peers).forEach((id, peer) -> {
            if (!connected(id)) {
                String address = checked.getPeerAddressesOrDefault(id.toString(), "");
                peer.consensus().mayBeAt(address);
                peer.bulk().mayBeAt(address);
            }
        });
    }

    /** Where a peer reaches this member over the network of this connection; empty if that is unknown. */
    String ownAddress(@Nullable Channel connection) {
        if (listening == null || listening.getPort() == 0) {
            return "";
        }
        if (!listening.getAddress().isAnyLocalAddress()) {
            return HostPort.text(listening);
        }
        return connection != null && connection.localAddress() instanceof InetSocketAddress local
                ? HostPort.text(new InetSocketAddress(local.getAddress(), listening.getPort()))
                : "";
    }

    /** A peer has opened a link, and may have named its address. */
    void announced(Hello hello) {
        Peer peer = peers.get(Wire.member(hello));
        if (peer != null && hello.getLane() == Lane.LANE_CONSENSUS) {
            String address = HostPort.text(HostPort.literal(hello.getAddress()));
            peer.consensus().announced(address);
            peer.bulk().announced(address);
            learnPeers(hello);
            publishRoster();
        }
    }

    /**
     * Returns why the certificate at the other end is not valid for a link with that member; null if it is.
     */
    @Nullable
    String wrongEnd(UUID peer, NamedMember end) {
        String wrong = end.wrong(peer, security.onlyOwn());
        return wrong == null && end.kind() == NamedMember.Kind.OWN ? belonging.refusal(peer) : wrong;
    }

    /** Returns why {@code hello} is not from the peer that was called; null if it is. */
    @Nullable
    String wrongAnswer(Hello hello, UUID peer) {
        String wrong = wrong(hello);
        if (wrong == null && !peer.equals(Wire.uuid(hello.getMemberId()))) {
            return "member " + Wire.uuid(hello.getMemberId()) + " answers there";
        }
        return wrong;
    }

    /** Returns why the sender of {@code hello} is refused; null if it is accepted. */
    @Nullable
    String wrongCall(Hello hello) {
        Identity own = identity;
        if (own == null || silent) {
            return "no member runs here: its volume is empty, or it is FAULTY or stopping";
        }
        if (hello.getLane() != Lane.LANE_CONSENSUS && hello.getLane() != Lane.LANE_BULK) {
            return "the link has an unknown purpose";
        }
        if (!hello.getMeantFor().isEmpty() && !own.self().equals(Wire.uuid(hello.getMeantFor()))) {
            return "this is member " + own.self() + ", not " + Wire.uuid(hello.getMeantFor());
        }
        return wrong(hello);
    }

    private @Nullable String wrong(Hello hello) {
        Identity own = identity;
        if (hello.getProtocol() != Wire.PROTOCOL) {
            return "it uses protocol " + hello.getProtocol() + ", and this member " + Wire.PROTOCOL;
        }
        UUID cluster = Wire.uuid(hello.getClusterId());
        UUID member = Wire.uuid(hello.getMemberId());
        if (cluster == null || member == null) {
            return "it does not identify itself";
        }
        if (own != null && !own.cluster().equals(cluster)) {
            return "it belongs to cluster " + cluster + ", and this member to " + own.cluster();
        }
        return own != null && own.self().equals(member) ? "it says it is this very member" : null;
    }

    /** The lane of a call that {@link #wrongCall} has accepted. */
    PeerLane accept(Hello hello) {
        return peer(Wire.member(hello)).lane(hello.getLane());
    }

    void received(byte[] frame) {
        if (!silent) {
            onFrame.accept(frame);
        }
    }

    void closed(UUID peer, Lane lane) {
        if (lane == Lane.LANE_CONSENSUS && !silent) {
            onClosed.accept(peer);
            publishRoster();
        }
        if (!isMember(peer)) {
            peers.computeIfPresent(peer, (uuid, links) -> forgotten(links) ? null : links);
        }
    }

    void onLoop(Runnable work) {
        if (loop.inEventLoop()) {
            work.run();
            return;
        }
        try {
            loop.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended");
        }
    }

    @Nullable
    Channel connectionFrom(SocketAddress peer) {
        return connections.apply(peer);
    }

    ScheduledFuture<?> later(Runnable work, long nanos) {
        return loop.schedule(work, nanos, TimeUnit.NANOSECONDS);
    }

    /** The number of bytes that wait for a peer. */
    public long queuedBytes(UUID member) {
        Peer peer = peers.get(member);
        return peer == null ? 0 : peer.consensus().queuedBytes() + peer.bulk().queuedBytes();
    }

    /** The number of frames for a peer that were dropped so far. */
    public long framesDropped(UUID member) {
        Peer peer = peers.get(member);
        return peer == null ? 0 : peer.meters().droppedSoFar();
    }
}
