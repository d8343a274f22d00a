package dev.synod.operator.act;

import dev.synod.crd.Agents;
import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Team;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.TeamChoice;
import dev.synod.operator.model.TeamChoice.Origin;
import dev.synod.operator.model.TeamRecord;
import dev.synod.operator.model.Teams;
import dev.synod.operator.model.UpgradeHold;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which teams the members of a cluster are to accept, and records their Synod namespaces before the
 * members get them. A team that the record lacks is looked up in the Secret of the members, and then in the
 * status. A cluster without teams costs no request, and an unchanged one is read again after a minute. An
 * instance serves one pass.
 */
public final class TeamKeeper {
    private final KubernetesClient client;
    private final DesiredObjects desired;
    private final Names names;
    private final boolean isCreated;
    private final List<Team> reported;
    private final @Nullable Long generation;
    private final Map<Names, Chosen> recent;
    private final Instant now;

    /** The last result for a cluster, and the time until which it is used for the same input. */
    record Chosen(Input input, Teams teams, Instant until) {}

    /** The generation also shows a change that another operator has applied, and a user has taken back. */
    record Input(String owner, @Nullable Long generation, @Nullable String ofAgents, Origin origin) {}

    TeamKeeper(KubernetesClient client, CoordinationCluster cluster, DesiredObjects desired,
            boolean isCreated, Map<Names, Chosen> recent, Instant now) {
        this.client = client;
        this.desired = desired;
        this.names = desired.names();
        this.isCreated = isCreated;
        this.reported =
                Optional.ofNullable(cluster.getStatus()).map(CoordinationClusterStatus::teams)
                        .orElse(List.of());
        this.generation = cluster.getMetadata().getGeneration();
        this.recent = recent;
        this.now = now;
    }

    /**
     * Decides, and writes the record.
     *
     * @param ofAgents the Synod namespace for agents; null if teams may only be removed
     * @throws Obstacle if the name of the record belongs to something else
     */
    public Teams keep(@Nullable String ofAgents, Origin origin) {
        if (desired.spec().agents().allow().isEmpty()) {
            return Teams.of(List.of());
        }
        Input input = new Input(desired.owner().getUid(), generation, ofAgents, origin);
        Chosen chosen = recent.remove(names);
        if (chosen == null || !chosen.input().equals(input) || !now.isBefore(chosen.until())) {
            chosen = new Chosen(input, choose(ofAgents, origin), now.plus(SecretKeeper.LOOK_AGAIN));
        }
        recent.put(names, chosen);
        return chosen.teams();
    }

    private Teams choose(@Nullable String ofAgents, Origin origin) {
        ConfigMap stored = record();
        Map<String, Allowed> listed =
                ofMembers().map(CertificateSecrets::allowedAgents).orElseGet(() -> listedBeforeLoss(stored));
        Map<String, Optional<String>> known = known(stored, listed);
        Set<String> forgotten = origin == Origin.EMPTY ? Set.of() : forgotten(stored, known);
        Teams teams = ofAgents == null || UpgradeHold.keepsTeams(desired.spec(), listed.values())
                ? remaining(listed, known.values().stream().flatMap(Optional::stream))
                : TeamChoice.of(desired.spec(), ofAgents, known, forgotten, origin);
        ConfigMap wanted = TeamRecord.configMap(names, stored, teams, known, forgotten);
        if (stored == null) {
            client.resource(wanted).create();
        } else if (!wanted.getData().equals(stored.getData())) {
            client.resource(wanted).update(); // with the version that was read, so only one operator chooses
        }
        return teams;
    }

    /** If nothing is known about any team, each one in the spec may have used the earlier cluster. */
    private Set<String> forgotten(@Nullable ConfigMap stored, Map<String, Optional<String>> known) {
        if (known.isEmpty()) {
            return desired.spec().agents().allow().stream().map(Allowed::namespace)
                    .collect(Collectors.toSet());
        }
        return stored == null ? Set.of() : TeamRecord.forgotten(stored);
    }

    /** Only removes teams, and writes nothing. A record that cannot be written must not delay a removal. */
    public Teams withoutNew() {
        Optional<Secret> stored = ofMembers();
        Map<String, Allowed> listed =
                stored.map(CertificateSecrets::allowedAgents).orElseGet(() -> listedBeforeLoss(record()));
        Stream<String> owned = stored.map(CertificateSecrets::synodNamespaces)
                .orElseGet(() -> known(record(), listed).values().stream().flatMap(Optional::stream));
        return remaining(listed, owned);
    }

    private Teams remaining(Map<String, Allowed> listed, Stream<String> owned) {
        List<Allowed> teams = desired.spec().agents().allow().stream()
                .map(entry -> listed.get(entry.namespace())).filter(Objects::nonNull).toList();
        return new Teams(new Agents(teams), List.of(), Map.of(), UpgradeHold.reserved(teams, owned));
    }

    private Map<String, Optional<String>> known(@Nullable ConfigMap stored, Map<String, Allowed> listed) {
        Map<String, Optional<String>> known = TeamRecord.read(stored);
        listed.forEach((team, line) -> known.putIfAbsent(team, Optional.ofNullable(line.synodNamespace())));
        for (Team team : reported) {
            known.putIfAbsent(team.namespace(), Optional.ofNullable(team.synodNamespace()));
        }
        return known;
    }

    private Optional<Secret> ofMembers() {
        Optional<Secret> stored = Optional.ofNullable(secret(names.memberTls()));
        stored.ifPresent(secret -> Ownership.check(desired, secret));
        return stored;
    }

    /**
     * Only namespaces that were in the lost list have got a certificate. A team without a Synod namespace
     * may have been removed before an upgrade, and members do not start with it, so the status must show it.
     */
    private Map<String, Allowed> listedBeforeLoss(@Nullable ConfigMap stored) {
        Map<String, Optional<String>> known = known(stored, Map.of());
        Map<String, Allowed> listed = new TreeMap<>();
        for (Allowed entry : isCreated ? desired.spec().agents().allow() : List.<Allowed>of()) {
            String team = entry.namespace();
            String own = known.getOrDefault(team, Optional.empty()).orElse(null);
            if ((own != null || reported.contains(new Team(team, null)))
                    && secret(names.clientIn(team)) != null) {
                listed.put(team, new Allowed(team, entry.agent(), own));
            }
        }
        return listed;
    }

    private @Nullable ConfigMap record() {
        ConfigMap stored = client.configMaps().inNamespace(names.namespace()).withName(names.teams()).get();
        if (stored != null && !TeamRecord.isOf(names, stored)) {
            throw Ownership.taken(stored, "something else");
        }
        return stored;
    }

    private @Nullable Secret secret(String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name).get();
    }
}
