package dev.synod.paxos;

import java.util.ArrayDeque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads by batched ReadIndex, from any member.
 *
 * <ol>
 *   <li>The read reaches the leader. Another member asks the leader for an index, with the id of the read. An
 *   id is never used for a second attempt (etcd#20418).
 *   <li>Its index is the decided index on arrival. It waits until LeaderStart is decided (etcd#7331).
 *   <li>It needs a confirmation round begun after its arrival: a heartbeat with a new sequence, acknowledged
 *   by qr voters that still promise this ballot. While one round is under way, all new reads share the next
 *   one. With up to three voters, the request of a voter that promised this ballot replaces the round.
 *   <li>After the confirmation, the member that asked serves the read once it has applied all entries up to
 *   the index.
 * </ol>
 */
final class ReadIndex {
    private static final class Waiting {
        final long id;
        final @Nullable UUID origin;
        final long sinceNanos;
        /** -1 while LeaderStart is not decided, or while a remote leader is asked. */
        long index = -1;
        long sequence;
        /** The leader that was asked for the index; null when this member answers. */
        @Nullable UUID leader;

        Waiting(long id, @Nullable UUID origin, long sinceNanos) {
            this.id = id;
            this.origin = origin;
            this.sinceNanos = sinceNanos;
        }

        Waiting copy() {
            Waiting copy = new Waiting(id, origin, sinceNanos);
            copy.index = index;
            copy.sequence = sequence;
            copy.leader = leader;
            return copy;
        }
    }

    private final Core core;
    /** Number of rounds begun; never reused by a process, and so never within a ballot. */
    private long sequence;
    private long confirmed;
    /** Reads this leader answers, in order of arrival. */
    private ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    /** Own reads for which the leader was asked. */
    private ArrayDeque<Waiting> asked = new ArrayDeque<>();

    ReadIndex(Core core) {
        this.core = core;
    }

    ReadIndex copy(Core copied) {
        ReadIndex copy = new ReadIndex(copied);
        copy.sequence = sequence;
        copy.confirmed = confirmed;
        for (Waiting read : waiting) {
            copy.waiting.add(read.copy());
        }
        for (Waiting read : asked) {
            copy.asked.add(read.copy());
        }
        return copy;
    }

    long sequence() {
        return sequence;
    }

    int queued() {
        return waiting.size() + asked.size();
    }

    // ---- asking -------------------------------------------------------------------------------------------

    void onRead(long id) {
        if (core.role() == Role.LEADER) {
            admit(new Waiting(id, null, core.nowNanos));
            return;
        }
        UUID leader = core.leader;
        if (leader == null || core.enteringEpoch() || asked.size() >= core.options.readsMax()) {
            core.out.read(id, -1);
            return;
        }
        Waiting read = new Waiting(id, null, core.nowNanos);
        read.leader = leader;
        asked.add(read);
        core.send(leader, new Message.ReadRequest(id ^ core.nonce));
    }

    /**
     * Answers another member that asks for an index.
     *
     * @param promised the ballot that this member had promised when it asked
     */
    void onReadRequest(UUID from, Ballot promised, Message.ReadRequest request) {
        if (core.role() != Role.LEADER) {
            core.send(from, new Message.ReadReply(request.id(), -1));
            return;
        }
        Waiting read = new Waiting(request.id(), from, core.nowNanos);
        boolean needsRound = core.leadership.refusesReads()
                || !core.leadership.servesReads()
                || !confirms(from, promised);
        if (needsRound) {
            admit(read);
        } else {
            answer(read, core.decided);
        }
    }

    /**
     * Whether a request alone confirms that this member still leads: the sender had promised this ballot when
     * the read began, and sender and leader together are qr voters.
     */
    private boolean confirms(UUID from, Ballot promised) {
        return core.readQuorum() <= 2
                && core.isElector(from)
                && promised.equals(core.leadership.ballot());
    }

    /** Handles an index from the leader that was asked; answers from other members are ignored. */
    void onReadReply(UUID from, Message.ReadReply reply) {
        for (Waiting read : asked) {
            if (read.id == (reply.id() ^ core.nonce) && from.equals(read.leader)) {
                asked.remove(read);
                core.out.read(read.id, reply.index());
                return;
            }
        }
    }

    // ---- leading ------------------------------------------------------------------------------------------

    private void admit(Waiting read) {
        if (core.leadership.refusesReads() || waiting.size() >= core.options.readsMax()) {
            answer(read, -1);
            return;
        }
        waiting.add(read);
        if (core.leadership.servesReads()) {
            arm(read);
        }
    }

    /** Fixes the read's index and the round it needs. */
    private void arm(Waiting read) {
        read.index = core.decided;
        boolean roundUnderWay = sequence > confirmed;
        read.sequence = sequence + 1;
        if (!roundUnderWay) {
            nextRound();
        }
    }

    /** Begins a round, also while another is under way: a later round confirms the earlier ones. */
    void nextRound() {
        sequence++;
        core.leadership.confirm();
    }

    /** Called when this member becomes leader: earlier rounds will no longer be acknowledged. */
    void begin() {
        confirmed = sequence;
    }

    /** LeaderStart may just have been decided. */
    void decidedAdvanced() {
        if (waiting.isEmpty() || !core.leadership.servesReads()) {
            return;
        }
        for (Waiting read : waiting.toArray(new Waiting[0])) {
            if (read.index < 0) {
                arm(read);
            }
        }
    }

    /** qr voters acknowledged every round up to {@code upTo}, at this ballot. */
    void confirmed(long upTo) {
        confirmed = Math.max(confirmed, upTo);
        while (!waiting.isEmpty()
                && waiting.getFirst().index >= 0
                && waiting.getFirst().sequence <= confirmed) {
            Waiting read = waiting.removeFirst();
            answer(read, read.index);
        }
        boolean more = !waiting.isEmpty() && waiting.getLast().sequence > sequence;
        if (more && sequence <= confirmed) {
            nextRound();
        }
    }

    private void answer(Waiting read, long index) {
        if (read.origin == null) {
            core.out.read(read.id, index);
        } else {
            core.send(read.origin, new Message.ReadReply(read.id, index));
        }
    }

    // ---- giving up ----------------------------------------------------------------------------------------

    /**
     * A leader's heartbeat: a lost round is started again with the next heartbeats. Reads wait for as long as
     * it leads, because a late confirmation is as valid as a prompt one.
     */
    void tick() {
        if (!waiting.isEmpty() && core.leadership.servesReads() && waiting.getLast().sequence > sequence) {
            sequence++;
        }
    }

    /** Refuses reads whose leader does not answer; the caller asks again with a new id. */
    void tickAsked() {
        while (core.nowNanos >= nextDeadlineNanos()) {
            answer(asked.removeFirst(), -1);
        }
    }

    long nextDeadlineNanos() {
        return asked.isEmpty() || core.options.timersOff()
                ? Long.MAX_VALUE
                : asked.getFirst().sinceNanos + core.patienceNanos();
    }

    void refuseAll() {
        while (!waiting.isEmpty()) {
            answer(waiting.removeFirst(), -1);
        }
        while (!asked.isEmpty()) {
            answer(asked.removeFirst(), -1);
        }
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(hash, sequence), confirmed);
        for (Waiting read : waiting) {
            h = Fingerprint.add(Fingerprint.add(h, read.id), read.origin);
            h = Fingerprint.add(Fingerprint.add(h, read.index), read.sequence);
        }
        for (Waiting read : asked) {
            h = Fingerprint.add(Fingerprint.add(h, read.id), read.leader);
        }
        return Fingerprint.add(Fingerprint.add(h, waiting.size()), asked.size());
    }
}
