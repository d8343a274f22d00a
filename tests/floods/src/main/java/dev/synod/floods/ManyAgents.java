package dev.synod.floods;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Measures what many agents with one session each cost the members, and how long they need to return when the
 * leader is killed. That is the hardest case: its agents connect to the others during an election. Or it
 * measures how evenly they spread after a rollout.
 */
final class ManyAgents {
    /** Agents that start at the same time. */
    private static final int STARTING_MAX = 64;
    private static final int MEASURED_SECONDS = 5;
    private static final int SHARES_SECONDS = 30;
    private static final int SHARE_PERCENT_MAX = 40;
    private static final Pattern SESSIONS = Pattern.compile("\"sessions\":(\\d+)");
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

    /** Starts the members and the agents, and prints what they cost. */
    void start(int count, Certificate certificate) throws Exception {
        members.prepare();
        print("no agents", members.flooded());
        long began = System.nanoTime();
        startAgents(count, new CertificateFiles(certificate.certificate(), certificate.key(),
                certificate.certificate()));
        System.out.printf(Locale.ROOT, "%d agents have a session after %.1f s%n", count,
                seconds(System.nanoTime() - began));
        print(count + " agents", members.flooded());
    }

    /** Prints the figures, and returns whether no session was lost and no other member ended. */
    boolean killLeader() throws Exception {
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

    /**
     * Restarts each member, the leader last, and prints how the agents spread in the time after that. Returns
     * whether they are spread evenly at its end, no session was lost, and no member ended.
     */
    boolean rollOut(int seconds) throws Exception {
        printShares("before the rollout");
        SidecarProcess leader = members.leader();
        for (SidecarProcess member : members.flooded().stream()
                .sorted(Comparator.comparing(leader::equals)).toList()) {
            member.end();
            members.start(members.flooded().indexOf(member));
            member.awaitReady();
            long ready = System.nanoTime();
            await("all sessions to be renewed", 0, agent -> agent.isRenewedAfter(ready));
        }
        double most = printShares("after the rollout");
        for (int passed = 0; passed < seconds;) {
            int step = Math.min(SHARES_SECONDS, seconds - passed);
            Calls.hold(step);
            passed += step;
            most = printShares(passed + " s later");
        }
        print(agents.size() + " agents", members.flooded());
        System.out.printf(Locale.ROOT, "the largest share is %.1f %%; allowed: %d %%%n", most,
                SHARE_PERCENT_MAX);
        return report() && most <= SHARE_PERCENT_MAX;
    }

    /** Prints the share of the agents whose session is at each member, and returns the largest in percent. */
    private double printShares(String when) throws IOException {
        List<Double> shares = new ArrayList<>();
        for (SidecarProcess member : members.flooded()) {
            shares.add(100.0 * sessionsAt(member) / agents.size());
        }
        System.out.printf("%s, the members have %s of the agents%n", when, String.join(", ",
                shares.stream().map(share -> String.format(Locale.ROOT, "%.1f %%", share)).toList()));
        return Collections.max(shares);
    }

    private static int sessionsAt(SidecarProcess member) throws IOException {
        URI status = URI.create("http://" + member.address(SidecarProcess.Port.HTTP) + "/v1/status");
        try (InputStream answer = status.toURL().openStream()) {
            return Integer.parseInt(SESSIONS.matcher(new String(answer.readAllBytes(), UTF_8)).results()
                    .findFirst().orElseThrow().group(1));
        }
    }

    private void startAgents(int count, CertificateFiles files) throws StartException {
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
        long agentsBefore = agentsProcessorNanos();
        long began = System.nanoTime();
        Calls.hold(MEASURED_SECONDS);
        long took = System.nanoTime() - began;
        double agentsMillicores = 1e3 * (agentsProcessorNanos() - agentsBefore) / took;
        List<String> figures = new ArrayList<>();
        for (int i = 0; i < running.size(); i++) {
            SidecarProcess member = running.get(i);
            figures.add(String.format(Locale.ROOT, "%.0f MiB (peak %.0f) and %.2f cores%s",
                    member.residentMib(), member.peakMib(),
                    (double) processorTime(member).minus(before.get(i)).toNanos() / took,
                    member.leads() ? " (leader)" : ""));
        }
        if (!agents.isEmpty()) {
            figures.add(String.format(Locale.ROOT, "an agent without its JVM %.2f millicores",
                    agentsMillicores / agents.size()));
        }
        System.out.printf("%s: %s; other processes used %d %% of the processors%n", phase,
                String.join(", ", figures), processors.percentOfOthers());
    }

    private long agentsProcessorNanos() {
        long nanos = 0;
        for (EventExecutor loop : loops) {
            nanos += CompletableFuture
                    .supplyAsync(ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, loop).join();
        }
        return nanos;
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
