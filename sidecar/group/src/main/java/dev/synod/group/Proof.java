package dev.synod.group;

import dev.synod.claim.PodStanding;
import dev.synod.claim.Standing;
import dev.synod.claim.WorkProbe;
import java.util.BitSet;

/**
 * The work with which one replica shows that its pod should become ready. It answers {@code /healthz/work},
 * and stops asking for trials when these cannot help its pod.
 */
final class Proof {
    private final GroupOwner owner;
    /** The shards whose blocks have returned, or have run as long as the probe asks. */
    private final BitSet worked = new BitSet();
    private int missing;
    private String error = "";
    private int failedShard;
    /** Whether its work has satisfied the probe, which may still wait for other groups of its pod. */
    private boolean hasPassed;
    /** Whether a block has run for a minute, and its pod has not been ready since. */
    private boolean isInVain;

    Proof(GroupOwner owner) {
        this.owner = owner;
    }

    private WorkProbe probe() {
        return owner.standing().probe();
    }

    private boolean awaitsProbe() {
        return !hasPassed && probe().isWaiting();
    }

    /** Whether the lengths of its blocks matter. */
    boolean isOpen() {
        return awaitsProbe() || standing() == Standing.ON_TRIAL;
    }

    /** See {@link ReplicaFacts.Report#probeSeconds}. */
    int probeSeconds() {
        return awaitsProbe() ? (int) Math.max(1, probe().askedNanos() / Timing.SECOND_NANOS) : 0;
    }

    /** The standing that the replica reports. */
    Standing standing() {
        Standing ofPod = owner.standing().forLastingWork();
        isInVain &= ofPod != Standing.READY;
        boolean needsNoTrial = probe().isWaiting() ? hasPassed : isInVain;
        return ofPod == Standing.ON_TRIAL && needsNoTrial ? Standing.NOT_READY : ofPod;
    }

    void hasRun(int shard, long nanos) {
        if (awaitsProbe() && nanos >= probe().askedNanos()) {
            succeeded(shard);
        }
        isInVain |= nanos >= PodStanding.TRIAL_AFTER_NANOS && !owner.standing().hasLostReadiness();
    }

    void ended(int shard, BlockEnd end) {
        if (end instanceof BlockEnd.Failed failed) {
            worked.clear(shard);
            failedShard = shard;
            error = failed.error();
        } else {
            succeeded(shard);
        }
    }

    private void succeeded(int shard) {
        worked.set(shard);
        error = shard == failedShard ? "" : error;
    }

    /** @param isSilent whether its client has stopped asking for shards */
    void check(Outlook now, boolean isSilent) {
        if (!awaitsProbe()) {
            return;
        }
        BitSet probed = now.probed;
        missing = probed == null ? 0 : (int) probed.stream().filter(shard -> !worked.get(shard)).count();
        hasPassed = !now.canGetTrial || probed != null && missing == 0 && !worked.isEmpty() && !isSilent;
    }

    /** Why the probe fails; empty if it passes. */
    String problem() {
        long seconds = probe().askedNanos() / Timing.SECOND_NANOS;
        if (hasPassed) {
            return "";
        }
        if (!error.isEmpty()) {
            return "its work fails: shard %s: %s".formatted(failedShard, error);
        }
        return worked.isEmpty()
                ? "no shard has worked for %s s yet".formatted(seconds)
                : "%s of its shards have not worked for %s s yet".formatted(missing, seconds);
    }
}
