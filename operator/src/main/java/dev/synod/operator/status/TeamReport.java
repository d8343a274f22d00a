package dev.synod.operator.status;

import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Team;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.Teams;
import dev.synod.operator.model.UpgradeHold;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports the teams of a cluster, and those that share names without having asked for it. */
public final class TeamReport {
    /** The reason of the condition NamesShared, for a cluster and for a binding. */
    public static final String REASON = "NoOwnNamespace";

    /** The reason of a binding, and of an event of its cluster, while the team waits for the field. */
    public static final String UNDECIDED = "NamespaceUnknown";

    static final String TYPE = CoordinationBindingStatus.NAMES_SHARED;

    private TeamReport() {}

    /** @param teams null if this pass did not get that far, and then the previous status counts */
    static @Nullable List<Team> teams(@Nullable Teams teams, Optional<CoordinationClusterStatus> before) {
        return teams == null
                ? before.map(CoordinationClusterStatus::teams).orElse(null)
                : teams.accepted().allow().stream().map(it -> new Team(it.namespace(), it.synodNamespace()))
                        .toList();
    }

    /** The condition NamesShared; empty if each team has a Synod namespace. */
    static Optional<Fact> sharing(CoordinationClusterSpec spec, @Nullable Teams teams,
            Optional<CoordinationClusterStatus> before) {
        if (teams == null) {
            return before.stream().flatMap(status -> status.conditions().stream())
                    .filter(it -> it.isTrue(TYPE)).findFirst()
                    .map(it -> new Fact(Truth.True, it.reason(), it.message()));
        }
        return UpgradeHold.ofTeams(spec, teams.accepted().allow())
                .map(message -> new Fact(Truth.True, REASON, message));
    }

    /** Asks for the Synod namespaces that the operator cannot know; empty if no team waits for one. */
    public static Optional<String> undecided(Teams teams) {
        return teams.undecided().isEmpty()
                ? Optional.empty()
                : Optional.of("some teams wait until you set spec.agents.allow[].synodNamespace: "
                        + Teams.named(List.copyOf(teams.undecided().values()), "; "));
    }

    /** Names the teams whose values would be hard to find if only the manifest and a backup were left. */
    public static Optional<String> notInSpec(Teams teams) {
        List<String> values =
                teams.notInSpec().stream().map(it -> it.synodNamespace() + " for " + it.namespace()).toList();
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of("""
                        a cluster that is restored from this spec alone would not know the Synod namespace \
                        of some teams. Set spec.agents.allow[].synodNamespace to %s"""
                        .formatted(Teams.named(values, ", ")));
    }
}
