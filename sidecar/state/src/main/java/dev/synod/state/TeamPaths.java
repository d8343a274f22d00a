package dev.synod.state;

/** The paths that belong to separate teams, in protocols whose names are paths. */
public final class TeamPaths {
    /** The parent of the nodes that belong to separate teams. */
    public static final String TEAMS = "/teams";

    private static final String BELOW_TEAMS = TEAMS + '/';

    private TeamPaths() {}

    /** The top node of the team with this Synod namespace. */
    public static String ofTeam(String namespace) {
        return BELOW_TEAMS + namespace;
    }

    /** The Synod namespace whose team, if there is one, owns a node; empty outside {@link #TEAMS}. */
    public static String teamOf(String path) {
        if (!path.startsWith(BELOW_TEAMS)) {
            return "";
        }
        int end = path.indexOf('/', BELOW_TEAMS.length());
        return path.substring(BELOW_TEAMS.length(), end < 0 ? path.length() : end);
    }
}
