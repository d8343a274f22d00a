package dev.synod.operator.plan;

import java.util.List;
import java.util.UUID;

/**
 * One change of the cluster or of its objects. An action may be repeated, and two operators may carry it out
 * at the same time: a deletion contains the UID of its object, and a change of the configuration the epoch in
 * which it was decided.
 */
public sealed interface Action {
    /** Chooses the identities of the cluster and of its initial voters, and records them. No pod runs yet. */
    record WriteLatch(int voters) implements Action {}

    /** Chooses the identities of a cluster and of its only voter, and records that it is being restored. */
    record BeginRestore() implements Action {}

    /** Creates the claim of the first voter, before its set exists. */
    record CreateFirstClaim() implements Action {}

    /** Creates the Job that writes that volume from a backup, with this generation of the spec. */
    record RunRestore(long generation) implements Action {}

    /** Records that the restored cluster is initialised, and whether there was no backup. */
    record FinishRestore(boolean empty) implements Action {}

    /** Records the identity of the cluster to which the existing volumes belong, as already initialised. */
    record AdoptLatch(UUID cluster) implements Action {}

    /** Creates a set of pods. */
    record CreateSet(PodSet set, int replicas) implements Action {}

    /** Records the state that all initial voters get. It is never changed. */
    record NoteStart(Latch.Start start) implements Action {}

    /** Formats an empty volume for an initial voter. */
    record Format(Slot slot, UUID member) implements Action {}

    /**
     * Records that the cluster is initialised. After that, an empty volume is never formatted for a first
     * voter.
     */
    record SetLatch() implements Action {}

    /** Allows an initial voter to vote. */
    record Activate(Slot slot) implements Action {}

    /** Formats an empty volume for a new member, with a new identity. */
    record FormatNewcomer(Slot slot) implements Action {}

    /** Adds a member to the configuration as an observer. */
    record AddObserver(Slot slot, UUID member) implements Action {}

    /** Removes an observer from the configuration. */
    record RemoveObserver(UUID member) implements Action {}

    /** Changes the voters, if the configuration still has the expected epoch. */
    record Reconfigure(int expectedEpoch, List<UUID> voters) implements Action {
        public Reconfigure {
            voters = List.copyOf(voters);
        }
    }

    /** Makes another voter the leader. */
    record TransferLeadership(UUID to) implements Action {}

    /** Changes the number of pods in a set. */
    record Scale(PodSet set, int replicas) implements Action {}

    /** Deletes a pod, which its set then recreates. */
    record DeletePod(Slot slot, String uid) implements Action {}

    /** Deletes a claim. Kubernetes deletes it and its volume when no pod uses it. */
    record DeleteClaim(Slot slot, String uid) implements Action {}

    /**
     * Deletes a claim and its unscheduled pod, so that the set recreates both. It is one action because the
     * claim disappears at once, and the next pass would see no reason to delete the pod.
     */
    record AbandonVolume(Slot slot, String claimUid, String podUid) implements Action {}

    /** Requests a larger volume. */
    record ResizeClaim(Slot slot, long bytes) implements Action {}

    /** Deletes a set without its pods and creates it again, because its claim template cannot be changed. */
    record RecreateSet(PodSet set) implements Action {}

    /** Records the image that all members run. They keep it if the spec no longer names one. */
    record PinImage() implements Action {}

    /** Records a level of the data formats, and makes the members use it. A level is never lowered. */
    record RaiseLevel(int level) implements Action {}

    /** Records that members with this image support only this level, which is below the one in use. */
    record RefuseImage(String image, int level) implements Action {}

    /**
     * Records the size of the state for which members need memory. A rolling restart then changes their pods.
     */
    record ProvideMemory(long stateBytes) implements Action {}

    /** Changes the application's images in a running pod. */
    record PatchAppImages(Slot slot) implements Action {}

    /**
     * Records the start of a recovery: the survivor, its place, and new identities for the cluster and its
     * member. Nothing else changes yet.
     */
    record NoteRecovery(Slot slot, UUID survivor) implements Action {}

    /** Records what has to be remembered about a requested recovery. */
    record Remember(Latch.Notes notes) implements Action {}

    /** Records that the survivor's volume may be written from now on. */
    record NoteWriting() implements Action {}

    /**
     * Removes the recovery from the bootstrap record, before it has changed any volume, and records its
     * request as refused.
     */
    record ForgetRecovery() implements Action {}

    /**
     * Creates the Job that makes the survivor's volume the volume of the new cluster's only voter. The Job
     * may run more than once.
     */
    record RunRecovery(Latch.Recovery recovery) implements Action {}

    /**
     * Makes the bootstrap record that of the new cluster: initialised and without initial voters. The
     * recovery stays in it.
     */
    record SwitchLatch(UUID cluster) implements Action {}

    /**
     * Removes the recovery from the bootstrap record, because nothing of the old cluster is left, and records
     * its request as completed.
     */
    record FinishRecovery() implements Action {}

    /** Deletes the Job of a recovery or a restore, and its pods. */
    record DeleteRecoveryJob(String uid) implements Action {}
}
