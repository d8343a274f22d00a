package dev.synod.simulation.coordination;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.FrameTypes;
import dev.synod.paxos.Codec;
import dev.synod.simulation.check.ConsensusOracle;
import dev.synod.simulation.check.ElectionOracle;
import dev.synod.simulation.check.FrameOracle;
import dev.synod.simulation.check.IncarnationOracle;
import dev.synod.simulation.driver.Effect;
import dev.synod.simulation.driver.Failpoint;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.Program;
import dev.synod.simulation.port.Subject;
import dev.synod.simulation.port.Workload;
import dev.synod.state.Limits;
import java.util.ArrayList;
import java.util.List;

/** Tests the whole member with sessions, claims, values and watches. */
public final class CoordinationSubject implements Subject {
    /** How many of the largest values fit into the state, so that a few keys fill it. */
    private static final int VALUES_IN_A_SMALL_STATE = 4;

    private static final String DAMAGED = "damaged";
    private static final List<String> VOUCHING = List.of("Promise", "Accepted");
    /** The error of wild clocks in parts per million. */
    private static final long WILD = 200_000;
    /** Applications wait for locks. To get as many requests as for registers, more are offered. */
    private static final long LOAD_PER_CENT = 240;
    /** What must occur in the members, the applications and the oracles in any large batch. */
    private static final List<String> SEEN = List.of(
            "application hung up", "application left", "grant given back", "session moves",
            GuaranteeOracle.BELIEFS, GuaranteeOracle.OVERLAP_BEYOND, ExpiryOracle.OVERDUE,
            LevelOracle.RAISED, LevelOracle.OUTDATED, KeyOracle.REFUSED,
            "claim Granted", "claim Left", "claim Queued", "claim lost by BROKEN",
            "claim lost by TRANSFERRED", "failed BUSY", "failed CLAIM_LOST", "failed NO_LEADER",
            "failed SESSION_NOT_ATTACHED", "failed UNAVAILABLE", "failed WAIT_TIMED_OUT", "may read",
            "refused FENCING_TOKEN_STALE", "refused LOCK_NOT_HELD", "refused NOT_LEADER",
            "refused SESSION_ENDED", "reply Attached", "reply Busy", "reply Committed", "reply Done",
            "reply Granted", "session ACTIVE", "session EXPIRED", "session JEOPARDY", "session MOVED",
            "session SUSPENDED", "tree Answered", "tree HungUp", "tree Notified", "tree lock",
            "tree session attached", "watch Bookmark", "watch Changes", "watch Ended", "watch Started");

    @Override
    public Knobs draw(long seed) {
        Knobs drawn = Knobs.draw(seed);
        Knobs knobs = drawn.with(Knob.OFFERED, drawn.get(Knob.OFFERED) * LOAD_PER_CENT / 100);
        if (knobs.get(Knob.STATE_BYTES) < Limits.STATE_BYTES_MAX) {
            knobs = knobs.with(Knob.VALUE_BYTES, knobs.get(Knob.STATE_BYTES) / VALUES_IN_A_SMALL_STATE);
        }
        knobs = knobs.get(Knob.VALUE_BYTES) == 0 ? knobs : large(knobs);
        if (knobs.get(Knob.TREES) > 0) {
            knobs = knobs.with(Knob.OLD_STARTS, 0); // level 1 has no tree
        }
        return knobs.isOn(Knob.WILD_CLOCKS) ? wild(knobs) : knobs;
    }

    /**
     * Uses limits that fit large values, and a shorter run, because each entry costs as much as a hundred
     * small ones.
     */
    private static Knobs large(Knobs knobs) {
        return knobs.with(Knob.SAFETY, Math.min(knobs.get(Knob.SAFETY), 40_000_000_000L))
                .with(Knob.WINDOW_BYTES, Math.max(knobs.get(Knob.WINDOW_BYTES), 1 << 20))
                .with(Knob.FRAME_BYTES, Math.max(knobs.get(Knob.FRAME_BYTES), 256 << 10))
                .with(Knob.CHUNK_BYTES, Math.max(knobs.get(Knob.CHUNK_BYTES), 128 << 10))
                .with(Knob.SEGMENT_BYTES, Math.max(knobs.get(Knob.SEGMENT_BYTES), 1 << 20))
                .with(Knob.SNAPSHOT_EVERY, Math.max(knobs.get(Knob.SNAPSHOT_EVERY), 100))
                .with(Knob.HISTORY_REVISIONS, Math.min(knobs.get(Knob.HISTORY_REVISIONS), 50));
    }

    /**
     * Uses very wrong clocks without any tolerance, members that are often disconnected for longer than the
     * TTL of a session, and applications that stay with their member and compete for one lock.
     */
    private static Knobs wild(Knobs knobs) {
        return knobs.with(Knob.CLOCK_DRIFT, WILD)
                .with(Knob.RHO, 0)
                .with(Knob.MARGIN, 0)
                .with(Knob.KEYS, 1)
                .with(Knob.CLIENTS, Math.max(knobs.get(Knob.CLIENTS), 6))
                .with(Knob.CLIENT_TIMEOUT, Math.max(knobs.get(Knob.CLIENT_TIMEOUT), 6_000_000_000L))
                .with(Knob.SESSION_TTL, Math.min(knobs.get(Knob.SESSION_TTL), 2_000_000_000L))
                .with(Knob.PARTITIONS, Math.max(knobs.get(Knob.PARTITIONS), 6_000))
                .with(Knob.PARTITION_TIME, Math.max(knobs.get(Knob.PARTITION_TIME), 5_000_000_000L));
    }

    @Override
    public Program program(Machine machine, Knobs knobs) {
        return new CoordinationMember(machine, knobs);
    }

    @Override
    public Workload workload(Knobs knobs, SeededRandom random) {
        return new CoordinationWorkload(knobs, random);
    }

    @Override
    public List<Oracle> oracles(Knobs knobs) {
        ConsensusOracle consensus = new ConsensusOracle();
        TreeOracle trees = new TreeOracle();
        return List.of(
                consensus,
                new OfProtocol(new FrameOracle(consensus)),
                new OfProtocol(new IncarnationOracle(false)),
                new ElectionOracle(),
                new GuaranteeOracle(consensus.chosen()),
                new ExpiryOracle(),
                new LevelOracle(),
                new KeyOracle(),
                trees,
                new AnswersOracle(consensus, trees));
    }

    @Override
    public String frameType(byte[] frame) {
        String ofMember = FrameTypes.nameOf(frame);
        if (ofMember != null) {
            return ofMember;
        }
        int type = Codec.typeOf(frame);
        return type < 0 ? DAMAGED : Codec.typeName(type);
    }

    @Override
    public List<String> frameTypes() {
        List<String> names = new ArrayList<>(FrameTypes.names());
        for (int type = 0; type < Codec.TYPES; type++) {
            names.add(Codec.typeName(type));
        }
        return names;
    }

    @Override
    public List<String> effects() {
        List<String> effects = new ArrayList<>(Effect.demanded());
        effects.addAll(SEEN);
        return effects;
    }

    @Override
    public List<String> failpoints() {
        List<String> failpoints = new ArrayList<>(Failpoint.ids());
        failpoints.add(CoordinationMember.GATHER_EVENTS);
        failpoints.add(CoordinationMember.REPORT_LATER);
        return failpoints;
    }

    @Override
    public boolean introduces(byte[] frame) {
        return FrameTypes.nameOf(frame) == null;
    }

    @Override
    public boolean vouches(byte[] frame) {
        return VOUCHING.contains(frameType(frame));
    }
}
