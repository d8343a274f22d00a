package dev.synod.node.front.grpc;

import dev.synod.admin.v1.ListTroublesResponse;
import dev.synod.admin.v1.Trouble;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Collects troubles, with the same room for each team. It keeps the most serious ones, in a fixed order. */
final class TroublesOfTeams {
    /** One more than the operator shows, so that it knows when its list is incomplete. */
    static final int OF_TEAM_MAX = 9;
    /** More than a cluster can allow. */
    static final int TEAMS_MAX = 1_024;

    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    /** A client chooses its identity, and any other text may contain a secret. */
    private static final Pattern POD = Pattern.compile("[a-z0-9][a-z0-9.-]{0,127}");
    private static final Comparator<Trouble> ORDER = Comparator.comparingInt(Trouble::getReasonValue)
            .thenComparing(Trouble::getSynodNamespace).thenComparing(Trouble::getName)
            .thenComparingInt(Trouble::getKindValue);

    private final Map<String, TreeSet<Trouble>> teams = new TreeMap<>();

    /** The identity of a session if it can be the name of a pod; otherwise empty. */
    static String pod(String identity) {
        return POD.matcher(identity).matches() ? identity : "";
    }

    /** @param stored the name with its namespace */
    static Trouble trouble(String team, Trouble.Kind kind, String stored, Trouble.Reason reason,
            String identity) {
        Namespace namespace = Namespace.of(stored);
        return Trouble.newBuilder().setKubernetesNamespace(team).setKind(kind)
                .setSynodNamespace(namespace.name()).setName(namespace.shown(stored)).setReason(reason)
                .setPod(pod(identity)).build();
    }

    /** Adds a trouble, unless its team has the same one in another pod. */
    void add(Trouble trouble) {
        String team = trouble.getKubernetesNamespace();
        if (teams.size() < TEAMS_MAX || teams.containsKey(team)) {
            TreeSet<Trouble> ofTeam = teams.computeIfAbsent(team, _ -> new TreeSet<>(ORDER));
            if (ofTeam.add(trouble) && ofTeam.size() > OF_TEAM_MAX) {
                ofTeam.removeLast();
            }
        }
    }

    void addAll(TroublesOfTeams other) {
        other.teams.values().forEach(ofTeam -> ofTeam.forEach(this::add));
    }

    /** The first trouble of each team, then the second, and so on: a list that is cut has some of each. */
    ListTroublesResponse.Builder response() {
        List<List<Trouble>> lists = new ArrayList<>();
        teams.values().forEach(ofTeam -> lists.add(List.copyOf(ofTeam)));
        var response = ListTroublesResponse.newBuilder();
        long bytes = 0;
        for (int turn = 0; turn < OF_TEAM_MAX && bytes < RESPONSE_BYTES_MAX; turn++) {
            for (List<Trouble> ofTeam : lists) {
                if (turn < ofTeam.size()) {
                    response.addTroubles(ofTeam.get(turn));
                    bytes += ofTeam.get(turn).getSerializedSize();
                }
            }
        }
        return response;
    }
}
