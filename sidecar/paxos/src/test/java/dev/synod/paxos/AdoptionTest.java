package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Two of three voters are alive. The one whose log is shorter campaigns, and has to fetch what it lacks piece
 * by piece from the other.
 */
final class AdoptionTest {
    private static final UUID CLUSTER = new UUID(7, 7);
    private static final UUID SHORT = new UUID(1, 1);
    private static final UUID LONG = new UUID(1, 2);
    private static final Ballot OLD = new Ballot(0, 5, 3);
    private static final int ENTRY_BYTES = 1_000;
    private static final int PIECE_ENTRIES = 10;
    private static final int PIECES = 40;
    private static final int COMMON = 5;
    private static final long MILLIS = 1_000_000;
    private static final Options OPTIONS = new Options(100 * MILLIS, 1_000 * MILLIS, 256, 4 << 20,
            PIECE_ENTRIES * new Entry(1, OLD, payload()).weightBytes(), 256 << 10, 16);

    private long nowNanos = 1_000 * MILLIS;
    private final Replica candidate = replica(SHORT, COMMON);
    private final Replica voter = replica(LONG, COMMON + PIECES * PIECE_ENTRIES);
    private final ArrayDeque<byte[]> toCandidate = new ArrayDeque<>();
    private final ArrayDeque<byte[]> toVoter = new ArrayDeque<>();
    private int entriesSent;

    private static Payload payload() {
        return new Payload.Command(Bytes.of(new byte[ENTRY_BYTES]));
    }

    private Replica replica(UUID self, int last) {
        List<UUID> voters = List.of(SHORT, LONG, new UUID(1, 3));
        Configuration configuration = Configuration.initial(voters, List.of("a", "b", "c"));
        List<Entry> log = new ArrayList<>();
        for (int index = 1; index <= last; index++) {
            log.add(new Entry(index, OLD, payload()));
        }
        Recovered recovered = new Recovered(CLUSTER, self, 1, self.getLeastSignificantBits(), true, OLD, OLD,
                Seal.NONE, configuration, 0, null, 0, log, COMMON, null, null);
        return new Replica(recovered, OPTIONS, new SeededRandom(1), nowNanos);
    }

    /** One step; what it writes is durable at once. */
    private void step(Replica replica, Event event) {
        Effects effects = new Effects();
        replica.step(nowNanos, event, effects);
        for (Effects.Outgoing frame : effects.outgoing()) {
            send(frame);
        }
        if (effects.batchSequence() != 0) {
            step(replica, new Event.Durable(effects.batchSequence()));
        }
    }

    private void send(Effects.Outgoing frame) {
        if (frame.to().equals(LONG)) {
            toVoter.add(frame.frame());
        } else if (frame.to().equals(SHORT)) {
            toCandidate.add(frame.frame());
            Envelope envelope = Codec.decode(frame.frame());
            if (envelope != null && envelope.message() instanceof Message.Promise promise) {
                entriesSent += promise.suffix().size();
            }
        }
    }

    /** Delivers the next frame to each member, {@code times} times. */
    private void deliver(int times) {
        byte[] prepare = toVoter.poll();
        byte[] promise = toCandidate.poll();
        for (int i = 0; i < times; i++) {
            if (prepare != null) {
                step(voter, new Event.Received(prepare));
            }
            if (promise != null) {
                step(candidate, new Event.Received(promise));
            }
        }
    }

    private void pass(long nanos) {
        long end = nowNanos + nanos;
        while (nowNanos < end) {
            nowNanos = Math.min(end, Math.max(nowNanos + 1, candidate.nextDeadlineNanos()));
            if (nowNanos >= candidate.nextDeadlineNanos()) {
                step(candidate, new Event.Tick());
            }
        }
    }

    @Test
    void aPieceOfLogIsRequestedOnceDespiteDuplicatedFrames() {
        step(candidate, new Event.Campaign());
        for (int turn = 0; candidate.role() != Role.LEADER && turn < 10 * PIECES; turn++) {
            deliver(2);
        }
        assertThat(candidate.role()).isEqualTo(Role.LEADER);
        assertThat(candidate.last()).isEqualTo(COMMON + PIECES * PIECE_ENTRIES + 1);
        assertThat(entriesSent).isLessThanOrEqualTo(2 * (PIECES + 1) * PIECE_ENTRIES);
    }

    @Test
    void aPieceOnASlowLinkIsNotRequestedAgain() {
        step(candidate, new Event.Campaign());
        for (int turn = 0; candidate.role() != Role.LEADER && turn < 10 * PIECES; turn++) {
            pass(190 * MILLIS);
            for (int frames = Math.max(toVoter.size(), toCandidate.size()); frames > 0; frames--) {
                deliver(1);
            }
        }
        assertThat(candidate.role()).isEqualTo(Role.LEADER);
        int untilTheDelayIsKnown = 4;
        assertThat(entriesSent).isLessThanOrEqualTo((PIECES + untilTheDelayIsKnown) * PIECE_ENTRIES);
    }

    @Test
    void aLostPieceIsRequestedAgain() {
        step(candidate, new Event.Campaign());
        for (int turn = 0; turn < PIECES; turn++) {
            deliver(1);
        }
        toVoter.clear();
        toCandidate.clear();
        for (int turn = 0; candidate.role() != Role.LEADER && turn < 10 * PIECES; turn++) {
            pass(50 * MILLIS);
            deliver(1);
        }
        assertThat(candidate.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aLaterCandidacyDoesNotFetchTheSamePiecesAgain() {
        step(candidate, new Event.Campaign());
        for (int turn = 0; turn < PIECES; turn++) {
            deliver(1);
        }
        int before = entriesSent;
        assertThat(before).isGreaterThan(PIECES * PIECE_ENTRIES / 4);
        assertThat(candidate.role()).isEqualTo(Role.PREPARING);
        toVoter.clear();
        toCandidate.clear();
        step(candidate, new Event.Campaign());
        for (int turn = 0; candidate.role() != Role.LEADER && turn < 10 * PIECES; turn++) {
            deliver(1);
        }
        assertThat(candidate.role()).isEqualTo(Role.LEADER);
        assertThat(entriesSent).isLessThanOrEqualTo((PIECES + 4) * PIECE_ENTRIES);
    }
}
