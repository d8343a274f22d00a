package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.MemberRef;
import dev.synod.state.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Commands that other members forward to this leader. Each number of a sender is accepted once and in
 * ascending order, even if its frame arrives several times. A command without a session would otherwise take
 * effect several times, and a late copy could undo later commands.
 */
final class ForwardedCommands {
    /** Identifies a process, because two processes may run on copies of one volume. */
    private record Sender(UUID member, long nonce) implements Comparable<Sender> {
        @Override
        public int compareTo(Sender other) {
            int byMember = member.compareTo(other.member);
            return byMember != 0 ? byMember : Long.compare(nonce, other.nonce);
        }
    }

    /** A frame is sent once it has this many bytes of replies; a single reply may be longer. */
    private static final int FRAME_BYTES = 1 << 20;

    private final MemberContext context;
    private final Proposals proposals;
    private final Digests digests;
    /** The highest number accepted from each sender, at {@link #takenAt}. */
    private final TreeMap<Sender, Long> taken = new TreeMap<>();
    private Ballot takenAt = Ballot.BOTTOM;
    private final TreeMap<Sender, List<PeerMessage.Outcome>> outcomes = new TreeMap<>();
    /** The numbers of accepted commands that have no outcome yet, by sender. No set is empty. */
    private final TreeMap<Sender, TreeSet<Long>> pending = new TreeMap<>();
    private long reportFromNanos = Long.MIN_VALUE;

    ForwardedCommands(MemberContext context, Proposals proposals, Digests digests) {
        this.context = context;
        this.proposals = proposals;
        this.digests = digests;
    }

    /**
     * Accepts commands from another member. It reports a definite failure only for commands that this process
     * certainly never proposed. Numbers that it has already accepted, or that are lower than an accepted one,
     * get no answer, and the sender repeats the command or gives up.
     */
    void onForward(UUID from, PeerMessage.Forward message) {
        Sender sender = new Sender(from, message.nonce());
        boolean leads = message.term().equals(context.replica.leadershipBallot());
        if (leads && !message.term().equals(takenAt)) {
            taken.clear(); // commands that were forwarded to an earlier ballot are ignored
            takenAt = message.term();
        }
        boolean known = message.term().equals(takenAt);
        boolean ofEarlierRun = !known && isOwn(message.term());
        long id = message.firstId();
        for (Bytes command : message.commands()) {
            if (!known) {
                failed(sender, id, Failure.NO_LEADER, ofEarlierRun);
            } else if (taken.getOrDefault(sender, Long.MIN_VALUE) < id) {
                taken.put(sender, id);
                take(sender, id, command, leads);
            }
            id++;
        }
    }

    /** Whether this member created the ballot, in this run or an earlier one. */
    private boolean isOwn(Ballot ballot) {
        MemberRef own = context.replica.configuration().member(context.self);
        return own != null && own.number() == ballot.member();
    }

    private void take(Sender sender, long id, Bytes command, boolean leads) {
        if (!leads) {
            failed(sender, id, Failure.NO_LEADER, false);
        } else if (digests.diverged()) {
            failed(sender, id, Failure.DIVERGED, false);
        } else {
            propose(sender, id, command);
        }
    }

    private void propose(Sender from, long id, Bytes command) {
        pending.computeIfAbsent(from, sender -> new TreeSet<>()).add(id);
        proposals.submit(command, Proposal.Kind.FORWARDED, Long.MAX_VALUE, new Proposal.Outcome(
                (index, revision, reply) -> add(from,
                        new PeerMessage.Outcome(id, index, revision, ReplyCodec.encode(reply), null, false)),
                (reason, maybeApplied) -> failed(from, id, reason, maybeApplied)));
    }

    private void failed(Sender from, long id, Failure reason, boolean maybeApplied) {
        add(from, new PeerMessage.Outcome(id, 0, 0, Bytes.EMPTY, reason, maybeApplied));
    }

    private void add(Sender to, PeerMessage.Outcome outcome) {
        outcomes.computeIfAbsent(to, sender -> new ArrayList<>()).add(outcome);
        TreeSet<Long> ids = pending.get(to);
        if (ids != null && ids.remove(outcome.id()) && ids.isEmpty()) {
            pending.remove(to);
        }
    }

    /** Sends the outcomes of this step, and reports a backlog at most once for each heartbeat. */
    void flush() {
        while (!outcomes.isEmpty()) {
            Map.Entry<Sender, List<PeerMessage.Outcome>> first = outcomes.pollFirstEntry();
            send(first.getKey(), first.getValue());
        }
        if (proposals.hasBacklog() && context.nowNanos() >= reportFromNanos) {
            reportFromNanos = context.nowNanos() + context.timers.backlogNanos();
            pending.forEach((sender, ids) -> context.send(sender.member(),
                    new PeerMessage.Backlog(sender.nonce(), ids.first())));
        }
    }

    private void send(Sender to, List<PeerMessage.Outcome> known) {
        List<PeerMessage.Outcome> piece = new ArrayList<>();
        int bytes = 0;
        for (PeerMessage.Outcome outcome : known) {
            if (!piece.isEmpty() && bytes + outcome.reply().length() > FRAME_BYTES) {
                context.send(to.member(), new PeerMessage.Forwarded(to.nonce(), piece));
                piece = new ArrayList<>();
                bytes = 0;
            }
            piece.add(outcome);
            bytes += outcome.reply().length();
        }
        if (!piece.isEmpty()) {
            context.send(to.member(), new PeerMessage.Forwarded(to.nonce(), piece));
        }
    }
}
