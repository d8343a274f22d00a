package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.node.testing.PortBlock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ports on which the members of a local cluster serve ZooKeeper's protocol: the first member has the port
 * of the file, and the others have the following ones. Without a port in the file there are none.
 */
final class ZooKeeperPorts {
    private static final int PORT_MAX = 65_535;

    private final OptionalInt first;
    private final List<MemberPlan> members;

    ZooKeeperPorts(OptionalInt first, List<MemberPlan> members) {
        this.first = first;
        this.members = members;
    }

    /** Throws if a member could not listen on its port. Call this before the members start. */
    void check() {
        Set<Integer> others = new HashSet<>();
        members.forEach(member -> others.addAll(member.ports().all()));
        for (MemberPlan member : first.isPresent() ? members : List.<MemberPlan>of()) {
            int port = port(member);
            String problem = port > PORT_MAX
                    ? "is above " + PORT_MAX
                    : others.contains(port)
                            ? "is another port of the cluster"
                            : PortBlock.isFree(port) ? "" : "is used by another program";
            if (!problem.isEmpty()) {
                throw new CommandException(ExitStatus.UNAVAILABLE, """
                        port %s of %s for ZooKeeper's protocol %s: choose another first port with \
                        --zookeeper"""
                        .formatted(port, member.name(), problem));
            }
        }
    }

    private int port(MemberPlan member) {
        return first.orElseThrow() + members.indexOf(member);
    }

    List<Integer> all() {
        return first.isEmpty() ? List.of() : members.stream().map(this::port).toList();
    }

    /** Additional arguments of a member. */
    List<String> arguments(MemberPlan member) {
        return first.isEmpty()
                ? List.of()
                : List.of("--listen-zookeeper", "localhost:" + port(member));
    }

    /** The connection string for clients, with all members. */
    private String connectionString() {
        return members.stream().map(member -> Ports.loopback(port(member)))
                .collect(Collectors.joining(","));
    }

    /** Environment variables for an application. */
    Map<String, String> environment() {
        return first.isEmpty() ? Map.of() : Map.of("SYNOD_ZOOKEEPER", connectionString());
    }

    /** Prints the addresses. */
    void say(Console console) {
        if (first.isPresent()) {
            console.say("clients of ZooKeeper connect to " + connectionString());
        }
    }
}
