package dev.synod.simulation.coordination;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.FaultFamily;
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

/**
 * Tests that slow disks and starved processes cost time, but never a lock. The members are those of
 * {@link CoordinationSubject}, with the default timing. There are no other faults, because they could justify
 * an election.
 */
public final class SlownessSubject implements Subject {
    private static final long DELAY_NANOS_MAX = 10_000_000;

    private final Subject members = new CoordinationSubject();

    @Override
    public Knobs draw(long seed) {
        Knobs knobs = Knobs.draw(seed).with("""
                slowEpisodes=1 safety=120s offered=8 electionTimeout=1s heartbeat=100ms sessionTtl=10s
                renewal=1s rho=10 margin=20ms clientTimeout=10s appSilence=20s reads=4096 windowEntries=256
                windowBytes=4194304 valueBytes=0 bandwidth=0 trees=0 oldStarts=0 wildClocks=0""")
                .with(Knob.STATE_BYTES, Limits.STATE_BYTES_MAX);
        for (FaultFamily family : FaultFamily.values()) {
            knobs = knobs.without(family);
        }
        return knobs.with(Knob.DELAY, Math.min(knobs.get(Knob.DELAY), DELAY_NANOS_MAX));
    }

    @Override
    public Program program(Machine machine, Knobs knobs) {
        return members.program(machine, knobs);
    }

    @Override
    public Workload workload(Knobs knobs, SeededRandom random) {
        return members.workload(knobs, random);
    }

    @Override
    public List<Oracle> oracles(Knobs knobs) {
        List<Oracle> oracles = new ArrayList<>(members.oracles(knobs));
        oracles.add(new SlownessOracle());
        return oracles;
    }

    @Override
    public List<String> effects() {
        return List.of(SlownessOracle.KEPT, SlownessOracle.ELECTED, SlownessOracle.HANDED_OVER);
    }

    @Override
    public String frameType(byte[] frame) {
        return members.frameType(frame);
    }

    @Override
    public List<String> frameTypes() {
        return List.of();
    }

    @Override
    public List<String> failpoints() {
        return List.of();
    }

    @Override
    public boolean introduces(byte[] frame) {
        return members.introduces(frame);
    }

    @Override
    public boolean vouches(byte[] frame) {
        return members.vouches(frame);
    }
}
