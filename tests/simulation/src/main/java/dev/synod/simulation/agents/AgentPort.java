package dev.synod.simulation.agents;

import dev.synod.member.AgentRoom;
import dev.synod.member.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The address of a member, and its reports to agents. A fault can drain it and take it away while the member
 * continues for its peers, so that the cluster gives an agent no excuse.
 */
final class AgentPort {
    private final MemberFrontend member;
    private final Addresses addresses;
    private final List<Socket> watchers = new ArrayList<>();
    private String address;
    private boolean isDraining;
    private Frame.@Nullable Report last;
    private int agentsMax = Integer.MAX_VALUE;
    private AgentRoom room = new AgentRoom(agentsMax);

    AgentPort(MemberFrontend member, Addresses addresses) {
        this.member = member;
        this.addresses = addresses;
        this.address = addresses.unused();
    }

    /** Empty while the pod is gone. */
    String address() {
        return address;
    }

    void drain() {
        isDraining = true;
        member.run(() -> {
            member.interruptWatches();
            send(watchers);
        });
    }

    boolean isDraining() {
        return isDraining;
    }

    /** @param now empty for none */
    void moveTo(String now) {
        address = now;
        isDraining = false;
        if (!now.isEmpty() && agentsMax != Integer.MAX_VALUE) {
            limitAgents(agentsMax);
            addresses.running().forEach(peer -> peer.port().reportLoad()); // as when their links open
        }
    }

    /** Begins as a new process with this limit, which knows nothing about the agents of its peers. */
    void limitAgents(int max) {
        agentsMax = max;
        room = new AgentRoom(max);
        room.configured(peers().stream().map(AgentPort::id).toList(), addresses.nowNanos());
    }

    /** Sends the load to the peers, unless the pod is gone. */
    void reportLoad() {
        if (!address.isEmpty()) {
            long nowNanos = addresses.nowNanos();
            room.review(agents(), nowNanos);
            peers().forEach(peer -> peer.room.reported(id(), room.load(agents(), nowNanos), nowNanos));
        }
    }

    boolean isEven() {
        return peers().stream().noneMatch(peer -> AgentRoom.isClearlyFewer(peer.agents(), agents()));
    }

    private List<AgentPort> peers() {
        return addresses.running().stream().map(MemberFrontend::port).filter(port -> port != this).toList();
    }

    private UUID id() {
        return new UUID(0, addresses.running().indexOf(member));
    }

    private int agents() {
        watchers.removeIf(socket -> !socket.isOpen());
        return watchers.size();
    }

    void watch(Socket agent) {
        if (agents() >= agentsMax) {
            agent.send(new Frame.Refused());
            return;
        }
        watchers.add(agent);
        send(List.of(agent));
    }

    void unwatch(Socket agent) {
        watchers.remove(agent);
    }

    void reportChanges() {
        Frame.Report now = report(0, false);
        if (!now.equals(last)) {
            last = now;
            member.run(() -> send(watchers));
        }
    }

    private void send(List<Socket> agents) {
        int count = agents();
        agents.forEach(agent -> agent.send(report(count, room.isFull(count, addresses.nowNanos()))));
        if (!report(0, false).equals(last)) {
            last = null; // a change that is undone before the next look must be reported too
        }
    }

    private Frame.Report report(int agents, boolean full) {
        Member running = member.running();
        return new Frame.Report(running != null && running.ready() && !isDraining,
                addresses.roster(member, agents, 2 * agents > agentsMax, full));
    }
}
