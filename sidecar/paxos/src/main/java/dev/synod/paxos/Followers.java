package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The peers of a leader: how far the log of each one is, and which entries a quorum of them has stored. Only
 * voters count for quorums; observers are included because the leader sends to them.
 */
final class Followers {
    private final Core core;
    private ArrayList<Progress> all = new ArrayList<>();

    Followers(Core core) {
        this.core = core;
    }

    Followers copy(Core copied) {
        Followers copy = new Followers(copied);
        for (Progress peer : all) {
            copy.all.add(peer.copy());
        }
        return copy;
    }

    /** Starts with all peers of a new leader; nothing is known about their logs yet. */
    void begin() {
        all = new ArrayList<>();
        for (MemberRef member : core.electorate()) {
            add(member.uuid());
        }
        for (MemberRef member : core.configuration.observers()) {
            add(member.uuid());
        }
    }

    void clear() {
        all = new ArrayList<>();
    }

    /** Adds observers that joined since the last call, and removes those that left. */
    void followObservers() {
        for (MemberRef observer : core.configuration.observers()) {
            if (of(observer.uuid()) == null) {
                add(observer.uuid());
            }
        }
        all.removeIf(peer -> !core.isElector(peer.uuid) && !core.configuration.isObserver(peer.uuid));
    }

    private void add(UUID uuid) {
        if (!uuid.equals(core.self)) {
            Progress progress = new Progress(uuid);
            progress.heardNanos = core.nowNanos;
            all.add(progress);
        }
    }

    List<Progress> all() {
        return all;
    }

    @Nullable
    Progress of(UUID uuid) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).uuid.equals(uuid)) {
                return all.get(i);
            }
        }
        return null;
    }

    /** A peer has answered. If the leader had waited long for a quorum, the voters may be starved. */
    void heard(Progress peer) {
        long lateNanos = core.timers.quorumDelayNanos();
        boolean wasLate = core.nowNanos - peer.heardNanos >= lateNanos && !heardQuorumWithin(lateNanos);
        peer.heardNanos = core.nowNanos;
        if (wasLate && heardQuorumWithin(lateNanos)) {
            core.time.delayed(core.nowNanos);
        }
    }

    /** Whether a prepare quorum, including the leader, was heard within the patience of the leader. */
    boolean hearQuorum() {
        return heardQuorumWithin(core.patienceNanos());
    }

    private boolean heardQuorumWithin(long nanos) {
        int heard = 1;
        for (Progress peer : all) {
            if (core.isElector(peer.uuid) && core.nowNanos - peer.heardNanos < nanos) {
                heard++;
            }
        }
        return heard >= core.prepareQuorum();
    }

    /**
     * The voters that have stored {@code index} and still answer, if they could elect a leader and decide
     * entries without this one; otherwise none.
     */
    List<UUID> successorsHolding(long index) {
        List<UUID> holders = new ArrayList<>();
        for (Progress peer : all) {
            if (peer.match >= index && core.isElector(peer.uuid)
                    && core.nowNanos - peer.heardNanos < core.patienceNanos()) {
                holders.add(peer.uuid);
            }
        }
        return holders.size() >= Math.max(core.prepareQuorum(), core.acceptQuorum()) ? holders : List.of();
    }

    /** The voters that were heard within an election timeout, and whose log is a prefix of the leader's. */
    int inSync() {
        int inSync = 0;
        for (Progress peer : all) {
            if (core.isElector(peer.uuid) && peer.state == Progress.State.STREAMING
                    && core.nowNanos - peer.heardNanos < core.timers.contactNanos()) {
                inSync++;
            }
        }
        return inSync;
    }

    /** The highest index that an accept quorum holds at the leader's ballot, the leader {@code ownMatch}. */
    long heldByQuorum(long ownMatch) {
        long best = isHeld(ownMatch, ownMatch) ? ownMatch : 0;
        for (Progress candidate : all) {
            if (candidate.match > best && core.isElector(candidate.uuid)
                    && isHeld(candidate.match, ownMatch)) {
                best = candidate.match;
            }
        }
        return best;
    }

    private boolean isHeld(long index, long ownMatch) {
        int holders = core.isElector(core.self) && ownMatch >= index ? 1 : 0;
        for (Progress peer : all) {
            if (peer.match >= index && core.isElector(peer.uuid)) {
                holders++;
            }
        }
        return holders >= core.acceptQuorum();
    }

    /** The newest read confirmation from a read quorum; the leader always counts as confirming. */
    long confirmedByQuorum() {
        long confirmed = core.readQuorum() <= 1 ? core.reads.sequence() : 0;
        for (Progress candidate : all) {
            if (candidate.readSequence > confirmed && core.isElector(candidate.uuid)
                    && isConfirmed(candidate.readSequence)) {
                confirmed = candidate.readSequence;
            }
        }
        return confirmed;
    }

    private boolean isConfirmed(long sequence) {
        int voters = 1;
        for (Progress peer : all) {
            if (peer.readSequence >= sequence && core.isElector(peer.uuid)) {
                voters++;
            }
        }
        return voters >= core.readQuorum();
    }

    /** Checks I15 for voters; observers report their own position. */
    void checkInvariants() {
        for (Progress peer : all) {
            boolean ordered = peer.match < peer.next && peer.next - 1 <= core.log.last();
            if (!ordered && core.isElector(peer.uuid)) {
                throw new InvariantViolation("I15", peer.uuid + " holds " + peer.match + " and was sent "
                        + (peer.next - 1) + " of a log up to " + core.log.last());
            }
        }
    }

    long fingerprint(long hash) {
        long h = hash;
        for (Progress peer : all) {
            h = peer.fingerprint(h);
        }
        return h;
    }
}
