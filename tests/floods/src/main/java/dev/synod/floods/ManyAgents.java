package dev.synod.floods;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import dev.synod.node.agent.AgentSettings;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.StartException;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerSecurity;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Measures what many agents with one session each cost the members, and how long they need to return when the
 * leader is killed. That is the hardest case: its agents connect to the others during an election.
 */
final class ManyAgents {
    /** Agents that start at the same time. */
    private static final int STARTING_MAX = 64;
    private static final int MEASURED_SECONDS = 5;
    private static final Duration LOOK = Duration.ofMillis(20);

    private final Members members;
    private final Duration ttl;
    private final List<IdleAgent> agents = new ArrayList<>();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("agents", true),
            NioIoHandler.newFactory());

    ManyAgents(Members members, Duration ttl) {
        this.members = members;
        this.ttl = ttl;
    }

    /** Prints the figures, and returns whether no session was lost and no other member ended. */
    boolean measure(int count, Certificate certificate) throws Exception {
        members.prepare();
        print("no agents", members.flooded());
        long began = System.nanoTime();
        start(count, new CertificateFiles(certificate.certificate(), certificate.key(),
                certificate.certificate()));
        System.out.printf(Locale.ROOT, "%d agents have a session after %.1f s%n", count,
                seconds(System.nanoTime() - began));
        print(count + " agents", members.flooded());

        SidecarProcess leader = members.leader();
        long killed = System.nanoTime();
        leader.kill();
        await("all sessions to be renewed", 0, agent -> agent.isRenewedAfter(killed));
        double renewed = seconds(System.nanoTime() - killed);
        var moved = agents.stream().mapToLong(agent -> agent.attachedNanos() - killed)
                .filter(nanos -> nanos > 0).summaryStatistics();
        System.out.printf(Locale.ROOT,
                "the leader was killed: %d sessions moved within %.1f s, all were renewed within %.1f s%n",
                moved.getCount(), seconds(Math.max(0, moved.getMax())), renewed);
        print("two members", members.flooded().stream().filter(member -> member != leader).toList());

        members.start(members.flooded().indexOf(leader));
        System.out.printf(Locale.ROOT, "the killed member is ready %.1f s after its start%n",
                seconds(leader.awaitReady()));
        return report();
    }

    private void start(int count, CertificateFiles files) throws StartException {
        var addresses = new AgentSettings(members.flooded().stream()
                .map(member -> Objects.requireNonNull(HostPort.parse(member.peerAddress())).unresolved())
                .toList());
        while (agents.size() < count) {
            await("agents to have a session", STARTING_MAX - 1, IdleAgent::hasSession);
            agents.add(new IdleAgent(addresses, PeerSecurity.of(files), loops.next(), ttl));
        }
        await("agents to have a session", 0, IdleAgent::hasSession);
    }

    /** Waits until all agents but {@code missingMax} have reached a state or have lost their session. */
    private void await(String what, int missingMax, Predicate<IdleAgent> reached) {
        Await.until(what, LOOK, () -> agents.stream()
                .filter(agent -> agent.loss() == null && !reached.test(agent)).count() <= missingMax);
    }

    /** Measures the members for some seconds. */
    private void print(String phase, List<SidecarProcess> running) throws IOException, InterruptedException {
        var processors = new Processors(running);
        List<Duration> before = running.stream().map(ManyAgents::processorTime).toList();
        long began = System.nanoTime();
        Calls.hold(MEASURED_SECONDS);
        long took = System.nanoTime() - began;
        List<String> figures = new ArrayList<>();
        for (int i = 0; i < running.size(); i++) {
            SidecarProcess member = running.get(i);
            figures.add(String.format(Locale.ROOT, "%.0f MiB (peak %.0f) and %.2f cores%s",
                    member.residentMib(), member.peakMib(),
                    (double) processorTime(member).minus(before.get(i)).toNanos() / took,
                    member.leads() ? " (leader)" : ""));
        }
        System.out.printf("%s: %s; other processes used %d %% of the processors%n", phase,
                String.join(", ", figures), processors.percentOfOthers());
    }

    private static Duration processorTime(SidecarProcess member) {
        return member.handle().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private boolean report() {
        Tally lost = new Tally();
        agents.stream().map(IdleAgent::loss).filter(Objects::nonNull).forEach(lost::refused);
        System.out.printf(Locale.ROOT, "sessions lost: %s; each was always guaranteed for %.1f s more%n",
                lost.refusals() == 0 ? "none" : lost.refused(),
                seconds(agents.stream().mapToLong(IdleAgent::leastGuaranteeNanos).min().orElse(0)));
        return lost.refusals() == 0
                && members.flooded().stream().allMatch(member -> member.exitStatus() == null);
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }
}
