package dev.synod.simulation.check;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Envelope;
import dev.synod.paxos.Message;
import dev.synod.paxos.Role;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.storage.VolumeState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks every frame when it is sent, before the network or a crash can hide it: the data that the frame
 * reports must be on the disk of the sender (I4). It also detects ballots that two processes use (I3),
 * actions in an epoch whose EPOCH record is not durable (I12), votes of members that may not vote, and FAULTY
 * members that send frames (I17).
 */
public final class FrameOracle implements Oracle {
    private static final int HEARTBEAT = IncarnationOracle.typeNamed("Heartbeat");

    private final ConsensusOracle consensus;
    /** The newest round of each ballot that reached a machine before it had a higher durable promise. */
    private final Map<Listener, Long> confirmable = new HashMap<>();
    /** The voters that have sent their promise to each process that campaigned. */
    private final Map<Campaign, Set<UUID>> promisers = new HashMap<>();
    private @Nullable WorldFacts facts;

    private record Campaign(Ballot ballot, long nonce) {}

    private record Listener(int machine, Ballot ballot) {}

    /** Creates an oracle that shares the counted votes with {@code consensus}. */
    public FrameOracle(ConsensusOracle consensus) {
        this.consensus = consensus;
    }

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    @Override
    public void onFrameSent(int from, @Nullable UUID sender, UUID to, byte[] frame) {
        ProgramView view = facts == null ? null : facts.running(from);
        if (view == null || !consensus.belongs(view)) {
            return;
        }
        MemberTrack track = consensus.present(from, view);
        Envelope envelope = Codec.decode(frame);
        if (envelope == null) {
            throw new Violation("codec", track.who + " sent a frame that cannot be read");
        }
        if (!envelope.from().equals(view.member()) || !envelope.to().equals(to)) {
            throw new Violation("identity",
                    track.who + " sent a frame from " + envelope.from() + " to " + envelope.to()
                            + " on its connection to " + to);
        }
        switch (envelope.message()) {
            case Message.Prepare m -> prepare(track, view, m);
            case Message.Promise m -> {
                promise(track, view, m);
                promisers(m.ballot(), envelope.addressee()).add(envelope.from());
            }
            case Message.Accepted m -> accepted(track, view, m);
            case Message.HeartbeatAck m -> heartbeatAck(track, view, envelope, m);
            case Message.ProbeReply m -> {
                if (m.granted()) {
                    mayVote(track, view, "grant a probe");
                }
            }
            case Message.ReadReply m -> {
                if (m.index() >= 0) {
                    servesRead(track, view, m.index());
                }
            }
            case Message.Sync m -> {
                leads(track, view, m.ballot());
                hasOwnQuorum(track, view, m.ballot(), envelope.nonce());
            }
            case Message.Accept m -> leads(track, view, m.ballot());
            case Message.Heartbeat m -> leads(track, view, m.ballot());
            case Message.Transfer m -> leads(track, view, m.ballot());
            default -> {}
        }
    }

    @Override
    public void onFrameDelivered(int from, int to, byte[] frame, boolean damaged) {
        ProgramView view = facts == null ? null : facts.running(to);
        Envelope envelope = Codec.typeOf(frame) == HEARTBEAT ? Codec.decode(frame) : null;
        if (view != null && envelope != null && envelope.message() instanceof Message.Heartbeat m
                && !m.ballot().isBelow(view.durablePromised())) {
            confirmable.merge(new Listener(to, m.ballot()), m.readSequence(), Math::max);
        }
    }

    private void prepare(MemberTrack track, ProgramView view, Message.Prepare m) {
        mayVote(track, view, "send Prepare");
        actsInDurableEpoch(track, view, m.ballot());
    }

    private void promise(MemberTrack track, ProgramView view, Message.Promise m) {
        mayVote(track, view, "send Promise");
        actsInDurableEpoch(track, view, m.ballot());
        promisedDurably(track, view, m.ballot(), "Promise");
        BallotRecord record = consensus.ledger().record(m.ballot(), view.base());
        electorate(track, record, "promises");
        promises(track, record);
    }

    /** A process that was replaced has no connections, so its later promises reach nobody. */
    private void promises(MemberTrack track, BallotRecord record) {
        UUID member = track.member;
        int slot = member == null ? -1 : record.voters.voterSlot(member);
        if (slot >= 0 && !isSuperseded(track)) {
            record.promised(slot);
        }
    }

    private boolean isSuperseded(MemberTrack track) {
        return facts != null && facts.superseded(track.machine);
    }

    private static void promisedDurably(MemberTrack track, ProgramView view, Ballot ballot, String what) {
        if (view.durablePromised().isBelow(ballot)) {
            throw new Violation("I4",
                    track.who + " sent " + what + "(" + ballot + "), but its durable promise is "
                            + view.durablePromised());
        }
    }

    private void accepted(MemberTrack track, ProgramView view, Message.Accepted m) {
        mayVote(track, view, "send Accepted");
        actsInDurableEpoch(track, view, m.ballot());
        Ballot durable = view.durableAccepted();
        // A later record in the same write may have replaced the one for an older ballot.
        boolean holds = m.ballot().isBelow(durable)
                ? track.hasReached(m.ballot(), m.upTo())
                : m.ballot().equals(durable) && m.upTo() <= view.durableLast();
        if (!holds) {
            throw new Violation("I4",
                    track.who + " sent Accepted(" + m.ballot() + ", " + m.upTo() + "), but its volume has "
                            + durable + " up to " + view.durableLast());
        }
        BallotRecord record = consensus.ledger().record(m.ballot(), view.base());
        electorate(track, record, "votes");
        UUID member = track.member;
        if (member != null && !isSuperseded(track)) {
            consensus.ledger().vote(record, member, m.upTo());
        }
    }

    /**
     * For a leader, this frame means that the sender had no higher durable promise when the heartbeat
     * arrived. It counts it for reads and for its own leadership (I14).
     */
    private void heartbeatAck(MemberTrack track, ProgramView view, Envelope envelope,
            Message.HeartbeatAck m) {
        mayVote(track, view, "acknowledge a heartbeat");
        actsInDurableEpoch(track, view, m.ballot());
        if (!m.ballot().equals(envelope.promised())
                && m.readSequence()
                        > confirmable.getOrDefault(new Listener(track.machine, m.ballot()), -1L)) {
            throw new Violation("I14",
                    track.who + " acknowledged the heartbeat of " + m.ballot() + " but has promised "
                            + envelope.promised());
        }
    }

    /**
     * I14: a read is served at a decided index, and not by a leader that has proposed or adopted a StopSign,
     * because the next epoch may already decide entries without it.
     */
    private static void servesRead(MemberTrack track, ProgramView view, long index) {
        if (index > view.decided()) {
            throw new Violation("I14", track.who + " serves a read at " + index + ", but knows only "
                    + view.decided() + " decided");
        }
        if (view.proposedConfiguration() != null) {
            throw new Violation("I14",
                    track.who + " serves a read with an undecided StopSign at the end of its log");
        }
    }

    private void leads(MemberTrack track, ProgramView view, Ballot ballot) {
        mayVote(track, view, "lead");
        actsInDurableEpoch(track, view, ballot);
        promisedDurably(track, view, ballot, "a message of the leader");
        consensus.own(track, consensus.ledger().record(ballot, view.base()));
    }

    private Set<UUID> promisers(Ballot ballot, long nonce) {
        return promisers.computeIfAbsent(new Campaign(ballot, nonce), _ -> new HashSet<>());
    }

    /** I3: several processes of a member may campaign with one ballot, so each needs its own promises. */
    private void hasOwnQuorum(MemberTrack track, ProgramView view, Ballot ballot, long nonce) {
        int quorum = consensus.ledger().record(ballot, view.base()).voters.quorums().prepare();
        if (promisers(ballot, nonce).size() + 1 < quorum) {
            throw new Violation("I3",
                    "%s leads at %s by promises that were for another process".formatted(track.who, ballot));
        }
    }

    private static void mayVote(MemberTrack track, ProgramView view, String what) {
        if (view.role() == Role.FAULTY) {
            throw new Violation("I17", track.who + " is FAULTY and must not " + what);
        }
        if (view.volume() != VolumeState.ACTIVATED) {
            throw new Violation("activation",
                    track.who + " must not " + what + " before its activation is durable");
        }
    }

    /**
     * Only members whose EPOCH record is on disk may use ballots of the epoch. The record shows in the epoch
     * of the accepted ballot.
     */
    private static void actsInDurableEpoch(MemberTrack track, ProgramView view, Ballot ballot) {
        if (ballot.epoch() > view.durableAccepted().epoch()) {
            throw new Violation("I12",
                    track.who + " acts at ballot " + ballot + ", but on its disk it is in epoch "
                            + view.durableAccepted().epoch());
        }
    }

    private static void electorate(MemberTrack track, BallotRecord record, String what) {
        UUID member = track.member;
        if (member == null || !record.voters.isVoter(member)) {
            throw new Violation("electorate", track.who + " " + what + " at ballot " + record.ballot
                    + " but is not a voter of its epoch");
        }
    }
}
