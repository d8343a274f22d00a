package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.ObservedMember.Electorate;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a cluster in one pass. Before a step that deletes something, pods and claims are read
 * from the API server itself and not from a cache.
 *
 * @param latch what the bootstrap record says about the creation of the cluster; null if there is no record
 * @param image the image of the sidecar, from the bootstrap record; null if there is none
 * @param provisionedBytes size of the state for which members need memory, from that record; 0 if it has none
 * @param voters the set of voters; null if it does not exist
 * @param observers the set of observers; null if it does not exist
 * @param pods existing pods, by place
 * @param claims existing claims, by place
 * @param members members that responded, by place
 * @param confirmed what a quorum confirmed; null if no member could confirm anything
 * @param recoveryJob the Job that writes the new cluster's volume in a recovery or restore; or null
 * @param attempts pods of such a Job that have not ended, also of a deleted Job
 * @param problems why a pod does not work and what to do, by place; for messages only
 * @param at time of the observation
 * @param backingUp whether a backup runs or is about to start; only observed before a hibernation
 */
public record Observed(
        @Nullable Latch latch, @Nullable String image, long provisionedBytes, @Nullable Replicas voters,
        @Nullable Replicas observers, SortedMap<Slot, Pod> pods, SortedMap<Slot, Claim> claims,
        SortedMap<Slot, ObservedMember> members, @Nullable Confirmed confirmed,
        @Nullable RecoveryJob recoveryJob,
        List<Attempt> attempts, SortedMap<Slot, String> problems, Instant at, boolean backingUp) {
    /** Copies the maps and lists. */
    public Observed {
        problems = new TreeMap<>(problems);
        pods = new TreeMap<>(pods);
        claims = new TreeMap<>(claims);
        members = new TreeMap<>(members);
        attempts = List.copyOf(attempts);
    }

    /** Without a backup. */
    public Observed(@Nullable Latch latch, @Nullable String image, long provisionedBytes,
            @Nullable Replicas voters, @Nullable Replicas observers, SortedMap<Slot, Pod> pods,
            SortedMap<Slot, Claim> claims, SortedMap<Slot, ObservedMember> members,
            @Nullable Confirmed confirmed, @Nullable RecoveryJob recoveryJob, List<Attempt> attempts,
            SortedMap<Slot, String> problems, Instant at) {
        this(latch, image, provisionedBytes, voters, observers, pods, claims, members, confirmed, recoveryJob,
                attempts, problems, at, false);
    }

    /** Returns the same with or without a backup in progress. */
    public Observed withBackup(boolean inProgress) {
        return new Observed(latch, image, provisionedBytes, voters, observers, pods, claims, members,
                confirmed, recoveryJob, attempts, problems, at, inProgress);
    }

    /** The state of a Job. */
    public enum JobState {
        /** It has not ended. */
        RUNNING,
        /** It has completed its work. */
        SUCCEEDED,
        /** It has failed, and does not try again. */
        FAILED
    }

    /**
     * The Job that writes the new cluster's volume.
     *
     * @param uid the UID of this Job
     * @param cluster the new cluster for which it was created
     * @param state the state of the Job
     * @param terminating whether it is being deleted
     * @param generation for a restore, the generation of the spec that it uses; 0 for a recovery
     * @param message its result if it has succeeded, and else why its latest attempt failed; may be empty
     * @param restored whether the volume is known to have the data of a backup
     */
    public record RecoveryJob(String uid, UUID cluster, JobState state, boolean terminating, long generation,
            String message, boolean restored) {
        /** That of a recovery, without a message. */
        public RecoveryJob(String uid, UUID cluster, JobState state, boolean terminating) {
            this(uid, cluster, state, terminating, 0, "", false);
        }
    }

    /**
     * A pod of a recovery's Job that has not ended, and may write.
     *
     * @param pod its name
     * @param trouble why it does not run, as Kubernetes reports it; empty if it runs, or if the cause is
     *     unknown
     */
    public record Attempt(String pod, String trouble) {
        @Override
        public String toString() {
            return trouble.isEmpty() ? pod : pod + " (" + trouble + ")";
        }
    }

    /**
     * A StatefulSet.
     *
     * @param count its desired replicas
     * @param claimBytes size in its claim template
     */
    public record Replicas(int count, long claimBytes) {
        /** Twice as many as a spec allows. */
        private static final int PLACES_MAX = 128;

        /** The places to look at. A user can scale a set to two billion pods, until a step undoes that. */
        public int places() {
            return Math.min(count, PLACES_MAX);
        }
    }

    /** The state of the sidecar's process in a pod, as Kubernetes reports it. */
    public enum SidecarState {
        /** It has not run in this pod yet: its image is missing, or the pod has no node. */
        NOT_YET,
        /** It runs. */
        RUNNING,
        /** It has ended, and restarts at once. */
        ENDED,
        /** It ends repeatedly, and Kubernetes waits longer and longer before each restart. */
        FAILING,
        /** It has ended because its release does not support the level of the cluster. */
        TOO_OLD
    }

    /**
     * A pod.
     *
     * @param uid the UID of this pod, which no other pod of the same name has
     * @param hash the hash of the template from which it was created
     * @param appImages desired images of the application's containers
     * @param sidecar state of the sidecar's process
     * @param appRunning whether all containers of the application run with their desired images
     * @param terminating whether it is being deleted
     * @param started when the running sidecar started, by the clock of its node; null if that is unknown
     */
    public record Pod(
            String uid, String hash, String appImages, SidecarState sidecar, boolean appRunning,
            boolean terminating, @Nullable Instant started) {
        /** Whether its sidecar's container runs. */
        public boolean running() {
            return sidecar == SidecarState.RUNNING;
        }
    }

    /**
     * A persistent volume claim.
     *
     * @param uid the UID of this claim
     * @param bytes requested size
     * @param restartToGrow whether its file system grows only when the pod restarts, which has not happened
     *     yet
     * @param terminating whether it is deleted as soon as no pod uses it
     * @param lostNode null unless its volume is local, and its node no longer exists
     */
    public record Claim(String uid, long bytes, boolean restartToGrow, boolean terminating,
            @Nullable LostNode lostNode) {
        /** Without a lost node. */
        public Claim(String uid, long bytes, boolean restartToGrow, boolean terminating) {
            this(uid, bytes, restartToGrow, terminating, null);
        }

        /** Returns the same with or without a lost node. */
        public Claim with(@Nullable LostNode node) {
            return new Claim(uid, bytes, restartToGrow, terminating, node);
        }
    }

    /**
     * A node that was deleted from Kubernetes.
     *
     * @param name its name
     * @param since since when every pass of this operator has missed it while the cluster had a quorum
     */
    public record LostNode(String name, Instant since) {}

    /** The deleted node that had the volume of a place. */
    public Optional<LostNode> lostNode(@Nullable Slot slot) {
        return Optional.ofNullable(slot == null ? null : claims.get(slot)).map(Claim::lostNode);
    }

    /** The StatefulSet of a set of pods; null if there is none. */
    @Nullable
    Replicas replicas(PodSet set) {
        return set == PodSet.VOTERS ? voters : observers;
    }

    /** Whether the cluster has yet to be created. Its record may be lost, or older than its volumes. */
    public boolean isNew() {
        if (latch != null && latch.initialised()) {
            return isBeginning();
        }
        return members.values().stream().noneMatch(ObservedMember::activated)
                && (latch != null || claims.values().stream().allMatch(Claim::terminating));
    }

    /**
     * Whether the initial voters may vote, but have not elected a leader yet: a majority of them runs, and no
     * member has an entry after its initial state. A member that has not read its volume reports no entries.
     */
    boolean isBeginning() {
        if (latch == null || confirmed != null) {
            return false;
        }
        long firstIndex = latch.firstIndex();
        long running = members.values().stream().filter(member -> member.phase() == Phase.RUNNING
                && member.id() != null && latch.initial().contains(member.id())).count();
        return running >= MemberHealth.majority(latch.initial().size())
                && members.values().stream().allMatch(member -> member.log().last() <= firstIndex);
    }

    /** The voters of the newest configuration that any responding member of the cluster knows. */
    Electorate electorate() {
        return latch == null
                ? Electorate.NONE
                : members.values().stream().filter(member -> member.votesIn(latch.cluster()))
                        .map(ObservedMember::electorate).max(Comparator.comparingInt(Electorate::epoch))
                        .orElse(Electorate.NONE);
    }

    /** The number of voters in the {@link #electorate} that respond and may vote. */
    long votersAnswering() {
        List<UUID> known = electorate().voters();
        return latch == null
                ? 0
                : members.values().stream().filter(member -> member.votesIn(latch.cluster())
                        && member.id() != null && known.contains(member.id())).count();
    }

    /**
     * Whether the responding voters are enough for a quorum, although none confirmed anything in this pass.
     */
    boolean mayHaveQuorum() {
        List<UUID> known = electorate().voters();
        return !known.isEmpty() && votersAnswering() >= MemberHealth.majority(known.size());
    }

    /** The number of places that the claims of a set need, counted from the first place; 0 without claims. */
    int placesWithClaims(PodSet set) {
        return ofSet(claims, set).keySet().stream().mapToInt(Slot::ordinal).max().orElse(-1) + 1;
    }

    /** The number of places that the confirmed configuration needs in a set; 0 without a configuration. */
    int placesConfigured(PodSet set) {
        return confirmed == null
                ? 0
                : confirmed.members().stream().map(Configured::slot)
                        .filter(slot -> slot != null && slot.set() == set)
                        .mapToInt(slot -> slot == null ? -1 : slot.ordinal()).max().orElse(-1) + 1;
    }

    /** Whether the confirmed configuration has a member in this place. */
    boolean isConfigured(Slot slot) {
        return confirmed != null && confirmed.members().stream().anyMatch(one -> slot.equals(one.slot()));
    }

    /** The entries of one set. */
    static <T> Map<Slot, T> ofSet(SortedMap<Slot, T> all, PodSet set) {
        SortedMap<Slot, T> result = new TreeMap<>(all);
        result.keySet().removeIf(slot -> slot.set() != set);
        return result;
    }
}
