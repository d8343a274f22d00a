package dev.synod.simulation.agents;

import dev.synod.member.Member;
import java.util.ArrayList;
import java.util.List;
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
    }

    void watch(Socket agent) {
        watchers.add(agent);
        send(List.of(agent));
    }

    void unwatch(Socket agent) {
        watchers.remove(agent);
    }

    void reportChanges() {
        Frame.Report now = report(0);
        if (!now.equals(last)) {
            last = now;
            member.run(() -> send(watchers));
        }
    }

    private void send(List<Socket> agents) {
        watchers.removeIf(socket -> !socket.isOpen());
        agents.forEach(agent -> agent.send(report(watchers.size())));
        if (!report(0).equals(last)) {
            last = null; // a change that is undone before the next look must be reported too
        }
    }

    private Frame.Report report(int agents) {
        Member running = member.running();
        return new Frame.Report(running != null && running.ready() && !isDraining,
                addresses.roster(member, agents));
    }
}
