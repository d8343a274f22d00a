package dev.synod.simulation.check;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Envelope;
import dev.synod.paxos.Message;
import dev.synod.paxos.Role;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks when members campaign and when leaders stop. Both rules serve liveness, so a violation appears in
 * the decided log late or never. Therefore they are checked directly. <ul>
 * <li><em>probe</em>: no timer lets a voter send Prepare if others must agree. It sends Prepare if a probe
 * was granted, if a leader transferred the leadership, if an epoch began, or if it leads and learned about a
 * higher promise. Otherwise, a member that is disconnected in one direction would use new ballots forever
 * (the etcd outage at Cloudflare in 2020).
 * <li><em>step-down</em>: a leader that learns that a voter promised a higher ballot does not continue with
 * its own.
 * </ul>
 */
public final class ElectionOracle implements Oracle {
    private static final int NACK = IncarnationOracle.typeNamed("Nack");
    private static final int REFUSED = IncarnationOracle.typeNamed("Refused");
    private static final int SEALED = IncarnationOracle.typeNamed("Sealed");

    /** The state of one machine at the last step. */
    private static final class Seat {
        Role role = Role.OBSERVER;
        int epoch;
        boolean frameDelivered;
        /** A leader has handed over. The voter campaigns only when the new epoch is on its disk. */
        boolean handedOver;
        @Nullable Ballot higherPromise;
        Ballot ballot = Ballot.BOTTOM;
    }

    private final List<Seat> seats = new ArrayList<>();

    private Seat seat(int machine) {
        while (seats.size() <= machine) {
            seats.add(new Seat());
        }
        return seats.get(machine);
    }

    @Override
    public void onFrameDelivered(int from, int to, byte[] frame, boolean damaged) {
        Seat seat = seat(to);
        seat.frameDelivered = true;
        seat.handedOver |= !damaged && handsOver(frame);
        if (damaged || seat.role != Role.LEADER || Codec.typeOf(frame) != NACK) {
            return;
        }
        Envelope envelope = Codec.decode(frame);
        if (envelope != null && envelope.epoch() == seat.epoch
                && envelope.message() instanceof Message.Nack nack) {
            boolean ownBallot = nack.refused().equals(seat.ballot) && seat.ballot.isBelow(nack.promised());
            seat.higherPromise = ownBallot && nack.promised().epoch() == seat.epoch ? nack.promised() : null;
        }
    }

    private static boolean handsOver(byte[] frame) {
        Envelope envelope = Codec.typeOf(frame) == SEALED ? Codec.decode(frame) : null;
        return envelope != null && envelope.message() instanceof Message.Sealed sealed && sealed.campaign();
    }

    /**
     * A Refused means that the voter did not process the frame, for example because it came from an older
     * process.
     */
    @Override
    public void onFrameSent(int from, @Nullable UUID sender, UUID to, byte[] frame) {
        Seat seat = seat(from);
        if (seat.higherPromise != null && Codec.typeOf(frame) == REFUSED) {
            seat.higherPromise = null;
        }
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        Seat seat = seat(machine);
        Role role = view.role();
        if (role == Role.PREPARING) {
            lookAtCandidate(machine, seat, view);
        }
        Ballot told = seat.higherPromise;
        if (told != null && role == Role.LEADER && view.promised().equals(seat.ballot)) {
            throw new Violation("step-down", who(machine, view) + " goes on leading at " + seat.ballot
                    + " although it learned that a voter promised " + told);
        }
        seat.role = role;
        seat.epoch = view.epoch();
        seat.ballot = view.promised();
        seat.frameDelivered = false;
        seat.higherPromise = null;
    }

    private static void lookAtCandidate(int machine, Seat seat, ProgramView view) {
        boolean newCandidacy = !view.promised().equals(seat.ballot);
        boolean byTimer = !seat.frameDelivered && !seat.handedOver && seat.epoch == view.epoch();
        boolean alone = view.configuration().quorums().prepare() <= 1;
        if (newCandidacy && byTimer && !alone && seat.role != Role.LEADER) {
            throw new Violation("probe",
                    who(machine, view) + " prepares " + view.promised() + " on a timer, without a probe");
        }
        seat.handedOver &= !newCandidacy;
    }

    @Override
    public void onStart(int machine, ProgramView view) {
        seat(machine); // extends the list
        seats.set(machine, new Seat());
        afterStep(machine, view);
    }

    private static String who(int machine, ProgramView view) {
        UUID member = view.member();
        return "member " + (member == null ? "?" : member.toString().substring(0, 8)) + " on machine "
                + machine;
    }
}
