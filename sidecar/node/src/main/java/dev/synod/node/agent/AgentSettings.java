package dev.synod.node.agent;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Settings of an agent in addition to {@link dev.synod.node.rpc.ApiSettings}.
 *
 * @param members addresses of the port for members and agents (7401). All addresses of a name are members
 * @param defaultNamespace the Synod namespace of requests that name none; empty to leave them as they are
 */
public record AgentSettings(List<InetSocketAddress> members, String defaultNamespace) {
    /** The settings of an agent without a default namespace. */
    public AgentSettings(List<InetSocketAddress> members) {
        this(members, "");
    }

    public AgentSettings {
        if (members.isEmpty()) {
            throw new IllegalArgumentException(
                    "an agent needs the address of at least one member (port 7401)");
        }
        members = List.copyOf(members);
    }
}
