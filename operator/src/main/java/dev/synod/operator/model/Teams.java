package dev.synod.operator.model;

import dev.synod.crd.Agents;
import java.util.List;

/**
 * The teams that the members are to accept.
 *
 * @param accepted each with its own Synod namespace, if it has one
 * @param delays why a value of {@code synodNamespace} is not applied yet; one sentence for each team
 * @param notInSpec the separate teams that would get another Synod namespace from the spec alone
 */
public record Teams(Agents accepted, List<String> delays, List<Agents.Allowed> notInSpec) {
    /** Teams about which there is nothing more to report. */
    public static Teams of(List<Agents.Allowed> accepted) {
        return new Teams(new Agents(accepted), List.of(), List.of());
    }
}
