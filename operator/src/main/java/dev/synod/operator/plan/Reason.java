package dev.synod.operator.plan;

/** Why the operator takes a step, or takes none. Conditions and events show these names. */
public enum Reason {
    // spotless:off
    /** The cluster is as the spec describes. */
    AsDesired,
    /** A person has paused the cluster. */
    Paused,
    /** A hibernation waits for the end of a backup. */
    AwaitingBackup,
    /** The pods are being stopped, because the spec asks for it. */
    Hibernating,
    /** All pods are stopped, because the spec asks for it. */
    Hibernated,
    /** The cluster is being created. */
    Bootstrapping,
    /** The cluster is being created from a backup. */
    Restoring,
    /** The backup cannot be restored, so the cluster is not created. */
    RestoreFailed,
    /** Volumes of an earlier cluster exist, and the spec does not say to adopt them. */
    VolumesFound,
    /** Volumes were in use, but the record of that is missing. */
    LatchLost,
    /** A volume belongs to another cluster. */
    VolumeTaken,
    /** No member responds. */
    MembersUnreachable,
    /** Members respond, but no quorum confirms anything. */
    QuorumLost,
    /** A person requested a new cluster from the volume of a survivor. */
    RecoveryRequested,
    /** A recovery was requested, but is not necessary or not safe. */
    RecoveryRefused,
    /** A recovery cannot continue. */
    RecoveryFailed,
    /** The number of voters changes. */
    ScalingVoters,
    /** The number of observers changes. */
    ScalingObservers,
    /** The connected agents would not fit after the requested change. */
    TooManyAgents,
    /** A member lost its volume. */
    VolumeLost,
    /** The node with a member's volume was deleted. */
    NodeGone,
    /** A member's volume is damaged. */
    MemberFaulty,
    /** A person requested the replacement of a member. */
    ReplaceRequested,
    /** A configured member no longer exists in any place. */
    MemberGone,
    /** The volume of a removed member still exists. */
    VolumeLeftOver,
    /** Volumes grow. */
    ExpandingVolumes,
    /** Members get memory for a larger state, or release memory. */
    ResizingState,
    /** A pod with an outdated template does not run. */
    PodStuck,
    /** Outdated pods are being recreated. */
    RollingPods,
    /** All members run the desired image, which is recorded as the one to keep. */
    PinningImage,
    /** The members start to use the data formats of a new release. */
    RaisingLevel,
    /** The level of the data formats that the members already use is recorded, as in a new cluster. */
    RecordingLevel,
    /** The desired image cannot read the members' volumes. */
    ImageTooOld,
    /** The members get the desired image only after another change of the spec. */
    UpgradeHeld,
    /** The application's images change. */
    ChangingAppImages,
    /** A member's volume is full. */
    DiskFull,
    /** A member is down, and the operator can only wait. */
    MemberDown
    // spotless:on
}
