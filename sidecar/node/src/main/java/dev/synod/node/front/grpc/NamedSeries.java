package dev.synod.node.front.grpc;

import dev.synod.node.front.grpc.Survey.Sample;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Chooses the jobs or the groups that get time series with their names: those that are most urgent. */
final class NamedSeries {
    private static final int NAMED_MAX = 500;
    /** Teams take turns with this many names, so that one team cannot use them up. */
    private static final int NAMES_IN_A_TURN = 20;
    private static final Comparator<Named> URGENT_FIRST = Comparator.comparing(Named::isWell)
            .thenComparingInt(Named::turn).thenComparingLong(item -> -item.urgency)
            .thenComparing(Named::name);

    private final TreeSet<Named> named = new TreeSet<>(URGENT_FIRST);
    private String currentTeam = "";
    private int wellOfTeam;
    private int unwellOfTeam;

    private record Named(String name, boolean isWell, int turn, long urgency, List<Sample> samples) {}

    /** The team of a stored name: its namespace, and the part before the next slash if there is one. */
    static String team(String name) {
        int first = name.indexOf('/');
        int second = name.indexOf('/', first + 1);
        return name.substring(0, second < 0 ? first : second + 1);
    }

    /**
     * Offers the series of a stored name. Call it in the order of the names.
     *
     * @param urgency decides within a turn
     * @return the series for which there is no room now, which may be those of an earlier name
     */
    List<Sample> offer(String name, boolean isWell, long urgency, List<Sample> samples) {
        String team = team(name);
        if (!team.equals(currentTeam)) {
            currentTeam = team;
            wellOfTeam = 0;
            unwellOfTeam = 0;
        }
        int turn = (isWell ? wellOfTeam++ : unwellOfTeam++) / NAMES_IN_A_TURN;
        named.add(new Named(name, isWell, turn, urgency, samples));
        return named.size() > NAMED_MAX ? named.removeLast().samples : List.of();
    }

    Stream<Sample> samples() {
        return named.stream().flatMap(item -> item.samples.stream());
    }
}
