package dev.synod.node.front.grpc;

import dev.synod.member.Handovers;
import dev.synod.node.tls.Teams;
import dev.synod.state.Session;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The label {@code team}, by which alerts are routed: the Kubernetes namespace of the team that a job, a
 * group or stuck work belongs to. Used on the event loop.
 */
final class TeamLabel {
    static final String NAME = "team";

    private final Supplier<Teams> current;
    /** The team of each Synod namespace; empty if several teams have it. */
    private final Map<String, String> owners = new HashMap<>();
    private Teams indexed = Teams.NONE;

    TeamLabel(Supplier<Teams> current) {
        this.current = current;
    }

    @SuppressWarnings("ReferenceEquality") // comparing hundreds of teams for each job would take too long
    private String ownerOf(String namespace) {
        Teams teams = current.get();
        if (teams != indexed) {
            indexed = teams;
            owners.clear();
            teams.agents().forEach((agent, own) -> owners.merge(own, agent.namespace(), TeamLabel::common));
        }
        return owners.getOrDefault(namespace, "");
    }

    /**
     * The label for a stored name; empty if its team is not known.
     *
     * @param ofClients the team of the clients that use the name; empty if they have none, or several
     */
    Labels of(String stored, Supplier<String> ofClients) {
        String owner = ownerOf(Namespace.of(stored).name());
        String team = owner.isEmpty() ? ofClients.get() : owner;
        return team.isEmpty() ? Labels.EMPTY : Labels.of(NAME, team);
    }

    /** The team that the certificate of its agent has proved; empty if there is none. */
    static String ofSession(@Nullable Session session) {
        return session == null ? "" : Handovers.Client.of(session).namespace();
    }

    /** The team of two clients; empty unless it is the same. */
    static String common(String one, String other) {
        return one.equals(other) ? one : "";
    }
}
