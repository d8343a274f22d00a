package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Counts what each kind of call costs in a cluster whose sidecars count their methods. */
final class PathCounts {
    private static final int CALLS = 300;
    private static final int HEARTBEATS_PER_SECOND = 10;
    private static final Duration IDLE = Duration.ofSeconds(10);
    /** Short, so that renewals are frequent. */
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final String RENEWAL = "dev/synod/member/Attachments.renew(";

    private final SynodCluster cluster;
    private final Path ports;
    private final SequencedMap<String, Map<Layer, PathTrace.Cost>> costs = new LinkedHashMap<>();
    /** The members, and then the agent if the calls pass through it. */
    private List<List<ProcessHandle>> observed;
    private List<PathTrace> idle = List.of();

    private interface Work {
        void run() throws Exception;
    }

    private PathCounts(SynodCluster cluster, Path ports) {
        this.cluster = cluster;
        this.ports = ports;
        observed = List.of(IntStream.range(0, cluster.members()).mapToObj(cluster::process).toList());
    }

    /** Returns the costs by the title of their call. */
    static SequencedMap<String, Map<Layer, PathTrace.Cost>> of(SynodCluster cluster, Path ports)
            throws Exception {
        var counts = new PathCounts(cluster, ports);
        int leader = Outage.awaitLeader(cluster);
        counts.countCalls(cluster.member((leader + 1) % cluster.members()));
        PathTrace idle = counts.idle.getFirst();
        counts.costs.put("a heartbeat: members", idle.byLayer(idle.seconds() * HEARTBEATS_PER_SECOND));
        // The agent stays with the member that it finds. It must be a follower, as above.
        SidecarProcess agent = cluster.startAgentOf((leader + 1) % cluster.members());
        counts.observed = List.of(counts.observed.getFirst(), List.of(agent.handle()));
        counts.countCalls(agent);
        return counts.costs;
    }

    private void countCalls(SidecarProcess entrance) throws Exception {
        try (Client warming = cluster.connect(entrance)) {
            for (int i = 0; i < CALLS; i++) {
                warming.write("value-" + i, LoadRun.VALUE).join();
                warming.lock("lock-" + i).release();
            }
        }
        Thread.sleep(IDLE); // the members prepare their next segment
        idle = trace(() -> Thread.sleep(IDLE));
        try (Client client = cluster.connect(entrance)) {
            var held = new ArrayDeque<Client.Held>();
            client.lock("opens-the-session").release();
            count("a write", i -> client.write("value-" + i, LoadRun.VALUE).join());
            count("a lock", i -> held.add(client.lock("lock-" + i)));
            count("a release", i -> held.remove().release());
        }
        try (Client client = cluster.connect(entrance, TTL)) {
            client.hold("held");
            note("a renewal", trace(() -> Thread.sleep(IDLE)), members -> members.runsOf(RENEWAL));
        }
    }

    private void count(String call, Parallel.Task one) throws Exception {
        note(call, trace(() -> {
            for (int i = 0; i < CALLS; i++) {
                one.run(i);
            }
        }), members -> CALLS);
    }

    private void note(String call, List<PathTrace> traces, ToDoubleFunction<PathTrace> number) {
        double calls = number.applyAsDouble(traces.getFirst());
        for (int i = 0; i < traces.size(); i++) {
            String title = call + (traces.size() > 1 ? " through an agent" : "")
                    + (i == 0 ? ": members" : ": the agent");
            costs.put(title, traces.get(i).without(idle.get(i)).byLayer(calls));
        }
    }

    private List<PathTrace> trace(Work work) throws Exception {
        var members = new PathTracer(ports, observed.getFirst());
        PathTracer agent = observed.size() > 1 ? new PathTracer(ports, observed.getLast()) : null;
        work.run();
        return agent == null ? List.of(members.end()) : List.of(members.end(), agent.end());
    }
}
