package dev.synod.operator.model;

import dev.synod.crd.Agents;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The teams that the members are to accept.
 *
 * @param accepted each with its own Synod namespace, if it has one
 * @param delays why a value of {@code synodNamespace} is not applied yet; one sentence for each team
 * @param notInSpec the separate teams that would not get their Synod namespace from the spec alone
 * @param undecided by team that waits for {@code synodNamespace}, its likely values
 * @param reserved the Synod namespaces of removed teams, which the members must keep closed
 */
public record Teams(Agents accepted, List<String> delays, List<Agents.Allowed> notInSpec,
        Map<String, String> undecided, List<String> reserved) {
    /** Teams about which there is nothing more to report. */
    public static Teams of(List<Agents.Allowed> accepted) {
        return new Teams(new Agents(accepted), List.of(), List.of(), Map.of(), List.of());
    }

    /**
     * Returns the same with the Synod namespaces of removed teams. Only a team without its own could reach
     * them without a rule.
     *
     * @param owned the Synod namespaces that separate teams have had
     */
    public Teams reserving(Stream<String> owned) {
        Set<String> left = new TreeSet<>();
        if (accepted.allow().stream().anyMatch(team -> team.synodNamespace() == null)) {
            owned.filter(name -> !name.equals(TeamChoice.DEFAULT)).forEach(left::add);
            accepted.allow().stream().flatMap(team -> Stream.ofNullable(team.synodNamespace()))
                    .forEach(left::remove);
        }
        return new Teams(accepted, delays, notInSpec, undecided, List.copyOf(left));
    }
}
