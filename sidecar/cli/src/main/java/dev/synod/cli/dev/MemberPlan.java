package dev.synod.cli.dev;

import java.util.UUID;

/**
 * A planned member of a local cluster.
 *
 * @param name its name in messages
 * @param id the identity of its volume
 * @param voter whether it is a voter of the first configuration; otherwise it is an observer
 * @param ports on which it listens
 * @param dialed the port at which its peers reach it. It never changes, and is the member's own port unless
 *     there is a proxy
 */
public record MemberPlan(String name, UUID id, boolean voter, Ports ports, int dialed) {
    MemberPlan(String name, UUID id, boolean voter, Ports ports) {
        this(name, id, voter, ports, ports.peers());
    }

    /** Address for peers. */
    String address() {
        return Ports.loopback(dialed);
    }

    /** Address for applications. */
    public String endpoint() {
        return Ports.loopback(ports.api());
    }
}
