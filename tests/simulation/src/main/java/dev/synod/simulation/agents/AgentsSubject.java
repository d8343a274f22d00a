package dev.synod.simulation.agents;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.check.ConsensusOracle;
import dev.synod.simulation.check.FrameOracle;
import dev.synod.simulation.coordination.CoordinationMember;
import dev.synod.simulation.coordination.CoordinationSubject;
import dev.synod.simulation.coordination.OfProtocol;
import dev.synod.simulation.coordination.SlownessSubject;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.Outside;
import dev.synod.simulation.port.Program;
import dev.synod.simulation.port.Subject;
import dev.synod.simulation.port.Workload;
import dev.synod.state.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tests the way between applications and members. The members and their faults are those of
 * {@link CoordinationSubject}, of whose clients one remains, to show progress in the second phase.
 */
public final class AgentsSubject implements Subject {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final Subject members = new CoordinationSubject();
    private final ConsensusOracle consensus = new ConsensusOracle();
    private final PromiseOracle promises = new PromiseOracle(consensus.chosen());
    private final Theme theme;
    private @Nullable Pods pods;
    private @Nullable GroupPods group;
    private @Nullable HoldPods holds;
    private @Nullable Watchers watchers;

    public AgentsSubject(Theme theme) {
        this.theme = theme;
    }

    /** Clocks stay within the tolerance, and times are short, so that many sessions end in a run. */
    @Override
    public Knobs draw(long seed) {
        if (!theme.hasAllFaults()) {
            Knobs calm = new SlownessSubject().draw(seed).with("""
                    slowEpisodes=0 lastingFaults=1 safety=70s clients=1 offered=2 clientTimeout=5s podFaults=0
                    waiting=4096 failpoints=0 windowEntries=32""");
            calm = theme == Theme.REACH ? calm.with("lastingFaults=0 safety=130s offered=1 members=3") : calm;
            if (theme == Theme.JOBS || theme == Theme.BALANCE) {
                // Frequent snapshots of a full state in small chunks would take most of the time.
                calm = calm.with("""
                        lastingFaults=0 safety=400s offered=1 members=3 snapshotEvery=300 chunkBytes=65536
                        frameBytes=1048576""").with(Knob.STATE_BYTES, StateFiller.STATE_BYTES);
            }
            if (theme == Theme.BALANCE) {
                // The heartbeats between members would take most of the time, and do not concern a group.
                return calm.with(Knob.MEMBERS, new SeededRandom(seed).child("alone").chance(0.8) ? 1 : 3);
            }
            return calm.with(Knob.MEMBERS, Math.clamp(calm.get(Knob.MEMBERS), 3, 5));
        }
        Knobs knobs = Knobs.draw(seed)
                .with("clients=1 offered=2 trees=0 valueBytes=0 oldStarts=0 wildClocks=0 clocks=0 safety=40s")
                .with(Knob.STATE_BYTES, Limits.STATE_BYTES_MAX);
        knobs = atMost(knobs, Knob.SESSION_TTL, 4_000);
        knobs = atMost(knobs, Knob.GRACE, 500);
        knobs = atMost(knobs, Knob.ELECTION_TIMEOUT, 1_000);
        knobs = atMost(knobs, Knob.HEARTBEAT, 200);
        if (theme == Theme.GROUPS) {
            // Many replicas must live long enough to take shards from others.
            knobs = knobs.with(Knob.POD_FAULTS, knobs.get(Knob.POD_FAULTS) / 3)
                    .with(Knob.MEMBERS, Math.min(knobs.get(Knob.MEMBERS), 3));
        }
        if (theme == Theme.HOLDS) {
            knobs = knobs.with(Knob.MEMBERS, Math.min(knobs.get(Knob.MEMBERS), 3));
        }
        return atMost(knobs, Knob.DELAY, 20);
    }

    private static Knobs atMost(Knobs knobs, Knob knob, long millis) {
        return knobs.with(knob, Math.min(knobs.get(knob), millis * MILLISECOND_NANOS));
    }

    @Override
    public void begin(Outside outside) {
        pods = new Pods(outside, promises, theme);
        pods.begin();
        if (theme == Theme.ALL_FAULTS || theme == Theme.REACH) {
            watchers = new Watchers(pods, promises);
        }
        if (theme == Theme.HOLDS) {
            holds = new HoldPods(pods, promises);
            holds.begin();
        }
        if (theme.hasGroup()) {
            group = new GroupPods(pods, promises);
        }
        if (group != null && theme == Theme.GROUPS) {
            new GroupFaults(pods, group).begin();
        } else if (group != null) {
            new GroupEpisodes(pods, group, promises).begin();
        }
    }

    @Override
    public @Nullable String unfinished() {
        if (holds != null) {
            return holds.unfinished();
        }
        String behind = watchers == null ? null : watchers.unfinished();
        if (behind != null) {
            return behind;
        }
        return group == null ? promises.remainingGrant() : group.unfinished();
    }

    @Override
    public long finishNanos() {
        return group != null ? group.finishNanos() : theme == Theme.HOLDS ? HoldPods.FINISH_NANOS : 0;
    }

    @Override
    public Program program(Machine machine, Knobs knobs) {
        Pods all = Objects.requireNonNull(pods);
        var process = new CoordinationMember(machine, knobs);
        if (theme.hasGroup()) {
            process.setTimeOfDay(all.nowMillis() + (theme == Theme.GROUPS ? skewMillis(machine) : 0));
        }
        var frontend = new MemberFrontend(all.outside(), machine, process, all.addresses());
        process.serve(frontend);
        all.add(frontend);
        return process;
    }

    /** The time of day of each process is wrong by up to 0.1 s, 5 s, 5 minutes or two hours. */
    private static long skewMillis(Machine machine) {
        SeededRandom random = machine.random().child("skew");
        long millisMax = List.of(100L, 5_000L, 300_000L, 7_200_000L).get(random.below(4));
        return random.below(2 * millisMax) - millisMax;
    }

    @Override
    public List<Oracle> oracles(Knobs knobs) {
        var oracles =
                new ArrayList<>(List.of(consensus, new OfProtocol(new FrameOracle(consensus)), promises));
        if (theme == Theme.REACH) {
            oracles.add(new ReachOracle(() -> Objects.requireNonNull(pods), promises));
        } else if (theme == Theme.MINORITY) {
            oracles.add(new MinorityOracle(() -> Objects.requireNonNull(pods), promises));
        }
        return oracles;
    }

    @Override
    public List<String> effects() {
        if (theme == Theme.REACH) {
            List<String> effects = new ArrayList<>(ReachFaults.EPISODES);
            effects.addAll(List.of(Addresses.LOST, Addresses.SLOW, AgentLinks.MOVES, AgentProcess.CONTINUES,
                    AgentLinks.REFUSED));
            return effects;
        }
        if (theme == Theme.HOLDS) {
            return HoldPods.effects();
        }
        if (theme == Theme.JOBS) {
            return HttpFaults.effects();
        }
        if (theme.hasGroup()) {
            return theme == Theme.GROUPS ? GroupFaults.effects() : GroupEpisodes.effects();
        }
        if (theme == Theme.MINORITY) {
            return MinorityOracle.EFFECTS;
        }
        List<String> effects = new ArrayList<>(Pods.faults());
        effects.addAll(List.of(AgentProcess.READS_GENERATION, AgentProcess.ENDS_SESSION, AgentProcess.GRANTS,
                AgentProcess.ADMITS_EFFECT, Application.MOVES, Application.ATTACHED_AGAIN,
                PromiseOracle.DENIED, Application.GIVES_UP, JobWorker.STARTS, JobWorker.GIVES_BACK,
                JobWorker.TRIGGERED, JobWorker.SIGNALLED, JobWorker.REPEATS, AgentProcess.SHARES,
                AgentProcess.CONTINUES, JobClient.CROWDS));
        effects.addAll(Worker.effects());
        return effects;
    }

    @Override
    public Workload workload(Knobs knobs, SeededRandom random) {
        return members.workload(knobs, random);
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
