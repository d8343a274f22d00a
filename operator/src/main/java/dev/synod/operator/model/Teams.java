package dev.synod.operator.model;

import dev.synod.crd.Agents;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The teams that the members are to accept.
 *
 * @param accepted each with its Synod namespace; some have none during an {@link UpgradeHold}
 * @param notInSpec the teams that would not get their Synod namespace from the spec alone
 * @param undecided by team that waits for {@code synodNamespace}, its likely values
 * @param reserved see {@link UpgradeHold#reserved}
 */
public record Teams(Agents accepted, List<Agents.Allowed> notInSpec, Map<String, String> undecided,
        List<String> reserved) {
    private static final int NAMED_MAX = 10;

    /** Teams about which there is nothing more to report. */
    public static Teams of(List<Agents.Allowed> accepted) {
        return new Teams(new Agents(accepted), List.of(), Map.of(), List.of());
    }

    /** The first of these texts about teams, for a message. */
    public static String named(List<String> all, String separator) {
        String rest = all.size() > NAMED_MAX ? " and " + (all.size() - NAMED_MAX) + " more" : "";
        return all.stream().limit(NAMED_MAX).collect(Collectors.joining(separator, "", rest));
    }
}
