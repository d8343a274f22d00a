package dev.synod.crd;

/** Labels on the objects of a cluster, and on pods that need access to one. */
public final class Labels {
    /** Name of the cluster. */
    public static final String CLUSTER = "synod.dev/cluster";
    /**
     * {@code voter} or {@code observer}: the set to which a pod belongs. There is no label for the leader,
     * which changes.
     */
    public static final String SET = "synod.dev/set";
    /** UUID of the member to which the volume of a claim belongs. */
    public static final String MEMBER = "synod.dev/member";
    /**
     * UID of the {@code CoordinationCluster}, which differs from that of a later cluster with the same name.
     */
    public static final String OWNER = "synod.dev/owner-uid";
    /** On pods that create backups, with the cluster's name: they may connect to its administration port. */
    public static final String BACKUP = "synod.dev/backup";
    /** Name of the binding to which a Secret or ConfigMap belongs. */
    public static final String BINDING = "synod.dev/binding";
    /** On the record of the teams, with the cluster's name. It outlives the cluster. */
    public static final String TEAMS_OF = "synod.dev/teams-of";

    private Labels() {}
}
